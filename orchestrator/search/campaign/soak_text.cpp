// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_text.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/search/campaign/soak_glance.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/json.h"
#include "proxy/wire/seconds.h"

namespace search {
namespace {

using Colour = report::ConsoleLog::Colour;

constexpr raft::Duration kRedrawStatus{200'000};
constexpr raft::Duration kPrintStatus{10'000'000};

// "12:07" or "1:00:30".
std::string stopwatch(double seconds) {
  const auto s = static_cast<std::uint64_t>(std::clamp(seconds, 0.0, 1e9));
  if (s < 3600) return fmt::format("{}:{:02}", s / 60, s % 60);
  return fmt::format("{}:{:02}:{:02}", s / 3600, s / 60 % 60, s % 60);
}

std::string per_minute(std::uint64_t number, double seconds) {
  const double rate = 60 * static_cast<double>(number) / std::max(seconds, 1e-3);
  if (number > 0 && rate < 1) return fmt::format("{:.1g}", rate);
  return evidence::grouped(static_cast<std::uint64_t>(rate));
}

// Empty without operations, and for the campaigns of releases that did not measure it.
std::string outage_clause(std::string_view before, Activity activity) {
  if (activity["operations"] == 0 || !activity.contains(kLongestOutage)) return {};
  return fmt::format("{}longest outage {:.1f} s", before,
                     static_cast<double>(activity[kLongestOutage]) / 1000);
}

std::array<std::string, 2> activity_lines(Activity activity) {
  const auto of = [&](const std::string& noun) {
    const std::uint64_t number = activity[noun + 's'];
    return evidence::grouped(number) + ' ' + evidence::plural(number, noun);
  };
  // A kind may not report these, so 0 is no fact.
  std::string reported;
  if (activity["elections"] > 0) reported += of("election") + ", ";
  if (const std::uint64_t leaders = activity["terms"]; leaders > 0) {
    // A server shows no elections, and squall sees only those leaders that its polls meet.
    reported +=
        activity["elections"] > 0 ? of("term") : evidence::count(leaders, "leader") + " seen";
    reported += ", ";
  }
  if (activity["commits"] > 0) reported += of("commit") + ", ";
  if (activity["test_runs"] > 0) reported += evidence::count(activity["test_runs"], "test run");
  if (activity["test_runs"] == 0 || activity["operations"] > 0)
    reported += fmt::format("{}{} checked", activity["test_runs"] > 0 ? ", " : "", of("operation"));
  return {fmt::format("{}, {}, {}, {}", of("fault"), of("kill"), of("restart"), of("partition")),
          reported};
}

// Empty if the tests have met every fault.
std::string untested_faults_fact(Activity activity) {
  const std::uint64_t late = activity["faults"] - activity["faults_before_a_test"];
  if (activity["test_runs"] == 0 || late == 0) return {};
  return fmt::format(
      "{} of {} began after the last test had ended; a longer test, or a serial_driver_, meets "
      "them all",
      evidence::grouped(late), evidence::count(activity["faults"], "fault"));
}

std::vector<std::string> under_faults_facts(Activity activity) {
  constexpr std::uint64_t kFewPercent = 5;
  // Without a driver there are no operations.
  if (activity["faults"] == 0 || activity["operations"] == 0 ||
      !activity.contains("ended_under_faults"))
    return {};
  const std::uint64_t ended = activity["ended_under_faults"];
  if (ended == 0 && activity["test_runs"] > 0) return {};  // the tests were the only clients
  const std::uint64_t succeeded = activity["succeeded_under_faults"];
  const std::string text =
      fmt::format("{} of {} succeeded while faults were in force", evidence::grouped(succeeded),
                  evidence::count(ended, "operation"));
  if (100 * succeeded > kFewPercent * ended) return {text};
  return {text,
          "warning: hardly any did, so these runs show little. If the kind needs longer "
          "than the faults last, give it a larger time_scale."};
}

std::string workloads_fact(const Campaign& campaign) {
  std::vector<std::string> counts;
  for (const auto& [workload, seeds] : campaign.workloads)
    counts.push_back(fmt::format("{} {}", workload, evidence::grouped(seeds)));
  return fmt::format("seeds by workload: {}", fmt::join(counts, ", "));
}

std::string documented_fact(const Documented& sum, std::uint64_t seeds) {
  const std::string text = fmt::format("documented: {} of {} {}", evidence::grouped(sum.count),
                                       evidence::grouped(sum.of), sum.what);
  if (sum.count == 0) return text;
  return fmt::format("{}, in {} of {}; the most in seed {}", text, evidence::grouped(sum.seeds),
                     evidence::count(seeds, "seed"), sum.most_seed);
}

// The most important first.
std::vector<std::string> notes_of(const Campaign& campaign) {
  std::vector<std::string> notes = under_faults_facts(campaign.activity);
  if (notes.size() == 1) notes.clear();  // there is no warning
  for (const auto& [resource, growth] : campaign.growth)
    notes.push_back(growth);
  if (std::string late = untested_faults_fact(campaign.activity); !late.empty())
    notes.push_back(std::move(late));
  for (const Documented& sum : campaign.documented) {
    if (sum.count > 0) notes.push_back(documented_fact(sum, campaign.seeds));
  }
  std::ranges::move(campaign.recoveries.notes(), std::back_inserter(notes));
  for (const Sometimes& one : campaign.sometimes) {
    if (!one.has_held)
      notes.push_back(fmt::format("no seed reached the assertion '{}'", one.message));
  }
  return notes;
}

std::string glance_of(const Campaign& campaign) {
  const std::vector<std::string> served = under_faults_facts(campaign.activity);
  const bool is_apart = served.size() == 1;  // with a warning, the notes have it
  return glance_at(campaign, notes_of(campaign)) +
         (is_apart ? report::indented(served.front(), 2) : "");
}

// The reason has only the first sentences of the message.
std::string finding_of(const Group& group) {
  std::string whole = group.message.substr(0, group.message.find('\n'));
  if (!whole.empty() && whole.size() <= 6 * report::kPageWidth) return whole;
  return group.reason;
}

std::string rules_and_faults(const Group& group) {
  if (group.verdict != TrialVerdict::fail) return {};
  std::string text = report::indented(group.signature, 2);
  for (std::size_t i = 1; i < group.broken.size(); ++i)
    text += report::indented("also: " + engine::signature_of(group.broken[i]), 2);
  if (!group.options.empty())
    text += report::indented(
        fmt::format("options in every seed: {}", fmt::join(group.options, " ")), 2);
  if (group.faults.empty()) return text;
  return text + report::indented(
                    fmt::format("faults in every seed: {}", fmt::join(group.faults, ", ")), 2);
}

bool is_new_failure(const Group& group) {
  return group.verdict == TrialVerdict::fail && !group.is_known;
}

// The points of the family that no seed has reached, as a short list.
std::string missed_points(const Campaign& campaign, std::string_view family) {
  constexpr std::size_t kShown = 6;
  std::vector<std::string> never;
  for (const std::string& point : campaign.never_reached()) {
    if (point.starts_with(family)) never.push_back(point.substr(family.size() + 2));
  }
  if (never.size() > kShown) {
    never[kShown - 1] = fmt::format("and {} more", never.size() - kShown + 1);
    never.resize(kShown);
  }
  return fmt::format("{}", fmt::join(never, ", "));
}

std::ptrdiff_t reached_points(const Campaign& campaign, std::string_view family) {
  return std::ranges::count_if(
      campaign.coverage, [family](const auto& point) { return point.first.starts_with(family); });
}

// Of a server. Empty if its messages are not decoded.
std::string rules_line(const Campaign& campaign) {
  const std::ptrdiff_t reached = reached_points(campaign, "rule");
  if (reached == 0) return {};
  const std::string missed = missed_points(campaign, "rule");
  return report::indented(
      fmt::format("{} of the {} coverage points of Raft's rules were reached{}", reached,
                  checks::kPointCount, missed.empty() ? "" : "; never: " + missed),
      2);
}

std::string coverage_table(const Campaign& campaign) {
  // Every cluster times out. If no seed shows that, the kind does not report all transitions.
  const bool reports_all = campaign.coverage.contains("transition: timed_out");
  std::string text = fmt::format("\ncoverage      reached  never reached{}\n",
                                 reports_all ? "" : ", or not reported by the kind");
  for (const std::string_view family : kFamilies) {
    const std::ptrdiff_t reached = reached_points(campaign, family);
    // A server reports no transition, and squall's node prints nothing.
    if (reached == 0 && (!reports_all || family == "output")) continue;
    text += fmt::format("  {:<12}{:>7}", family, reached);
    if (const std::string never = missed_points(campaign, family); !never.empty())
      text += "  " + report::hanging(never, 23);
    text += '\n';
  }
  return text;
}

std::string facts_and_reach(const Campaign& campaign) {
  std::string text;
  for (const std::string& fact : facts_of(campaign))
    text += report::indented(fact, 2);
  if (!campaign.events.empty()) return text + rules_line(campaign) + '\n' + events_table(campaign);
  return campaign.coverage.empty() ? text : text + coverage_table(campaign);
}

std::string groups_table(std::vector<Group> groups, const report::ConsoleLog& console) {
  if (groups.empty()) return "";
  // Failures come last, where the reader's eye is.
  std::sort(groups.begin(), groups.end(), [](const Group& a, const Group& b) {
    if (a.verdict != b.verdict) return b.verdict == TrialVerdict::fail;
    if (a.is_known != b.is_known) return a.is_known;
    return std::tie(a.check, a.seeds) < std::tie(b.check, b.seeds);
  });
  std::string text = fmt::format("\n{:<9}{:<29}{:>6}  seeds\n", "verdict", "check", "runs");
  for (const Group& group : groups) {
    text += console.coloured(
        is_new_failure(group) ? Colour::bad : Colour::plain,
        report::printable(fmt::format("{:<9}{:<29}{:>6}  ",
                                      group.is_known ? "known" : name_of(group.verdict),
                                      group.check, group.count)));
    text += report::hanging(seeds_text(group), 46) + '\n';
    if (!group.is_told) text += report::indented(finding_of(group), 2);
    text += rules_and_faults(group);
    if (!group.folder.empty()) text += "  " + engine::shell_quoted_path(group.folder) + '\n';
    text += "  " + report::printable(group.run_again) + '\n';
  }
  return text;
}

std::string totals_json(const Campaign& campaign) {
  std::string json;
  proxy::JsonLine line(json);
  line.field("event", "summary")
      .field("seeds", campaign.seeds)
      .field("passed", campaign.count(TrialVerdict::pass))
      .field("failed", campaign.count(TrialVerdict::fail))
      .field("unknown", campaign.count(TrialVerdict::unknown))
      .field("known", campaign.known_failures())
      .field("unfinished", campaign.unfinished())
      .field("points", campaign.coverage.size())
      .begin_object("workloads");
  for (const std::string_view workload : workloads::names_with_registers()) {
    if (const auto seeds = campaign.workloads.find(std::string(workload));
        seeds != campaign.workloads.end())
      line.field(workload, seeds->second);
  }
  line.end_object().begin_object("effects");
  for (const auto& [fault, count] : campaign.recoveries.effects)
    line.field(fault, count);
  line.end_object();
  line.begin_array("failures");
  for (const Group& group : campaign.groups) {
    if (group.verdict != TrialVerdict::fail) continue;
    line.begin_object().field("signature", group.signature).field("count", group.count);
    engine::add_rules(line, group.broken, group.is_known);
    line.end_object();
  }
  line.end_array();
  write_documented(line, campaign.documented);
  line.end_line();
  return json;
}

}  // namespace

StatusLines::StatusLines(bool json)
    : redraws_(!json && report::console_style(true, false).redraw),
      began_(proxy::monotonic_now()),
      next_(began_ + (redraws_ ? kRedrawStatus : kPrintStatus)) {}

bool StatusLines::is_due() const {
  return proxy::monotonic_now() >= next_;
}

void StatusLines::show(const std::vector<std::string>& lines) {
  const raft::Time now = proxy::monotonic_now();
  next_ = now + (redraws_ ? kRedrawStatus : std::max(kPrintStatus, (now - began_) / 4));
  std::string text;
  for (const std::string& line : lines)
    text += report::shortened(report::printable(line), report::kPageWidth - 1) + '\n';
  // Lines are cut instead of wrapped, and the cursor returns to the first one.
  if (redraws_) text = fmt::format("\r\x1b[J\x1b[?7l{}\x1b[?7h\x1b[{}A", text, lines.size());
  report::standard_error().print(text);
}

void StatusLines::erase() const {
  if (redraws_) report::standard_error().print("\r\x1b[J");
}

std::vector<std::string> soak_status(const Campaign& campaign, const TrialProgress& running,
                                     double elapsed, std::optional<double> left,
                                     const std::string& last_violation) {
  Activity activity = running.activity;
  add_activity(activity, campaign.activity);
  const std::array<std::string, 2> counts = activity_lines(activity);
  const std::set<std::string>& faults = running.faults;
  const std::uint64_t done = campaign.seeds + running.finished;
  return {fmt::format("{} elapsed{}, {} done ({} a minute)", stopwatch(elapsed),
                      left ? ", " + stopwatch(*left) + " left" : "", evidence::count(done, "seed"),
                      per_minute(done, elapsed)),
          "  " + counts[0], "  " + counts[1],
          fmt::format("  last violation: {}{}{}{}", last_violation, outage_clause("; ", activity),
                      faults.empty() ? "" : "; in force: ", fmt::join(faults, ", "))};
}

std::string one_run_status(const TrialProgress& running, raft::Duration length) {
  Activity activity = running.activity;
  return fmt::format("{} of {}, {}, {}", stopwatch(squall::in_seconds(running.elapsed)),
                     stopwatch(squall::in_seconds(length)),
                     evidence::count(activity["restarts"], "restart"),
                     evidence::count(activity["operations"], "operation"));
}

std::string interrupted_text(std::uint64_t seed, const Trial& trial, bool has_details) {
  Campaign alone;
  alone.add({seed}, trial);
  const std::string glance = glance_of(alone);
  const std::string verdict = trial.verdict == TrialVerdict::interrupted
                                  ? ""
                                  : fmt::format("; until then: {}", name_of(trial.verdict));
  return fmt::format("\nseed {} was interrupted after {}{}\n{}{}{}", seed, stopwatch(trial.seconds),
                     verdict, trial.account, has_details ? facts_and_reach(alone) : glance,
                     reading_text(trial.folder));
}

std::string faults_without_effect_text(const Campaign& campaign, std::vector<std::string> faults) {
  // The other words are steps, whose effects are not counted.
  std::erase_if(faults, [&campaign](const std::string& fault) {
    return !scenario::traits_of_fault(fault) || campaign.recoveries.effects.contains(fault);
  });
  if (faults.empty() || campaign.seeds == 0) return {};
  return fmt::format("{} never took effect; run more seeds.", fmt::join(faults, ", "));
}

std::string reading_text(const std::string& folder) {
  if (folder.empty()) return {};
  return fmt::format("its logs: {0} logs {1}\nits page: {0} report {1}\n", engine::program(),
                     engine::shell_quoted_path(folder));
}

std::string slow_seeds_line(const std::map<std::uint64_t, raft::Duration>& ages) {
  std::vector<std::string> seeds;
  seeds.reserve(ages.size());
  for (const auto& [seed, age] : ages)
    seeds.push_back(fmt::format("seed {} for {}", seed, stopwatch(squall::in_seconds(age))));
  return fmt::format("  slow: {}", fmt::join(seeds, ", "));
}

std::string soaked_json(std::uint64_t seed, const Trial& trial) {
  std::string text;
  proxy::JsonLine line(text);
  line.field("event", "soaked").field("seed", seed).field("nodes", trial.nodes);
  for (const auto& [name, number] : trial.activity)
    line.field(name, number);
  line.field("verdict", name_of(trial.verdict))
      .field("check", trial.check)
      .array("signatures", trial.signatures);
  line.field("seconds", trial.seconds).field("folder", trial.folder);
  const int exit_code = trial.signal != 0 ? engine::kSignalled + static_cast<int>(trial.signal)
                                          : exit_code_of(trial.verdict);
  engine::add_rules(line, trial.broken, trial.is_known);
  line.field("exit_code", trial.is_known ? engine::kPass : exit_code)
      .field("workload", trial.workload)
      .array("faults_before", trial.faults)
      .array("growing", trial.growth, [](const auto& one) { return one.first; });
  write_documented(line, trial.documented);
  line.end_line();
  return text;
}

std::string failure_text(const Trial& trial, const SearchOptions& options) {
  std::string text = trial.account + '\n';
  if (trial.folder.empty()) return text;
  const std::string folder = engine::shell_quoted_path(trial.folder);
  text +=
      fmt::format("folder: {}\nits scenario: {} run {}{}\n", folder, engine::program(),
                  engine::cluster_flags(options.simulate, options.encoded),
                  engine::shell_quoted_path(evidence::RunFolder{trial.folder}.scenario().string()));
  if (const std::string page = trial.folder + "/report.html"; std::filesystem::exists(page))
    text += fmt::format("picture: {}\n", engine::shell_quoted_path(page));
  if (!trial.where.empty())
    text +=
        fmt::format("timeline: {} logs {} --around {}\n", engine::program(), folder, trial.where);
  if (options.simulate)
    text += fmt::format("look inside: {} debug {}\n", engine::program(), folder);
  return text;
}

std::string totals_text(const Campaign& campaign) {
  const auto with = [&](TrialVerdict verdict) {
    return evidence::grouped(campaign.count(verdict));
  };
  const auto part = [](std::uint64_t number, std::string_view word) {
    return number == 0 ? "" : fmt::format(" ({} {})", evidence::grouped(number), word);
  };
  return fmt::format("{} in {} ({} a minute): {} passed, {} failed{}, {} unknown{}",
                     evidence::count(campaign.seeds, "seed"), stopwatch(campaign.seconds),
                     per_minute(campaign.seeds, campaign.seconds), with(TrialVerdict::pass),
                     with(TrialVerdict::fail), part(campaign.known_failures(), "known"),
                     with(TrialVerdict::unknown), part(campaign.unfinished(), kUnfinished));
}

std::vector<std::string> facts_of(const Campaign& campaign) {
  if (campaign.seeds == 0) return {};
  const std::array<std::string, 2> activity = activity_lines(campaign.activity);
  std::vector<std::string> facts = under_faults_facts(campaign.activity);
  if (facts.size() > 1) facts.clear();  // the notes have it, with its warning
  facts.insert(facts.begin(), activity.begin(), activity.end());
  std::ranges::move(campaign.recoveries.facts(), std::back_inserter(facts));
  if (!campaign.workloads.empty()) facts.push_back(workloads_fact(campaign));
  for (const Documented& sum : campaign.documented) {
    if (sum.count == 0) facts.push_back(documented_fact(sum, campaign.seeds));
  }
  std::ranges::move(notes_of(campaign), std::back_inserter(facts));
  return facts;
}

std::string events_table(const Campaign& campaign) {
  std::string text = fmt::format("{:<24}{:>8}{:>8}\n", "what happened", "times", "seeds");
  for (const std::string_view name : words_of(ServerEvent{})) {
    const auto found = campaign.events.find(std::string(name));
    if (found == campaign.events.end()) continue;
    const EventCount& count = found->second;
    if (count.times > 0) {
      text += fmt::format("  {:<22}{:>8}{:>8}\n", name, evidence::grouped(count.times),
                          evidence::grouped(count.seeds));
    } else {
      text += fmt::format("  {:<22}{:>8}{}{}\n", name, "none", count.missing.empty() ? "" : ": ",
                          report::printable(count.missing));
    }
  }
  return text;
}

std::string seeds_text(const Group& group) {
  return fmt::format("{}{}", fmt::join(group.seeds, " "),
                     group.count > group.seeds.size() ? " ..." : "");
}

int exit_code_of(const Campaign& campaign) {
  if (std::ranges::any_of(campaign.groups, is_new_failure)) return engine::kFail;
  if (campaign.recoveries.has_broken_action()) return engine::kUnknown;
  return campaign.count(TrialVerdict::unknown) > 0 ? engine::kUnknown : engine::kPass;
}

int summarize(const Campaign& campaign, const std::filesystem::path& coverage,
              report::ConsoleLog& console, SummaryParts parts) {
  if (!campaign.groups.empty()) console.prose("\n");
  if (parts.has_totals)
    console.prose(console.coloured(Colour::strong, report::indented(totals_text(campaign), 0)));
  // An action that never worked makes the soak unknown, and the reader needs all of that.
  const bool has_details = parts.has_details || campaign.recoveries.has_broken_action();
  console.prose(has_details ? facts_and_reach(campaign) : glance_of(campaign));
  console.prose(groups_table(campaign.groups, console));
  console.json(totals_json(campaign));
  const int verdict = exit_code_of(campaign);
  if (coverage.empty()) return verdict;
  const squall::Result<void> written =
      engine::write_output(coverage, engine::json_for_sharing(coverage_json(campaign)));
  if (!written) console.warn("--coverage: " + written.error());
  return written || verdict != engine::kPass ? verdict : engine::kHarnessError;
}

}  // namespace search
