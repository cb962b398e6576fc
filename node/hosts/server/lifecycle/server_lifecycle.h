// SPDX-License-Identifier: Apache-2.0
// The lifecycle of a node's server: its setup, the start of its processes, its joining and leaving
// of the cluster, and its end. The functions throw KindCrashed for a crash, and std::runtime_error
// for a misconfigured server.
#pragma once

#include <deque>
#include <map>
#include <optional>

#include "node/hosts/program/own_exit.h"
#include "node/hosts/server/lifecycle/node_process.h"
#include "node/hosts/server/lifecycle/output_limit.h"
#include "node/hosts/server/lifecycle/output_scanner.h"
#include "node/hosts/server/lifecycle/server_commands.h"
#include "node/output/line_facts.h"
#include "node/protocol/notice.h"

namespace node {

class ServerLifecycle {
 public:
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void log_printed(std::string_view text, const LineFacts& facts) = 0;
    virtual void on_server_printed(std::string_view text) = 0;
    // The main process has become ready.
    virtual void on_server_started() = 0;
    // All processes accept connections. The owner answers with on_driver_ready().
    virtual void on_server_open() = 0;
    // The server has ended on purpose, and the node goes on without it.
    virtual void on_server_gone() = 0;
    // Once: the run need not wait for this node any longer.
    virtual void on_node_ready() = 0;
    // After request_stop().
    virtual void on_server_stopped() = 0;
    // After set_process() with this id.
    virtual void on_process_set(std::uint64_t id) = 0;
    // After signal() with this id.
    virtual void on_maintained(Maintained end) = 0;
    virtual void on_notice(Notice notice) = 0;
    virtual void on_stuck_starting(const std::string& process) = 0;
    virtual void on_forbidden(const ForbiddenLine& forbidden) = 0;
  };

  // `bit` is in poller.readable() when read() has something to do.
  ServerLifecycle(Owner& owner, const ServerSpec& spec, const ServerSettings& settings,
                  const ServerFolder& folder, ServerCommands& commands, Poller& poller,
                  unsigned bit);

  void begin();
  void join(const std::vector<raft::NodeId>& members);
  // Only these times count towards a timeout, since the time of a pause is not the server's.
  void on_pulse(raft::Duration elapsed);
  bool needs_pulse() const;
  void read();
  void set_process(const SetProcess& set);
  void signal(std::uint64_t id, const ServerAction& action);
  void request_stop();
  // Writes the held-back end of the server's output.
  void finish_output();

  bool is_member() const { return phase_ != Phase::idle; }
  void on_driver_ready() { become_ready(Phase::serving); }
  void on_leader_known();
  void on_peer_called() { has_called_peers_ = true; }

 private:
  enum class Phase : std::uint8_t {
    idle,  // not a member of the cluster
    setting_up,
    awaiting_server,
    awaiting_driver,
    serving,
    between_joins,  // the server has given up, and will try again
    stopping,
  };

  void enter(Phase phase);
  void become_ready(Phase phase);
  void begin_as(const MembershipState& membership);
  void recover(const ServerRecovery& recovery);
  // Then the node stores `after`, and starts its server.
  void begin_setup(const std::vector<ServerSpec::Command>& commands, MembershipState after);
  void continue_setup();
  void start_server();
  // Starts, stops and confirms whatever is due.
  void reconcile_processes();
  void start_process(NodeProcess& process);
  void await_process(NodeProcess& process, raft::Duration elapsed);
  void log(const WatchedProcess::News& news);
  void scan(std::string_view output);
  void read_assertions();
  void read_setup();
  void on_process_end(NodeProcess& process, const NodeProcess::End& end);
  bool is_planned(const NodeProcess& process, const NodeProcess::End& end) const;
  void restart_later(NodeProcess& process);
  void on_end_while_stopping(const NodeProcess& process, const NodeProcess::End& end);
  [[noreturn]] void throw_for_end(const NodeProcess& process, const NodeProcess::End& end) const;
  // Whether the server has started like this before. If not, its kind gets the blame for a failure.
  bool has_run() const;
  std::string setup_name() const;
  // A new member needs its cluster in order to start. While a fault keeps the two apart, the server
  // may wait, or end on purpose. One that has called no peer is misconfigured.
  bool tries_to_join() const { return is_joining_ && has_called_peers_; }

  Owner& owner_;
  const ServerSpec& spec_;
  const ServerSettings& settings_;
  const ServerFolder& folder_;
  ServerCommands& commands_;
  Poller& poller_;
  const unsigned bit_;

  std::deque<ServerSpec::Command> setup_;  // the commands that have not ended
  std::optional<WatchedProcess> running_setup_;
  MembershipState after_setup_;
  ServerSpec::Command flags_once_;  // for the next start of the main process
  std::deque<NodeProcess> processes_;
  std::vector<std::uint64_t> draining_;  // the ids of signal() that await a restart
  std::map<std::uint64_t, const NodeProcess*> unconfirmed_;  // by the id of set_process()
  std::optional<OwnExit> own_exit_;                          // while it stops
  OutputLimit output_;
  OutputScanner scanner_;
  std::map<std::string, FollowedFile> assertions_;  // by the name of the process

  Phase phase_ = Phase::idle;
  raft::Duration in_phase_{};
  bool is_ready_ = false;    // it has reported so
  bool has_joined_ = false;  // it was added to a running cluster
  bool is_joining_ = false;
  bool resumes_join_ = false;  // that an earlier incarnation began
  bool is_stuck_ = false;      // in a start
  bool has_called_peers_ = false;
  std::vector<raft::NodeId> members_to_join_;  // once the running server has left
};

}  // namespace node
