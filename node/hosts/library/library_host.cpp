// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/library/library_host.h"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/encoding/little_endian.h"
#include "node/protocol/command.h"
#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"
#include "node/storage/wal.h"
#include "proxy/wire/numbers.h"

namespace node {
namespace {

// Simulated nodes share their library. After one has crashed in it, the others stay out of it until
// the run ends, less than a virtual millisecond later. Go's runtime would end the process.
std::set<const squall_kind*> abandoned_kinds;

squall_bytes bytes_of(const std::string& text) {
  return {text.data(), text.size()};
}

}  // namespace

LibraryHost::LibraryHost(const Launch& how, const ServerSettings& settings, raft::Restored restored,
                         RecoveryNotes notes)
    : Host(settings, how.nodes),
      kind_(load_library(how.words.front())),
      settings_text_(settings_text(settings)),
      notes_(notes),
      hard_state_(restored.hard_state),
      snapshot_(std::move(restored.snapshot)),
      log_(restored.base_index, restored.base_term, std::move(restored.entries)) {
  if (how.speaks.has_store) store_.emplace(settings.max_sessions);
  bind_callbacks();
  recover_state();
}

LibraryHost::~LibraryHost() {
  if (node_ == nullptr || in_call_ || error_ || is_abandoned() || kind_.destroy == nullptr) return;
  try {
    guarded("destroy", [this] { kind_.destroy(node_); });
  } catch (const KindCrashed&) {
    // The node has ended already, and a killed process would not have come here.
  }
}

// No exception may pass through the kind's frames.
template <auto method, bool in_create, class Result, class... Arguments>
void LibraryHost::bind(Result (*&slot)(squall_host*, Arguments...)) {
  slot = [](squall_host* host, Arguments... arguments) -> Result {
    LibraryHost& self = *static_cast<Callbacks*>(host)->owner;
    if (!self.in_call_ || self.error_) return Result();
    try {
      if (!in_create && self.node_ == nullptr) {
        broke_contract("create() may call only setting(), members() and fail()");
      }
      return (self.*method)(arguments...);
    } catch (...) {
      self.error_ = std::current_exception();
      return Result();
    }
  };
}

void LibraryHost::bind_callbacks() {
  callbacks_.owner = this;
  bind<&LibraryHost::setting, true>(callbacks_.setting);
  bind<&LibraryHost::members, true>(callbacks_.members);
  bind<&LibraryHost::fail, true>(callbacks_.fail);
  bind<&LibraryHost::wake_at>(callbacks_.wake_at);
  bind<&LibraryHost::send>(callbacks_.send);
  bind<&LibraryHost::save_term>(callbacks_.save_term);
  bind<&LibraryHost::append>(callbacks_.append);
  bind<&LibraryHost::truncate>(callbacks_.truncate);
  bind<&LibraryHost::save_snapshot>(callbacks_.save_snapshot);
  bind<&LibraryHost::barrier>(callbacks_.barrier);
  bind<&LibraryHost::answer>(callbacks_.answer);
  bind<&LibraryHost::apply>(callbacks_.apply);
  bind<&LibraryHost::state>(callbacks_.state);
  bind<&LibraryHost::restore>(callbacks_.restore);
  bind<&LibraryHost::allow_read>(callbacks_.allow_read);
  bind<&LibraryHost::reply>(callbacks_.reply);
  bind<&LibraryHost::role>(callbacks_.role);
  bind<&LibraryHost::commit>(callbacks_.commit);
  bind<&LibraryHost::cause>(callbacks_.cause);
  bind<&LibraryHost::event>(callbacks_.event);
}

bool LibraryHost::is_abandoned() const {
  return abandoned_kinds.contains(&kind_);
}

void LibraryHost::enter(const char* name, const std::function<void()>& function) {
  if (is_abandoned()) return;
  callbacks_.now = static_cast<std::uint64_t>(now_.mono.count());
  in_call_ = true;
  try {
    guarded(name, function);
  } catch (const KindCrashed& crash) {
    if (dynamic_cast<const KindAbandoned*>(&crash) != nullptr) abandoned_kinds.insert(&kind_);
    if (!error_) throw;  // otherwise the crash may follow from the calls that had no effect
  }
  in_call_ = false;
  if (error_) std::rethrow_exception(error_);
}

void LibraryHost::on_start() {
  if (store_) log_recovered(position(log_.last_index()), position(status_.snapshot_index), notes_);
  try {
    create();
  } catch (const KindCrashed& crash) {
    // A kind that has never run is taken to be set up wrongly, and is not accused.
    if (settings_.incarnation == 1) throw std::runtime_error(crash.what());
    throw;
  }
  report_ready();
}

void LibraryHost::create() {
  const auto bytes = [](const raft::Command& text) {
    return text ? squall_bytes{text->data(), text->size()} : squall_bytes{"", 0};
  };
  std::vector<squall_entry> entries;
  entries.reserve(1);  // Rust allows no null pointer in an empty slice
  for (raft::Index i = log_.first_index(); i <= log_.last_index(); ++i) {
    const raft::Entry& e = log_.at(i);
    entries.push_back({e.term.value, static_cast<std::uint32_t>(e.kind), bytes(e.command)});
  }
  const raft::Snapshot saved = snapshot_.value_or(raft::Snapshot{});
  const std::string saved_members = raft::encode(saved.configuration);
  const squall_snapshot snapshot{saved.index.value, saved.term.value, saved_members.c_str(),
                                 bytes(saved.data)};
  const std::string first_members = raft::encode(settings_.raft.first_configuration);
  const squall_start from{.self = status_.node.value,
                          .nodes = nodes_,
                          .seed = settings_.seed,
                          .members = first_members.c_str(),
                          .settings = settings_text_.c_str(),
                          .term = hard_state_.current_term.value,
                          .voted_for = hard_state_.voted_for.value,
                          .snapshot = snapshot_ ? &snapshot : nullptr,
                          .base_index = log_.base_index().value,
                          .base_term = log_.base_term().value,
                          .entries = entries.data(),
                          .count = entries.size()};
  if (kind_.create == nullptr) broke_contract("its table lacks create()");
  enter("create", [&] { node_ = kind_.create(&callbacks_, &from); });
  if (node_ == nullptr && !is_abandoned())
    throw std::runtime_error("the kind does not start: create() returned null");
}

void LibraryHost::on_go() {
  if (rebase_) {
    open_write(false).hard_state = hard_state_;
    note_write();
  }
  call("tick", kind_.tick);
}

void LibraryHost::on_wake() {
  if (!kind_wake_at_ || now_.mono < *kind_wake_at_) return;
  if (now_.timers_frozen) {
    kind_wake_at_ = now_.mono + kThawInterval;
    return;
  }
  kind_wake_at_.reset();
  call("tick", kind_.tick);
}

void LibraryHost::on_message(const squall_message& message) {
  call("receive", kind_.receive, &message);
}

void LibraryHost::on_change(const ChangeMembers& change) {
  const raft::ChangeMembers wanted = members_after(change, status_.configuration);
  if (wanted.voters.empty()) {
    return out_.replies.push_back(Answer{change.id, raft::Proposal::Refusal::invalid, {}});
  }
  control_id_ = change.id;
  const std::string text = raft::encode({wanted.voters, {}, wanted.learners});
  call("change_members", kind_.change_members, text.c_str());
  require_answer();
}

void LibraryHost::on_transfer(const TransferLeadership& transfer) {
  control_id_ = transfer.id;
  call("transfer", kind_.transfer, transfer.target.value);
  require_answer();
}

raft::Entry LibraryHost::entry_of(const squall_entry& entry) {
  if (entry.type > SQUALL_MEMBERS) broke_contract("an entry has an unknown type");
  const std::string_view bytes(entry.bytes.data, entry.bytes.size);
  return {{entry.term},
          static_cast<raft::EntryKind>(entry.type),
          entry.type == SQUALL_NOOP ? nullptr : std::make_shared<const std::string>(bytes)};
}

raft::Configuration LibraryHost::members_of(const char* text) {
  auto configuration = raft::decode_configuration(text != nullptr ? text : "");
  if (!configuration) broke_contract("members are not a text such as \"voters=1,2,3\"");
  return *std::move(configuration);
}

std::uint64_t LibraryHost::setting(const char* name) {
  const std::string key = fmt::format("\"{}\":", name);
  if (const std::size_t at = settings_text_.find(key); at != std::string::npos) {
    const std::string_view text = std::string_view(settings_text_).substr(at + key.size());
    if (text.starts_with("true")) return 1;
    if (text.starts_with("false")) return 0;
    if (const auto number = squall::leading_number<std::uint64_t>(text)) return *number;
  }
  broke_contract(fmt::format("the settings have no number or flag '{}'", name));
}

// At least a microsecond passes, so that virtual time cannot stand still.
void LibraryHost::wake_at(std::uint64_t time) {
  constexpr std::uint64_t kNever = std::uint64_t{1} << 60;
  kind_wake_at_.reset();
  if (time != 0 && time < kNever) kind_wake_at_ = raft::Time(std::max(time, callbacks_.now + 1));
}

void LibraryHost::send(const squall_message* message) {
  Pending* write = pending_barrier();
  (write != nullptr ? write->messages : out_.frames).push_back(addressed(*message));
}

void LibraryHost::fail(const char* reason) {
  throw KindCrashed(reason);
}

void LibraryHost::role(std::uint32_t number, std::uint64_t term, std::uint64_t leader,
                       const char* details) {
  if (number > SQUALL_LEADER) broke_contract("it reports an unknown role");
  status_.leader = leader == 0 ? raft::NodeId{} : checked_node(leader, "it follows");
  deposed_ = false;
  if (number != SQUALL_LEADER || truncated_in_ != raft::Term{term}) truncated_in_.reset();
  log_role(static_cast<raft::Role>(number), {term}, position(log_.last_index()), details);
}

// A kind may report its role at the end of a step. A leader that has saved a later term leads no
// more, so the lines of its deeds until then must not say so.
void LibraryHost::step_down_if_deposed() {
  if (deposed_) role(SQUALL_FOLLOWER, status_.term.value, 0, nullptr);
}

void LibraryHost::commit(std::uint64_t index, const squall_match* match, std::size_t count) {
  if (!store_) broke_contract("only a log kind reports commits");
  step_down_if_deposed();
  if (index != status_.commit_index.value) log_commit(position({index}), {match, count});
}

void LibraryHost::members(std::uint64_t index, const char* text) {
  const raft::Configuration& used = status_.configuration = members_of(text);
  for (const raft::NodeId member : used.members())
    checked_node(member.value, "it has the member");
  status_.configuration_index = {index};
  if (node_ == nullptr) return;  // recovered, not changed
  auto changed = line("config_changed", "uses the configuration ", text);
  changed.field("log_index", index);
  add_configuration(changed, used);
  end_with_cause(changed);
}

void LibraryHost::cause(const char* fields) {
  message_fields_ = fields;
}

void LibraryHost::event(const char* name, const char* fields) {
  constexpr std::string_view kReported[] = {"timed_out",       "vote_granted",     "vote_denied",
                                            "append_rejected", "progress_changed", "transfer",
                                            "refused"};
  if (std::find(std::begin(kReported), std::end(kReported), name) == std::end(kReported)) {
    broke_contract(fmt::format("the event '{}' is none of {}", name, fmt::join(kReported, ", ")));
  }
  auto text = line(name, "reports ", name);
  add_fields(text, fields);
  end_with_cause(text);
}

void LibraryHost::recover_state() {
  if (snapshot_) {
    // A crash may keep a leader's snapshot and lose the rest of its write (raft::Write).
    rebase_ = log_.term_at(snapshot_->index) != snapshot_->term;
    if (rebase_) log_.reset(snapshot_->index, snapshot_->term);
    if (store_) load_store();
    if (store_ && snapshot_->term > hard_state_.current_term) hard_state_ = {snapshot_->term, {}};
  }
  if (!store_) return;
  status_.snapshot_index = status_.commit_index = status_.applied_index;
  chain_.reset(status_.applied_index, status_.digest);
  for (raft::Index i = chain_.last_index().next(); i <= log_.last_index(); ++i)
    chain_.append(log_.at(i));
  status_.log_index = log_.last_index();
  status_.log_term = log_.last_term();
  status_.term = hard_state_.current_term;
  voted_for_ = hard_state_.voted_for;
}

// Term and digest are 0 outside the log. The checks report a kind that commits such an index.
Host::Position LibraryHost::position(raft::Index index) const {
  if (!store_) return {};
  if (index < chain_.base_index() || index > chain_.last_index()) return {index, {}, 0};
  return {index, log_.term_at(index).value_or(raft::Term{}), chain_.at(index)};
}

// The calls of a step share a write as far as the order of its parts allows.
raft::Write& LibraryHost::open_write(bool needs_unchanged_log) {
  if (!out_.writes.empty() && barrier_ != last_write_) {
    raft::Write& last = out_.writes.back();
    const bool changes_log =
        last.snapshot || last.base || last.truncate_from || !last.entries.empty();
    if (!needs_unchanged_log || !changes_log) return last;
  }
  raft::Write& write = out_.writes.emplace_back();
  write.id = ++last_write_;
  if (std::exchange(rebase_, false)) write.base = {log_.base_index(), log_.base_term(), true};
  pending_.push_back({write.id, now_.mono});
  return write;
}

std::uint64_t LibraryHost::note_write() {
  Pending& write = pending_.back();
  write.hard_state = hard_state_;
  write.last = position(log_.last_index());
  write.snapshot_index = status_.snapshot_index;
  if (store_) status_.log_index = log_.last_index();
  if (store_) status_.log_term = log_.last_term();
  return write.id.value;
}

LibraryHost::Pending* LibraryHost::pending_barrier() {
  if (pending_.empty() || barrier_ < pending_.front().id) return nullptr;
  return &pending_[barrier_ - pending_.front().id];
}

void LibraryHost::on_written(raft::WriteId up_to) {
  for (; !pending_.empty() && pending_.front().id <= up_to; pending_.pop_front()) {
    Pending& write = pending_.front();
    std::move(write.messages.begin(), write.messages.end(), std::back_inserter(out_.frames));
    std::move(write.replies.begin(), write.replies.end(), std::back_inserter(out_.replies));
    if (write.id != up_to) continue;
    log_stall(now_.mono - write.submitted);
    if (!store_) continue;
    evidence_.record({write.hard_state.current_term, status_.role},
                     evidence::Persisted{write.hard_state.voted_for, write.last.index,
                                         write.last.digest, write.snapshot_index, up_to});
  }
  call("durable", kind_.durable, up_to.value);
}

std::uint64_t LibraryHost::save_term(std::uint64_t term, std::uint64_t voted_for) {
  const raft::Term from = hard_state_.current_term;
  open_write(false).hard_state = hard_state_ = {{term}, {voted_for}};
  if (!store_) return note_write();
  if (term != from.value) {
    log_applied();
    deposed_ = deposed_ || (status_.role == raft::Role::leader && term > status_.term.value);
    status_.term = {term};
    voted_for_ = {};
    auto text = line("term_advanced", "moves from term ", from.value, " to term ", term);
    end_with_cause(text.field("from_term", from.value));
  }
  if (voted_for != voted_for_.value && voted_for != 0) {
    const std::string candidate = node_name(checked_node(voted_for, "it votes for"));
    auto text = line("vote_granted", "grants its vote to ", candidate, " for term ", term);
    text.field("candidate", candidate).field("candidate_term", term).field("pre_vote", false);
    end_with_cause(text);
  }
  voted_for_ = {voted_for};
  return note_write();
}

std::uint64_t LibraryHost::append(const squall_entry* entries, std::size_t count) {
  if (count == 0) broke_contract("append() has no entries");
  step_down_if_deposed();
  raft::Write& write = open_write(false);
  const raft::Index first = log_.last_index().next();
  if (write.entries.empty()) write.first_index = first;
  for (const squall_entry& entry : std::span(entries, count))
    log_.append(write.entries.emplace_back(entry_of(entry)));
  if (!store_) return note_write();
  auto text =
      line("entries_appended", "appends entries ", first.value, " to ", log_.last_index().value);
  text.begin_array("entries");
  for (raft::Index i = first; i <= log_.last_index(); ++i) {
    text.begin_array().element(i.value).element(log_.at(i).term.value);
    text.element(DigestText(chain_.append(log_.at(i)))).end_array();
  }
  end_with_cause(text.end_array());
  return note_write();
}

std::uint64_t LibraryHost::truncate(std::uint64_t first_index) {
  const raft::Index first{first_index};
  const raft::Index last = log_.last_index();
  if (first_index == 0 || first > last) {
    broke_contract(fmt::format("truncate({}), but the log ends at {}", first_index, last.value));
  }
  if (snapshot_ && first <= snapshot_->index) {
    fail(fmt::format("it deletes entry {}, which its snapshot covers", first_index).c_str());
  }
  step_down_if_deposed();
  // The kind may save its new term after its entries. The end of the step shows whether it has.
  if (store_ && status_.role == raft::Role::leader && message_fields_.empty()) {
    role(SQUALL_FOLLOWER, status_.term.value, 0, nullptr);
    truncated_in_ = status_.term;
  }
  open_write(true).truncate_from = first;
  log_.truncate_from(first);
  if (!store_) return note_write();
  chain_.truncate_from(first);
  auto text = line("log_truncated", "removes entries ", first_index, " to ", last.value);
  end_with_cause(text.field("first_log_index", first_index).field("last_log_index", last.value));
  give_up_waiting(first);
  return note_write();
}

std::uint64_t LibraryHost::save_snapshot(const squall_snapshot* snapshot, std::uint64_t leader,
                                         std::uint64_t trailing) {
  const std::string_view bytes(snapshot->state.data, snapshot->state.size);
  step_down_if_deposed();
  raft::Write& write = open_write(true);
  write.snapshot = snapshot_ = raft::Snapshot{{snapshot->index},
                                              {snapshot->term},
                                              members_of(snapshot->members),
                                              std::make_shared<const std::string>(bytes)};
  if (store_) status_.snapshot_index = snapshot_->index;
  if (leader == 0) {
    compact_log(write, trailing);
  } else {
    replace_log(write, checked_node(leader, "it has a snapshot from"));
  }
  return note_write();
}

void LibraryHost::compact_log(raft::Write& write, std::uint64_t trailing) {
  const raft::Index index = snapshot_->index;
  if (log_.term_at(index) != snapshot_->term || (store_ && index != status_.applied_index)) {
    broke_contract(
        fmt::format("its own snapshot ends at index {} in term {}, which is not the last "
                    "applied entry of its log",
                    index.value, snapshot_->term.value));
  }
  const raft::Index base = index - std::min(trailing, index.value);
  if (base > log_.base_index()) {
    log_.compact_to(base);
    write.base = {base, log_.base_term(), false};
  }
  if (!store_) return;
  auto text = line("snapshot_taken", "takes a snapshot up to index ", index.value);
  add_position(text, position(index));
  text.field("state_digest", DigestText(state_digest())).field("bytes", snapshot_->data->size());
  end_with_cause(text);
  chain_.compact_to(index);
}

void LibraryHost::replace_log(raft::Write& write, raft::NodeId leader) {
  const raft::Index index = snapshot_->index;
  write.base = {index, snapshot_->term, true};
  log_.reset(index, snapshot_->term);
  if (!store_) return;
  chain_.reset(index, ByteReader(*snapshot_->data).u64());
  auto text = line("snapshot_installed", "installs the snapshot up to index ", index.value);
  add_position(text.field("leader", node_name(leader)), position(index));
  end_with_cause(text);
  status_.commit_index = index;
  give_up_waiting({1});
}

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
