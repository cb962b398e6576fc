// SPDX-License-Identifier: Apache-2.0
// The options of `squall soak`.
#include <algorithm>
#include <set>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/soak.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/start_date.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/search/campaign/campaign_file.h"
#include "orchestrator/search/grammar/motif_loop.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/text/secrets.h"

namespace command_line {
namespace {

std::string why_no_start_date(const std::string& text) {
  if (text == scenario::kStartNow || scenario::parse_date(text)) return {};
  return "expected now, or a date such as 2026-03-01 or 2026-03-01T12:00:00Z";
}

CLI::callback_t seeds_into(const std::shared_ptr<search::SoakOptions>& o) {
  return [o](const auto& text) {
    if (commands::parse_seeds(text[0], *o)) return true;
    throw CLI::ValidationError("--seeds", "expected a number or a range, such as 1..500");
  };
}

// Whoever asks for a long run means one cluster, and wants to read its logs afterwards.
void apply_defaults_of_length(search::SoakOptions& o, bool has_keep) {
  if (!o.limits.length) return;
  if (*o.limits.length > search::kMaxLength)
    throw CLI::ValidationError("--length", "expected at most 24h; add --seeds for further runs");
  const bool has_end = o.seeds || o.for_duration || o.until_fail || o.shard.count > 1;
  if (search::is_long(o.limits.length) && !has_end) o.seeds = 1;
  if (o.seeds == 1 && !has_keep) o.keep = engine::Keep::always;
}

void apply_defaults_of_pace(search::Limits& limits) {
  constexpr int kFaultsPerRun = 10;
  if ((limits.max_down || limits.down_for) && !limits.fault_interval)
    limits.fault_interval = std::chrono::seconds(10);
  const search::DowntimeRange down = limits.down_for.value_or(search::DowntimeRange{});
  if (limits.fault_interval && !limits.length) {
    limits.length = std::min(kFaultsPerRun * (*limits.fault_interval + (down.min + down.max) / 2),
                             search::kMaxLength);
  }
  const auto is_allowed = [&limits](const char* fault) {
    return (limits.faults.empty() || std::ranges::contains(limits.faults, fault)) &&
           !std::ranges::contains(limits.without, fault);
  };
  if (limits.down_for && std::ranges::none_of(search::kFaultsWithDowntime, is_allowed)) {
    throw CLI::ValidationError(
        "--down-for",
        fmt::format("needs one of the faults {}", fmt::join(search::kFaultsWithDowntime, ", ")));
  }
}

// "10s..1m", or one time.
search::DowntimeRange downtimes_from(const std::string& text) {
  const auto time_of = [](const std::string& part) {
    const auto time = scenario::parse_duration(part, scenario::Duration{}, std::chrono::hours(1));
    if (!time) throw CLI::ValidationError("--down-for", time.error() + "; a range is 10s..1m");
    return *time;
  };
  const std::size_t dots = text.find("..");
  const scenario::Duration min = time_of(text.substr(0, dots));
  const scenario::Duration max = dots == text.npos ? min : time_of(text.substr(dots + 2));
  if (min > max) throw CLI::ValidationError("--down-for", "the shorter time comes first");
  return {min, max};
}

// A burst of the grammar must not exceed the user's rate.
void apply_fixed_rate(search::SoakOptions& o) {
  constexpr std::string_view kKey = "workload.rate=";
  for (const std::string& setting : o.overrides) {
    if (!setting.starts_with(kKey)) continue;
    if (const auto rate = search::number_from(setting.substr(kKey.size()));
        rate && *rate <= 1'000'000)
      o.limits.rate = static_cast<unsigned>(*rate);
  }
}

// Those that say which soak it is, and not where and how it reports.
std::vector<std::string> arguments_of(const CLI::App& soak) {
  const std::set<std::string> of_output{"--resume", "--out", "--json", "--no-color", "--log-level"};
  std::vector<std::string> arguments;
  for (const CLI::Option* option : soak.get_options()) {
    const std::string name = option->get_name();
    if (of_output.contains(name)) continue;
    for (const std::string& value : option->results()) {
      const bool is_flag = option->get_type_size() == 0;
      arguments.push_back(option->get_positional() ? value
                          : is_flag                ? name
                                                   : fmt::format("{}={}", name, value));
    }
  }
  return arguments;
}

void add_pace_and_settings(CLI::App& soak, search::SoakOptions& o) {
  add_duration(soak, "--fault-interval", o.limits.fault_interval,
               "inject one plain fault at a time, about this often");
  soak.add_option("--max-down", o.limits.max_down,
                  "kill or pause up to N random nodes at once, and never have more down")
      ->type_name("N")
      ->check(whole_number(1, 101));
  soak.add_option_function<std::string>(
          "--down-for", [&o](const std::string& text) { o.limits.down_for = downtimes_from(text); },
          "keep each node that is killed down for so long: 10s..1m")
      ->type_name("MIN..MAX");
  soak.add_option("--set", o.overrides,
                  "fix a setting, such as 'cluster.election_timeout={min: 1s, max: 2s}'; the "
                  "others fit around it")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
}

void add_disk_faults(CLI::App* soak, const std::shared_ptr<search::SoakOptions>& o) {
  soak->add_option_function<std::string>(
          "--disk-faults", [o](const std::string& word) { o->disk_faults = word == "yes"; },
          "include disk faults (default: if this machine allows them)")
      ->check(CLI::IsMember({"yes", "no"}).description(""))
      ->type_name("yes|no");
}

void add_upgrade(CLI::App& soak, const std::shared_ptr<search::SoakOptions>& o) {
  const auto store = [o](const std::string& file) {
    o->limits.upgrade_from = std::filesystem::absolute(file).lexically_normal();
  };
  soak.add_option_function<std::string>("--upgrade-from", store,
                                        "start on this older binary, and upgrade node by node")
      ->check(CLI::ExistingFile.description(""))
      ->type_name("FILE")
      ->excludes("--length", "--fault-interval", "--max-down", "--down-for");
}

void complete(const CLI::App& soak, search::SoakOptions& o) {
  const bool has_keep = soak.count("--keep") > 0;
  apply_defaults_of_pace(o.limits);
  apply_defaults_of_length(o, has_keep);
  apply_fixed_rate(o);
  o.keeps_first = !has_keep;
  o.arguments = arguments_of(soak);
}

std::shared_ptr<search::SoakOptions> add_soak_options(CLI::App& soak) {
  auto o = std::make_shared<search::SoakOptions>();
  const auto add = [&](const char* name, auto& value, const char* type, const char* help) {
    return soak.add_option(name, value, help)->type_name(type)->allow_extra_args(false);
  };
  const CLI::callback_t seeds = seeds_into(o);
  const CLI::callback_t shard = [o](const auto& text) {
    if (commands::parse_shard(text[0], *o)) return true;
    throw CLI::ValidationError("--shard", "expected I/N with 1 <= I <= N");
  };
  search::Limits& only = o->limits;
  add("GRAMMAR", o->grammar, "",
      "the grammar that generates scenarios (default: the built-in one for the kind)")
      ->transform(or_shipped());
  add("--seed", o->seed, "N", "the first seed (default: 1)")->check(any_seed());
  add("--seeds", seeds, "N|A..B", "run N seeds, or those from A to B");
  add_duration(soak, "--for", o->for_duration,
               "start no new seeds after this time (default: 1m, or no limit with --seeds)");
  add_duration(
      soak, "--grace", o->grace,
      "stop seeds still running this long after --for (default: 30s, more for long scenarios)");
  soak.add_flag("--until-fail", o->until_fail, "run without a time limit");
  soak.add_flag("--keep-going", o->keep_going, "continue after a failure")
      ->excludes("--until-fail");
  soak.add_flag("--resume", o->resume, "continue the interrupted soak; needs no other option");
  add("--shard", shard, "I/N", "run shard I of N, for 'squall merge'");
  add("--faults", only.faults, "LIST", "only these faults: kill,partition,pause")->delimiter(',');
  add("--without", only.without, "LIST", "exclude these faults: power_loss,disk_full")
      ->delimiter(',');
  add_disk_faults(&soak, o);
  add("--workload", only.workloads, "LIST",
      "only these workloads: register, set, transactions, locks, watch, queue")
      ->delimiter(',');
  add("--nodes", only.nodes, "LIST", "only these cluster sizes: 3,5")
      ->delimiter(',')
      ->check(any_count());
  add("--rate", only.rate, "N", "client operations per second")->check(whole_number(0, 1'000'000));
  add("--checks", only.checks, "LIST", "only these checks")->delimiter(',');
  soak.add_option_function<std::string>(
          "--kind", [&only, &soak](const std::string& kind) { only.kind = with_race(soak, kind); },
          "the implementation to test: a name or a file")
      ->type_name("KIND");
  add_race(soak);
  add_tests(soak, only.tests);
  add("--time-scale", only.time_scale, "N",
      "the time scale, if the kind declares none (default: measure it)")
      ->check(whole_number(1, scenario::kMaxTimeScale));
  soak.add_flag("--fails-over", only.fails_over,
                "a majority must be available, as after a measured failover");
  add("--start-date", only.start_date, "DATE", "the simulated date: now, or such as 2026-03-01")
      ->check(why_no_start_date);
  add_duration(soak, "--length", only.length, "run each cluster for this long, up to 24h");
  add_pace_and_settings(soak, *o);
  add_upgrade(soak, o);
  add("--vary", o->vary, "SEEDS", "mutate the scenario of this seed")
      ->delimiter(',')
      ->check(any_seed());
  soak.add_flag("--guided", o->guided, "mutate scenarios that reach new coverage")
      ->excludes("--vary");
  soak.add_flag("--details", o->details, "end with all figures and the coverage tables");
  add("--coverage", o->coverage, "FILE", "write the coverage as JSON");
  add("--junit", o->reports.junit, "FILE", "write a JUnit report");
  add("--markdown", o->reports.markdown, "FILE", "write a Markdown summary");
  add_known(soak, o->known);
  soak.add_flag("--no-shrink", o->no_shrink, "report a failure without shrinking it");
  add_search(soak, *o, true);
  soak.callback([o, &soak] { complete(soak, *o); });
  return o;
}

// Runs the command that the campaign's file has kept, with the options of `given` for its output.
int resume_last(const search::SoakOptions& given) {
  const std::optional<search::Campaign> last = search::last_unfinished_in(given.out);
  if (!last || last->commit != given.commit) {
    report::print_error("squall soak: cannot resume: {} in {}\n",
                        last ? "another commit of squall ran the unfinished soak"
                             : "one long run cannot go on, and there is no other unfinished soak",
                        report::printable(given.out.string()));
    return engine::kUsage;
  }
  const std::string command = report::printable(search::command_of(*last));
  if (command.contains(report::Secrets::kMask)) {
    report::print_error(
        "squall soak: cannot resume: the record has masked a secret in its options. Give them "
        "again, with the real value:\n{} --resume\n",
        command);
    return engine::kUsage;
  }
  // The secrets among the options are not known yet, so the log of a CI job gets none of them.
  if (!report::is_in_ci()) report::print_error("{} --resume\n", command);
  CLI::App soak;
  const std::shared_ptr<search::SoakOptions> o = add_soak_options(soak);
  try {
    soak.parse(std::vector(last->arguments.rbegin(), last->arguments.rend()));
  } catch (const CLI::ParseError& error) {
    report::print_error("squall soak: cannot resume: {}\n", report::printable(error.what()));
    return engine::kUsage;
  }
  o->resume = o->must_resume = true;
  o->out = given.out;
  o->json = given.json;
  o->no_color = given.no_color;
  if (given.jobs) o->jobs = given.jobs;
  return commands::soak(*o);
}

}  // namespace

Command declare_soak(CLI::App& soak) {
  return [o = add_soak_options(soak)] {
    const auto is_of_jobs = [](const std::string& word) { return word.starts_with("--jobs="); };
    const bool is_alone = o->resume && std::ranges::all_of(o->arguments, is_of_jobs);
    return is_alone ? resume_last(*o) : commands::soak(*o);
  };
}

}  // namespace command_line
