// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/verify/verify_advice.h"

#include <algorithm>

#include <fmt/format.h>

#include "node/client/reply_shapes.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/report/why/why.h"
#include "orchestrator/scenario/kinds/advice.h"

namespace engine {
namespace {

std::string client_advice_for(const VerifyStep& step, const scenario::NodeKind& kind,
                              const WireSurvey* survey, const FinishedRun& run) {
  const bool has_misread = run.exit_code == kFail && confirmed_write_of(survey);
  if (step.shows == kServes && has_misread)
    return "The server is at fault: reads do return its writes, but only after a while. It may "
           "reply before the write is committed and applied, or serve stale reads. If it does that "
           "on purpose, say " +
           scenario::advice::stale_reads(kind).text() + '.';
  if (step.shows == kServes) return "Check `value` and `missing` under `read`.";
  if (step.word == "cas")
    return "squall also creates a key with `cas`, and `{from}` is then empty. If the server has "
           "another request for that, describe it as `create`. If it has none, leave `cas` out. "
           "Otherwise check `mismatch` under `cas`.";
  if (step.word == "leader") return "Check `leader` under `status`.";
  if (step.word == "members") return "Check `join`, `add_member`, `remove_member` and `voters`.";
  if (step.word == "read")
    return fmt::format(
        "If the server cannot store spaces as they are, add {}. If it limits the size of a value, "
        "state `max_value_size` under `fixed`. If a read has "
        "returned the previous value, the server replies before the write is committed.",
        scenario::advice::hex_values().text());
  if (step.needs == (kForms | kServes) && step.shows == 0 && step.word.empty() &&
      !step.needs_supervisor)
    return "The server is at fault, unless it has a fixed primary: the same requests succeeded "
           "before the cut. Do the logs show a new leader?";
  return {};
}

}  // namespace

std::optional<std::string> confirmed_write_of(const WireSurvey* survey) {
  if (survey == nullptr) return std::nullopt;
  const node::client::ReplyShapes shapes(survey->samples);
  const auto* done = shapes.first("write", node::client::Meaning::done);
  return done == nullptr ? std::nullopt : std::optional(done->condition);
}

std::optional<std::string> ambiguous_missing_of(const scenario::NodeKind& kind,
                                                const WireSurvey* survey) {
  if (survey == nullptr || !kind.server().spec.has_client ||
      node::rpc::parse_json(kind.server().client.keys).find("read.missing") != nullptr)
    return std::nullopt;
  const node::client::ReplyShapes shapes(survey->samples);
  const auto* missing = shapes.ambiguous_missing();
  return missing == nullptr ? std::nullopt : std::optional(missing->condition);
}

// The kind file and the driver explain neither a crash nor a broken rule of Raft. Only its own
// decoder, or a wrong pattern for its log, can make a correct server seem to break one.
std::string fault_of_server(const scenario::NodeKind& kind, const FinishedRun& run) {
  if (run.exit_code != kFail) return {};
  if (checks::is_about(run.reason.check, checks::about::kCrashes))
    return "The server is at fault: it has crashed.";
  if (!checks::is_about(run.reason.check, kSubjectsOfWire)) return {};
  const node::WireSpec& wire = kind.server().spec.wire;
  return fmt::format(
      "The server is at fault: its messages were decoded, and they break a rule of Raft.{}{}",
      wire.decoder.empty() ? "" : " That is, if the `decoder` reports them as they are.",
      wire.log_files.empty() ? "" : " Only the fsyncs of `log_files` count.");
}

// Each step first starts a cluster, and may fail there.
std::string advice_for(const VerifyStep& verify_step, const scenario::Scenario& scenario,
                       const FinishedRun& run, const Recorder& recorder, const WireSurvey* survey) {
  const scenario::NodeKind& kind = *scenario.cluster.settings.kind;
  const std::string joining = scenario::advice::joining_starts().text();
  const bool may_have_come_early = !recorder.has_begun_steps() &&
                                   checks::is_about(run.reason.check, checks::about::kCrashes) &&
                                   kind.server().spec.starts == node::Starts::together;
  if (may_have_come_early)
    return "A node has exited before the cluster formed. If it needs the first node to be there, "
           "say " +
           joining + ". Otherwise the server is at fault.";
  if (std::string fault = fault_of_server(kind, run); !fault.empty()) return fault;
  if (!recorder.were_all_ready(scenario.cluster.nodes))
    return "Check `command`, `setup` and `ready`, and that a `driver` answers `init`. If a node "
           "exits because the first one is not there yet, say " +
           joining + '.';
  if (!recorder.has_begun_steps()) {
    return "Do the nodes find each other at their addresses? Do `initiate`, `after_start` and "
           "`formed` succeed? Does the `client` or `driver` get a write through, and does a read "
           "return it at `value`? "
           "--nodes starts more nodes.";
  }
  if (run.exit_code == kHarnessError) return {};
  // A step that asks again and again can use up the real time by itself.
  if (run.was_too_slow && verify_step.steps != kIdleSteps)
    return "The step was cut for its real time before it got the answer that it waited for. " +
           std::string(verify_step.advice);
  if (run.was_too_slow)
    return "The server is at fault: without any load, a node keeps itself busy. Does it retry "
           "without a pause, or forward a request to itself?";
  if (checks::is_about(run.reason.check, checks::about::kLinkFaults))
    return "The nodes sent each other nothing during the fault. Do they form one cluster?";
  const bool has_wrong_answer = recorder.has_wrong_answer();
  if (!has_wrong_answer && (verify_step.shows & kServes) == 0 && verify_step.word.empty() &&
      report::why::most_telling(run.result.why) != nullptr)
    return "The same requests succeeded in an earlier step, so look at the messages above first.";
  const std::string on_client =
      kind.server().spec.has_client ? client_advice_for(verify_step, kind, survey, run) : "";
  const bool may_be_stale =
      has_wrong_answer && kind.server().spec.has_client &&
      checks::can_rely_on(checks::on::kFreshReads, {kind.server().promises}) &&
      verify_step.shows != kServes && !verify_step.wipes_all &&
      verify_step.steps.contains("- get: ");
  return (on_client.empty() ? std::string(verify_step.advice) : on_client) +
         (may_be_stale ? " If a node answers reads from its own copy, they can be stale: say " +
                             scenario::advice::stale_reads(kind).text() + '.'
                       : "");
}

}  // namespace engine
