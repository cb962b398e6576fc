// SPDX-License-Identifier: Apache-2.0
// One server of the cluster as a value: Raft, the key-value store and the waiting clients. It reads
// no clock, socket or file. Its caller passes every input together with the time, and carries out
// the returned Output. squall-node runs a Server over real sockets and files, the simulated cluster
// in virtual time.
#pragma once

#include <map>
#include <set>
#include <variant>
#include <vector>

#include "node/encoding/digest.h"
#include "node/protocol/protocol.h"
#include "node/server/evidence.h"
#include "node/server/store.h"
#include "node/storage/owner.h"
#include "proxy/wire/envelope.h"
#include "raft/raft.h"

namespace node {

// An event loop handles at most this many messages from one source before it turns to the next one.
inline constexpr int kBurst = 1000;

// A timer that came due while it was frozen fires at most so long after the fault has ended.
inline constexpr raft::Duration kThawInterval{20'000};

struct ServerSettings {
  raft::Settings raft;
  std::uint64_t snapshot_threshold = 0;  // take a snapshot after applying this many entries since
                                         // the previous one; 0: never
  std::uint64_t max_sessions = 0;        // see Store; must be the same on every node
  std::uint32_t incarnation = 1;         // counts the starts of this node from 1
  std::uint64_t seed = 1;                // for the random choices of this incarnation
  std::uint64_t cluster = 0;             // see Owner
  std::int64_t pid = 0;                  // for the evidence only
  raft::Duration stall_limit{50'000};    // a later wake-up or a slower write is logged as `stalled`
  raft::Duration status_interval{10'000};  // minimum time between two unrequested progress reports
};

// The routing id of this incarnation's connection to the proxy. It contains a part of the seed, so
// that no other process has it by chance: libzmq would give that process the node's messages.
std::string connection_id(const ServerSettings& settings);

inline Owner owner_of(const ServerSettings& settings) {
  return {settings.raft.self, settings.cluster};
}

// Facts about recovery, for the evidence.
struct RecoveryNotes {
  std::uint64_t wal_bytes = 0;
  std::uint64_t torn_bytes = 0;  // ignored bytes of a record that a crash cut short
};

// Inputs.
struct PeerMessage {
  proxy::Envelope envelope;
  raft::Message message;
};
struct PeerBytes {  // a message that only the node's kind can decode
  proxy::Envelope envelope;
  std::string payload;
};
struct DamagedFrame {  // bytes from the network that are no message
  proxy::DecodeError error = proxy::DecodeError::bad_checksum;
  std::uint64_t bytes = 0;
};
struct Requests {
  std::vector<ClientRequest> requests;  // received in one burst, and proposed together
};
struct Control {
  std::variant<Go, Stop, StatusRequest, ChangeMembers, TransferLeadership, Watch, ResetConnections,
               Join, SetProcess, SampleReplica, Maintain>
      message;
};
struct Written {
  raft::WriteId up_to;  // this write and all before it are durable
};
struct Wake {};
using Input = std::variant<PeerMessage, DamagedFrame, Requests, Control, Written, Wake, PeerBytes>;

// Converts a message from the control socket. Throws std::logic_error for a fault of the machine,
// which Machine::try_apply() handles.
Input input_of(ToNode message);

Sizes sizes_of(const raft::Log& log, const std::optional<raft::Snapshot>& snapshot,
               const Store& store);
// The members that a change asks for.
raft::ChangeMembers members_after(const ChangeMembers& change, const raft::Configuration& now);
// The fields of an envelope that follow from its message.
proxy::MessageType envelope_type(const raft::Message& message);
std::uint32_t envelope_entries(const raft::Message& message);

struct Send {
  proxy::Envelope envelope;
  raft::Message message;
};

// The effects of one step. The caller carries them out in this order, so the evidence of a step is
// written before any other effect.
struct Output {
  std::string evidence;             // whole lines
  std::vector<raft::Write> writes;  // to the disk, in this order
  std::vector<Send> sends;
  std::vector<PeerBytes> frames;  // the sends of another kind
  std::vector<FromNode> replies;
  std::optional<raft::Time> wake_at;  // when to pass Wake if no other input arrives earlier
  bool stop = false;                  // the node exits after this step

  // Keeps the allocated memory.
  void clear();
};

// A node of any kind: Server, or the host of a foreign kind (node/hosts/).
class Node {
 public:
  virtual ~Node() = default;

  // Must be the first call. Logs the start. This step or a later one replies Ready.
  virtual Output& start(Instant now) = 0;
  // `now` must not decrease between calls. The output is valid until the next call; the caller may
  // move its parts away.
  virtual Output& step(Instant now, Input&& input) = 0;
  // The caller passes Wake whenever this file descriptor is readable. -1: there is none.
  virtual int descriptor() const { return -1; }
  // On processes, the caller has written the evidence of the last step.
  virtual void on_logged() {}
};

class Server final : public Node {
 public:
  // Throws CorruptLog if the snapshot does not hold a valid state.
  Server(const ServerSettings& settings, raft::Restored restored, RecoveryNotes notes);

  Output& start(Instant now) override;
  Output& step(Instant now, Input&& input) override;
  // Later election timeouts come from this seed.
  void reseed(std::uint64_t seed) { raft_.reseed(seed); }

  // See Evidence::send_to().
  void send_events_to(EventSink& sink) { evidence_.send_to(sink); }

  const raft::Raft& raft() const { return raft_; }
  const Store& store() const { return store_; }

 private:
  // The client of a command that this server, as leader of `term`, appended to the log.
  struct Waiting {
    raft::Term term;
    std::string client;
    std::uint64_t request = 0;
  };
  // Reads outside the log that Raft has confirmed, by a quorum or a lease. The server answers them
  // once it has applied `read_index`.
  struct ConfirmedReads {
    raft::Index read_index;
    std::vector<ClientRequest> requests;
  };
  // A write on its way to the disk, and the state that is durable once it completes.
  struct InFlightWrite {
    raft::WriteId id;
    raft::HardState hard_state;
    raft::Index log_index;
    std::uint64_t digest = 0;
    raft::Index snapshot_index;
    raft::Time submitted{};
  };

  // server.cpp
  void on_peer_message(PeerMessage& input);
  void on_damaged_frame(const DamagedFrame& input);
  void on_control(const Control& input);
  void on_written(const Written& input);
  void run_raft(raft::Input&& input, const Cause& cause);
  void on_raft_output(raft::Output&& output, const Cause& cause, const raft::HardState& before);
  void send(std::vector<raft::Outgoing>& messages);
  Status status(std::uint64_t id) const;
  void report_status();
  bool progressed_since_report() const;
  void log_late_wake_up();
  void log_stall(std::string_view reason, raft::Duration late);
  void begin_step(Instant now);
  Output& finish_step();

  // server_log.cpp
  void log_transitions(const std::vector<raft::Transition>& transitions, const Cause& cause,
                       const raft::HardState& before);
  template <class Transition>
  void log_transition(const Transition& transition, const Cause& cause,
                      const raft::HardState& before);
  void log_transition(const raft::CommitAdvanced& transition, const Cause& cause,
                      const raft::HardState& before);
  void log_transition(const raft::EntriesAppended& transition, const Cause& cause,
                      const raft::HardState& before);
  void log_transition(const raft::LogTruncated& transition, const Cause& cause,
                      const raft::HardState& before);
  void log_transition(const raft::SnapshotTaken& transition, const Cause& cause,
                      const raft::HardState& before);
  void log_transition(const raft::SnapshotInstalled& transition, const Cause& cause,
                      const raft::HardState& before);

  // server_state.cpp
  void apply(raft::IndexRange range);
  void apply_command(raft::Index index, const raft::Entry& entry, evidence::AppliedEntry& logged);
  void compact_if_due();
  std::uint64_t load_snapshot(const raft::Snapshot& snapshot);
  void restore(const raft::Snapshot& snapshot);

  // server_clients.cpp
  void on_requests(Requests& input);
  void propose(std::vector<ClientRequest> requests);
  void confirm_reads(std::vector<ClientRequest> requests);
  void on_read_answer(const raft::ReadAnswer& answer);
  void serve_reads(const Cause& cause);
  void change_members(const ChangeMembers& change);
  void transfer_leadership(const TransferLeadership& transfer);
  void run_and_answer(std::uint64_t id, raft::Input input);
  void fail_waiting_from(raft::Index first);
  void reply_error(const Waiting& waiting, ClientError error, raft::Index log_index = {});
  void reply_error(const ClientRequest& request, ClientError error);

  ServerSettings settings_;
  RecoveryNotes notes_;
  raft::Raft raft_;
  Store store_;
  DigestChain chain_;
  std::uint64_t applied_digest_ = 0;  // the chained digest at the last applied index
  raft::Index too_large_at_{};        // the last index at which the state did not fit a snapshot
  Evidence evidence_;
  raft::Term logged_term_;  // term and role after the last transition that was logged
  raft::Role logged_role_;
  std::map<raft::Index, Waiting> waiting_;  // by the index of the command
  std::map<raft::ReadId, std::vector<ClientRequest>> unconfirmed_reads_;
  std::vector<ConfirmedReads> confirmed_reads_;
  std::vector<InFlightWrite> writes_;
  proxy::MessageId last_message_id_ = 0;
  std::uint64_t damaged_frames_ = 0;
  Status reported_;  // the last status sent unasked
  bool reports_progress_at_once_ = false;
  raft::Time status_due_{};  // earliest time of the next progress report
  std::optional<raft::Time> raft_wake_at_;
  std::optional<raft::Time> wake_at_;  // the `wake_at` of the previous output
  Instant now_{};
  Output out_;  // of the current step
};

}  // namespace node
