// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/trials.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fstream>
#include <map>
#include <memory>
#include <sstream>

#include <fmt/format.h>
#include <poll.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/suite/workers.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/campaign/load_meter.h"
#include "orchestrator/survey/surveyed_kind.h"
#include "proxy/wire/seconds.h"

namespace search {
namespace {

constexpr std::chrono::milliseconds kTrialProgressInterval{200};

// Carries the progress of all trials to their parent. Nobody waits: a full pipe loses a message.
class ProgressPipe {
 public:
  ProgressPipe() : ProgressPipe(open_pipe()) {}

  // "7 900 2 kills 3 terms 1 delay pause": the place, the elapsed microseconds, so many counts, and
  // the faults in force.
  void send(std::uint64_t place, const Coverage& coverage) const {
    const Activity activity = coverage.activity();
    std::string text = fmt::format("{} {} {}", place, coverage.elapsed().count(), activity.size());
    for (const auto& [name, number] : activity)
      text += fmt::format(" {} {}", name, number);
    for (const std::string& fault : coverage.faults_in_force())
      text += ' ' + fault;
    [[maybe_unused]] const ssize_t written = ::write(in_.get(), text.data(), text.size());
  }

  void receive(std::map<std::uint64_t, TrialProgress>& latest) const {
    std::array<char, 4096> packet{};
    for (ssize_t size = 0; (size = ::read(out_.get(), packet.data(), packet.size())) > 0;) {
      std::istringstream words(std::string(packet.data(), static_cast<std::size_t>(size)));
      std::uint64_t place = 0;
      std::size_t counts = 0;
      raft::Duration::rep elapsed = 0;
      words >> place >> elapsed >> counts;
      TrialProgress& progress = latest[place] = {};
      progress.elapsed = raft::Duration(elapsed);
      for (std::string word; counts-- > 0 && words >> word;)
        words >> progress.activity[word];
      for (std::string word; words >> word;)
        progress.faults.insert(word);
    }
  }

 private:
  explicit ProgressPipe(std::array<int, 2> ends) : out_(ends[0], "pipe"), in_(ends[1], "pipe") {}
  static std::array<int, 2> open_pipe() {
    std::array<int, 2> ends{-1, -1};
    ::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data());
    return ends;
  }

  proxy::Descriptor out_;
  proxy::Descriptor in_;
};

// The parent raises it, and all its workers see that.
class SharedFlag {
 public:
  void raise() const { ::eventfd_write(event_.get(), 1); }
  bool is_raised() const {
    pollfd event{event_.get(), POLLIN, 0};
    return ::poll(&event, 1, 0) > 0;
  }

 private:
  proxy::Descriptor event_{::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC), "eventfd"};
};

class CoverageInProgress final : public Coverage {
 public:
  CoverageInProgress(const ProgressPipe& pipe, std::uint64_t place) : pipe_(pipe), place_(place) {}
  void on_caught_up() override {
    Coverage::on_caught_up();
    if (proxy::monotonic_now() < sent_ + kTrialProgressInterval) return;
    sent_ = proxy::monotonic_now();
    pipe_.send(place_, *this);
  }

 private:
  const ProgressPipe& pipe_;
  std::uint64_t place_;
  raft::Time sent_ = proxy::monotonic_now();
};

TrialProgress sum_of(const std::map<std::uint64_t, TrialProgress>& trials) {
  TrialProgress sum;
  if (!trials.empty()) sum.elapsed = trials.begin()->second.elapsed;
  for (const auto& [place, trial] : trials) {
    add_activity(sum.activity, trial.activity);
    sum.faults.insert(trial.faults.begin(), trial.faults.end());
  }
  return sum;
}

// A foreign node may be quiet for a while before it has a leader and serves clients.
raft::Duration warm_up_of(const scenario::Scenario& scenario) {
  const bool is_own = scenario::kinds_of(scenario) == std::vector{&scenario::default_kind()};
  return std::chrono::milliseconds(is_own ? 150 : 2000);
}

class SeriesRun {
 public:
  explicit SeriesRun(const TrialSeries& series) : series_(series) {}

  int run() {
    workers_.run({[this] { start_batches(); }, std::bind_front(&SeriesRun::on_done, this),
                  std::bind_front(&SeriesRun::on_tick, this)});
    for (const auto& [place, trial] : finished_) {
      const bool may_be_unique = is_in_real_time_ && series_.report_early;
      if ((workers_.signal() != 0 || may_be_unique || previewed_.contains(place)) &&
          trial.verdict == TrialVerdict::fail) {
        if (series_.report_early) series_.report_early(place, trial);
        continue;
      }
      if (previewed_.contains(place)) continue;
      if (workers_.signal() != 0 && trial.verdict != TrialVerdict::interrupted && trial.signal == 0)
        continue;
      if (workers_.signal() != 0 && series_.report_interrupted) {
        series_.report_interrupted(place, trial);
        continue;
      }
      std::error_code ignored;
      std::filesystem::remove_all(trial.folder, ignored);
    }
    return workers_.signal();
  }

 private:
  // The trials of one worker.
  struct Batch {
    std::vector<std::uint64_t> places;
    raft::Time began{};
    // An overdue trial is asked to stop, so that it can still report a violation.
    std::shared_ptr<SharedFlag> overdue = std::make_shared<SharedFlag>();
    std::optional<raft::Time> stopped_at{};
    bool is_terminated = false;
  };

  unsigned jobs() const { return pace_ ? pace_->jobs() : std::max(series_.jobs, 1U); }

  void on_tick(raft::Duration late) {
    keep_pace(late);
    // A search may last for hours, and `--resume` continues it.
    if (report::standard_output().error() == EPIPE) workers_.interrupt(SIGPIPE);
    if (workers_.signal() != 0 && series_.on_signal && !std::exchange(has_told_signal_, true))
      series_.on_signal(workers_.signal());
    pipe_.receive(unreported_);
    look_for_slow_trials();
    report();
  }

  void keep_pace(raft::Duration late) {
    if (!pace_) return;
    meter_->woke_late(late);
    if (const auto load = meter_->sample())
      pace_->on_load(*load, static_cast<unsigned>(workers_.busy()));
  }

  // The place of the next trial that no worker has; nothing if there is none for now.
  std::optional<std::uint64_t> next_place() {
    if (!waiting_.empty()) return *waiting_.begin();
    if (!has_more_ || requested_ - reported_ >= series_.window) return std::nullopt;
    std::optional<TrialRequest> request = series_.request(requested_);
    has_more_ = request.has_value();
    if (!request) return std::nullopt;
    engine::prepare_kinds(request->scenario);
    std::ignore = request->options.surveys->complete(request->scenario, request->options.simulate);
    if (series_.jobs == kJobsByLoad && !pace_) {
      pace_.emplace(jobs_for({}, true), warm_up_of(request->scenario));
      meter_.emplace();
    }
    // A run in real time may take minutes, for which the end of the series must not wait.
    is_in_real_time_ = !engine::reproduces(request->scenario, request->options.simulate);
    if (is_in_real_time_) {
      request->options.is_unwanted = [this, own = std::move(request->options.is_unwanted)] {
        return ended_.is_raised() || (own && own());
      };
    }
    requests_.emplace(requested_, *std::move(request));
    waiting_.insert(requested_);
    return requested_++;
  }

  bool is_in_memory(std::uint64_t place) const {
    const TrialRequest& request = requests_.at(place);
    return engine::begins_in_memory(request.scenario, request.options);
  }

  // A new process costs as much as a short run. But the results of a batch arrive only at its end,
  // and a series may end with any of them.
  std::size_t batch_size() const {
    const auto by_time = static_cast<std::uint64_t>(kBatchTime / time_per_trial_);
    const std::uint64_t by_count = std::min(reported_, series_.window) / jobs();
    return std::max<std::uint64_t>(std::min(by_time, by_count), 1);
  }

  void start_batches() {
    while (is_wanted_ && workers_.busy() < jobs()) {
      Batch batch;
      while (batch.places.size() < batch_size()) {
        const std::optional<std::uint64_t> place = next_place();
        if (!place || (!batch.places.empty() && !is_in_memory(*place))) break;
        waiting_.erase(*place);
        batch.places.push_back(*place);
        if (!is_in_memory(*place)) break;
      }
      if (batch.places.empty()) return;
      batch.began = proxy::monotonic_now();
      const std::uint64_t task = batch.places.front();
      batches_[task] = std::move(batch);
      workers_.start(task);
    }
  }

  // In the worker. It ends after a trial that does not pass, because the series may.
  std::string work(std::uint64_t task) {
    for (const std::uint64_t place : batches_.at(task).places) {
      CoverageInProgress coverage(pipe_, place);
      std::function<bool()>& is_unwanted = requests_.at(place).options.is_unwanted;
      if (series_.status && !is_in_memory(place)) {
        is_unwanted = [overdue = batches_.at(task).overdue, own = std::move(is_unwanted)] {
          return overdue->is_raised() || (own && own());
        };
      }
      const Trial trial = run_trial(requests_.at(place), series_.progress ? &coverage : nullptr);
      engine::Workers::send_early(to_json(trial));
      if (trial.verdict != TrialVerdict::pass || trial.signal != 0) break;
    }
    return {};
  }

  void look_for_slow_trials() {
    slow_.clear();
    if (!series_.status) return;
    for (auto& [task, batch] : batches_) {
      const auto done =
          static_cast<std::size_t>(std::ranges::count(workers_.early_output(task), '\n'));
      if (done >= batch.places.size()) continue;
      const raft::Duration age = proxy::monotonic_now() - batch.began;
      const SeedStatus status = series_.status(batch.places[done], age);
      if (status != SeedStatus::in_time) slow_[batch.places[done]] = age;
      if (status != SeedStatus::overdue) continue;
      const raft::Time now = proxy::monotonic_now();
      batch.stopped_at = batch.stopped_at.value_or(now);
      batch.overdue->raise();
      const bool has_had_time =
          is_in_memory(batch.places[done]) || now >= *batch.stopped_at + kTimeToReport;
      if (has_had_time && !std::exchange(batch.is_terminated, true)) workers_.stop(task);
    }
  }

  void on_done(const engine::Workers::Done& done) {
    pipe_.receive(unreported_);
    const Batch batch = std::move(batches_.extract(done.task).mapped());
    std::istringstream lines(done.output);
    auto place = batch.places.begin();
    bool ended_early = false;
    const auto unfinished = [&](std::uint64_t at, const std::string& folder) {
      const std::chrono::duration<double> age = proxy::monotonic_now() - batch.began;
      return unfinished_trial(requests_.at(at), folder, age.count());
    };
    for (std::string line; place != batch.places.end() && std::getline(lines, line); ++place) {
      auto trial = trial_from(line);
      if (!trial) break;
      ended_early = trial->verdict != TrialVerdict::pass || trial->signal != 0;
      const bool is_unfinished = batch.stopped_at && (trial->verdict == TrialVerdict::interrupted ||
                                                      trial->verdict == TrialVerdict::unknown);
      finish(*place, is_unfinished ? unfinished(*place, trial->folder) : *std::move(trial));
    }
    if (place != batch.places.end() && !ended_early) {
      Trial trial = trial_without_result(requests_.at(*place), done.end);
      if (workers_.signal() != 0 && series_.report_interrupted &&
          trial.verdict == TrialVerdict::harness_error) {
        trial = unjudged_trial(requests_.at(*place), workers_.signal());
        trial.activity = unreported_[*place].activity;
        trial.seconds = squall::in_seconds(unreported_[*place].elapsed);
      }
      const bool is_unfinished = batch.stopped_at && trial.verdict != TrialVerdict::fail;
      finish(*place, is_unfinished ? unfinished(*place, trial.folder) : std::move(trial));
      ++place;
    }
    time_per_trial_ =
        (proxy::monotonic_now() - batch.began) / (place - batch.places.begin()) + raft::Duration(1);
    waiting_.insert(place, batch.places.end());
  }

  void finish(std::uint64_t place, Trial trial) {
    if (pace_ && trial.verdict == TrialVerdict::unknown)
      pace_->on_unknown_verdict(proxy::monotonic_now());
    unreported_[place] = {trial.activity, {}};
    finished_[place] = std::move(trial);
    requests_.erase(place);
  }

  void report() {
    is_wanted_ = is_wanted_ && workers_.signal() == 0;
    for (; is_wanted_ && finished_.contains(reported_); ++reported_)
      is_wanted_ = series_.report(reported_, std::move(finished_.extract(reported_).mapped()));
    if (!is_wanted_ && workers_.signal() == 0) ended_.raise();
    unreported_.erase(unreported_.begin(), unreported_.lower_bound(reported_));
    previewed_.erase(previewed_.begin(), previewed_.lower_bound(reported_));
    if (!is_wanted_) return;
    for (const auto& [place, trial] : finished_) {
      if (!series_.preview || !slow_.contains(reported_)) break;
      if (previewed_.insert(place).second) series_.preview(place, trial);
    }
    if (!series_.progress) return;
    TrialProgress progress = sum_of(unreported_);
    progress.finished = finished_.size();
    progress.slow = slow_;
    series_.progress(progress);
  }

  static constexpr raft::Duration kTimeToReport = std::chrono::seconds(10);
  static constexpr raft::Duration kBatchTime{400'000};

  const TrialSeries& series_;
  // All by their places.
  std::map<std::uint64_t, TrialRequest> requests_;  // of the trials that have not finished
  std::set<std::uint64_t> waiting_;                 // for a worker
  std::map<std::uint64_t, Batch> batches_;
  std::map<std::uint64_t, raft::Duration> slow_;
  std::set<std::uint64_t> previewed_;
  std::map<std::uint64_t, Trial> finished_;
  std::map<std::uint64_t, TrialProgress> unreported_;
  std::uint64_t requested_ = 0;
  std::uint64_t reported_ = 0;
  bool has_more_ = true;
  bool is_wanted_ = true;
  bool has_told_signal_ = false;
  bool is_in_real_time_ = false;  // or in lockstep, where a seed may not repeat its run either
  raft::Duration time_per_trial_ = kBatchTime;
  std::optional<ConcurrencyLimiter> pace_;
  std::optional<LoadMeter> meter_;
  const ProgressPipe pipe_;
  const SharedFlag ended_;
  engine::Workers workers_{[this](std::uint64_t task) { return work(task); }};
};

}  // namespace

int run_trials(const TrialSeries& series) {
  return SeriesRun(series).run();
}

unsigned jobs_for_search(std::optional<unsigned> jobs, bool simulate) {
  return simulate ? jobs_for(jobs, true) : jobs.value_or(kJobsByLoad);
}

unsigned jobs_for(std::optional<unsigned> jobs, bool simulate) {
  cpu_set_t processors;
  if (jobs || !simulate || ::sched_getaffinity(0, sizeof processors, &processors) != 0)
    return jobs.value_or(1);
  return static_cast<unsigned>(CPU_COUNT(&processors));
}

}  // namespace search
