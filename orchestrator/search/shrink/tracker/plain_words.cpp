// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/tracker/plain_words.h"

#include <algorithm>
#include <cctype>
#include <set>

#include <fmt/format.h>

#include "orchestrator/run/steps/describe.h"
#include "orchestrator/scenario/writer.h"

namespace search {
namespace {

using Phrases = std::map<std::string, std::string, std::less<>>;

// {0} stands for the target, and {1} for the packets.
const Phrases kFaultPhrases = {
    {"kill", "kill {0} with SIGKILL"},
    {"terminate", "stop {0} with SIGTERM"},
    {"wipe", "kill {0} with SIGKILL, and delete the data folder"},
    {"blackout", "kill all nodes with SIGKILL"},
    {"restart_all", "stop all nodes with SIGTERM, and start them again"},
    {"rolling_restart", "restart {0}, one by one"},
    {"power_loss", "cut the power of {0}, so that writes without an fsync may be lost"},
    {"corrupt_file", "kill {0}, and damage one data file"},
    {"pause", "freeze {0} with SIGSTOP"},
    {"slow", "limit the CPU of {0}"},
    {"clock", "make the clock of {0} wrong"},
    {"slow_disk", "slow down the disk of {0}"},
    {"disk_error", "make disk calls of {0} fail with an I/O error"},
    {"disk_full", "fill the disk of {0}, so that writes fail with ENOSPC"},
    {"reset", "reset the TCP connections between {0} and the other nodes"},
    {"swizzle", "disconnect {0} one by one, and reconnect them in another order"},
    {"delay", "delay {1}"},
    {"loss", "drop {1}"},
    {"duplicate", "duplicate {1}"},
    {"reorder", "reorder {1}"},
    {"corrupt", "corrupt {1}"},
    {"bandwidth", "limit the bandwidth for {1}"},
    {"hold", "hold back {1}, and deliver them when the fault ends"}};

const Phrases kTargetPhrases = {{"leader", "the leader"},
                                {"follower", "a follower"},
                                {"followers", "all followers"},
                                {"one", "any one node"},
                                {"all", "all nodes"},
                                {"some", "some nodes"},
                                {"minority", "a minority of the nodes"},
                                {"majority", "a majority of the nodes"},
                                {"old_leader", "the previous leader"},
                                {"up", "the running nodes"},
                                {"down", "the stopped nodes"},
                                {"clients", "the clients"}};

const Phrases kShapePhrases = {
    {"halves", "into two halves"},
    {"bridge", "into two halves, with one node that reaches both"},
    {"majorities_ring", "so that each node reaches a different majority"},
    {"primaries", "so that each leader is alone"}};

std::string phrase_for(const Phrases& phrases, const std::string& word,
                       const std::string& otherwise) {
  const auto found = phrases.find(word);
  return found != phrases.end() ? found->second : otherwise;
}

// "just before its next fsync of *.wal"
std::string disk_point(const Tree& point) {
  const std::string nth = text_at(point, "nth");
  const std::string call = text_at(point, "call");
  const std::string file = text_at(point, "file");
  static const Phrases kCalls = {{"", "disk write or fsync"},
                                 {"sync", "fsync"},
                                 {"sync_folder", "fsync of a folder"},
                                 {"create", "creation of a file"}};
  const std::string what = phrase_for(kCalls, call, call) + (file.empty() ? "" : " of " + file);
  return nth.empty() ? fmt::format("just {} its next {}", point.key, what)
                     : fmt::format("just {} {} number {}, counted from now", point.key, what, nth);
}

// Those that the sentence does not have.
std::string other_parameters(const Tree& step) {
  static const std::set<std::string> kSaid = {
      "fault", "id",     "name",     "target",        "isolate",       "direction",    "shape",
      "src",   "dst",    "duration", "restart_after", "before",        "after",        "timeout",
      "when",  "chance", "only_if",  "unless",        "may_not_match", "random_offset"};
  std::vector<std::string> all;
  for (const Tree& value : step.children) {
    if (kSaid.contains(value.key) && (value.key != "after" || is_map(value))) continue;
    std::string pair = fmt::format("{}: {}", value.key, scenario::write_inline(value));
    std::replace(pair.begin(), pair.end(), '_', ' ');
    all.push_back(pair);
  }
  return all.empty() ? "" : fmt::format(" ({})", fmt::join(all, ", "));
}

}  // namespace

std::string PlainWords::name_nodes(const std::string& id) {
  constexpr std::size_t kLetters = 26;
  const std::size_t count = letters_.size();
  const std::string letter(1 + count / kLetters, static_cast<char>('A' + count % kLetters));
  return letters_.try_emplace(id, letter).first->second;
}

void PlainWords::name_step(const std::string& id, std::string number) {
  if (!id.empty()) steps_[id] = std::move(number);
}

std::string PlainWords::step_of(const std::string& id) const {
  return steps_.contains(id) ? steps_.at(id) : id;
}

std::string PlainWords::nodes_called(const std::string& word) const {
  if (const std::size_t plus = word.find('+'); plus != std::string::npos) {
    const std::string distance = word.substr(plus + 1);
    return fmt::format("the {} after {}",
                       distance == "1" ? "next node" : "node " + distance + " places",
                       nodes_called(word.substr(0, plus)));
  }
  if (letters_.contains(word)) return letters_.at(word);
  if (steps_.contains(word)) return "the nodes of step " + steps_.at(word);
  return phrase_for(kTargetPhrases, word, word);
}

std::string PlainWords::nodes(const Tree& target) const {
  if (target.find("of") && target.find("except"))
    return fmt::format("{} except {}", nodes(*target.find("of")), nodes(*target.find("except")));
  if (target.find("random")) return text_at(target, "random") + " random nodes";
  std::vector<std::string> parts;
  for (const Tree& part : target.children)
    parts.push_back(nodes(part));
  return is_list(target) ? fmt::format("{}", fmt::join(parts, " and ")) : nodes_called(target.text);
}

std::string PlainWords::nodes(const scenario::Target& target) const {
  const Tree step = scenario::parse_yaml("target: " + scenario::target_text(target), "").root;
  return nodes(*step.find("target"));
}

std::string PlainWords::partition(const Tree& step) const {
  const std::string direction = text_at(step, "direction");
  if (const Tree* isolated = step.find("isolate")) {
    return fmt::format("drop all packets {} {} {} the other nodes",
                       direction.empty() ? "between" : direction, nodes(*isolated),
                       direction.empty()   ? "and"
                       : direction == "to" ? "from"
                                           : "to");
  }
  const std::string shape = text_at(step, "shape");
  return fmt::format("partition the network{}{}{}", shape.empty() ? "" : " ",
                     phrase_for(kShapePhrases, shape, shape),
                     direction.empty() ? "" : ", in one direction");
}

std::string PlainWords::traffic(const Tree& step) const {
  const Tree* from = step.find("src");
  const Tree* to = step.find("dst");
  return fmt::format("packets{}{}{}", from ? " from " + nodes(*from) : "",
                     to ? " to " + nodes(*to) : "", from || to ? "" : " on all links");
}

std::string PlainWords::fault(const Tree& step) const {
  const std::string name = text_at(step, "fault");
  const std::string target = step.find("target") ? nodes(*step.find("target")) : "the nodes";
  const std::string phrase =
      phrase_for(kFaultPhrases, name, "inject the network fault " + name + " into {1}");
  std::string text = name == "partition" ? partition(step)
                                         : fmt::format(fmt::runtime(phrase), target, traffic(step));
  text += other_parameters(step);
  for (const char* key : {"before", "after"}) {
    if (step.find(key) && is_map(*step.find(key)))
      text += ". Do that " + disk_point(*step.find(key));
  }
  if (step.find("duration"))
    text += fmt::format(". End that after {}, but go on meanwhile", text_at(step, "duration"));
  const std::string down = text_at(step, "restart_after");
  if (!down.empty()) text += down == "0ms" ? ". Restart at once" : ". Restart after " + down;
  return text;
}

std::string PlainWords::condition(const scenario::Condition& condition) const {
  const auto* event = std::get_if<scenario::EventCondition>(&condition);
  if (event == nullptr || !event->is_of_server()) return with_names(run::describe(condition));
  const bool is_printed = event->type != scenario::EventCondition::kDiskCall;
  return fmt::format("{} {}{}{}{}", event->by ? "one of " + nodes(*event->by) : "a node",
                     is_printed ? "logs a line" : "changes or syncs a file",
                     event->text.empty() ? "" : fmt::format(" with {:?}", event->text),
                     event->is_new ? " of a sort not seen before" : "",
                     event->nth.value_or(1) > 1 ? fmt::format(", {} times", *event->nth) : "");
}

std::string PlainWords::with_names(const std::string& text) const {
  std::string named;
  const auto ends_a_word = [](unsigned char c) {
    return std::isalnum(c) == 0 && c != '_' && c != '+';
  };
  for (auto begin = text.begin(); begin != text.end();) {
    const auto end = std::max(std::find_if(begin, text.end(), ends_a_word), begin + 1);
    const std::string word(begin, end);
    named += letters_.contains(word.substr(0, word.find('+'))) ? nodes_called(word) : word;
    begin = end;
  }
  return named;
}

}  // namespace search
