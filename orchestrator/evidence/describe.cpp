// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/describe.h"

#include <algorithm>
#include <cstring>

#include <fmt/format.h>

#include "orchestrator/evidence/run_events.h"
#include "proxy/wire/utf8.h"

namespace evidence {

std::string grouped(std::uint64_t number) {
  std::string digits = fmt::format("{}", number);
  for (std::size_t at = digits.size(); at > 3; at -= 3)
    digits.insert(at - 3, 1, ',');
  return digits;
}

std::string count(std::uint64_t number, std::string_view noun, std::string_view plural_noun) {
  if (plural_noun.empty() || number == 1) {
    return fmt::format("{} {}", grouped(number), plural(number, noun));
  }
  return fmt::format("{} {}", grouped(number), plural_noun);
}

std::string plural(std::uint64_t number, std::string_view noun) {
  return fmt::format("{}{}", noun, number == 1 ? "" : "s");
}

std::string size_text(std::uint64_t bytes) {
  for (const auto& [size, unit] :
       {std::pair(1e9, "GB"), std::pair(1e6, "MB"), std::pair(1e3, "kB")}) {
    const double amount = static_cast<double>(bytes) / size;
    if (amount >= 1) return fmt::format("{:.1f} {}", amount, unit);
  }
  return count(bytes, "byte");
}

std::string name_of_node(NodeId node) {
  return node == NodeId{} ? "nobody" : node::node_name(node);
}

std::string names_of_nodes(const std::vector<NodeId>& nodes) {
  std::string text;
  for (const NodeId node : nodes)
    text += (text.empty() ? "" : " ") + node::node_name(node);
  return text;
}

std::string writer_of(Where where) {
  return where.file > Where::kNodes ? fmt::format("n{}", where.file - Where::kNodes)
                                    : file_name(where.file);
}

std::string how_ended(int exit_code, int signal) {
  if (signal == 0) return fmt::format("exit code {}", exit_code);
  const char* name = ::sigabbrev_np(signal);
  return name ? fmt::format("SIG{}", name) : fmt::format("signal {}", signal);
}

std::string words(std::string name) {
  std::replace(name.begin(), name.end(), '_', ' ');
  return name;
}

std::string request_name(std::string_view client, std::uint64_t request) {
  return fmt::format("{}/{}", client, request);
}

std::string in_quotes(std::string_view value) {
  if (value.size() <= kShownBytes) return in_quotes(value, value.size());
  return fmt::format("\"{}\" ({} bytes)", telling_part(value, kShownBytes), grouped(value.size()));
}

std::string telling_part(std::string_view value, std::size_t bytes) {
  if (value.size() <= bytes) return std::string(value);
  const std::string_view unpadded = value.substr(0, value.find_last_not_of('_') + 1);
  const std::string_view end = squall::last_bytes(unpadded, bytes);
  return fmt::format("{}{}{}", end.size() < unpadded.size() ? "..." : "", end,
                     unpadded.size() < value.size() ? "_..." : "");
}

std::string in_quotes(std::string_view end, std::uint64_t size) {
  if (size <= kShownBytes) return fmt::format("\"{}\"", end);
  // The caller may have kept the last bytes without regard to characters, which have up to 4.
  for (int i = 0; i < 3 && squall::first_character(end).bytes == 0 && !end.empty(); ++i)
    end.remove_prefix(1);
  return fmt::format("\"...{}\" ({} bytes)", end, grouped(size));
}

std::string failure_of(const node::TestCase& test) {
  constexpr std::size_t kMaxQuotedBytes = 300;
  std::string_view first = test.output;
  first.remove_prefix(std::min(first.find_first_not_of(" \t\n#-"), first.size()));
  // GoogleTest begins with a line of its own for the place, and ends each failure with a blank one.
  const std::string_view line = first.substr(0, first.find('\n'));
  const bool is_place =
      !line.contains(": ") && line.contains(':') && '0' <= line.back() && line.back() <= '9';
  std::string text(
      squall::first_bytes(is_place ? first.substr(0, first.find("\n\n")) : line, kMaxQuotedBytes));
  std::ranges::replace(text, '\n', ' ');
  return fmt::format("the test {} failed{}{}.", test.name, text.empty() ? "" : ": ", text);
}

std::string sentence_of(const TestEvent& event) {
  using News = node::TestNews;
  const node::TestReport& report = event.report;
  const bool has_own_name = node::is_about_step(report.what) && !report.test.name.empty();
  const std::string test = "the test " + (has_own_name ? report.test.name : event.command);
  switch (report.what) {
    case News::started:
      return test + " starts";
    case News::passed:
      return test + " passed";
    case News::failed:
      return fmt::format("{} failed: {}", test, report.text);
    case News::case_ended:
      return fmt::format("{} {}", report.test.name, name_of(report.test.outcome));
    case News::not_loaded:
      return fmt::format("{} could not run: {}", test, report.text);
    case News::unfinished:
      return fmt::format("{} did not run to its end: {}", test, report.text);
    case News::assertion_failed:
      return fmt::format("{} failed its assertion '{}', at {}", test, report.assertion,
                         report.text);
    case News::sometimes_missed:
      return fmt::format("{} has not reached '{}' yet", test, report.assertion);
    case News::sometimes_held:
      return fmt::format("{} reached '{}'", test, report.assertion);
    case News::unreadable_assertion:
      return test + " wrote an assertion that squall cannot read";
    case News::overwritten_assertions:
      return test +
             " ran several programs that may have overwritten each other's assertions. Give each "
             "its own "
             "ANTITHESIS_SDK_LOCAL_OUTPUT, a .jsonl file in $ANTITHESIS_OUTPUT_DIR";
    case News::step:
      return report.text.empty() ? test + " has ended, so squall heals its faults"
                                 : fmt::format("{} takes a step: {}", test, report.text);
    case News::step_failed:
      return fmt::format("a step of {} failed: {}", test, report.text);
    case News::step_refused:
      return fmt::format("squall refused a step of {}: {}", test, report.text);
    case News::step_abandoned:
      return test + " stopped waiting for its step, so squall cancels that";
    case News::unmodelled:
      break;
  }
  return "the client host's " + report.text;
}

std::string subject_of(const std::vector<raft::NodeId>& nodes) {
  if (nodes.empty()) return "all nodes have";
  return names_of_nodes(nodes) + (nodes.size() == 1 ? " has" : " have");
}

}  // namespace evidence
