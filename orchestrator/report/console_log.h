// SPDX-License-Identifier: Apache-2.0
// Reports a run while it goes on. People get an account of 80 columns, with one line for each step
// and its effect. The account of a failure has at most kMostLines lines, however long the run is:
// the middle of a long run is left out, and `squall logs` has it. Programs get the events as JSON
// lines.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/run/clients/workload.h"
#include "orchestrator/run/interpreter_output.h"

namespace report {

inline constexpr std::size_t kMostLines = 60;

struct ConsoleStyle {
  bool prose = true;    // an account for people, on stdout
  bool colour = false;  // in the account
  bool json = false;    // JSON lines on stdout; the account then goes to stderr
  bool redraw = false;  // stderr is a terminal, so progress is one line that changes
};

class ConsoleLog {
 public:
  explicit ConsoleLog(const ConsoleStyle& style) : style_(style) {}

  bool colour() const { return style_.colour; }

  // The heading: the scenario's name, its size and its description. Call it before event().
  void begin(const scenario::Scenario& scenario, std::string_view cluster);
  // `since_start` is the time on the run's own clock.
  void event(const run::RunEvent& event, raft::Duration since_start, raft::Duration wall_offset,
             raft::Time at);
  // Shows the clients' totals and their rate on stderr, at most every five seconds. Without a
  // terminal the intervals grow, so that a run of an hour prints ten lines.
  void clients(const run::Counts& counts, raft::Duration since_start);
  // The verdict's reasons. `folder` is the run's.
  void result(const checks::Result& result, const std::filesystem::path& folder);

  // Print text and JSON lines of the caller, if the style wants them.
  void prose(std::string_view text);
  void json(std::string_view line);
  // Prints a line on stderr.
  void warn(std::string_view text);
  // A line on stderr, which the next one replaces on a terminal.
  void show_progress(std::string_view text);
  void erase_progress();

  enum class Colour { plain, good, bad, faint, strong };
  // The text between the colour's escape sequences, or as it is if the style has no colour.
  std::string coloured(Colour colour, std::string_view text) const;

 private:
  struct Line {
    std::string text;  // empty: print nothing
    Colour colour = Colour::plain;
  };
  // A step that has fired. Its name begins the line of its first effect.
  struct Step {
    enum class Effect : std::uint8_t { none, fault, heal, restart, outcome } effect = Effect::none;
    std::string name;
    std::string duration;  // ", for 3s" after a fault
  };
  // Effects of the same kind that are shown on one line: "n3 and n5 killed".
  struct Group {
    std::string name;  // of the step
    std::vector<std::string> subjects;
    std::string verb;
    Colour colour = Colour::plain;
    raft::Duration since{};
  };

  void add_steps(const std::vector<scenario::Step>& steps);
  void print(raft::Duration since_start, const Line& line);
  void keep_last(std::size_t lines);
  // Prints the last lines of a long account, which print() has kept.
  void print_kept();
  void print_group();
  void add_to_group(std::string subject, const std::string& verb, Step::Effect effect,
                    Colour colour = Colour::plain);
  // "name: " if the current step has this effect and was not named yet.
  std::string pop_name(Step::Effect effect);
  void print_step_without_effect();

  // Each returns the line to print; events that can be grouped go to `group_` instead.
  Line line_for(const run::RunStarted&) { return {}; }
  Line line_for(const run::NodeStarted& started);
  Line line_for(const run::NodeReady& ready);
  Line line_for(const run::NodeKilled& killed);
  Line line_for(const run::NodeExited& ended);
  Line line_for(const evidence::DiskEvent& disk);
  Line line_for(const run::StepFired& step);
  Line line_for(const evidence::Decided&) { return {}; }
  Line line_for(const run::TargetResolved& target);
  Line line_for(const run::FaultStarted& fault);
  Line line_for(const run::FaultEnded& fault);
  Line line_for(const run::Expectation& expectation);
  Line line_for(const run::Finishing& finishing);
  Line line_for(const run::ProbeCommitted&) { return {}; }
  Line line_for(const run::Converged& converged);
  Line line_for(const run::NotConverged& not_converged);
  Line line_for(const run::Stalled& stalled);
  Line line_for(const evidence::AnsweredLate&) { return {}; }
  Line line_for(const evidence::RepliedUnclearly&) { return {}; }
  Line line_for(const evidence::ServiceProbed&) { return {}; }
  Line line_for(const evidence::LimitExtended&) { return {}; }
  Line line_for(const evidence::LeftUnchecked&) { return {}; }
  Line line_for(const evidence::TestEvent& test);
  Line line_for(const run::RunEnded& ended);
  Line line_for(const evidence::LogsClosed&) { return {}; }
  Line line_for(const run::LeaderSeen& leader);

  ConsoleStyle style_;
  std::set<std::string> actions_;  // the ids of those that run; their end is no heal
  std::map<std::string, std::vector<raft::NodeId>> down_;  // by the id of a fault of one process
  std::set<std::string> tests_;  // the lines about them so far: a command may run many times
  std::vector<Step> steps_;      // step N is steps_[N - 1], as the interpreter counts them
  Step step_;                    // the current one
  raft::Duration step_at_{};
  raft::Duration now_{};  // of the event that is being shown
  Group group_;
  std::string last_leader_;
  bool shows_terms_ = true;  // false: they are squall's own numbers (run/polled_roles.h)
  unsigned stalls_ = 0;
  raft::Duration longest_stall_{};
  // The last totals printed, and when.
  run::Counts printed_counts_;
  raft::Duration printed_at_{};
  raft::Duration progress_interval_{5'000'000};
  bool shows_progress_ = false;  // the last line on the terminal is the progress

  std::size_t lines_ = 0;         // printed since begin()
  std::deque<std::string> kept_;  // the last events of a long run
  std::size_t kept_lines_ = 0;
  std::size_t left_out_ = 0;  // events between those printed and those kept
};

// The style of a command that was given these options. The account has colours if it goes to a
// terminal and neither the option nor NO_COLOR forbids them.
ConsoleStyle console_style(bool no_color, bool json);

}  // namespace report
