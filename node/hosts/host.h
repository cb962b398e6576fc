// SPDX-License-Identifier: Apache-2.0
// The part of a node that squall adds to every foreign kind: it talks to the orchestrator, puts the
// kind's messages into envelopes, and writes the kind's reports as evidence.
#pragma once

#include <span>

#include "node/kind/squall_kind.h"
#include "node/output/line_facts.h"
#include "node/server/server.h"

namespace node {

class Transcript;

class Host : public Node {
 public:
  Output& start(Instant now) final;
  Output& step(Instant now, Input&& input) final;

 protected:
  Host(const ServerSettings& settings, std::uint64_t nodes);

  // The host of a process wakes up regularly, so that its `stalled` lines show a starved machine.
  static constexpr std::chrono::milliseconds kPulse{50};

  // An entry of the log, with the chained digest up to it.
  struct Position {
    raft::Index index{};
    raft::Term term{};
    std::uint64_t digest = 0;
  };
  struct AppliedEntry {
    Position position;
    std::string_view type;                // of the entry, or "malformed"
    std::optional<std::string> client{};  // if the entry is a command that squall can read
    std::uint64_t request = 0;            // 0: no client's command
    Effect effect = Effect::effective;
  };

  virtual void on_start() = 0;  // calls report_ready(), now or later
  virtual void on_go() = 0;
  virtual void on_wake() = 0;
  virtual void on_message(const squall_message& message) = 0;
  // `request` is the number of a message to `peer`; 0: all of them. A peer is unreachable if it was
  // down or cut off when the request was to arrive.
  virtual void on_loss(raft::NodeId /*peer*/, proxy::MessageId /*request*/, bool /*unreachable*/) {}
  // See proxy::kNoticeOfReset.
  virtual void on_peer_reset(const proxy::Envelope& /*notice*/) {}
  // In place of on_message(), for a packet whose proxy::Carriage is not plain.
  virtual void on_marked_packet(const PeerBytes& /*frame*/) {}
  // See kill_order.h.
  virtual void on_kill_order() {}
  virtual void on_requests(std::vector<ClientRequest>& requests) = 0;
  virtual void on_written(raft::WriteId /*up_to*/) {}
  virtual void on_change(const ChangeMembers& change);
  virtual void on_transfer(const TransferLeadership& transfer);
  virtual void on_status_request(const StatusRequest& request);
  virtual void add_contents(Status& /*answer*/, const std::string& /*key*/) const {}
  virtual void on_step_end() {}
  virtual void on_reset(const ResetConnections& /*reset*/) {}
  virtual void on_join(const Join& /*join*/) {}
  virtual void on_set_process(const SetProcess& /*set*/) {}
  virtual void on_sample(const SampleReplica& /*sample*/) {}
  virtual void on_maintain(const Maintain& /*order*/) {}
  virtual void on_stop_request() { stop(); }  // calls stop(), now or later
  virtual void on_stop() {}
  virtual bool hears_before_go() const { return false; }
  virtual const Store* store() const { return nullptr; }  // null if the kind has its own

  // Throws the error that ends the run with exit code 3.
  [[noreturn]] static void broke_contract(const std::string& how);
  raft::NodeId checked_node(std::uint64_t number, std::string_view use) const;
  PeerBytes addressed(const squall_message& message);
  PeerBytes addressed_packet(raft::NodeId dst, proxy::Ports ports, std::string_view bytes);
  ClientReply error_reply(std::string client, std::uint64_t request, ClientError error) const;
  void report_ready();
  void stop();
  static std::uint32_t incarnation_of_sender(const squall_message& message);
  // Without a store, the applied entries stand for the state.
  std::uint64_t state_digest() const { return store() ? store()->state_digest() : ~status_.digest; }

  // Lines of evidence
  template <class... Parts>
  proxy::JsonLine line(std::string_view event, const Parts&... sentence) {
    log_applied();
    return evidence_.line(event, evidence_.sentence(sentence...), status_.term, status_.role);
  }
  // Logs a line of a program's output. Its first `prefix` bytes are squall's name for the program.
  void log_output(Transcript& transcript, std::string_view raw, std::size_t prefix = 0,
                  LineFacts facts = {});
  // Logs a remark of the host among that output.
  void log_remark(std::string_view text, const LineFacts& facts);
  void add_cause_of_step(proxy::JsonLine& text);
  void end_with_cause(proxy::JsonLine& text);
  static void add_facts(proxy::JsonLine& text, const LineFacts& facts);
  static void add_position(proxy::JsonLine& text, const Position& position);
  static void add_fields(proxy::JsonLine& text, std::string_view object);
  void log_recovered(const Position& last, const Position& snapshot, RecoveryNotes notes);
  void log_role(raft::Role role, raft::Term term, const Position& last, const char* details);
  void log_commit(const Position& position, std::span<const squall_match> match);
  void log_restored();  // the state that status_ describes
  void log_stall(raft::Duration late);
  // Entries that are applied in a row share one line, which log_applied() writes.
  AppliedEntry& note_applied(raft::Index index, const raft::Entry& entry);
  AppliedEntry& note_applied(const Position& position, raft::EntryKind kind);
  void log_applied() {
    if (!applied_.empty()) write_applied();
  }

  const ServerSettings settings_;
  const std::uint64_t nodes_;
  Evidence evidence_;
  Status status_;
  raft::NodeId voted_for_;
  Cause cause_;                 // of the current step
  raft::HardState before_;      // the current step
  std::string message_fields_;  // of the received message, if the kind has reported them
  std::optional<std::uint64_t> checkpoint_;  // the state digest for the next `applied` line
  std::optional<raft::Time> kind_wake_at_;
  bool reports_wire_ = false;
  bool reports_output_ = false;  // a step waits for a line, so it needs the text too
  Instant now_{};
  Output out_;

 private:
  void on_peer_bytes(PeerBytes& input);
  void on_peer_message(PeerMessage& input);
  void on_damaged_frame(DamagedFrame& input);
  void on_client_requests(Requests& input);
  void on_control_message(Control& input);
  void write_applied();
  void begin_step(Instant now);
  Output& finish_step();
  void report_status();

  bool going_ = false;  // Go has arrived
  std::vector<AppliedEntry> applied_;
  proxy::MessageId last_message_id_ = 0;
  std::uint64_t damaged_frames_ = 0;
  Status reported_;
  bool reports_at_once_ = false;
  raft::Time status_due_{};
};

}  // namespace node
