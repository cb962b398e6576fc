// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/suite.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <sstream>
#include <tuple>
#include <utility>

#include <cereal/archives/binary.hpp>
#include <cereal/types/common.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include "orchestrator/engine/suite/comparison.h"
#include "orchestrator/engine/suite/hopeless.h"
#include "orchestrator/engine/suite/live_table.h"
#include "orchestrator/engine/suite/suite_progress.h"
#include "orchestrator/engine/suite/summary.h"
#include "orchestrator/engine/suite/workers.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/numbers.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"

namespace engine {
namespace {

// Collects everything that a worker prints on one of its streams.
class CapturedStream {
 public:
  CapturedStream(int descriptor, report::Stream& stream)
      : file_(::memfd_create("squall", MFD_CLOEXEC), "memfd_create"), stream_(stream) {
    ::dup2(file_.get(), descriptor);
    begin_ = end();  // the stream may have kept text of the parent
  }
  std::string text() {
    std::string bytes(static_cast<std::size_t>(end() - begin_), '\0');
    const ssize_t size = ::pread(file_.get(), bytes.data(), bytes.size(), begin_);
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return bytes;
  }

 private:
  off_t end() {
    stream_.flush();
    return ::lseek(file_.get(), 0, SEEK_CUR);
  }

  proxy::Descriptor file_;
  report::Stream& stream_;
  off_t begin_ = 0;
};

// The result of a worker. The pipe carries only what the plan of the run does not say.
struct WorkerReport {
  RunRecord run;
  std::string out{};
  std::string errors{};
  int output_error = 0;  // of a worker that has printed on squall's own stdout

  // cereal reads and writes with the same call.
  template <class Archive>
  void serialize(Archive& archive) {
    std::size_t rules = run.broken.size();
    std::size_t tests = run.tests.size();
    std::size_t contexts = run.disk_contexts.size();
    archive(out, errors, output_error, rules, tests, contexts, run.seed,
            cereal::binary_data(&run.figures, sizeof run.figures), run.run_again, run.check,
            run.message, run.folder, run.documented, run.caveats, run.system, run.not_understood,
            run.proof.message, run.proof.where, run.proof.clue, run.proof.on_the_wire,
            run.exceptions);
    run.broken.resize(rules);
    for (checks::BrokenRule& broken : run.broken)
      archive(broken.rule, broken.detail);
    run.tests.resize(tests);
    for (node::TestCase& test : run.tests)
      archive(test.name, test.outcome, test.output);
    run.disk_contexts.resize(contexts);
    for (auto& [calls, point] : run.disk_contexts)
      archive(calls, point.type.call, point.type.file, point.node.value, point.nth);
  }

  std::string encode() const {
    std::ostringstream bytes;
    cereal::BinaryOutputArchive{bytes}(*this);
    return bytes.str();
  }

  // Returns false if the bytes end too early.
  bool decode(const std::string& bytes) try {
    std::istringstream stream(bytes);
    cereal::BinaryInputArchive{stream}(*this);
    return true;
  } catch (const cereal::Exception&) {
    return false;
  }
};

// `signal` has interrupted squall, or is 0.
WorkerReport report_of(const Workers::Done& done, const Suite& suite, int signal,
                       report::ConsoleLog& console) {
  if (WorkerReport worker{*suite.plan(done.task)}; worker.decode(done.output)) return worker;
  RunRecord run = *suite.plan(done.task);
  run.message = "the run ended without a result: " + done.end.text();
  if (signal != 0) run.figures.exit_code = kSignalled + signal;
  if (signal == 0) console.warn(fmt::format("{}: {}", run.run_again, run.message));
  return {run};
}

class RunningSuite {
 public:
  RunningSuite(const Suite& suite, const RunOptions& options, const report::ConsoleStyle& style)
      : suite_(suite),
        options_(options),
        console_(style),
        is_live_(style.redraw && !options.quiet),
        table_(options.jobs),
        progress_(suite.total, suite.total_cost),
        workers_([this](std::uint64_t task) { return work(task); }) {}

  SuiteResult run_all() {
    if (!options_.quiet && !options_.is_brief) print(Colour::faint, report::numbers_legend());
    if (shows_marks())
      print(Colour::faint, "(. passed, F failed, ? unknown, n not reached, s skipped)");
    workers_.run({[this] { start_runs(); }, std::bind_front(&RunningSuite::on_done, this),
                  [this](auto /*late*/) {
                    if (is_live_) table_.draw(progress_.text(elapsed()));
                  }});
    table_.erase();
    // A report in a file outlives the pipe, and must not pass the runs that were left out.
    if (has_lost_reader() && suite_.plan(started_) && result_.exit_code == kPass)
      result_.exit_code = kSignalled + SIGPIPE;
    if (workers_.signal() != 0) result_.exit_code = kSignalled + workers_.signal();
    print_summary();
    return std::move(result_);
  }

 private:
  using Colour = report::ConsoleLog::Colour;

  SuiteProgress::Seconds elapsed() const { return proxy::monotonic_now() - began_; }

  static bool has_lost_reader() { return report::standard_output().error() == EPIPE; }

  void start_runs() {
    if (workers_.signal() != 0 || result_.exit_code >= kSignalled) return;
    if (!why_stopped_.empty() || has_failed_fast_ ||
        (options_.until_fail && result_.exit_code != kPass))
      return;
    while (workers_.busy() < options_.jobs) {
      const std::optional<RunRecord> next = suite_.plan(started_);
      if (!next) return;
      table_.add(started_, next->scenario);
      workers_.start(started_++);
    }
  }

  // Runs in the worker.
  std::string work(std::uint64_t task) {
    CapturedStream out(STDOUT_FILENO, report::standard_output());
    CapturedStream errors(STDERR_FILENO, report::standard_error());
    return WorkerReport{suite_.perform(task, &table_.progress_of(task)), out.text(), errors.text()}
        .encode();
  }

  void on_done(const Workers::Done& done) {
    table_.remove(done.task);
    table_.erase();
    WorkerReport worker = report_of(done, suite_, workers_.signal(), console_);
    RunRecord& run = worker.run;
    progress_.on_done(run, suite_.cost(done.task), elapsed());
    progress_.add_runs(suite_.follow_up(done.task, run), suite_.cost(done.task));
    print_outcome(run);
    console_.json(worker.out);
    if (!options_.json) report::standard_error().print(worker.errors);
    const int code = run.exit_code();
    const std::string& account = options_.json ? worker.errors : worker.out;
    if (code == kFail && !std::exchange(has_failure_, true)) {
      end_marks();
      // The summary has the same lines, and follows at once.
      const bool is_told_next = options_.is_brief && options_.fail_fast;
      if (!is_told_next)
        console_.prose('\n' +
                       (options_.is_brief ? text_of_failure(causes_among({run}).at(0)) : account) +
                       '\n');
    } else if (code != kPass && code < kSignalled && account_.empty()) {
      account_ = account;
    }
    if (run.figures.has_endless_step) why_stopped_ = "the program stops virtual time.";
    if (options_.fail_fast && run.is_new_failure()) has_failed_fast_ = true;
    result_.exit_code = worse(result_.exit_code, code);
    result_.runs.push_back(std::move(run));
    if (has_lost_reader()) why_stopped_ = "nobody reads the output.";
    if (why_stopped_.empty()) why_stopped_ = why_hopeless(result_.runs);
  }

  // On a terminal, the live table shows the progress.
  bool shows_marks() const { return options_.is_brief && !options_.quiet && !is_live_; }

  void print_outcome(const RunRecord& run) {
    if (shows_marks()) {
      console_.prose(std::string(1, mark_of(run)));
      report::standard_output().flush();
      if (++marks_ == report::kPageWidth) end_marks();
    } else if (!options_.is_brief && (!run.passed() || !options_.quiet)) {
      const bool repeats = options_.repeat > 1 || options_.until_fail;
      print(run.exit_code() == kPass ? Colour::plain : Colour::bad, lab_line(run, repeats));
    }
  }

  void end_marks() {
    if (std::exchange(marks_, 0) > 0) console_.prose("\n");
  }

  void print_summary() {
    std::ranges::sort(result_.runs, {}, [](const RunRecord& run) {
      return std::tie(run.path, run.variant, run.scenario, run.seed);
    });
    end_marks();
    if (!options_.is_brief) print_tables();
    if (!why_stopped_.empty() && !options_.until_fail && suite_.plan(started_))
      console_.warn("The other runs were left out, because " + why_stopped_);
    console_.json(summary_json(result_.runs, suite_.skipped));
  }

  void print_tables() {
    // A failure explains more than a run without a decision.
    if (!has_failure_ && !account_.empty()) console_.prose("\n" + account_);
    const std::string statistics = options_.quiet ? "" : statistics_table(result_.runs);
    if (!statistics.empty()) console_.prose("\n" + statistics);
    // The variants are what the user has asked for, so --quiet keeps their table.
    const bool has_variants = !result_.runs.empty() && !result_.runs.front().varied.empty();
    const std::string compared =
        options_.quiet && !has_variants ? "" : text_of(comparison_of(result_.runs));
    if (!compared.empty()) console_.prose("\n" + compared);
    if (!options_.quiet || result_.exit_code != kPass) console_.prose("\n");
    print(result_.exit_code == kPass ? Colour::good : Colour::bad, score());
    console_.prose(failures_table(result_.runs));
  }

  std::string score() const {
    const auto passed = std::ranges::count_if(result_.runs, &RunRecord::passed);
    const std::uint64_t known = known_among(result_.runs);
    const std::uint64_t not_run =
        (has_failed_fast_ || !why_stopped_.empty()) && progress_.total() > started_
            ? progress_.total() - started_
            : 0;
    return fmt::format("{} of {} passed{}{}{}", passed, result_.runs.size() + not_run,
                       known == 0 ? "" : ", " + evidence::count(known, "known failure"),
                       not_run == 0 ? "" : fmt::format(", {} not run", not_run),
                       suite_.skipped == 0 ? "" : fmt::format("; {} skipped", suite_.skipped));
  }
  void print(Colour colour, std::string_view line) {
    console_.prose(console_.coloured(colour, line) + "\n");
  }

  const Suite& suite_;
  const RunOptions& options_;
  report::ConsoleLog console_;
  bool is_live_;
  LiveTable table_;
  raft::Time began_ = proxy::monotonic_now();
  SuiteProgress progress_;
  Workers workers_;
  std::uint64_t started_ = 0;
  SuiteResult result_;
  std::string account_;  // of the first run that did not pass
  bool has_failure_ = false;
  bool has_failed_fast_ = false;
  std::size_t marks_ = 0;  // on the current line
  std::string why_stopped_;
};

}  // namespace

RunRecord run_in_worker(const Suite& suite, const report::ConsoleStyle& style) {
  Workers workers([&suite](std::uint64_t task) {
    WorkerReport worker{suite.perform(task, nullptr)};
    report::standard_output().flush();
    report::standard_error().flush();
    worker.output_error = report::standard_output().error();
    return worker.encode();
  });
  Workers::Done done;
  workers.start(0);
  workers.run({[] {}, [&done](const Workers::Done& only) { done = only; }});
  report::ConsoleLog console(style);
  WorkerReport worker = report_of(done, suite, workers.signal(), console);
  report::standard_output().note_error(worker.output_error);
  return std::move(worker.run);
}

SuiteResult run_suite(const Suite& suite, const RunOptions& options,
                      const report::ConsoleStyle& style) {
  return RunningSuite(suite, options, style).run_all();
}

}  // namespace engine
