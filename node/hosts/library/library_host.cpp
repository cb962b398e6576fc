// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/library/library_host.h"

#include <charconv>
#include <set>

#include <fmt/format.h>

#include "node/protocol/json_nodes.h"
#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"

namespace node {
namespace {

// Simulated nodes share their library. After one has crashed in it, the others stay out of it until
// the run ends, less than a virtual millisecond later. Go's runtime would end the process.
std::set<const squall_kind*> abandoned_kinds;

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
    std::uint64_t number = 0;
    if (std::from_chars(text.begin(), text.end(), number).ec == std::errc{}) return number;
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
  add_nodes(changed, "voters", used.voters);
  if (used.joint()) add_nodes(changed, "old_voters", used.old_voters);
  add_nodes(changed, "learners", used.learners);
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

}  // namespace node
