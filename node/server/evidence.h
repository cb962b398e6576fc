// SPDX-License-Identifier: Apache-2.0
// Writes the lines of a node's log, whose format docs/reference/evidence.md documents.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "node/protocol/frequent_events.h"
#include "node/protocol/protocol.h"
#include "proxy/wire/json.h"
#include "raft/raft.h"

namespace node {

// One moment as the node's two clocks show it, in microseconds.
struct Instant {
  raft::Time mono{};           // the monotonic clock
  raft::Time wall{};           // the wall clock, since 1970
  raft::Duration error{};      // how far a clock fault has put `mono` ahead of the machine's clock
  bool timers_frozen = false;  // by the fault FreezeTimers
  double rate = 1;             // at which a clock fault makes these clocks run
};

// The input that caused a step.
struct MessageCause {
  raft::NodeId src;
  std::uint32_t incarnation = 0;
  std::uint64_t id = 0;
  const raft::Message* message = nullptr;  // valid during the step; an AppendEntries has no entries
  std::size_t entries = 0;                 // how many entries the AppendEntries carried
};
struct TimerCause {};
struct RequestCause {};
struct WriteCause {
  raft::WriteId up_to;
};
struct BeginCause {};
using Cause = std::variant<MessageCause, TimerCause, RequestCause, WriteCause, BeginCause>;

// `applied` lines carry the store's digest at every index that is a multiple of this.
inline constexpr std::uint64_t kStateDigestEvery = 1000;

// The fields of a line beside those of its event.
struct StepFacts {
  raft::Term term;
  raft::Role role{};
  const Cause* cause = nullptr;
  const raft::HardState* before = nullptr;  // only with a cause
};

using FrequentEvent =
    std::variant<evidence::EntriesAppended, evidence::Persisted, evidence::CommitAdvanced,
                 evidence::Applied, evidence::ReadServed>;
std::string_view event_name(const FrequentEvent& event);

// Takes the frequent events in place of their lines.
class EventSink {
 public:
  virtual ~EventSink() = default;
  // The other lines of the step that precede the next event.
  virtual void on_lines(std::string_view lines) = 0;
  virtual void on_event(Instant now, const StepFacts& step, FrequentEvent&& event) = 0;
};

// Collects the lines of one step. line() begins a line with the fields that all lines share; the
// caller adds the fields of the event and ends the line. Writing evidence takes most of the time of
// a simulated run. Therefore the shared fields are formatted once, and the buffers are reused.
class Evidence {
 public:
  Evidence(raft::NodeId node, std::uint32_t incarnation);

  // Sets the time of the following lines.
  void set_time(Instant now);
  proxy::JsonLine line(std::string_view event, std::string_view message, raft::Term term,
                       raft::Role role, std::string_view level = "info");
  // The following lines have null for what the node has not reported.
  struct Known {
    bool term = true;
    bool role = true;
  };
  void set_known(Known known) { known_ = known; }
  bool knows_role() const { return known_.role; }
  // Writes the event's whole line, or passes the event to the sink.
  void record(const StepFacts& step, FrequentEvent&& event);
  // `sink` must outlive this object.
  void send_to(EventSink& sink) { sink_ = &sink; }

  // A line's `msg`: the node's name, a space, and the parts. n3's sentence("is in term ", 4) is
  // "n3 is in term 4". Valid until the next call.
  template <class... Parts>
  std::string_view sentence(const Parts&... parts) {
    sentence_.resize(subject_size_);
    (add(parts), ...);
    return sentence_;
  }
  // Events for watched() to return.
  void watch(std::vector<std::string> events) { watches_ = std::move(events); }
  // The watched events since the last call, in order.
  std::vector<std::string> watched() { return std::exchange(watched_, {}); }
  // Moves the collected lines into `lines`, whose memory is reused for the next step.
  void swap_lines(std::string& lines) {
    lines_.swap(lines);
    lines_.clear();
  }

 private:
  void add(std::string_view word) { sentence_ += word; }
  void add(std::uint64_t number);
  void note_if_watched(std::string_view event);

  std::string identity_;  // the fields `node` and `inc` as JSON
  Instant now_;
  Known known_;
  proxy::UtcJson time_{};  // now_.wall as JSON, if has_time_
  bool has_time_ = false;
  std::string sentence_;
  std::size_t subject_size_;  // sentence_ begins with the node's name and a space
  std::string lines_;
  std::vector<std::string> watches_;
  std::vector<std::string> watched_;
  EventSink* sink_ = nullptr;
};

void add_cause(proxy::JsonLine& line, const Cause& cause);
void add_cause(proxy::JsonLine& line, const Cause& cause, const raft::HardState& before);
// Returns a copy for MessageCause. `message` keeps its entries.
raft::Message without_entries(raft::Message& message);
// `kind`, `msg_id` and `src` of a cause.
void add_sender(proxy::JsonLine& line, const MessageCause& cause);
// `type` and the fields of a message, as a cause has them.
void add_message_fields(proxy::JsonLine& line, const raft::Message& message, std::size_t entries);
void add_node(proxy::JsonLine& line, std::string_view name, raft::NodeId node);
void add_configuration(proxy::JsonLine& line, const raft::Configuration& configuration);

// write_line() writes the event of one transition. The events of entries and snapshots also need
// digests; Server writes them (server_log.cpp).
struct TransitionContext {
  Evidence& evidence;
  const raft::Raft& raft;
  const Cause& cause;
  const raft::HardState& before;
  raft::Term term;  // the node's term and role after the transition
  raft::Role role{};
  std::uint64_t digest = 0;  // the log's chained digest at the event's index
};
void write_line(const TransitionContext& context, const raft::TimedOut& transition);
void write_line(const TransitionContext& context, const raft::TermAdvanced& transition);
void write_line(const TransitionContext& context, const raft::RoleChanged& transition);
void write_line(const TransitionContext& context, const raft::VoteGranted& transition);
void write_line(const TransitionContext& context, const raft::VoteDenied& transition);
void write_line(const TransitionContext& context, const raft::AppendRejected& transition);
void write_line(const TransitionContext& context, const raft::ProgressChanged& transition);
void write_line(const TransitionContext& context, const raft::CommitAdvanced& transition);
void write_line(const TransitionContext& context, const raft::ConfigurationChanged& transition);
void write_line(const TransitionContext& context, const raft::TransferChanged& transition);

}  // namespace node
