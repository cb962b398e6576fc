// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/old_texts.h"

#include "proxy/wire/numbers.h"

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

}  // namespace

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

bool moves_leader_in_old_run(std::string_view step) {
  return step.find("transfer leadership to ") != step.npos;
}

bool is_livelock_in_old_run(std::string_view reason) {
  return reason.ends_with("squall ended the program in a livelock");
}

}  // namespace evidence
