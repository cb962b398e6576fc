// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/report/console_log.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>
#include <unistd.h>

#include "node/protocol/exit_codes.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/run_lines.h"
#include "orchestrator/report/account.h"
#include "orchestrator/report/fault_text.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/seconds.h"

namespace report {
namespace {

constexpr std::size_t kTimeColumns = 9;  // "  12.34  "
// The lines of a failure's account: those of the first and the last events, the reason
// (account.h), and the caller's end with the commands to go on.
constexpr std::size_t kFirstLines = 16;
constexpr std::size_t kLastLines = 8;
constexpr std::size_t kEventLines = 8;  // of one event
constexpr std::size_t kLastLinesOfFailure = 4;
constexpr raft::Duration kGroupInterval{100'000};

// The lines of a terminal that the caller's end fills. A command is never broken, so that it can be
// copied, but the terminal wraps it.
std::size_t lines_of_end(const checks::Result& result, const std::filesystem::path& folder) {
  constexpr std::size_t kShortLines = 3;  // two empty ones and the commit
  constexpr std::size_t kLabel = 30;      // "all checks: ./squall check "
  constexpr std::size_t kPlace = 30;      // " --around nodes/n1.jsonl:12345"
  const auto lines = [](std::size_t columns) { return (kLabel + columns) / kPageWidth + 1; };
  const std::size_t path = columns_of(folder.string());
  return kShortLines + lines_in(indented(reason_for(result, folder).line, 0)) +
         lines(columns_of(result.scenario) + path) +
         (result.cluster == "simulated" ? 3 : 2) * lines(path) + lines(path + kPlace) +
         lines(columns_of(result.run_again));
}

const char* code(ConsoleLog::Colour colour) {
  switch (colour) {
    case ConsoleLog::Colour::plain:
      return "";
    case ConsoleLog::Colour::good:
      return "\x1b[32m";
    case ConsoleLog::Colour::bad:
      return "\x1b[1;31m";
    case ConsoleLog::Colour::faint:
      return "\x1b[2m";
    case ConsoleLog::Colour::strong:
      return "\x1b[1m";
  }
  return "";
}

// The steps `elect` and `freeze_timers` inject these. `squall logs` shows them.
bool is_steering(std::string_view fault) {
  constexpr std::string_view kPrefixes[] = {"elect.clock", "elect.mute", "elect.others",
                                            "freeze.mute.", "freeze.thaw."};
  return std::ranges::any_of(kPrefixes,
                             [fault](std::string_view one) { return fault.starts_with(one); });
}

// "n1", "n1 and n2", "n1, n2 and n3".
std::string enumerated(const std::vector<std::string>& items) {
  std::string text;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i > 0) text += i + 1 == items.size() ? " and " : ", ";
    text += items[i];
  }
  return text;
}

}  // namespace

ConsoleStyle console_style(bool no_color, bool json) {
  const char* variable = std::getenv("NO_COLOR");
  const bool refused = no_color || (variable && *variable);
  const bool terminal = isatty(json ? STDERR_FILENO : STDOUT_FILENO) == 1;
  return {.prose = true,
          .colour = !refused && terminal,
          .json = json,
          .redraw = isatty(STDERR_FILENO) == 1};
}

void ConsoleLog::begin(const scenario::Scenario& scenario, std::string_view cluster) {
  steps_.clear();
  add_steps(scenario.steps);
  shows_terms_ = !scenario::offers(scenario, scenario::can::kLeader);
  std::string head =
      fmt::format("{}: {}", scenario.name, evidence::count(scenario.cluster.nodes, "node"));
  if (scenario.workload) head += ", " + evidence::count(scenario.workload->clients, "client");
  head += fmt::format(", seed {}, {}", scenario.seed, cluster);
  if (scenario.scaled_by > 1U) head += fmt::format(", time scale {}", *scenario.scaled_by);
  if (scenario.time_scale != 1) head += fmt::format(", time_scale {}", scenario.time_scale);
  head = hanging(printable(head), 0);
  prose(coloured(Colour::strong, head) + "\n");
  lines_ = 1 + lines_in(head);
  if (!scenario.description.empty()) {
    std::string description = scenario.description;
    std::replace(description.begin(), description.end(), '\n', ' ');
    constexpr std::size_t kMostDescription = 2 * kPageWidth - 20;  // two lines
    description = hanging(shortened(printable(description), kMostDescription), 0);
    prose(coloured(Colour::faint, description) + "\n");
    lines_ += 1 + lines_in(description);
  }
}

// In the order in which the interpreter numbers them.
void ConsoleLog::add_steps(const std::vector<scenario::Step>& steps) {
  using Effect = Step::Effect;
  for (const scenario::Step& step : steps) {
    Step known{.effect = Effect::outcome, .name = step.name, .duration = ""};
    if (const auto* fault = std::get_if<scenario::FaultStep>(&step.action)) {
      known.effect = Effect::fault;
      if (fault->duration) {
        known.duration = fmt::format(", for {}", scenario::duration_text(*fault->duration));
      }
    } else if (std::holds_alternative<scenario::DisconnectStep>(step.action)) {
      known.effect = Effect::fault;
    } else if (std::holds_alternative<scenario::HealStep>(step.action)) {
      known.effect = Effect::heal;
    } else if (std::holds_alternative<scenario::RestartStep>(step.action)) {
      known.effect = Effect::restart;
    } else if (std::holds_alternative<scenario::SleepStep>(step.action) ||
               scenario::inner_steps(step)) {
      known.effect = Effect::none;
    }
    steps_.push_back(std::move(known));
    if (const auto* inner = scenario::inner_steps(step)) add_steps(*inner);
  }
}

void ConsoleLog::event(const run::RunEvent& event, raft::Duration since_start,
                       raft::Duration wall_offset, raft::Time at) {
  const auto* recorded = std::get_if<run::Recorded>(&event);
  if (style_.json && recorded) {
    std::string line;
    evidence::append_line(line, *recorded, at, wall_offset);
    json(line);
  }
  if (!style_.prose) return;
  now_ = since_start;
  const Line line =
      recorded ? std::visit([&](const auto& detail) { return line_for(detail); }, *recorded)
               : line_for(std::get<run::LeaderSeen>(event));
  if (line.text.empty()) return;
  print_group();
  print(since_start, line);
}

void ConsoleLog::clients(const run::Counts& counts, raft::Duration since_start) {
  if (!style_.prose) return;
  if (since_start >= group_.since + kGroupInterval) print_group();
  if (since_start < printed_at_ + progress_interval_) return;
  if (counts.ok + counts.fail + counts.info == 0) return;  // the run may have no clients
  const double rate = static_cast<double>(counts.ok - printed_counts_.ok) /
                      squall::in_seconds(since_start - printed_at_);
  show_progress(fmt::format("{:7.2f}  clients: {} ok ({:.0f}/s), {} without effect, {} unknown",
                            squall::in_seconds(since_start), counts.ok, rate, counts.fail,
                            counts.info));
  if (!style_.redraw) progress_interval_ = since_start;
  printed_counts_ = counts;
  printed_at_ = since_start;
}

void ConsoleLog::result(const checks::Result& result, const std::filesystem::path& folder) {
  print_group();
  if (result.verdict == checks::Verdict::fail) keep_last(kLastLinesOfFailure);
  print_kept();
  if (stalls_ > 0) {
    ++lines_;
    prose(indented(
        fmt::format("This machine is busy: squall ran late {}, by up to {:.0f} ms.",
                    evidence::count(stalls_, "time"), squall::in_seconds(longest_stall_) * 1000),
        kTimeColumns));
  }
  const std::size_t used =
      std::min(lines_ + lines_of_end(result, folder), kMostLines - kLeastAccount);
  prose("\n" + short_account(result, folder, colour(), kMostLines - used));
}

void ConsoleLog::prose(std::string_view text) {
  if (!style_.prose) return;
  erase_progress();
  (style_.json ? standard_error() : standard_output()).print(text);
}

void ConsoleLog::json(std::string_view line) {
  if (style_.json) standard_output().print(line);
}

void ConsoleLog::warn(std::string_view text) {
  if (!style_.prose) return;
  erase_progress();
  standard_error().print(printable(text) + "\n");
}

void ConsoleLog::show_progress(std::string_view text) {
  if (!style_.redraw) return warn(text);
  erase_progress();
  standard_error().print(shortened(printable(text), kPageWidth - 1));
  shows_progress_ = true;
}

void ConsoleLog::erase_progress() {
  if (std::exchange(shows_progress_, false)) standard_error().print("\r\x1b[K");
}

std::string ConsoleLog::coloured(Colour colour, std::string_view text) const {
  if (!style_.colour || colour == Colour::plain) return std::string(text);
  return fmt::format("{}{}\x1b[0m", code(colour), text);
}

void ConsoleLog::print(raft::Duration since_start, const Line& line) {
  const std::string time = fmt::format("{:7.2f}  ", squall::in_seconds(since_start));
  std::string text = hanging(printable(line.text), kTimeColumns);
  for (std::size_t end = 0, lines = 1; (end = text.find('\n', end)) != text.npos; ++end, ++lines) {
    if (lines == kEventLines) text.replace(end, text.npos, fmt::format("\n{:9}...", ""));
  }
  text = time + coloured(line.colour, text) + '\n';
  const std::size_t lines = lines_in(text);
  if (kept_.empty() && lines_ + lines <= kFirstLines) {
    lines_ += lines;
    return prose(text);
  }
  kept_.push_back(std::move(text));
  kept_lines_ += lines;
  keep_last(kLastLines);
  if (style_.redraw) show_progress(time + line.text);
}

void ConsoleLog::keep_last(std::size_t lines) {
  while (kept_lines_ > lines && kept_.size() > 1) {
    kept_lines_ -= lines_in(kept_.front());
    kept_.pop_front();
    ++left_out_;
  }
}

void ConsoleLog::print_kept() {
  if (left_out_ > 0) {
    prose(
        coloured(Colour::faint,
                 fmt::format("    ...  {} more {}, see 'squall logs --just step,fault'\n",
                             evidence::grouped(left_out_), evidence::plural(left_out_, "event"))));
  }
  for (const std::string& line : kept_)
    prose(line);
  lines_ += std::exchange(kept_lines_, 0) + (std::exchange(left_out_, 0) > 0 ? 1 : 0);
  kept_.clear();
}

void ConsoleLog::print_group() {
  const Group group = std::exchange(group_, {});
  if (group.subjects.empty()) return;
  print(group.since, {group.name + enumerated(group.subjects) + ' ' + group.verb, group.colour});
}

void ConsoleLog::add_to_group(std::string subject, const std::string& verb, Step::Effect effect,
                              Colour colour) {
  std::string name = pop_name(effect);
  if (group_.verb != verb || !name.empty()) print_group();
  if (group_.subjects.empty()) group_ = {std::move(name), {}, verb, colour, now_};
  if (std::ranges::count(group_.subjects, subject) == 0)
    group_.subjects.push_back(std::move(subject));
}

std::string ConsoleLog::pop_name(Step::Effect effect) {
  if (step_.effect != effect || step_.name.empty()) return "";
  return std::exchange(step_.name, {}) + ": ";
}

// For example the name of a `sleep`, or of `heal: all` where there is no fault.
void ConsoleLog::print_step_without_effect() {
  if (step_.name.empty()) return;
  print_group();
  print(step_at_, {std::exchange(step_.name, {}), Colour::plain});
}

ConsoleLog::Line ConsoleLog::line_for(const run::NodeStarted& started) {
  if (started.address.empty()) return {};
  return {fmt::format("{} moves to {}", node::node_name(started.node), started.address)};
}

ConsoleLog::Line ConsoleLog::line_for(const run::NodeReady& ready) {
  if (ready.incarnation > 1) {
    add_to_group(node::node_name(ready.node), "restarted", Step::Effect::restart);
  }
  return {};
}

ConsoleLog::Line ConsoleLog::line_for(const run::NodeKilled& killed) {
  add_to_group(node::node_name(killed.node), std::string(words_for(killed.how)),
               Step::Effect::fault, Colour::strong);
  return {};
}

ConsoleLog::Line ConsoleLog::line_for(const run::NodeExited& ended) {
  if (ended.expected && !ended.hung) return {};
  // That is the exit code of squall's host. The reason has the program's own.
  if (ended.exit_code == node::kCannotRun && !ended.crashed &&
      ended.disk == node::DiskExcuse::none && !ended.reason.empty())
    return {fmt::format("{} cannot run: {}", node::node_name(ended.node), ended.reason),
            Colour::bad};
  const bool is_told_by_verdict = ended.crashed && ended.disk == node::DiskExcuse::none;
  return {fmt::format("{} ended{}, {}{}", node::node_name(ended.node), why_ended(ended),
                      evidence::how_ended(ended.exit_code, ended.signal),
                      ended.reason.empty() || is_told_by_verdict ? "" : ": " + ended.reason),
          !ended.expected && ended.disk == node::DiskExcuse::none ? Colour::bad : Colour::plain};
}

ConsoleLog::Line ConsoleLog::line_for(const evidence::DiskEvent& disk) {
  if (node::is_only_traced(disk.report.effect)) return {};
  return {disk.sentence(), Colour::plain};
}

ConsoleLog::Line ConsoleLog::line_for(const run::StepFired& step) {
  print_step_without_effect();
  const auto index = static_cast<std::size_t>(step.number - 1);
  step_ = index < steps_.size() ? steps_[index] : Step{};
  step_at_ = now_;
  return {};
}

ConsoleLog::Line ConsoleLog::line_for(const run::FaultStarted& fault) {
  // A kill starts no fault that could be healed: killed nodes have a line of their own.
  if (node::process_fault(fault.fault) != nullptr || is_steering(fault.id)) return {};
  if (!fault.process.empty()) {
    // When it ends on one node, it is logged anew for the others.
    const std::size_t before = std::exchange(down_[fault.id], fault.targets).size();
    if (fault.targets.size() < before) return {};
  }
  if (!fault.action.empty()) {
    actions_.insert(fault.id);
    return {pop_name(step_.effect) + fault_text(fault), Colour::strong};
  }
  const std::string duration =
      step_.effect == Step::Effect::fault ? std::exchange(step_.duration, {}) : "";
  return {fmt::format("{}{} '{}': {}{}", pop_name(Step::Effect::fault), fault.fault, fault.id,
                      fault_text(fault), duration),
          Colour::strong};
}

ConsoleLog::Line ConsoleLog::line_for(const run::FaultEnded& fault) {
  if (actions_.erase(fault.id) > 0 || is_steering(fault.id)) return {};
  add_to_group(fmt::format("'{}'", fault.id), "healed", Step::Effect::heal);
  return {};
}

ConsoleLog::Line ConsoleLog::line_for(const run::Expectation& expectation) {
  std::string name = pop_name(step_.effect);
  if (expectation.met) {
    // "a leader is elected" says enough right after "n2 leads term 1".
    if (!name.empty() && expectation.observed == last_leader_) {
      return {name.substr(0, name.size() - 2), Colour::good};
    }
    if (name.empty() && expectation.text != expectation.observed) name = expectation.text + ": ";
    return {name + expectation.observed, Colour::good};
  }
  std::string where = expectation.number > 0 ? fmt::format("step {}", expectation.number) : "end";
  if (expectation.line > 0) where += fmt::format(", line {}", expectation.line);
  // The verdict repeats it in full.
  if (expectation.observed.size() > kPageWidth &&
      expectation.about == evidence::Expectation::About::time)
    return {fmt::format("{}NOT as expected ({}): {}", name, where, expectation.text), Colour::bad};
  return {fmt::format("{}NOT as expected ({}): {}; observed: {}", name, where, expectation.text,
                      expectation.observed),
          Colour::bad};
}

ConsoleLog::Line ConsoleLog::line_for(const evidence::TestEvent& test) {
  using News = node::TestNews;
  const News what = test.report.what;
  if (what == News::case_ended) return {};
  if (what == News::step) return {evidence::sentence_of(test)};
  // The verdict has the details of a failure.
  std::string text = what == News::failed ? fmt::format("the test {} failed", test.command)
                                          : evidence::sentence_of(test);
  if (what == News::sometimes_missed || what == News::sometimes_held || !tests_.insert(text).second)
    return {};
  const bool is_usual = what == News::started || what == News::passed || what == News::unmodelled;
  return {std::move(text), is_usual ? Colour::plain : Colour::bad};
}

ConsoleLog::Line ConsoleLog::line_for(const run::TargetResolved& target) {
  if (!target.is_remarkable && !target.is_guessed) return {};
  return {fmt::format("{}: {}{}", target.word, evidence::names_of_nodes(target.nodes),
                      target.is_guessed ? ", guessed from the traffic" : "")};
}

ConsoleLog::Line ConsoleLog::line_for(const run::Finishing&) {
  print_step_without_effect();
  step_ = {};
  return {};
}

ConsoleLog::Line ConsoleLog::line_for(const run::Converged& converged) {
  if (converged.log_index == raft::Index{})
    return {"the cluster has answered the final reads", Colour::good};
  return {
      fmt::format("{} applied {} entries, digest {:016x}", evidence::subject_of(converged.nodes),
                  converged.log_index.value, converged.digest),
      Colour::good};
}

ConsoleLog::Line ConsoleLog::line_for(const run::NotConverged& not_converged) {
  return {fmt::format("the nodes did not converge: {}", not_converged.observed), Colour::bad};
}

ConsoleLog::Line ConsoleLog::line_for(const run::Stalled& stalled) {
  ++stalls_;
  longest_stall_ = std::max(longest_stall_, raft::Duration(stalled.late_us));
  return {};
}

ConsoleLog::Line ConsoleLog::line_for(const run::RunEnded& ended) {
  using End = run::RunEnded::Reason;
  switch (ended.reason) {
    case End::time_limit:
      return {"stopped: time limit reached", Colour::bad};
    case End::violation:
      return {"stopped: a rule was broken", Colour::bad};
    case End::interrupted:
      return {"interrupted", Colour::bad};
    default:
      return {};
  }
}

ConsoleLog::Line ConsoleLog::line_for(const run::LeaderSeen& leader) {
  last_leader_ = node::node_name(leader.node) + " leads";
  if (shows_terms_ && leader.term != raft::Term{})
    last_leader_ += fmt::format(" term {}", leader.term.value);
  return {last_leader_, Colour::strong};
}

}  // namespace report
