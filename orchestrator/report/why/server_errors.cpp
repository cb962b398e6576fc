// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/why/server_errors.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "node/output/log_record.h"
#include "node/protocol/exit_codes.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/strings.h"

namespace report {
namespace {

constexpr std::size_t kQuotedErrorColumns = 400;

// The time in which the run waited for something that never came.
struct FailedWait {
  raft::Time from{};
  raft::Time to{};
  std::string name;           // "the finish"; empty: the whole run
  bool quotes_output = true;  // false: the step was impossible, which a server's log won't explain
};

// The host of a server that never gets ready gives up.
bool is_unready(const evidence::FaultEvent& event) {
  const auto* exited = std::get_if<evidence::NodeExited>(&event.detail);
  return exited != nullptr && !exited->expected && !exited->crashed &&
         exited->disk == node::DiskExcuse::none && exited->exit_code == node::kCannotRun;
}

std::optional<FailedWait> failed_wait_in(const std::filesystem::path& folder) {
  using About = evidence::Expectation::About;
  std::optional<FailedWait> wait;
  std::optional<raft::Time> finish;
  std::map<int, raft::Time> steps;
  evidence::each_event<evidence::FaultEvent>(
      folder, evidence::Where::kFaults, [&](const evidence::FaultEvent& event) {
        if (std::holds_alternative<evidence::Finishing>(event.detail)) finish = event.at;
        if (const auto* step = std::get_if<evidence::StepFired>(&event.detail))
          steps[step->number] = event.at;
        if (is_unready(event)) wait = {raft::Time::min(), event.at, {}};
        const auto* expected = std::get_if<evidence::Expectation>(&event.detail);
        const bool is_unmet = expected && !expected->met && expected->about != About::safety;
        if (!is_unmet && !std::holds_alternative<evidence::NotConverged>(event.detail)) return true;
        if (finish) {
          wait = {*finish, event.at, "the finish"};
        } else if (is_unmet && steps.contains(expected->number)) {
          wait = {steps.at(expected->number), event.at, "the failed step",
                  expected->about == About::time};
        } else {
          wait = {raft::Time::min(), event.at, {}};
        }
        return true;
      });
  return wait;
}

// The position of the first word that begins with one of `beginnings`, or npos.
template <std::size_t Size>
std::size_t first_word_of(const std::array<std::string_view, Size>& beginnings,
                          std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (at > 0 && std::isalpha(static_cast<unsigned char>(text[at - 1])) != 0) continue;
    const auto begins = [&](std::string_view word) { return text.substr(at).starts_with(word); };
    if (std::ranges::any_of(beginnings, begins)) return at;
  }
  return text.npos;
}

enum class Severity : std::uint8_t { info, unmarked, error };

// Servers share no log format, but the level comes before the message in all usual ones.
Severity severity_of(std::string_view line) {
  static constexpr auto kErrors = std::to_array<std::string_view>(
      {"err",    "fatal",  "crit",    "panic",   "exception", "e | ",  "c | ",
       "fail",   "refus",  "reject",  "denied",  "cannot",    "can't", "could not",
       "unable", "exceed", "invalid", "corrupt", "no space",  "out of"});
  static constexpr auto kInfos =
      std::to_array<std::string_view>({"info", "inf]", "debug", "dbg", "i | ", "d | "});
  if (node::read_log_record(line).level.value_or(node::LogLevel::warn) < node::LogLevel::warn)
    return Severity::info;
  const std::string lower = squall::lower_case(line);
  const std::size_t error = first_word_of(kErrors, lower);
  const std::size_t info = first_word_of(kInfos, lower);
  if (error == info) return Severity::unmarked;
  return error < info ? Severity::error : Severity::info;
}

// The text without its words that have a digit: times, ids and addresses differ in each line. It
// runs on every log line, so it avoids the regexes of node::without_values().
std::string pattern_of(std::string_view text) {
  const auto is_alnum = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
  std::string pattern;
  for (auto word = text.begin(); word != text.end();) {
    const auto end = std::find_if_not(word, text.end(), is_alnum);
    if (std::none_of(word, end, is_digit)) pattern.append(word, end);
    if (end == text.end()) break;
    pattern += *end;
    word = end + 1;
  }
  return pattern;
}

// Counts texts that differ only in their numbers as one.
class TextCounts {
 public:
  struct Count {
    std::uint64_t in_wait = 0;
    std::uint64_t in_all = 0;
    raft::Time last_at = raft::Time::min();
    std::string last;
    std::set<raft::NodeId> nodes;
  };

  void add(std::string_view text, const evidence::NodeEvent& event, const FailedWait& wait) {
    Count& count = counts_[pattern_of(text)];
    ++count.in_all;
    if (event.at >= wait.from) ++count.in_wait;
    count.nodes.insert(event.node);
    if (event.at < count.last_at) return;
    count.last_at = event.at;
    count.last = text;
  }

  // What an earlier fault caused must not outweigh what the servers said during the wait.
  Count most_frequent() const {
    const auto found = std::ranges::max_element(counts_, {}, [](const auto& entry) {
      return std::tuple(entry.second.in_wait, entry.second.in_all, entry.second.last_at);
    });
    return found == counts_.end() ? Count{} : found->second;
  }

 private:
  std::map<std::string, Count> counts_;  // by pattern
};

struct ServerOutput {
  TextCounts of_drivers;
  TextCounts errors;
  TextCounts unmarked;
  bool lacks_errors_of_drivers = false;
  bool lacks_lines = false;
  bool is_of_programs = false;  // failing_rpcs.h explains their waits

  void add(const evidence::NodeEvent& event, const FailedWait& wait) {
    if (std::holds_alternative<evidence::MessageSent>(event.detail)) is_of_programs = true;
    const auto* printed = std::get_if<evidence::Printed>(&event.detail);
    if (printed == nullptr) return;
    const std::string& text = printed->text;
    const node::LineFacts& facts = printed->facts;
    if (printed->is_last) lacks_lines = lacks_errors_of_drivers = true;
    if (facts.type == node::LineType::driver_errors_omitted) {
      lacks_errors_of_drivers = true;
    } else if (event.at > wait.to || facts.is_of_host()) {
      return;
    } else if (facts.type == node::LineType::driver_error) {
      of_drivers.add(facts.detail, event, wait);
    } else if (const Severity severity = severity_of(text); severity != Severity::info) {
      (severity == Severity::error ? errors : unmarked).add(text, event, wait);
    }
  }
};

std::string quote_of(std::string_view what, const TextCounts::Count& count, bool is_lower_bound,
                     const FailedWait& wait) {
  std::string times = (is_lower_bound ? "at least " : "") + evidence::count(count.in_all, "time");
  if (count.in_wait == 0) {
    times += ", before " + wait.name;
  } else if (count.in_wait < count.in_all) {
    times += fmt::format(", {} of them during {}", evidence::grouped(count.in_wait), wait.name);
  }
  return fmt::format("The most frequent {} ({}; on {}): \"{}\"", what, times,
                     evidence::names_of_nodes({count.nodes.begin(), count.nodes.end()}),
                     brief(count.last, kQuotedErrorColumns));
}

}  // namespace

std::vector<std::string> server_errors(const std::filesystem::path& folder) {
  if ((evidence::offers_of(folder) & evidence::offer::kStore) != 0) return {};
  const std::optional<FailedWait> wait = failed_wait_in(folder);
  if (!wait) return {};
  ServerOutput output;
  for (const raft::NodeId node : evidence::RunFolder{folder}.logged_nodes()) {
    evidence::EventReader<evidence::NodeEvent> lines(folder, evidence::file_of(node));
    while (const evidence::NodeEvent* event = lines.next()) {
      output.add(*event, *wait);
      if (output.is_of_programs) return {};
    }
  }

  std::vector<std::string> quotes;
  if (const auto reply = output.of_drivers.most_frequent(); reply.in_wait > 0)
    quotes.push_back(quote_of("error reply", reply, output.lacks_errors_of_drivers, *wait));
  if (!wait->quotes_output) return quotes;
  const auto error = output.errors.most_frequent();
  const auto other = output.unmarked.most_frequent();
  // A complaint may have no word that marks it. Each node also prints lines once, at its start.
  const bool stands_out =
      other.in_wait > std::max<std::uint64_t>(error.in_wait, other.nodes.size());
  if (error.in_wait > 0 || (error.in_all > 0 && quotes.empty()))
    quotes.push_back(quote_of("error in the servers' output", error, output.lacks_lines, *wait));
  if (stands_out || (quotes.empty() && other.in_wait > 0))
    quotes.push_back(quote_of("line in the servers' output", other, output.lacks_lines, *wait));
  return quotes;
}

}  // namespace report
