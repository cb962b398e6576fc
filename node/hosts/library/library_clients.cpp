// SPDX-License-Identifier: Apache-2.0
// The part of LibraryHost that serves clients: from the store for a log kind, and by passing
// requests and replies on for a server kind.
#include "node/encoding/little_endian.h"
#include "node/hosts/library/library_host.h"
#include "node/protocol/command.h"
#include "node/storage/wal.h"

namespace node {
namespace {

squall_bytes bytes_of(const std::string& text) {
  return {text.data(), text.size()};
}

}  // namespace

void LibraryHost::on_requests(std::vector<ClientRequest>& requests) {
  const bool reads_bypass_log = kind_.read != nullptr && settings_.raft.reads != raft::Reads::log;
  Reads reads;
  for (ClientRequest& request : requests) {
    const Operation& op = request.operation;
    if (!check_limits(request) || !is_of_register(request.operation.kind)) {
      to_client(error_reply(request.client, request.request, ClientError::malformed));
    } else if (!store_) {
      const squall_request given{
          request.client.c_str(), request.request,    static_cast<std::uint32_t>(op.kind),
          bytes_of(op.key),       bytes_of(op.value), bytes_of(op.expected)};
      call("request", kind_.request, &given);
    } else if (op.kind == OpKind::get && reads_bypass_log) {
      reads.requests.push_back(std::move(request));
    } else {
      proposed_.push_back(std::move(request));
    }
  }
  if (!proposed_.empty()) propose();
  if (reads.requests.empty()) return;
  reads_.emplace(++last_read_, std::move(reads));
  call("read", kind_.read, last_read_);
}

void LibraryHost::propose() {
  std::vector<std::string> commands;
  std::vector<squall_bytes> views;
  commands.reserve(proposed_.size());
  views.reserve(proposed_.size());
  for (const ClientRequest& request : proposed_)
    views.push_back(bytes_of(commands.emplace_back(encode_command(request))));
  call("propose", kind_.propose, views.data(), views.size());
  require_answer();
}

void LibraryHost::require_answer() const {
  if (is_abandoned()) return;
  if (control_id_ || !proposed_.empty()) broke_contract("it did not call answer() for a proposal");
}

void LibraryHost::answer(std::uint32_t refusal, std::uint64_t first_index) {
  if (refusal > SQUALL_INVALID) broke_contract("answer() has an unknown refusal");
  if (const auto id = std::exchange(control_id_, std::nullopt)) {
    return out_.replies.push_back(
        Answer{*id, static_cast<raft::Proposal::Refusal>(refusal), status_.leader});
  }
  if (proposed_.empty()) broke_contract("it calls answer(), but nothing was proposed");
  const ClientError error = refusal == SQUALL_TRANSFERRING ? ClientError::transferring
                            : refusal == SQUALL_OVERLOADED ? ClientError::overloaded
                                                           : ClientError::not_leader;
  raft::Index index{first_index};
  for (const ClientRequest& request : proposed_) {
    if (refusal != SQUALL_ACCEPTED) {
      to_client(error_reply(request.client, request.request, error));
      continue;
    }
    out_.replies.push_back(
        waiting_[index] = {request.client, request.request, index, status_.term});
    ++index;
  }
  proposed_.clear();
}

// Whether the log has this entry, after those that were applied. Then the log's digest is valid.
bool LibraryHost::is_next_in_log(raft::Index index, const squall_entry& entry) const {
  if (index <= chain_.base_index() || index > chain_.last_index()) return false;
  if (chain_.at(index - 1) != status_.digest) return false;
  const raft::Entry& own = log_.at(index);
  return own.term.value == entry.term && static_cast<std::uint32_t>(own.kind) == entry.type &&
         own.command && *own.command == std::string_view(entry.bytes.data, entry.bytes.size);
}

void LibraryHost::apply(std::uint64_t index, const squall_entry* entry) {
  if (index == 0) broke_contract("it applies index 0, but the log begins at 1");
  step_down_if_deposed();
  AppliedEntry& applied =
      is_next_in_log({index}, *entry)
          ? note_applied(position({index}), static_cast<raft::EntryKind>(entry->type))
          : note_applied({index}, entry_of(*entry));
  if (!store_) {
    status_.log_index = {index};
    return;
  }
  if (entry->type == SQUALL_COMMAND) {
    const auto request = decode_command({entry->bytes.data, entry->bytes.size});
    if (request) {
      applied.client = request->client;
      execute(*request, applied);
    } else {
      applied.type = "malformed";
    }
  }
  give_up_waiting({index}, {index});
  if (index % kStateDigestEvery == 0) checkpoint_ = state_digest();
}

void LibraryHost::execute(const ClientRequest& request, AppliedEntry& applied) {
  const raft::Index index = applied.position.index;
  Applied done = store_->apply(index, request);
  applied.request = request.request;
  applied.effect = done.effect;
  const auto found = waiting_.find(index);
  if (found == waiting_.end()) return;
  if (found->second.client != request.client || found->second.request != request.request) return;
  waiting_.erase(found);
  ClientReply message{request.client, request.request,       std::move(done.result),
                      index,          applied.position.term, {}};
  if (done.effect == Effect::stale) message.outcome = ClientError::stale;
  if (done.effect == Effect::expired) message.outcome = ClientError::expired;
  to_client(std::move(message));
}

// Other entries have taken these indexes here. Another node may still commit the commands.
void LibraryHost::give_up_waiting(raft::Index first, raft::Index last) {
  for (auto w = waiting_.lower_bound(first); w != waiting_.end() && w->first <= last;) {
    to_client(error_reply(w->second.client, w->second.request, ClientError::truncated));
    w = waiting_.erase(w);
  }
}

// The same bytes as in a snapshot of Server.
squall_bytes LibraryHost::state() {
  if (!store_) broke_contract("only a log kind may call state()");
  state_.clear();
  append_u64(state_, status_.digest);
  return bytes_of(state_ += store_->save());
}

void LibraryHost::load_store() {
  ByteReader in(*snapshot_->data);
  status_.digest = in.u64();
  status_.applied_index = snapshot_->index;
  const auto loaded = store_->load(in.bytes(in.remaining()));
  if (!loaded) throw CorruptLog("snapshot", 0, loaded.error());
}

void LibraryHost::restore() {
  if (!store_ || !snapshot_) broke_contract("restore() needs a log kind's saved snapshot");
  load_store();
  log_restored();
}

void LibraryHost::allow_read(std::uint64_t id, int allowed, std::uint64_t index) {
  const auto found = reads_.find(id);
  if (found == reads_.end()) broke_contract("allow_read() names no open read");
  found->second.allowed_at = raft::Index{index};
  if (allowed != 0) return;
  const ClientError error =
      status_.leader == raft::NodeId{} ? ClientError::not_leader : ClientError::unconfirmed;
  for (const ClientRequest& request : found->second.requests)
    to_client(error_reply(request.client, request.request, error));
  reads_.erase(found);
}

void LibraryHost::add_contents(Status& answer, const std::string& key) const {
  if (!store_) return;
  answer.sizes = sizes_of(log_, snapshot_, *store_);
  answer.key = key;
  answer.value = store_->get(key).value;
}

void LibraryHost::on_step_end() {
  if (std::exchange(truncated_in_, std::nullopt) == status_.term) {
    fail("it deletes entries of its own log while it leads (Leader Append-Only, Figure 3)");
  }
  const raft::Index applied = status_.applied_index;
  std::erase_if(reads_, [&](const auto& open) {
    const Reads& reads = open.second;
    if (!reads.allowed_at || *reads.allowed_at > applied) return false;
    for (const ClientRequest& request : reads.requests)
      serve(request, *reads.allowed_at);
    return true;
  });
  if (!store_ || kind_.compact == nullptr || settings_.snapshot_threshold == 0) return;
  if (applied < status_.snapshot_index + settings_.snapshot_threshold) return;
  log_applied();
  cause_ = RequestCause{};
  before_ = hard_state_;
  call("compact", kind_.compact, applied.value);
}

void LibraryHost::serve(const ClientRequest& request, raft::Index read_index) {
  auto text = line("read_served", "serves a read at index ", read_index.value);
  text.field("client", request.client)
      .field("request", request.request)
      .field("key", request.operation.key)
      .field("read_index", read_index.value)
      .field("log_index", status_.applied_index.value)
      .field("digest", DigestText(status_.digest));
  add_cause_of_step(text);  // without `before`: a read is no transition
  text.end_line();
  to_client({request.client,
             request.request,
             store_->get(request.operation.key),
             status_.applied_index,
             status_.term,
             {}});
}

void LibraryHost::reply(const squall_reply* given) {
  if (store_) broke_contract("only a server kind may call reply()");
  if (given->outcome > SQUALL_MAYBE) broke_contract("reply() has an unknown outcome");
  if (given->outcome >= SQUALL_NO_EFFECT) {
    return to_client(error_reply(
        given->client, given->number,
        given->outcome == SQUALL_MAYBE ? ClientError::indefinite : ClientError::not_leader));
  }
  const std::string_view value(given->value.data, given->value.size);
  to_client({given->client,
             given->number,
             OpResult{std::string(value), given->outcome == SQUALL_DONE},
             {given->index},
             status_.term,
             {}});
}

void LibraryHost::to_client(ClientReply message) {
  if (Pending* write = pending_barrier()) return write->replies.push_back(std::move(message));
  out_.replies.push_back(std::move(message));
}

}  // namespace node
