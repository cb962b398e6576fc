// SPDX-License-Identifier: Apache-2.0
// The clients of a run. One seed decides which client starts which operation, and when. Each client
// has at most one operation open. Operations come due as a Poisson process at the scenario's rate.
// Of those that come due while their client waits, it sends only the first, so that no burst
// follows an outage. Clients that catch up send them all, since a limit on latency needs each one's
// answer. They also take over each other's operations, where those are interchangeable.
//
// Every write carries a unique value: "c3.17" is the 17th operation of client c3. An append ends
// the value with a space. A compare-and-set expects the value that its client saw last. Once enough
// bytes were appended to a key, a put takes the place of the next append, so that values stay small
// in long runs. workloads/ chooses the operations of the workloads beyond registers.
#pragma once

#include <array>
#include <deque>
#include <queue>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "orchestrator/run/clients/arrival_queue.h"
#include "orchestrator/run/clients/client.h"
#include "orchestrator/run/clients/workload_model.h"
#include "orchestrator/scenario/scenario.h"
#include "orchestrator/workloads/workload.h"

namespace run {

struct Counts {
  std::uint64_t ok = 0;
  std::uint64_t fail = 0;
  std::uint64_t info = 0;
};

class Workload {
 public:
  Workload(const scenario::WorkloadSpec& spec, unsigned nodes, std::uint64_t seed,
           bool sessions = true, bool numbers_attempts = false, bool has_clerks = false,
           bool deduplicates = false, bool catches_up = false);

  // Clients start new operations from now on, until pause().
  void run(raft::Time now);
  // The same for the clients to which the cluster still owes something.
  void run_for_finish(raft::Time now);
  // Clients finish their open operations and start no new ones.
  void pause(raft::Time now);
  // The same for the time of one step. Clients work again once each hold() has its release().
  void hold(raft::Time now);
  void release(raft::Time now);
  void set_rate(double rate, raft::Time now);
  // No further operation comes due, but the clients still send those that have.
  void close(raft::Time now);
  // A fault has struck a cluster that could serve, so all waiting counts from now on.
  void end_start_up(raft::Time now);
  // The next put of each key that was written so far becomes a read, until one is answered.
  void read_before_next_puts() { unread_ = written_; }
  // From now on, every second put goes to a key of its client alone, and is never overwritten after
  // the next change in the cluster. A stale read cannot show that a write is lost, so without these
  // puts the next write to the key would hide the loss from the final reads.
  void keep_some_puts() { keeps_puts_ = true; }
  void on_cluster_changed() { ++era_; }
  // Ends every open operation, as Client::give_up() does.
  void give_up(raft::Time now, ClientOutput& out);

  bool has_client(const std::string& name) const;
  // Ignores replies to clients that are not part of the workload.
  void on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                ClientOutput& out);
  void on_wake(raft::Time now, ClientOutput& out);
  std::optional<raft::Time> wake_at() const;

  bool idle() const { return open_ == 0; }
  // Clients may start further operations now.
  bool is_at_work() const { return running_ && holds_ == 0 && !is_finished(); }
  // The operations that are due and not sent, and that the history does not have yet.
  std::vector<evidence::Arrivals> unsent(raft::Time now) const;
  void reseed(std::uint64_t seed) { random_ = raft::Random(seed); }
  // No operation is open, and no client will start one.
  bool is_finished() const;
  // Call for every line of the history, also for those of other clients.
  void on_history(const evidence::Operation& event) {
    model_.on_history(event, find_client(event.client) != nullptr);
  }
  const WorkloadModel& model() const { return model_; }
  const Counts& counts() const { return counts_; }
  raft::Duration give_up_after() const { return spec_.give_up_after; }
  // Null if the workload has registers.
  workloads::OperationGenerator* usage() { return usage_.get(); }
  // Of registers.
  const std::vector<std::string>& keys() const { return keys_; }
  // Those with an acknowledged write.
  std::vector<std::string> written_keys() const;
  // Together they read all that the clients may have written.
  std::vector<node::Operation> reads_of_all() const;

 private:
  struct ClientState {
    explicit ClientState(const ClientSettings& settings) : client(settings) {}
    Client client;
    std::size_t pool = 0;               // its position in pools_
    std::optional<raft::Time> wake_at;  // the only valid entry of this client in wakes_
    std::size_t key = 0;                // of the open operation; its position in keys_
    // By key; only of keys that the client has used. A thousand clients may share a million keys.
    std::unordered_map<std::size_t, std::string> last_seen;
    // lin-kv refuses a cas without telling the value, and always if the key is absent. The next cas
    // on such a key would fail too, so the client sends a put instead.
    std::set<std::size_t> unknown_keys;
    std::uint64_t puts = 0;
    std::uint64_t era = 0;  // of `kept_keys`
    // The client writes them in turn, so that a put in flight leaves the one before it alone.
    std::array<std::optional<std::size_t>, 2> kept_keys{};
  };
  // Clients that share their operations.
  struct Pool {
    ArrivalQueue queue;
    std::size_t size = 0;
    std::deque<std::size_t> idle;  // positions in clients_; the first one sends the next operation
  };
  struct Wake {
    raft::Time at;
    std::size_t client;  // its position in clients_
    friend bool operator>(const Wake& a, const Wake& b) {
      return a.at != b.at ? a.at > b.at : a.client > b.client;
    }
  };

  void begin(ClientState& state, raft::Time now, ClientOutput& out);
  Conduct draw_conduct(ClientState& state, node::OpKind kind);
  node::Operation draw_operation(ClientState& state, const std::string& id);
  std::size_t next_kept_key(ClientState& state);
  void on_operation_end(ClientState& state, const evidence::Operation& end);
  template <class Step>
  void step(std::size_t index, ClientOutput& out, Step&& act);
  void leave_pool(const ClientState& state);
  void return_to_pool(const ClientState& state, evidence::Operation& end);
  bool has_arrivals() const { return running_ && holds_ == 0 && !is_closed_ && !finishing_; }
  bool is_behind(const Pool& pool) const;
  void collect_arrivals(raft::Time now, bool keeps_them);
  void draw_starts(raft::Time now);
  std::size_t position_of(const ClientState& state) const {
    return static_cast<std::size_t>(&state - clients_.data());
  }
  bool has_work(const ClientState& state) const;
  void schedule(std::size_t index);
  std::optional<raft::Time> next_wake(const ClientState& state) const;
  ClientState* find_client(std::string_view client);
  node::OpKind draw_kind();
  double mean_interarrival_us(const Pool& pool) const;
  raft::Duration draw_interarrival(const Pool& pool);

  scenario::WorkloadSpec spec_;
  raft::Random random_;
  WorkloadModel model_{spec_.type};
  std::unique_ptr<workloads::OperationGenerator> usage_;
  bool catches_up_;
  bool keeps_puts_ = false;
  std::uint64_t era_ = 0;
  bool running_ = false;
  bool is_closed_ = false;
  bool finishing_ = false;
  unsigned holds_ = 0;
  std::vector<ClientState> clients_;
  std::vector<Pool> pools_;
  std::vector<std::string> keys_;  // those that the clients share come first
  // By key: the bytes appended since the last put of this kind, whether the appends succeeded or
  // not.
  std::vector<std::size_t> appended_;
  std::set<std::size_t> written_;
  std::set<std::size_t> unread_;
  std::priority_queue<Wake, std::vector<Wake>, std::greater<>> wakes_;
  std::size_t open_ = 0;
  Counts counts_;
};

}  // namespace run
