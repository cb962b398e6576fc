// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/stored/own_history.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "node/protocol/jepsen_line.h"
#include "node/protocol/requests.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/amounts.h"
#include "orchestrator/checks/judge.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/history/formats/events.h"

namespace engine {
namespace {

struct HistorySize final : evidence::Observer {
  void on_operation(const evidence::Operation& event) override {
    using Phase = evidence::Operation::Phase;
    if (event.phase == Phase::ok) ++succeeded;
    if (event.phase == Phase::fail) ++failed;
    if (event.phase != Phase::invoke) return;
    ++invoked;
    clients.insert(event.client);
    if (shape_of(event.op).has_key()) {
      keys.insert(event.key);
    } else if (const auto request = node::request_fields(event.op, event.value)) {
      for (const node::TxnStep& step : request->txn)
        keys.insert(step.key);
    }
  }

  // A damaged history may have outcomes without invocations.
  linearizability::ModelResult counts() const {
    const std::uint64_t all = std::max(invoked, succeeded + failed);
    return {.operations = all - failed,
            .clients = clients.size(),
            .keys = keys.size(),
            .unknown_outcomes = all - failed - succeeded,
            .left_out = failed};
  }

  std::uint64_t invoked = 0;
  std::uint64_t succeeded = 0;
  std::uint64_t failed = 0;
  std::set<std::string> clients;
  std::set<std::string> keys;
};

linearizability::Anomaly anomaly_of(const checks::CheckResult& check) {
  linearizability::Anomaly anomaly{check.broken.front().rule, check.message, {}};
  for (const evidence::Where line : check.lines) {
    if (line.file == evidence::Where::kHistory) anomaly.lines.push_back(line.line);
  }
  return anomaly;
}

}  // namespace

std::optional<WorkloadRun> workload_run_at(const std::filesystem::path& path) {
  std::error_code none;
  const std::filesystem::path whole = std::filesystem::weakly_canonical(path, none);
  const evidence::RunFolder beside{whole.parent_path()};
  const evidence::RunFolder run =
      whole == beside.history_log() ? beside : evidence::RunFolder{path};
  if (path == "-" || !std::filesystem::exists(run.faults_log(), none)) return std::nullopt;
  const auto started = run_started_in(run.root);
  if (!started || started->workload.empty()) return std::nullopt;
  return WorkloadRun{run.root, started->workload};
}

linearizability::ReadHistory judged_by_its_check(const WorkloadRun& run) {
  HistorySize size;
  checks::Judge judge(run.folder);
  judge.also_notify(size);
  const checks::Result result = judge.finish();

  linearizability::ReadHistory read;
  read.workload = run.workload;
  read.judgement = size.counts();
  read.notes.push_back(fmt::format(
      "evaluated by the check {}, with the run's faults and its kind's promises", run.workload));
  bool has_verdict = false;
  for (const checks::CheckResult& check : result.checks) {
    const bool is_own = check.name == run.workload;
    if (!is_own &&
        !checks::is_about(check.name, checks::about::kHistory | checks::about::kEvidenceFiles))
      continue;
    if (check.verdict == checks::Verdict::unknown) read.doubts.push_back(check.message);
    if (check.verdict == checks::Verdict::fail)
      read.judgement->anomalies.push_back(anomaly_of(check));
    if (!is_own) continue;
    has_verdict = check.verdict != checks::Verdict::not_applicable;
    if (!check.saw.empty()) read.notes.push_back(check.saw);
    for (const checks::Amount& amount : check.documented)
      read.notes.push_back("as documented: " + checks::text_of(amount));
  }
  if (!has_verdict) read.doubts.emplace_back("no check covers this workload");
  return read;
}

squall::Result<std::string> rewrite_for_models(std::string& text) {
  linearizability::EventReader reader(text);
  linearizability::Event event;
  std::optional<node::OpKind> op;
  // A watch's writer or a step may come first. A long history of registers is not read twice.
  constexpr unsigned kMaxFirstEvents = 10'000;
  for (unsigned seen = 0; seen < kMaxFirstEvents && reader.next(event) && event.of_squall; ++seen) {
    op = node::op_kind_from(event.function);
    if (!op || !node::is_of_register(*op)) break;
  }
  if (!op || node::is_of_register(*op)) return std::string();
  if (!shape_of(*op).is_of_collection()) {
    return squall::Error{
        fmt::format("{}: queues, locks and watches have no model, and their checks need the faults "
                    "of the run; give "
                    "the run's folder, without --model or --initial",
                    event.line)};
  }
  std::string rewritten;
  std::set<std::string> registers;
  std::size_t number = 1;
  for (std::size_t begin = 0; begin < text.size(); ++number) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    if (end > begin) {
      const auto line =
          node::jepsen_line(std::string_view(text).substr(begin, end - begin), registers);
      if (!line) return squall::Error{fmt::format("{}: {}", number, line.error())};
      rewritten += *line;
    }
    rewritten += '\n';
    begin = end + 1;
  }
  text = std::move(rewritten);
  registers.erase("probe");
  if (registers.empty()) return std::string();
  return fmt::format("the operations on the register {} are not checked",
                     evidence::in_quotes(*registers.begin()));
}

}  // namespace engine
