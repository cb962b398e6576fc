// SPDX-License-Identifier: Apache-2.0
// A client as a state machine. invoke() begins an operation; the client sends it to nodes, retries
// it, and ends it as `ok`, `fail` or `info`. At most one operation is open. Retries keep the
// request number, so the operation takes effect at most once (section 8 of the paper).
#pragma once

#include <optional>
#include <string>

#include "orchestrator/run/clients/client_output.h"
#include "raft/random.h"

namespace run {

struct ClientSettings {
  std::string name;
  unsigned nodes = 1;           // the client may send requests to n1 to nN
  bool reads_from_any = false;  // true: each read goes to a random node; false: to the leader
  raft::Duration request_timeout{500'000};
  raft::Duration give_up_after{5'000'000};
  // The network may repeat requests and replies.
  bool through_proxy = false;
  std::uint64_t seed = 0;
  // False: the nodes would execute a retry again, so a write that may have arrived is not repeated.
  bool sessions = true;
  // True: the nodes see the number of the attempt in place of that of the request.
  bool numbers_attempts = false;
  // True: a clerk of the kind gets the request once. It chooses the nodes, and retries.
  bool has_clerk = false;
  // True: the nodes have no sessions of squall's, but they execute a register's write only once.
  bool deduplicates = false;
};

// How a client treats one operation, if not as usual.
struct Conduct {
  std::vector<raft::NodeId> only{};  // it asks only these nodes, ascending; empty: all
  raft::NodeId first{};              // it asks this node first, if it may
  bool retry = true;                 // false: it sends one request
  // False: an attempt without an answer ends as `info`, and the next is a new request.
  bool session = true;
  std::optional<raft::Duration> give_up_after{};
  std::optional<raft::Duration> request_timeout{};
  bool cancels = false;                           // an attempt that times out
  std::optional<raft::Duration> abandon_after{};  // its first attempt, even earlier
  // The node is asked to delete the key. The history has a put of the empty value, since that is
  // how it shows a missing key.
  bool deletes = false;
  raft::NodeId second{};  // it asks this node at once if the first refuses, and names no leader
};

class Client {
 public:
  explicit Client(const ClientSettings& settings);

  const std::string& name() const { return settings_.name; }
  bool idle() const { return state_ == State::idle; }
  // The number of the latest request. The next operation gets the number after it.
  std::uint64_t request() const { return request_; }
  // The latest operation.
  const node::Operation& operation() const { return operation_; }
  // When to call on_wake() if no reply arrives first. Nullopt while idle.
  std::optional<raft::Time> wake_at() const;

  // The next operation goes to this node first.
  void prefer(raft::NodeId node) { leader_ = node; }
  // Whether the reply is to an operation before the latest one.
  bool is_outdated(const node::ClientReply& reply) const { return reply.request < first_number_; }
  // Later attempts wait twice as long for their reply.
  void double_timeout();
  // Precondition: idle().
  void invoke(node::Operation operation, raft::Time now, ClientOutput& out, Conduct conduct = {});
  // Repeats the open request now, and asks only these nodes from now on. Precondition: !idle().
  void resend(std::vector<raft::NodeId> only, raft::NodeId first, raft::Time now,
              ClientOutput& out);
  // Ignores replies to earlier operations.
  void on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                ClientOutput& out);
  void on_wake(raft::Time now, ClientOutput& out);
  // Ends an open operation: as `fail` if no attempt can have taken effect, else as `info`.
  void give_up(raft::Time now, ClientOutput& out);

 private:
  enum class State : std::uint8_t {
    idle,
    waiting,      // for a reply from target_
    backing_off,  // the next attempt starts at deadline_
  };

  void send_request(raft::Time now, ClientOutput& out);
  raft::Duration time_to_cancel(raft::Duration timeout) const;
  void hand_to_clerk(ClientOutput& out);
  void back_off(raft::Time now);
  void on_error(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                ClientOutput& out);
  evidence::Operation event(evidence::Operation::Phase phase, raft::Time now) const;
  raft::NodeId draw_node() { return raft::NodeId{random_.between(1, settings_.nodes)}; }
  bool goes_to_any_node() const;  // a read with reads_from_any
  void set_target(raft::NodeId node);
  void target_next_node();
  void leave_silent_node();
  bool may_ask(raft::NodeId node) const;
  void target_first_node();

  ClientSettings settings_;
  Conduct conduct_;
  raft::Random random_;
  State state_ = State::idle;
  raft::NodeId leader_;       // the node that answered last, or was named as leader
  raft::NodeId target_;       // the receiver of the current or next attempt
  raft::NodeId sent_to_;      // the receiver of the latest attempt
  raft::NodeId round_robin_;  // the last target that the client chose without a redirect
  raft::Index known_;         // the highest log index in any reply
  raft::Index since_;         // known_ when the operation was first sent, see node::ClientRequest
  bool renewed_ = false;      // since_ was raised after the session had expired
  std::uint64_t request_ = 0;
  std::uint64_t first_number_ = 0;  // of the operation's first and last attempt, as nodes see them
  std::uint64_t last_number_ = 0;
  node::Operation operation_;
  bool only_reads_ = false;
  std::uint64_t attempts_ = 0;
  unsigned attempts_since_success_ = 0;
  unsigned pending_attempts_ = 0;  // attempts that may take effect, or already did
  unsigned redirects_ = 0;         // followed since the last pause
  raft::Duration back_off_{};
  std::optional<node::ClientError> last_error_;
  raft::Time deadline_{};    // when the state ends
  raft::Time give_up_at_{};  // when the operation ends
};

}  // namespace run
