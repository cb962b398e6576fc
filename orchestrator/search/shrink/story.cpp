// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/story.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace search {
namespace {

constexpr std::size_t kSentencesPerStep = 5;

std::string end_of_link(raft::NodeId node) {
  return proxy::node_name(static_cast<proxy::Address>(node.value));
}

std::string scenario_name_of(const evidence::MessageEvent& message) {
  const bool of_client = message.type == proxy::MessageType::client;
  return fmt::format("{}{}", proxy::message_type_name(message.type),
                     message.reply ? "_reply"
                     : of_client   ? "_request"
                                   : "");
}

std::string whole_ms(Duration duration) {
  return fmt::format("{}ms", std::max<std::int64_t>(1, (duration.count() + 500) / 1000));
}

std::string victims_of(const evidence::FaultStarted& fault) {
  if (!fault.rule || !fault.cut().empty())
    return fault.targets.empty() ? "the network" : evidence::names_of_nodes(fault.targets);
  const auto side = [](std::string word, const std::vector<proxy::Address>& ends) {
    for (const proxy::Address end : ends)
      word += ' ' + proxy::node_name(end);
    return ends.empty() ? "" : word;
  };
  const std::string way = side(" from", fault.rule->match.src) + side(" to", fault.rule->match.dst);
  return way.empty() ? "the network" : "messages" + way;
}

// Neighbouring messages of one link and type that share a fate.
struct Span {
  evidence::MessageEvent::Fate fate;
  std::size_t first = 0;
  std::size_t last = 0;
  Duration latency{};
  Duration released{};  // after the start of the fault

  std::string effect() const {
    using Fate = evidence::MessageEvent::Fate;
    if (fate == Fate::duplicated) return "duplicate, percent: 100, latency: " + whole_ms(latency);
    if (fate == Fate::dropped) return "loss, percent: 100";
    if (fate == Fate::corrupted) return "corrupt, percent: 100";
    if (fate == Fate::delayed && first < last) return "delay, latency: " + whole_ms(latency);
    return released > Duration{} ? "hold, duration: " + whole_ms(released) : "hold";
  }
};

std::string as_comment(const std::string& text, const std::string& indent) {
  std::string lines;
  std::istringstream paragraphs(report::printable_lines(text));
  for (std::string paragraph; std::getline(paragraphs, paragraph);) {
    std::string line = indent + '#';
    std::istringstream words(paragraph);
    for (std::string word; words >> word; line += ' ' + word) {
      if (line.size() + word.size() >= 80) lines += std::exchange(line, indent + '#') + '\n';
    }
    lines += line + '\n';
  }
  return lines;
}

}  // namespace

scenario::Scenario with_numbered_steps(scenario::Scenario scenario) {
  for (std::size_t i = 0; i < scenario.steps.size(); ++i)
    scenario.steps[i].name = fmt::format("#{}", i);
  return scenario;
}

Story::Story(const std::string& violation, std::string finding) : finding_(std::move(finding)) {
  const std::size_t colon = violation.rfind(':');
  if (const auto file = evidence::file_from(violation.substr(0, colon))) {
    violation_ = {*file,
                  static_cast<std::uint32_t>(number_from(violation.substr(colon + 1)).value_or(0))};
  }
}

void Story::note_line(evidence::Where where, raft::Time at) {
  if (where == violation_) violation_time_ = at - began_;
}

void Story::note(raft::Time at, std::string sentence) {
  sentences_.emplace(at - began_, std::move(sentence));
}

void Story::on_node(const evidence::NodeEvent& event) {
  note_line(event.where, event.at);
  if (event.where == violation_)
    violated_ = fmt::format("{} logs {}", evidence::name_of_node(event.node), event.name);
  const auto does = [&](const std::string& action) {
    note(event.at, evidence::name_of_node(event.node) + ' ' + action);
  };
  if (const auto* changed = std::get_if<evidence::RoleChanged>(&event.detail)) {
    if (event.role == raft::Role::leader) {
      does(changed->reason == "unreported" || changed->reason == "answered"
               ? "leads"
               : fmt::format("wins term {} with a log up to index {}", event.term.value,
                             changed->log_index.value));
    }
    if (changed->from_role == raft::Role::leader) does("steps down");
  } else if (const auto* cut = std::get_if<evidence::LogTruncated>(&event.detail)) {
    does(fmt::format("removes its entries from index {} on", cut->first.value));
  } else if (std::holds_alternative<evidence::SnapshotInstalled>(event.detail)) {
    does("installs a snapshot");
  } else if (std::holds_alternative<evidence::ConfigChanged>(event.detail)) {
    if (event.role == raft::Role::leader) does("changes the members");
  }
}

void Story::on_operation(const evidence::Operation& operation) {
  note_line(operation.where, operation.at);
  if (operation.where != violation_) return;
  violated_ =
      fmt::format("{}, a {} of {}", evidence::request_name(operation.client, operation.request),
                  operation.verb(), operation.key);
  if (operation.phase != evidence::Operation::Phase::ok) return;
  violated_ = fmt::format("{} answers {}", evidence::name_of_node(operation.node), violated_);
  if (operation.op == node::OpKind::get) {
    constexpr std::size_t kShown = 24;  // bytes at its end, where appends differ
    const std::size_t cut = operation.value.size() - std::min(operation.value.size(), kShown);
    violated_ += fmt::format(", with {}{:?}", cut > 0 ? "..." : "", operation.value.substr(cut));
  }
}

void Story::on_fault(const evidence::FaultEvent& event) {
  if (std::holds_alternative<evidence::RunStarted>(event.detail)) began_ = event.at;
  note_line(event.where, event.at);
  end_ = event.at - began_;
  if (const auto* step = std::get_if<evidence::StepFired>(&event.detail)) {
    if (!step->text.starts_with('#')) return;
    const auto index = number_from(step->text.substr(1, step->text.find(':') - 1));
    if (index) step_times_.resize(*index + 1, end_);
  } else if (const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail)) {
    if (fault->rule && fault->cut().empty()) fault_of_step_[step_times_.size() - 1] = fault->id;
    note_strike(*fault);
    fault_names_[fault->id] = fmt::format("{} fault of {}", fault->fault, victims_of(*fault));
  } else if (const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail)) {
    note_disk(event.at, *disk);
  } else if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
    note(event.at, fmt::format("The {} ends", fault_names_[ended->id]));
  } else if (const auto* outcome = std::get_if<evidence::Expectation>(&event.detail)) {
    if (!outcome->observed.empty())
      outcomes_.try_emplace(step_times_.size() - 1, outcome->observed);
  } else if (const auto* node = std::get_if<evidence::NodeReady>(&event.detail)) {
    if (node->incarnation > 1) note(event.at, evidence::name_of_node(node->node) + " is up again");
  }
}

void Story::note_disk(raft::Time at, const evidence::DiskEvent& disk) {
  const node::DiskEffect effect = disk.report.effect;
  if (node::is_only_traced(effect) || effect == node::DiskEffect::delayed) return;
  std::string sentence =
      fmt::format("{}'s {}", evidence::name_of_node(disk.node), disk.report.text);
  // note() would assign an effect at the very start of a step to the previous step.
  if (!step_times_.empty() && at - began_ == step_times_.back()) {
    immediate_effects_[step_times_.size() - 1].push_back(std::move(sentence));
  } else {
    note(at, std::move(sentence));
  }
}

void Story::note_strike(const evidence::FaultStarted& fault) {
  std::vector<Strike>& of_step = strikes_[step_times_.size() - 1];
  auto strike = std::ranges::find(of_step, fault.id, &Strike::id);
  if (strike == of_step.end()) strike = of_step.insert(strike, {fault.id, fault.fault, end_, {}});
  ++strike->times;
  const std::string victims = victims_of(fault);
  if (std::ranges::count(strike->hit, victims) == 0) strike->hit.push_back(victims);
}

void Story::on_network(const evidence::NetworkEvent& event) {
  note_line(event.where, event.at);
  const Duration at = event.at - began_;
  if (const auto* added = std::get_if<evidence::RuleAdded>(&event.detail))
    rule_times_.try_emplace(added->rule, at);
  const auto* line = std::get_if<evidence::MessageEvent>(&event.detail);
  if (!line) return;
  auto& stream =
      messages_[{end_of_link(line->src), end_of_link(line->dst), scenario_name_of(*line)}];
  Message& message =
      stream.try_emplace({line->incarnation, line->number}, Message{at, {}, {}}).first->second;
  if (line->fate == Fate::forwarded && line->copy == 0) message.delivered = at;
  if (!line->rule.empty()) message.fates[line->rule] = {line->fate, line->latency};
}

std::vector<Duration> Story::fork_times() const {
  constexpr std::size_t kMostForks = 12;
  std::set<Duration> moments = {{}, violation_time()};
  for (const Duration at : step_times()) {
    if (at > step_times().front() && at <= violation_time()) moments.insert(at - Duration(1));
  }
  while (moments.size() > kMostForks)
    moments.erase(std::next(moments.begin()));
  std::vector<Duration> times(moments.begin(), moments.end());
  while (times.size() > 1 && times.size() < kMostForks * 2 / 3) {
    auto widest = times.begin() + 1;
    for (auto it = widest; it != times.end(); ++it) {
      if (*it - it[-1] > *widest - widest[-1]) widest = it;
    }
    times.insert(widest, (*widest + widest[-1]) / 2);
  }
  return times;
}

// Of many, the last ones are the closest to the violation.
std::multimap<Duration, std::string> Story::consequences_of(std::size_t step) const {
  const Duration to = step + 1 < step_times_.size() ? step_times_[step + 1] : Duration::max();
  std::multimap<Duration, std::string> chosen;
  std::set<std::string_view> said;
  for (auto it = std::reverse_iterator(sentences_.upper_bound(std::min(to, violation_time())));
       it != sentences_.rend() && it->first > step_times_[step]; ++it) {
    if (!said.insert(it->second).second) continue;
    const bool is_too_many = said.size() > kSentencesPerStep;
    chosen.emplace_hint(chosen.begin(), it->first, is_too_many ? ".." : it->second);
    if (is_too_many) break;
  }
  return chosen;
}

std::string Story::comment_on(std::size_t step) const {
  if (step >= step_times_.size()) return "The failing run ends before this step.";
  std::multimap<Duration, std::string> events;
  if (const auto struck = strikes_.find(step); struck != strikes_.end()) {
    for (const Strike& strike : struck->second) {
      const std::string times =
          strike.times > 1 ? fmt::format(", {} times in all", strike.times) : "";
      events.emplace(strike.at, fmt::format("The {} fault hits {}{}", strike.name,
                                            fmt::join(strike.hit, ", then "), times));
    }
  }
  if (const auto effects = immediate_effects_.find(step); effects != immediate_effects_.end()) {
    const Duration at = events.empty() ? step_times_[step] : events.begin()->first;
    for (std::size_t i = 0; i < effects->second.size() && i <= kSentencesPerStep; ++i)
      events.emplace(at, i < kSentencesPerStep ? effects->second[i] : "..");
  }
  events.merge(consequences_of(step));
  std::vector<std::string> sentences;
  for (const auto& [at, sentence] : events)
    sentences.push_back(sentence);
  if (step_times_[step] > violation_time())
    sentences.emplace_back("This step follows the first wrong line, and lets the check prove it");
  if (sentences.empty())
    sentences.push_back(outcomes_.contains(step) ? outcomes_.at(step) : "Sets the timing");
  return fmt::format("{:.3f} s: {}.", squall::in_seconds(step_times_[step]),
                     fmt::join(sentences, ". "));
}

std::string Story::ending() const {
  return fmt::format("{}{}The violation is at {:.3f} s{}{}.", finding_,
                     finding_.empty() ? "" : "\n", squall::in_seconds(violation_time()),
                     violated_.empty() ? "" : ": ", violated_);
}

std::vector<Tree> Story::named_messages(std::size_t step, bool exact) const {
  const auto fault = fault_of_step_.find(step);
  if (fault == fault_of_step_.end() || !rule_times_.contains(fault->second)) return {};
  const Duration start = rule_times_.at(fault->second);
  std::vector<Tree> steps;
  for (const auto& [stream, messages] : messages_) {
    std::vector<Span> spans;
    std::size_t place = 0;
    for (const auto& [id, message] : messages) {
      if (message.sent < start || message.sent > violation_time()) continue;
      ++place;
      const auto found = message.fates.find(fault->second);
      if (found == message.fates.end()) continue;
      const auto [fate, latency] = found->second;
      const bool follows = !spans.empty() && spans.back().fate == fate &&
                           spans.back().last + 1 == place && spans.back().latency == latency;
      if (spans.empty() || (exact && !follows))
        spans.push_back({fate, place, place, latency, message.delivered - start});
      spans.back().last = place;
    }
    const auto& [src, dst, type] = stream;
    for (const Span& span : spans) {
      const std::string after = span.first > 1 ? fmt::format("after: {}, ", span.first - 1) : "";
      const std::string text = fmt::format(
          "{{fault: {}, src: {}, dst: {}, messages: [{}], {}count: {}, may_not_match: true}}",
          span.effect(), src, dst, type, after, span.last - span.first + 1);
      steps.push_back(scenario::parse_yaml(text, "").root);
    }
  }
  return steps;
}

std::string commented_yaml(const Tree& scenario, const std::string& heading,
                           const std::vector<std::string>& comments) {
  Tree settings = scenario;
  drop(settings, "steps");
  std::string text = as_comment(heading, "") + scenario::write_yaml(settings) + "steps:\n";
  const std::vector<Tree>& steps = scenario.find("steps")->children;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    Tree alone{.kind = Tree::Kind::map};
    put(alone, "steps", {.kind = Tree::Kind::sequence, .children = {steps[i]}});
    const std::string lines = scenario::write_yaml(alone);
    if (i < comments.size()) text += as_comment(comments[i], "  ");
    text += lines.substr(lines.find('\n') + 1);
  }
  if (comments.size() > steps.size()) text += as_comment(comments.back(), "");
  return text;
}

}  // namespace search
