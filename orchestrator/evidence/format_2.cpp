// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/format_2.h"

#include <regex>

#include "node/output/crash.h"
#include "node/output/crash_identity.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/utf8.h"

namespace evidence {
namespace {

using node::LineFacts;
using node::LineType;

bool consume(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// "connections reset: 2"
LineFacts facts_of_old_remark(std::string_view text) {
  if (consume(text, "livelock: ")) return {.type = LineType::livelock, .detail = std::string(text)};
  if (consume(text, "stuck: ")) return {.type = LineType::stuck, .detail = std::string(text)};
  if (text == "no longer stuck") return {.type = LineType::stuck};
  if (consume(text, "note: ")) return {.type = LineType::note, .detail = std::string(text)};
  if (consume(text, "connections reset: "))
    return {.type = LineType::connections_reset,
            .number = squall::leading_number<std::uint64_t>(text).value_or(0)};
  return {.type = LineType::remark};
}

// "write of k1 (c1/7) failed with code 11: no leader"
LineFacts facts_of_old_driver_line(std::string_view text) {
  if (text.starts_with("further errors in this second"))
    return {.type = LineType::driver_errors_omitted};
  const std::size_t failed = text.find(" failed with code ");
  if (failed == text.npos) return {.type = LineType::driver_output};

  std::string_view error = text.substr(failed);
  consume(error, " failed with ");
  if (const std::size_t colon = error.find(": "); colon != error.npos)
    error.remove_prefix(colon + 2);
  LineFacts facts{.type = LineType::driver_error, .detail = std::string(error)};

  const std::string_view request = text.substr(0, failed);
  const std::size_t open = request.rfind(" (");
  const std::size_t slash = request.rfind('/');
  if (open < slash && slash != request.npos)
    facts.subject = request.substr(open + 2, slash - open - 2);
  return facts;
}

// "c3/17", "Start returns index 7 in term 2 for ..."
LineFacts facts_of_old_trace(std::string_view operation, std::string_view step) {
  LineFacts facts{
      .type = LineType::trace, .subject = std::string(operation), .detail = std::string(step)};
  if (consume(step, "calls n")) {
    facts.type = LineType::trace_call;
    facts.peer = {static_cast<decltype(facts.peer.value)>(
        squall::leading_number<std::uint64_t>(step).value_or(0))};
  } else if (consume(step, "Start returns index ")) {
    facts.type = LineType::trace_start;
    facts.number = squall::leading_number<std::uint64_t>(step).value_or(0);
  } else if (step.starts_with("applyCh delivers ")) {
    facts.type = LineType::trace_delivery;
  } else if (step.starts_with("the clerk's ")) {
    facts.type = LineType::trace_return;
  }
  return facts;
}

LineFacts facts_in_old_run(std::string_view text) {
  if (consume(text, "squall: ")) return facts_of_old_remark(text);
  if (consume(text, "driver: ")) return facts_of_old_driver_line(text);
  if (text.starts_with("Raft delivers ")) return {.type = LineType::repeated_delivery};
  const std::size_t colon = text.find(": ");
  const bool names_operation = colon != text.npos && text.find('/') < colon;
  if (names_operation) return facts_of_old_trace(text.substr(0, colon), text.substr(colon + 2));
  return {};
}

bool ends_transcript_in_old_run(std::string_view text) {
  return text.ends_with(" (the log has no further stderr or messages of this process)");
}

std::string identity_in_old_run(std::string_view reason, int exit_code, int signal) {
  constexpr std::size_t kMaxReasonBytes = 2000;
  for (const std::string_view context :
       {"; before that: ", " (before it was ready)", "it was not ready yet"})
    reason = reason.substr(0, reason.find(context));
  std::string cause(squall::first_bytes(reason, kMaxReasonBytes));
  // A host may put the end of its program before the words. The exit code is then the host's own.
  static const std::regex kEnd(R"(^.*? ended (?:before init_ok )?with (exit code|signal) (\d{1,3}))"
                               R"((?: \([^)]*\))?(?: before it was ready)?(?:: )?)");
  if (std::smatch end; std::regex_search(cause, end, kEnd)) {
    exit_code = std::stoi(end.str(2));
    signal = end.str(1) == "signal" ? exit_code : 0;
    cause = end.suffix();
  }
  return node::identity_of_crash(cause, exit_code, signal);
}

}  // namespace

void upgrade(json::JsonValue line, NodeEvent& event) {
  if (auto* printed = std::get_if<Printed>(&event.detail); printed && !line.field("facts")) {
    printed->facts = facts_in_old_run(printed->text);
    printed->is_last = ends_transcript_in_old_run(printed->text);
  }
  if (auto* sent = std::get_if<MessageSent>(&event.detail); sent && !line.field("fills_log"))
    sent->is_last = ends_transcript_in_old_run(sent->body);
}

void upgrade(json::JsonValue line, FaultEvent& event) {
  if (auto* exited = std::get_if<NodeExited>(&event.detail)) {
    if (!line.field("identity"))
      exited->identity = identity_in_old_run(exited->reason, exited->exit_code, exited->signal);
    if (!line.field("livelock"))
      exited->in_livelock = exited->reason.ends_with("squall ended the program in a livelock");
  }
  if (auto* step = std::get_if<StepFired>(&event.detail); step && !line.field("moves_leader"))
    step->moves_leader = step->text.contains("transfer leadership to ");
  if (auto* unmet = std::get_if<Expectation>(&event.detail);
      unmet && !line.field("identity") && unmet->text == node::kClerksWork)
    unmet->identity = identity_in_old_run(unmet->observed, 1, 0);
  if (auto* late = std::get_if<AnsweredLate>(&event.detail); late && !line.field("reads"))
    late->served = AnsweredLate::Served::either;
}

}  // namespace evidence
