// SPDX-License-Identifier: Apache-2.0
// The node around a kind that is a shared object: it implements `squall_host` (squall_kind.h).
// Like Server it is a value, so it runs in a process and in the simulator. It derives the evidence
// about terms, votes and the log from the kind's writes, not from the kind's reports.
#pragma once

#include <deque>
#include <exception>

#include "node/hosts/host.h"
#include "node/hosts/launch.h"
#include "node/hosts/library/library.h"

namespace node {

class LibraryHost final : public Host {
 public:
  LibraryHost(const Launch& how, const ServerSettings& settings, raft::Restored restored,
              RecoveryNotes notes);
  LibraryHost(const LibraryHost&) = delete;
  LibraryHost& operator=(const LibraryHost&) = delete;
  ~LibraryHost() override;

 private:
  struct Callbacks : squall_host {
    Callbacks() : squall_host{} {}
    LibraryHost* owner = nullptr;
  };
  // A write on its way to the disk.
  struct Pending {
    raft::WriteId id;
    raft::Time submitted{};
    // The state that is durable with it.
    raft::HardState hard_state{};
    Position last{};
    raft::Index snapshot_index{};
    // After barrier(): the effects that wait for it.
    std::vector<PeerBytes> messages{};
    std::vector<ClientReply> replies{};
  };
  struct Reads {
    std::vector<ClientRequest> requests;
    std::optional<raft::Index> allowed_at{};
  };

  void on_start() override;
  void on_go() override;
  void on_wake() override;
  void on_message(const squall_message& message) override;
  void on_change(const ChangeMembers& change) override;
  void on_transfer(const TransferLeadership& transfer) override;
  const Store* store() const override { return store_ ? &*store_ : nullptr; }
  bool is_abandoned() const;
  // Calls a function of the kind, then throws the first error of its calls to the host.
  void enter(const char* name, const std::function<void()>& function);
  template <class Function, class... Arguments>
  void call(const char* name, Function function, Arguments... arguments) {
    if (function == nullptr) broke_contract(std::string("its table lacks ") + name + "()");
    const auto bound = [&] { function(node_, arguments...); };
    enter(name, std::cref(bound));
  }
  template <auto method, bool in_create = false, class Result, class... Arguments>
  static void bind(Result (*&slot)(squall_host*, Arguments...));
  void bind_callbacks();
  void create();
  static raft::Entry entry_of(const squall_entry& entry);
  static raft::Configuration members_of(const char* text);
  std::uint64_t setting(const char* name);
  void wake_at(std::uint64_t time);
  void send(const squall_message* message);
  void fail(const char* reason);
  void role(std::uint32_t number, std::uint64_t term, std::uint64_t leader, const char* details);
  void step_down_if_deposed();
  void commit(std::uint64_t index, const squall_match* match, std::size_t count);
  void members(std::uint64_t index, const char* text);
  void cause(const char* fields);
  void event(const char* name, const char* fields);

  // These turn the kind's calls into writes. The writes of a server kind leave no evidence, since
  // its entries need not be a Raft log.
  void recover_state();
  void on_written(raft::WriteId up_to) override;
  Position position(raft::Index index) const;
  raft::Write& open_write(bool needs_unchanged_log);
  std::uint64_t note_write();
  Pending* pending_barrier();
  std::uint64_t save_term(std::uint64_t term, std::uint64_t voted_for);
  std::uint64_t append(const squall_entry* entries, std::size_t count);
  std::uint64_t truncate(std::uint64_t first_index);
  std::uint64_t save_snapshot(const squall_snapshot* snapshot, std::uint64_t leader,
                              std::uint64_t trailing);
  void compact_log(raft::Write& write, std::uint64_t trailing);
  void replace_log(raft::Write& write, raft::NodeId leader);
  void barrier() { barrier_ = last_write_; }

  // These serve clients: from the store for a log kind, and by passing requests and replies on for
  // a server kind.
  void on_requests(std::vector<ClientRequest>& requests) override;
  void add_contents(Status& answer, const std::string& key) const override;
  void on_step_end() override;
  void propose();
  void require_answer() const;
  void answer(std::uint32_t refusal, std::uint64_t first_index);
  bool is_next_in_log(raft::Index index, const squall_entry& entry) const;
  void apply(std::uint64_t index, const squall_entry* entry);
  void execute(const ClientRequest& request, AppliedEntry& applied);
  squall_bytes state();
  void load_store();
  void restore();
  void allow_read(std::uint64_t id, int allowed, std::uint64_t index);
  void serve(const ClientRequest& request, raft::Index read_index);
  void reply(const squall_reply* given);
  void to_client(ClientReply message);
  void give_up_waiting(raft::Index first, raft::Index last = {UINT64_MAX});

  const squall_kind& kind_;
  Callbacks callbacks_;
  void* node_ = nullptr;
  bool in_call_ = false;  // stays true if the kind crashes
  std::exception_ptr error_;
  const std::string settings_text_;
  const RecoveryNotes notes_;
  bool deposed_ = false;  // the leader has saved a later term, and has not reported its role since
  // The term that the node seemed to lead when it truncated its log in this step.
  std::optional<raft::Term> truncated_in_;

  // The disk as it is once all writes are durable.
  raft::HardState hard_state_;
  std::optional<raft::Snapshot> snapshot_;
  raft::Log log_;
  DigestChain chain_;
  bool rebase_ = false;  // the next write must discard a log that the snapshot has replaced
  std::deque<Pending> pending_;
  raft::WriteId last_write_;
  raft::WriteId barrier_;

  std::optional<Store> store_;  // of a log kind
  std::string state_;
  std::vector<ClientRequest> proposed_;      // they wait for answer()
  std::optional<std::uint64_t> control_id_;  // of the change or transfer that waits for answer()
  std::map<raft::Index, Accepted> waiting_;  // for apply()
  std::map<std::uint64_t, Reads> reads_;
  std::uint64_t last_read_ = 0;
};

}  // namespace node
