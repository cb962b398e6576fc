// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/suite_report.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include <fmt/format.h>

#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/suite/comparison.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/combinations.h"
#include "proxy/wire/json.h"
#include "proxy/wire/strings.h"

namespace engine {
namespace {

constexpr std::string_view kProgressColumns = "{}  {:<9} {:>6} {:>5} {:>9} {:>6} {:>7}";
constexpr std::size_t kProgressName = 30;

std::string name_cell(std::string_view text, std::size_t width) {
  return report::padded(report::shortened(report::printable(text), width), width);
}

using Escapes = std::initializer_list<std::pair<std::string_view, std::string_view>>;
std::string with_escapes(std::string_view raw, Escapes escapes) {
  std::string text = report::printable_lines(raw);
  for (const auto& [plain, escape] : escapes)
    text = squall::replaced(std::move(text), plain, escape);
  return text;
}

// XML has no way to write U+FFFE and U+FFFF.
std::string xml_text(std::string_view text) {
  return with_escapes(text, {{"&", "&amp;"},
                             {"<", "&lt;"},
                             {">", "&gt;"},
                             {"\"", "&quot;"},
                             {"\xEF\xBF\xBE", "?"},
                             {"\xEF\xBF\xBF", "?"}});
}

std::string details_of(const RunRecord& run) {
  std::string rules;
  for (const checks::BrokenRule& broken : run.broken)
    rules += "\nrule: " + signature_of(broken);
  for (const std::string& exception : run.exceptions)
    rules += "\nafter the exception: " + exception;
  return fmt::format("{}{}\n{}{}", run.message, rules, run.run_again,
                     run.folder.empty() ? "" : "\nevidence: " + run.folder);
}

std::string_view junit_element(const RunRecord& run) {
  if (run.passed()) return "";
  if (run.exit_code() == kFail) return "failure";
  return run.figures.exit_code == kHarnessError ? "error" : "skipped";
}

const char* word_of_run(const RunRecord& run) {
  if (run.figures.is_skipped) return "SKIPPED";
  if (run.figures.is_not_reached) return "NOT REACHED";
  return run.figures.is_known ? "KNOWN" : word_for(run.figures.exit_code);
}

std::string headline_of(const RunRecord& run) {
  return word_of_run(run) + (run.check.empty() ? "" : " " + run.check);
}

// Jenkins reads a dotted name as package and class: "lab/rejoin.yaml" becomes "lab.rejoin".
std::string junit_class(const std::string& path) {
  std::string name;
  std::filesystem::path file = std::filesystem::path(path).lexically_normal().relative_path();
  file.replace_extension();
  for (const std::filesystem::path& part : file) {
    if (part == "..") continue;
    std::string word = part.string();
    std::ranges::replace(word, '.', '_');
    name += (name.empty() ? "" : ".") + word;
  }
  return name;
}

struct JunitCase {
  std::string path;
  std::string name;
  double seconds;
  std::string_view element;  // empty after a pass
  std::string message;
  std::string details;
  std::string output{};
};

JunitCase junit_case(const RunRecord& run) {
  const std::string_view element = junit_element(run);
  // Of a skipped case, Jenkins shows only the message.
  const bool adds_reason = element == "skipped" && !run.message.empty();
  return {run.path,
          run.name.empty() ? fmt::format("{}, seed {}", run.title(), run.seed) : run.name,
          run.figures.wall_seconds,
          element,
          headline_of(run) + (adds_reason ? ": " + run.message : ""),
          details_of(run),
          run.documented};
}

JunitCase junit_case(const RunRecord& run, const node::TestCase& test) {
  JunitCase one{run.path,   fmt::format("{}, seed {}", test.name, run.seed), 0, "", "", "",
                test.output};
  if (test.outcome == node::TestCase::Outcome::skipped) one.element = "skipped";
  if (test.outcome != node::TestCase::Outcome::failed) return one;
  one.element = junit_element(run);
  one.message = evidence::failure_of(test);
  one.details = run.run_again;
  return one;
}

std::string xml_of(const JunitCase& one) {
  const std::string head =
      fmt::format(R"(    <testcase classname="{}" file="{}" name="{}" time="{:.3f}")",
                  xml_text(junit_class(one.path)), xml_text(one.path),
                  xml_text(for_sharing(one.name)), one.seconds);
  std::string body;
  if (!one.element.empty()) {
    body += fmt::format("      <{0} message=\"{1}\">{2}</{0}>\n", one.element,
                        xml_text(for_sharing(one.message)), xml_text(for_sharing(one.details)));
  }
  if (!one.output.empty())
    body += fmt::format("      <system-out>{}</system-out>\n", xml_text(for_sharing(one.output)));
  return body.empty() ? head + "/>\n" : fmt::format("{}>\n{}    </testcase>\n", head, body);
}

// The exit codes 0 to 3 index these words; the last one is for all signals.
const char* by_exit_code(int exit_code, const std::array<const char*, 5>& words) {
  return words[std::min(static_cast<std::size_t>(exit_code), words.size() - 1)];
}

const char* lab_word_of(const RunRecord& run) {
  if (run.figures.is_skipped) return "Skipped";
  if (run.figures.is_not_reached) return "Missed";
  if (run.figures.is_known) return "Known";
  return by_exit_code(run.figures.exit_code, {"Passed", "FAILED", "Unknown", "Error", "Stopped"});
}

std::string distinct_name(const RunRecord& run, const RunRecords& runs) {
  std::vector<std::string> paths{run.path};
  for (const RunRecord& other : runs)
    if (other.scenario == run.scenario && other.path != run.path) paths.push_back(other.path);
  if (paths.size() == 1) return run.title();
  return fmt::format("{} ({})", run.title(), run.path.substr(common_folder(paths).size()));
}

}  // namespace

std::string SkippedScenario::title() const {
  return RunRecord{.path = path, .scenario = scenario, .varied = varied}.title();
}

std::string RunRecord::title() const {
  std::string text = scenario;
  for (const std::string& setting : varied)
    text += ", " + setting;
  return text;
}

std::string common_folder(const std::vector<std::string>& paths) {
  std::string shared = paths.empty() ? "" : paths.front();
  for (const std::string& path : paths)
    shared.erase(std::ranges::mismatch(shared, path).in1, shared.end());
  shared.erase(shared.rfind('/') + 1);
  return shared == "/" ? "" : shared;
}

const char* word_for(int exit_code) {
  return by_exit_code(exit_code, {"PASS", "FAIL", "UNKNOWN", "HARNESS ERROR", "INTERRUPTED"});
}

std::string lab_line(const RunRecord& run, bool with_seed) {
  const checks::Numbers& n = run.figures.numbers;
  const std::string head = fmt::format(
      "{:>7} -- {:5.1f} {:2} {:7} {:9} {:>6}  ", lab_word_of(run), n.seconds, n.peers, n.messages,
      n.bytes, run.figures.shows_commits ? std::to_string(n.committed) : "-");
  const std::string seed =
      (run.varied.empty() ? "" : fmt::format(", variant {}", run.variant + 1)) +
      (with_seed ? fmt::format(", seed {}", run.seed) : "");
  const std::size_t used = std::min(head.size() + seed.size(), report::kPageWidth - 6);
  std::string text =
      head + report::shortened(report::printable(run.scenario), report::kPageWidth - used) + seed;
  constexpr std::size_t kIndent = 11;
  for (const std::string& line :
       report::wrapped_lines(run.documented, report::kPageWidth - kIndent)) {
    if (!line.empty()) text += '\n' + std::string(kIndent, ' ') + line;
  }
  return text;
}

char mark_of(const RunRecord& run) {
  if (run.figures.is_skipped) return 's';
  if (run.figures.is_not_reached) return 'n';
  return run.figures.is_known ? 'k'
                              : *by_exit_code(run.figures.exit_code, {".", "F", "?", "E", "E"});
}

std::string statistics_table(const RunRecords& runs) {
  const std::vector<Repetitions> all = repetitions_among(runs);
  if (std::ranges::all_of(all,
                          [](const auto& one) { return one.runs == 1 || !one.varied.empty(); }))
    return {};
  constexpr std::string_view kColumns = "{} {:>9} {:>13} {:>16} {:>13}\n";
  constexpr std::size_t kName = 25;
  std::string text = fmt::format(kColumns, name_cell("mean ± deviation", kName), "passed",
                                 "seconds", "messages", "commits");
  for (const Repetitions& same : all) {
    const auto cell = [&same](const Sample& spread, int digits) -> std::string {
      if (same.passed() == 0) return "-";
      return fmt::format("{0:.{2}f} ± {1:.{2}f}", spread.mean(), spread.deviation(), digits);
    };
    text += fmt::format(kColumns, name_cell(same.scenario, kName),
                        fmt::format("{}/{}", same.passed(), same.runs), cell(same.seconds, 1),
                        cell(same.messages, 0), same.shows_commits ? cell(same.commits, 0) : "-");
  }
  return text;
}

std::string failures_table(const RunRecords& runs) {
  std::size_t seed = 4;
  std::size_t verdict = 7;
  for (const RunRecord& run : runs) {
    if (run.passed()) continue;
    seed = std::max(seed, fmt::formatted_size("{}", run.seed));
    verdict = std::max(verdict, std::string_view(word_for(run.figures.exit_code)).size());
  }
  const auto row = [&](const auto& first, const char* word, std::string_view check,
                       std::string_view name) {
    const std::string head =
        fmt::format("  {:>{}}  {:<{}}  {:<27}  ", first, seed, word, verdict, check);
    constexpr std::size_t kMaxHead = 60;
    if (head.size() > kMaxHead) return head + '\n' + report::indented(name, 4);
    return head + report::hanging(report::printable(name), head.size()) + '\n';
  };
  std::string text;
  for (const RunRecord& run : runs) {
    if (!run.passed()) text += row(run.seed, word_of_run(run), run.check, distinct_name(run, runs));
  }
  return text.empty() ? "" : row("seed", "verdict", "check", "scenario") + text;
}

std::uint64_t known_among(const RunRecords& runs) {
  const auto is_known = [](const RunRecord& run) { return run.figures.is_known; };
  return static_cast<std::uint64_t>(std::ranges::count_if(runs, is_known));
}

void add_variant(proxy::JsonLine& json, const std::vector<std::string>& varied) {
  if (!varied.empty()) json.array("variant", varied);
}

std::string summary_json(const RunRecords& runs, std::size_t skipped) {
  std::string text;
  proxy::JsonLine json(text);
  json.field("event", "summary").field("runs", runs.size());
  json.field("passed", std::ranges::count_if(runs, &RunRecord::passed));
  json.field("known", known_among(runs)).field("skipped", skipped).begin_array("scenarios");
  for (const Repetitions& same : repetitions_among(runs)) {
    json.begin_object().field("path", same.path).field("runs", same.runs);
    add_variant(json, same.varied);
    json.array("failed_seeds", same.failed_seeds);
    json.field("passed", same.passed()).field("failed", same.failures);
    same.seconds.write(json, "seconds");
    same.messages.write(json, "messages");
    same.bytes.write(json, "bytes");
    same.commits.write(json, "commits");
    same.failover.write(json, "failover_seconds");
    same.outage.write(json, "outage_seconds");
    same.elections.write(json, "elections");
    same.median_latency.write(json, "p50_ms");
    same.tail_latency.write(json, "p99_ms");
    same.max_latency.write(json, "max_ms");
    json.end_object();
  }
  json.end_array().end_line();
  return text;
}

std::string junit_xml(const RunRecords& runs, const std::vector<SkippedScenario>& skipped,
                      const std::string& summary) {
  std::vector<JunitCase> all;
  for (const RunRecord& run : runs) {
    all.push_back(junit_case(run));
    for (const node::TestCase& test : run.tests)
      all.push_back(junit_case(run, test));
  }
  for (const SkippedScenario& one : skipped)
    all.push_back({one.path, one.title(), 0, "skipped", one.reason, one.reason});
  std::string cases;
  double seconds = 0;
  for (const JunitCase& one : all) {
    seconds += one.seconds;
    cases += xml_of(one);
  }
  if (!summary.empty())
    cases += fmt::format("    <system-out>{}</system-out>\n", xml_text(for_sharing(summary)));
  const auto with = [&all](std::string_view element) {
    return std::ranges::count(all, element, &JunitCase::element);
  };
  return fmt::format(R"(<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="squall" tests="{}" failures="{}" errors="{}" skipped="{}" time="{:.3f}">
{}  </testsuite>
</testsuites>
)",
                     all.size(), with("failure"), with("error"), with("skipped"), seconds, cases);
}

std::string github_annotation(const RunRecord& run) {
  if (run.passed() || run.figures.exit_code >= kSignalled) return {};
  const auto data = [](std::string_view text) {
    return with_escapes(text, {{"%", "%25"}, {"\n", "%0A"}});
  };
  const auto property = [&](std::string_view text) {
    return with_escapes(data(text), {{":", "%3A"}, {",", "%2C"}});
  };
  return fmt::format(
      "::{} file={},line={},title={}::{}\n",
      run.figures.exit_code == kUnknown || run.figures.is_known ? "warning" : "error",
      property(scenario::file_with_parts_of(run.path).value_or(run.path).string()),
      std::max(run.figures.line, 1), property(headline_of(run)),
      data(for_sharing(details_of(run))));
}

std::string progress_heading() {
  return fmt::format(kProgressColumns, name_cell("scenario", kProgressName), "phase", "leader",
                     "term", "committed", "faults", "time");
}

std::string progress_row(std::string_view scenario, const RunProgress& progress) {
  constexpr std::array<const char*, 4> kPhases = {"starting", "step", "finishing", "judging"};
  const RunProgress::Phase now = progress.phase;
  std::string phase = kPhases[static_cast<std::size_t>(now)];
  if (now == RunProgress::Phase::steps) phase += fmt::format(" {}", progress.step.load());
  const auto reported = [](std::uint64_t number) {
    return number == 0 ? "-" : std::to_string(number);
  };
  const raft::NodeId leader{progress.leader.load()};
  return fmt::format(kProgressColumns, name_cell(scenario, kProgressName), phase,
                     leader == raft::NodeId{} ? "-" : node::node_name(leader),
                     reported(progress.term), reported(progress.committed), progress.faults.load(),
                     fmt::format("{:.1f}s", progress.seconds.load()));
}

}  // namespace engine
