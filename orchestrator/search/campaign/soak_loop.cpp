// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_loop.h"

#include <algorithm>
#include <csignal>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/expected_time.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/search/campaign/shrink_queue.h"
#include "orchestrator/search/campaign/soak_command.h"
#include "orchestrator/search/campaign/soak_glance.h"
#include "orchestrator/search/campaign/soak_grammar.h"
#include "orchestrator/search/campaign/soak_record.h"
#include "orchestrator/search/campaign/soak_reports.h"
#include "orchestrator/search/campaign/soak_setup.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/search/grammar/motif_loop.h"
#include "orchestrator/search/shrink/investigation.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/seconds.h"

namespace search {
namespace {

constexpr scenario::Duration kSoakTime{60'000'000};
constexpr scenario::Duration kSaveInterval{1'000'000};
// After a signal, the cluster stops at once, but the verdict on hours of work is worth a short
// wait.
constexpr std::chrono::seconds kTimeToJudge{15};
// After Ctrl-C, a cluster heals and gets its final check. Workers have two thirds of this time.
constexpr std::chrono::minutes kTimeToFinish{5};
constexpr std::uint64_t kFoldersPerGroup = 3;

class Soak {
 public:
  Soak(const SoakOptions& options, const Grammar& grammar, report::ConsoleLog& console)
      : options_(options), grammar_(grammar), console_(console) {
    drop_impossible_faults(options_, console_);
    named_ = named_faults(grammar, options_.limits);
    options_.limits.faults = named_.drawn;
    for (const std::string& warning : named_.warnings)
      console_.warn(warning);
    campaign_.id = campaign_id(options_, grammar);
    campaign_.commit = options.commit;
    // After the id, which the shards of a campaign share.
    if (options_.simulate)
      options_.limits.start_date =
          engine::date_for_now(scenario_of({options_.seed})).value_or(options_.limits.start_date);
    campaign_.shard = options.shard;
    if (!options.seeds && !options.until_fail && !time_) time_ = kSoakTime;
  }

  int run_all() {
    make_folders_of_outputs();
    if (const auto problem = engine::output_problem(options_.coverage)) {
      console_.warn("--coverage: " + problem->text);
      return problem->exit_code;
    }
    if (const int exit_code = prepare_reports(options_.reports, console_)) return exit_code;
    if (options_.resume && !resume()) return engine::kUsage;
    campaign_.planned = options_.seeds.value_or(0);
    campaign_.arguments = options_.arguments;
    outcome_.title = fmt::format(
        "soak of the grammar '{}' from seed {}, {}", grammar_.name, options_.seed,
        engine::setting_text(engine::system_of(scenario_of({options_.seed})), options_.simulate));
    if (!options_.overrides.empty())
      outcome_.title += fmt::format(", with {}", fmt::join(options_.overrides, ", "));
    console_.prose(report::indented(outcome_.title, 0));
    const std::string unchecked = scenario::unchecked_without_driver(scenario_of({options_.seed}));
    if (!unchecked.empty()) outcome_.title += '\n' + unchecked;
    console_.prose(long_run_text(grammar_, options_.limits));
    const Calibration measured = fit_to_kinds(options_, scenario_of({options_.seed}), console_);
    doubt_ = measured.doubt;
    if (const int exit_code = measured.exit_code) {
      note_trouble(exit_code, "The time scale of the kind was not measured; the console says why.");
      exit_code_ = exit_code;
      report_once();
      return exit_code;
    }
    if (const int exit_code = try_tests()) return exit_code;
    if (const int signal = run_seeds()) exit_code_ = engine::kSignalled + signal;
    make_folders_of_outputs();  // a run removes its folder if it is empty
    status_.erase();
    campaign_.finished = used_up_ && seeds_.empty() && exit_code_ == engine::kPass;
    save();
    if (!last_kept_.empty()) engine::update_latest(options_.out, last_kept_, console_);
    if (exit_code_ >= engine::kSignalled)
      note_trouble(exit_code_, "A signal interrupted the soak.");
    if (campaign_.finished && campaign_.seeds == 0)
      note_trouble(engine::kUnknown, "This shard has no seeds.");
    const std::string untested = faults_without_effect_text(campaign_, named_.drawn);
    if (!untested.empty()) {
      note_trouble(engine::kUnknown, untested);
      exit_code_ = engine::worse(exit_code_, engine::kUnknown);
    }
    for (const auto& [scenario, trial] : to_shrink_.failures()) {
      if (exit_code_ >= engine::kSignalled) break;
      report_once();  // shrinking takes minutes, and a job may be killed at its time limit
      if (const int signal = investigate(scenario, trial, options_, console_))
        exit_code_ = engine::kSignalled + signal;
    }
    return conclude(untested, unchecked);
  }

 private:
  // Prints the summary, and returns the exit code.
  int conclude(const std::string& untested, const std::string& unchecked) {
    const int verdict = summarize(
        campaign_, options_.coverage, console_,
        {.has_totals = campaign_.seeds > 0 || !is_one_run(), .has_details = options_.details});
    if (!untested.empty()) console_.prose(report::indented(untested, 2));
    if (!unchecked.empty()) console_.prose(report::indented(unchecked, 0));
    if (!doubt_.empty()) console_.prose(report::indented(doubt_, 0));
    const bool has_run_to_read =
        is_one_run() ? verdict != engine::kFail : exit_code_with(verdict) == engine::kPass;
    if (campaign_.seeds > 0 && has_run_to_read) console_.prose(reading_text(last_kept_));
    report_once();
    console_.prose(options_.known.unused_text(campaign_.broken_rules()));
    for (const std::uint64_t seed : failed_out_of_turn_)
      console_.prose(
          fmt::format("Seed {} failed as {}, and is not counted.\n", seed,
                      exit_code_ >= engine::kSignalled ? "the signal came" : "the soak ended"));
    if (exit_code_ >= engine::kSignalled && !campaign_.finished && !is_one_run())
      console_.prose("Interrupted. The same command with --resume continues it.\n");
    if (exit_code_ >= engine::kSignalled && is_one_run() && campaign_.seeds > 0)
      console_.prose("Interrupted. The verdict is on the time that ran.\n");
    if (campaign_.finished && campaign_.seeds == 0) console_.warn("This shard has no seeds.");
    const int code = exit_code_with(verdict);
    using Colour = report::ConsoleLog::Colour;
    // Ctrl-C may have come before the first fault.
    const bool has_met_faults = !campaign_.recoveries.effects.empty() && untested.empty();
    const bool is_judged_in_full = is_one_run() && campaign_.seeds > 0 && has_met_faults;
    const int shown = code >= engine::kSignalled && is_judged_in_full ? verdict : code;
    console_.prose(console_.coloured(shown == engine::kPass ? Colour::good : Colour::bad,
                                     verdict_lines(campaign_, shown)));
    return code == engine::kPass && reports_written_ == false ? engine::kHarnessError : code;
  }

  // From its request to its report.
  struct OpenSeed {
    Lineage lineage;
    raft::Duration expected{};
    bool is_shown = false;  // before its turn
  };

  // Returns the signal that interrupted them, or 0.
  int run_seeds() {
    const std::uint64_t first = campaign_.seeds;
    TrialSeries series{.jobs = jobs_for_search(options_.jobs, options_.simulate)};
    if (options_.guided) series.window = Campaign::kLag;
    series.request = [&](std::uint64_t place) { return request(first + place); };
    series.report = [&](std::uint64_t, Trial trial) { return on_finished(trial); };
    series.report_early = [&](std::uint64_t place, Trial trial) {
      if (is_one_run()) return static_cast<void>(on_finished(trial));
      on_failure_out_of_turn(seeds_.at(first + place), trial);
    };
    series.progress = [&](const TrialProgress& running) { show_status(running, first); };
    series.status = [&](std::uint64_t place, raft::Duration age) {
      return status_of(first + place, age);
    };
    series.preview = [&](std::uint64_t place, const Trial& trial) {
      preview(first + place, trial);
    };
    if (options_.limits.length) {
      cluster::Interrupts::set_patience(kTimeToJudge,
                                        finishes_on_sigint() ? kTimeToFinish : kTimeToJudge);
      series.on_signal = [&](int signal) {
        if (signal != SIGINT || !finishes_on_sigint()) return;
        status_.erase();
        console_.warn("Healing the cluster for its final check. A second Ctrl-C stops at once.");
        report::standard_error().flush();
      };
      series.report_interrupted = [&](std::uint64_t place, Trial trial) {
        if (is_one_run() && trial.verdict != TrialVerdict::interrupted)
          return static_cast<void>(on_finished(trial));
        on_interrupted(seeds_.at(first + place).lineage.back(), trial);
      };
    }
    const int signal = run_trials(series);
    cluster::Interrupts::set_patience(cluster::Interrupts::kPatience);
    return signal;
  }

  bool is_one_run() const { return options_.limits.length && options_.seeds == 1; }

  // Many short runs have their verdicts already, and --resume repeats the last ones.
  bool finishes_on_sigint() const { return is_one_run() || is_long(options_.limits.length); }

  void on_interrupted(std::uint64_t seed, const Trial& trial) {
    status_.erase();
    console_.prose(interrupted_text(seed, trial, options_.details));
    console_.json(soaked_json(seed, trial));
    if (!trial.folder.empty() && failed_out_of_turn_.empty()) last_kept_ = trial.folder;
  }

  void make_folders_of_outputs() const {
    for (const auto& file : {options_.coverage, options_.reports.junit, options_.reports.markdown})
      engine::make_folder_among_runs(file, options_.out);
  }

  int exit_code_with(int verdict) const {
    const int code = engine::worse(exit_code_, verdict);
    return has_mistake_ && (code == engine::kPass || code == engine::kUnknown) ? engine::kUsage
                                                                               : code;
  }

  void note_trouble(int exit_code, const std::string& text) {
    outcome_.trouble += (outcome_.trouble.empty() ? "" : "\n") + text;
    if (outcome_.trouble_code == engine::kPass) outcome_.trouble_code = exit_code;
  }

  // A reader of a FIFO takes only one text.
  void report_once() {
    if (reports_written_.has_value()) return;
    outcome_.exit_code = exit_code_with(exit_code_of(campaign_));
    if (outcome_.exit_code == engine::kUsage) outcome_.exit_code = engine::kHarnessError;
    if (const std::string flags = drawing_flags(options_); !flags.empty())
      outcome_.title += "\noptions: " + flags.substr(0, flags.size() - 1);
    reports_written_ = write_reports(options_.reports, outcome_, console_);
  }

  // Returns the exit code if the user's tests do not pass without faults, or 0.
  int try_tests() {
    const raft::Time began = proxy::monotonic_now();
    const Baseline baseline =
        run_tests_without_faults(scenario_of({options_.seed}), run_options(options_, ""), console_);
    began_ += proxy::monotonic_now() - began;  // --for is the time of the seeds
    if (baseline.exit_code == engine::kPass) return 0;
    console_.json(baseline.soaked);
    note_trouble(baseline.exit_code, baseline.finding + ". " + baseline.record.message);
    exit_code_ = baseline.exit_code;
    report_once();
    return exit_code_;
  }

  bool resume() {
    const squall::Result<std::optional<Campaign>> earlier = record_.resume(console_);
    if (!earlier) {
      console_.warn(earlier.error());
      return false;
    }
    if (!*earlier) return true;
    campaign_ = **earlier;
    campaign_.finished = false;
    campaign_.mark_known(options_.known);
    began_ -= std::chrono::duration_cast<raft::Duration>(
        std::chrono::duration<double>(campaign_.seconds));
    for (const Group& group : campaign_.groups) {
      shown_.insert(group.signature);
      to_shrink_.add_unfinished(group, console_);
    }
    return true;
  }

  // A kill loses about one second of work.
  void save() {
    saved_at_ = proxy::monotonic_now();
    campaign_.seconds = elapsed();
    record_.save(campaign_, console_);
  }

  double elapsed() const { return squall::in_seconds(proxy::monotonic_now() - began_); }

  std::optional<double> seconds_left() const {
    std::optional<double> left;
    if (time_) left = squall::in_seconds(*time_) - elapsed();
    if (!options_.seeds || campaign_.seeds == 0) return left;
    const double share = static_cast<double>(campaign_.seeds * options_.shard.count) /
                         static_cast<double>(*options_.seeds);
    const double by_seeds = elapsed() / share - elapsed();
    return std::min(left.value_or(by_seeds), by_seeds);
  }

  void show_status(const TrialProgress& running, std::uint64_t first) {
    if (is_one_run()) {
      if (status_.is_due() && campaign_.seeds == 0)
        status_.show({one_run_status(running, *options_.limits.length)});
      return;
    }
    std::map<std::uint64_t, raft::Duration> slow;
    for (const auto& [place, age] : running.slow)
      slow[seeds_.at(first + place).lineage.back()] = age;
    // In a log, the next status may be minutes away.
    const bool is_news = !slow.empty() && slow.rbegin()->first != last_slow_seed_;
    if (is_news) last_slow_seed_ = slow.rbegin()->first;
    if (!is_news && !status_.is_due()) return;
    std::vector<std::string> lines =
        soak_status(campaign_, running, elapsed(), seconds_left(), last_violation_);
    if (!slow.empty()) lines.push_back(slow_seeds_line(slow));
    status_.show(lines);
  }

  SeedStatus status_of(std::uint64_t place, raft::Duration age) const {
    std::optional<raft::Duration> overtime;
    const raft::Duration since_start = proxy::monotonic_now() - began_;
    if (time_ && since_start >= *time_) overtime = since_start - *time_;
    return patience_.status_of({age, seeds_.at(place).expected, options_.simulate}, overtime);
  }

  std::string run_again(const Lineage& lineage) const {
    return command_of_seed(options_, grammar_, lineage);
  }

  scenario::Scenario scenario_of(const Lineage& lineage) const {
    return generate(grammar_, lineage, options_.limits);
  }

  std::optional<TrialRequest> request(std::uint64_t place) {
    if (is_ending_) return std::nullopt;
    const std::uint64_t offset = place * options_.shard.count + options_.shard.index - 1;
    const std::uint64_t seed = options_.seed + offset;
    used_up_ = seed < options_.seed || (options_.seeds && offset >= *options_.seeds) ||
               (time_ && place > 0 && proxy::monotonic_now() >= began_ + *time_);
    if (used_up_) return std::nullopt;
    Lineage lineage = options_.vary;
    lineage.push_back(seed);
    if (options_.guided) lineage = campaign_.guide(place, seed);
    seeds_[place] = {lineage};
    try {
      TrialRequest request{scenario_of(lineage), run_options(options_, run_again(lineage)),
                           &options_.known};
      // Without files, a signal would leave nothing, and a failure would have to run twice.
      request.options.needs_files = is_long(options_.limits.length);
      request.options.finishes_on_sigint = finishes_on_sigint();
      if (options_.keeps_first && place == 0) request.options.keep = engine::Keep::always;
      seeds_[place].expected = run::expected_time(scenario::in_real_time(request.scenario));
      return request;
    } catch (const GrammarError& error) {
      if (place == 0) throw;
      status_.erase();
      const std::string text =
          fmt::format("{} (seed {})", error.text(grammar_source(options_)), seed);
      console_.warn(text);
      note_trouble(engine::kHarnessError, text);
      has_mistake_ = true;
      return std::nullopt;  // the earlier seeds keep their verdicts
    }
  }

  // Returns false if the soak ends with this run.
  bool on_finished(Trial& trial) {
    const OpenSeed seed = seeds_.extract(campaign_.seeds).mapped();
    const Lineage& lineage = seed.lineage;
    if (trial.verdict == TrialVerdict::harness_error ||
        trial.verdict == TrialVerdict::interrupted) {
      status_.erase();
      console_.json(soaked_json(lineage.back(), trial));
      console_.warn(fmt::format("seed {}: {}", lineage.back(), trial.reason));
      console_.prose(
          engine::run_again_text(engine::reproduces(scenario_of(lineage), options_.simulate),
                                 run_again(lineage), options_.commit));
      note_trouble(engine::kHarnessError, fmt::format("seed {}: {}\n{}", lineage.back(),
                                                      trial.reason, run_again(lineage)));
      exit_code_ = engine::kHarnessError;
      return false;
    }
    const std::size_t old_groups = campaign_.groups.size();
    Group* group = campaign_.add(lineage, trial);
    for (std::size_t i = old_groups; i < campaign_.groups.size(); ++i)
      on_new_group(campaign_.groups[i], lineage, trial);
    if (group && campaign_.groups.size() == old_groups && group->count > kFoldersPerGroup &&
        !seed.is_shown && is_dispensable(lineage, trial)) {
      std::error_code ignored;
      std::filesystem::remove_all(std::exchange(trial.folder, ""), ignored);
    }
    if (!options_.reports.junit.empty())
      outcome_.seeds.add(record_of(lineage.back(), trial, run_again(lineage)), group);
    if (!trial.folder.empty()) last_kept_ = trial.folder;
    if (!seed.is_shown) show(lineage, trial);
    if (group || proxy::monotonic_now() >= saved_at_ + kSaveInterval) save();
    return !ends_soak(trial);
  }

  bool ends_soak(const Trial& trial) const {
    return trial.verdict == TrialVerdict::fail && !trial.is_known && !options_.keep_going;
  }

  // Once for each seed with a verdict.
  void show(const Lineage& lineage, const Trial& trial) {
    if (trial.check == kUnfinished) {
      status_.erase();
      console_.prose(fmt::format("\nseed {} is {}\nrun it again: {}\n", lineage.back(),
                                 trial.reason, run_again(lineage)));
    } else {
      patience_.on_finished(std::chrono::duration_cast<raft::Duration>(
          std::chrono::duration<double>(trial.wall_seconds)));
    }
    if (trial.verdict == TrialVerdict::fail) {
      last_violation_ = fmt::format("{}, seed {}", trial.check, lineage.back());
      if (shown_.insert(trial.signatures.at(0)).second) show_failure(lineage, trial);
    }
    console_.json(soaked_json(lineage.back(), trial));
  }

  // The campaign counts the seed only in its turn, so that it has no gaps.
  void preview(std::uint64_t place, const Trial& trial) {
    if (exit_code_of(trial.verdict) == engine::kHarnessError) return;
    OpenSeed& seed = seeds_.at(place);
    seed.is_shown = true;
    show(seed.lineage, trial);
    is_ending_ = is_ending_ || ends_soak(trial);
  }

  // A failure in real time may never come again.
  bool is_dispensable(const Lineage& lineage, const Trial& trial) const {
    if (options_.keep != engine::Keep::failed) return false;
    return trial.verdict != TrialVerdict::fail ||
           engine::reproduces(scenario_of(lineage), options_.simulate);
  }

  // A campaign has no gaps, so that it can be resumed. It then runs this seed again.
  void on_failure_out_of_turn(const OpenSeed& seed, const Trial& trial) {
    const Lineage& lineage = seed.lineage;
    if (!seed.is_shown) {
      show_failure(lineage, trial);
      console_.json(soaked_json(lineage.back(), trial));
    }
    failed_out_of_turn_.push_back(lineage.back());
    outcome_.seeds.add_uncounted(record_of(lineage.back(), trial, run_again(lineage)));
    // OUT/latest stays with the failure that ended the soak.
    if (!trial.folder.empty() && (last_violation_ == "none" || options_.keep_going))
      last_kept_ = trial.folder;
  }

  void show_failure(const Lineage& lineage, const Trial& trial) {
    status_.erase();
    if (trial.is_known) {
      return console_.prose('\n' +
                            report::indented(fmt::format("seed {} has a known failure: {}",
                                                         lineage.back(), trial.signatures.at(0)),
                                             0));
    }
    console_.prose(console_.coloured(report::ConsoleLog::Colour::bad,
                                     fmt::format("\nseed {} fails\n", lineage.back())));
    console_.prose(failure_text(trial, options_) +
                   options_.known.for_run(trial.options, trial.faults).unlisted_text(trial.broken));
    console_.prose(
        engine::run_again_text(engine::reproduces(scenario_of(lineage), options_.simulate),
                               run_again(lineage), options_.commit));
    if (!options_.no_shrink && options_.keep == engine::Keep::never)
      console_.prose("With --keep never, squall does not shrink.\n");
    if (!options_.no_shrink && to_shrink_.is_run_too_long())
      console_.prose(
          "squall shrinks a long run only with --shrink-for: each attempt takes as long.\n");
  }

  void on_new_group(Group& group, const Lineage& lineage, const Trial& trial) {
    group.run_again = run_again(lineage);
    if (trial.verdict != TrialVerdict::fail || trial.is_known) return;
    group.is_told = group.own_count() > 0;
    // A folder has room for one shrunk scenario.
    const bool has_turn = &group == &campaign_.groups.back();
    if (has_turn) to_shrink_.add(scenario_of(lineage), trial, group);
  }

  SoakOptions options_;
  const Grammar& grammar_;
  report::ConsoleLog& console_;
  std::optional<scenario::Duration> time_ = options_.for_duration;
  cluster::Interrupts interrupts_;  // between two series of trials, too
  StatusLines status_{options_.json};
  raft::Time began_ = proxy::monotonic_now();
  raft::Time saved_at_ = began_;
  NamedFaults named_;
  Campaign campaign_;
  SoakRecord record_{options_, campaign_.id};
  SoakOutcome outcome_{campaign_, ""};
  std::optional<bool> reports_written_;      // nothing before the attempt
  std::map<std::uint64_t, OpenSeed> seeds_;  // by place
  SeedTimeouts patience_{options_.grace};
  std::optional<std::uint64_t> last_slow_seed_;
  std::string doubt_;            // about the measured time scale
  std::set<std::string> shown_;  // the signatures of failures
  ShrinkQueue to_shrink_{options_};
  std::vector<std::uint64_t> failed_out_of_turn_;  // seeds
  std::string last_kept_;
  std::string last_violation_ = "none";
  bool used_up_ = false;           // the seeds or the time
  bool is_ending_ = false;         // a failure that ends the soak waits for its turn
  bool has_mistake_ = false;       // a seed has drawn an invalid scenario
  int exit_code_ = engine::kPass;  // apart from the verdicts
};

}  // namespace

std::string grammar_source(const SoakOptions& options) {
  return options.grammar.empty() ? "squall soak" : options.grammar;
}

int run_soak(const SoakOptions& options, const Grammar& grammar, report::ConsoleLog& console) {
  return Soak(options, grammar, console).run_all();
}

}  // namespace search
