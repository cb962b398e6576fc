// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/web/play.h"

#include <condition_variable>
#include <cstdlib>
#include <deque>
#include <functional>
#include <mutex>

#include <fmt/format.h>
#include <sys/stat.h>

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/engine/suite/known_failures.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/report/html/page_data.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/run/player.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/web/play_script.h"
#include "orchestrator/web/serve.h"
#include "orchestrator/web/web_server.h"
#include "proxy/edge/descriptor.h"

namespace web {
namespace {

namespace fs = std::filesystem;

// Connects the run, which calls turn(), with the server's threads, which call act() and state().
class BrowserPlayer final : public run::Player {
 public:
  BrowserPlayer(const PlayOptions& options, fs::path file)
      : options_(options),
        file_(std::move(file)),
        accepted_(options),
        played_(options),
        as_run_(*played_.read()) {}

  void begin(const fs::path& folder, IsMoot is_moot) override {
    is_moot_ = std::move(is_moot);
    report::Merge::Files files;
    for (raft::NodeId node{1}; node.value <= options_.nodes; ++node)
      files.nodes.push_back(node);
    const std::scoped_lock lock(mutex_);
    folder_ = {folder};
    merge_.emplace(folder, files);
  }

  Move turn(raft::Time now, std::optional<raft::Time> idle_since) override {
    std::unique_lock lock(mutex_);
    const raft::Time written = options_.simulate ? now : now - kWriteDelay;
    const bool happened = add_events_until(written);
    data_.extend_to(written);
    if (single_steps_ > 0 && (happened || now >= step_began_ + kLongestStep)) {
      --single_steps_;
      step_began_ = now;
    }
    now_ = now;
    idle_since_ = idle_since;
    if (options_.simulate) pace(lock);
    if (is_signalled()) return {};
    Move move{.next_turn = now + stride()};
    if (!idle_since || now < *idle_since + PlayScript::kShortestPause) return move;
    // The page lags behind the run. A scenario would end at such a step, as `unknown`.
    while (!waiting_.empty() && is_moot_(waiting_.front().step))
      waiting_.pop_front();
    if (waiting_.empty()) return finishing_ ? Move{.finish = true} : move;
    save_pause();
    const PlayScript::ReadStep next = std::move(waiting_.front());
    waiting_.pop_front();
    played_.add(next);
    running_ = next.typed;
    evidence::write_file(file_, played_.text());
    as_run_.steps.push_back(next.step);
    evidence::write_file(folder_.scenario(), scenario::write_scenario(as_run_));
    move.steps = &steps_.emplace_back(1, next.step);
    return move;
  }

  squall::Result<void> act(const std::string& verb, const std::string& argument) {
    const std::scoped_lock lock(mutex_);
    changed_.notify_one();
    if (finishing_) return squall::Error{"the run is over"};
    if (verb == "do") {
      const squall::Result<PlayScript::ReadStep> step = accepted_.add(argument);
      if (!step) return squall::Error{step.error()};
      waiting_.push_back(*step);
    } else if (verb == "finish") {
      finishing_ = true;
    } else if (verb != "step" && verb != "speed") {
      return squall::Error{"the actions are do, speed, step and finish"};
    } else if (!options_.simulate) {
      return squall::Error{"only a simulated cluster can change its speed"};
    } else if (verb == "step") {
      speed_ = 0;
      if (single_steps_++ == 0) step_began_ = now_;
    } else {
      char* end = nullptr;
      const double speed = std::strtod(argument.c_str(), &end);
      const bool is_valid = !argument.empty() && *end == '\0' && speed >= 0 && speed <= 100;
      if (!is_valid) return squall::Error{"the speed is a number from 0 to 100"};
      speed_ = speed;
    }
    return {};
  }

  std::string state() {
    const std::scoped_lock lock(mutex_);
    std::string out;
    proxy::JsonLine json(out);
    json.field("simulated", options_.simulate).field("speed", speed_);
    json.field("busy", is_busy() || single_steps_ > 0).field("verdict", verdict_);
    json.field("running", idle_since_ ? "" : running_);
    json.array("waiting", waiting_, std::mem_fn(&PlayScript::ReadStep::typed));
    json.field("finishing", finishing_).field("rule", rule_).field("reason", reason_);
    json.field("run", run_).field("file", file_.string()).field("scenario", played_.text());
    json.raw("data", data_.json()).end_line();
    return out;
  }

  void on_end(const engine::FinishedRun& run) {
    const std::scoped_lock lock(mutex_);
    finishing_ = true;
    add_events_until(raft::Time::max());
    verdict_ = checks::name_of(run.result.verdict);
    const engine::BrokenRules broken = engine::rules_broken_in(run.result, run.reason.check);
    rule_ = broken.empty() ? run.reason.check : broken.front().rule;
    reason_ = engine::full_cause(run);
    run_ = fs::relative(run.folder, options_.out).string();
    save_pause();
    evidence::write_file(file_, played_.text());
  }

 private:
  static constexpr raft::Duration kFrame{20'000};
  static constexpr raft::Duration kSmallStride{50};  // less than the way of a simulated message
  static constexpr raft::Duration kLongestStep{1'000'000};
  static constexpr raft::Duration kWriteDelay{200'000};  // processes write their logs in batches

  bool is_busy() const { return !idle_since_ || !waiting_.empty(); }

  // Leaves the signal for the cluster, which ends the run.
  bool is_signalled() const { return proxy::is_readable(interrupts_.fd()); }

  // Waits for a frame, or as long as time is stopped. A stopped cluster still completes the step
  // that the user has asked for.
  void pace(std::unique_lock<std::mutex>& lock) {
    while (!finishing_ && single_steps_ == 0 && !(speed_ == 0 && is_busy()) && !is_signalled()) {
      changed_.wait_for(lock, kFrame);
      if (speed_ > 0) return;
    }
  }

  raft::Duration stride() const {
    if (finishing_) return kFrame;
    if (speed_ == 0) return kSmallStride;
    return std::chrono::ceil<raft::Duration>(kFrame * speed_);
  }

  void save_pause() {
    if (idle_since_) played_.add_pause(now_ - *idle_since_);
    idle_since_.reset();
  }

  // Returns whether there was a new event.
  bool add_events_until(raft::Time until) {
    bool happened = false;
    merge_->look_again();
    for (; const auto event = merge_->next(until); happened = true)
      data_.add(*event);
    return happened;
  }

  const PlayOptions& options_;
  const fs::path file_;
  cluster::Interrupts interrupts_;
  IsMoot is_moot_;
  std::mutex mutex_;  // guards all members below
  std::condition_variable changed_;
  PlayScript accepted_;        // has the waiting steps, which later ones may name
  PlayScript played_;          // has the steps that have begun, and the pauses
  scenario::Scenario as_run_;  // without the pauses, like the evidence
  evidence::RunFolder folder_;
  std::string running_;                       // the last step that has begun, as it was typed
  std::deque<PlayScript::ReadStep> waiting_;  // for the end of the running step
  std::deque<std::vector<scenario::Step>> steps_;
  std::optional<report::Merge> merge_;
  report::PageData data_{"", {.most_details = 5'000}};
  raft::Time now_{};
  std::optional<raft::Time> idle_since_;
  double speed_ = 1;           // virtual seconds per second
  unsigned single_steps_ = 0;  // each lasts until the next event
  raft::Time step_began_{};
  bool finishing_ = false;
  std::string verdict_;
  std::string rule_;  // or the check, if the verdict is unknown
  std::string reason_;
  std::string run_;
};

// OUT/play-1.yaml, or the next file that does not exist.
fs::path new_play_file(const fs::path& out) {
  for (unsigned number = 1;; ++number) {
    fs::path file = out / fmt::format("play-{}.yaml", number);
    if (!fs::exists(fs::symlink_status(file))) return file;
  }
}

}  // namespace

int play(const PlayOptions& options) {
  const PlayScript script(options);
  const squall::Result<scenario::Scenario> scenario = script.read();
  if (!scenario) {
    report::print_error("squall play: {}\n", scenario.error());
    return engine::kUsage;
  }
  engine::prepare_kinds(*scenario);
  // The script names the kind with its variables, and is written anew after each step.
  if (engine::needs_private_copies(options.out)) ::umask(S_IRWXG | S_IRWXO);
  const fs::path file = new_play_file(options.out);
  BrowserPlayer player(options, file);
  const WebServer server(options.out, options.port,
                         {std::bind_front(&BrowserPlayer::state, &player),
                          std::bind_front(&BrowserPlayer::act, &player)});
  fs::create_directories(options.out);  // only now, since the port may be in use
  evidence::write_file(file, script.text());
  report::standard_output().print(
      fmt::format("{}\nOpen this address to play. Your steps are saved in {}.\n", server.url(),
                  report::printable(file.string())));
  engine::ScenarioRunOptions how;
  how.simulate = options.simulate;
  how.out = options.out;
  how.commit = options.commit;
  how.run_again =
      fmt::format("{} run {}{}", engine::program(), engine::cluster_flags(options.simulate, false),
                  engine::shell_quoted_path(file.string()));
  how.player = &player;
  report::ConsoleLog silent({.prose = false});
  const engine::FinishedRun run = engine::run_scenario(*scenario, how, silent);
  if (!run.error.empty()) throw evidence::HarnessError(run.error);
  player.on_end(run);
  report::standard_output().print(report::printable_lines(
      fmt::format("{}: {}\n{}{}run it again: {}\n", checks::name_of(run.result.verdict),
                  fs::proximate(run.folder).string(), run.reason.line,
                  run.reason.line.empty() ? "" : "\n", how.run_again)));
  if (run.exit_code >= engine::kSignalled) return run.exit_code;
  return announce_and_wait("The page shows the report until Ctrl-C.\n");
}

}  // namespace web
