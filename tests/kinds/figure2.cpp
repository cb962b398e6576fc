// SPDX-License-Identifier: Apache-2.0
// Raft as in Figure 2 of the paper and nothing more, behind squall_kind.h. It shares no code with
// raft/. It is a log kind, or with -DSERVER a server kind. It reports its role at the end of each
// step.
#include <algorithm>
#include <cstdint>
#include <cstring>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/kind/squall_kind.h"

namespace {

#ifdef SERVER
constexpr bool kIsServer = true;
#else
constexpr bool kIsServer = false;
#endif
// -DSLOWNESS=13 makes a kind whose elections take 2 to 4 s, whatever a scenario says.
#ifndef SLOWNESS
#define SLOWNESS 0
#endif

using Number = std::uint64_t;

// Numbers and texts, one after the other.
class Bytes {
 public:
  Bytes() = default;
  explicit Bytes(squall_bytes given) : text_(given.data, given.size) {}

  Bytes& add(Number number) {
    text_.append(reinterpret_cast<const char*>(&number), sizeof number);
    return *this;
  }
  Bytes& add(squall_bytes bytes) {
    add(bytes.size).text_.append(bytes.data, bytes.size);
    return *this;
  }
  Number number() {
    Number number = 0;
    std::memcpy(&number, text_.data() + read_, sizeof number);
    read_ += sizeof number;
    return number;
  }
  std::string text() {
    const Number size = number();
    read_ += size;
    return text_.substr(read_ - size, size);
  }
  squall_bytes view() const { return {text_.data(), text_.size()}; }

 private:
  std::string text_;
  std::size_t read_ = 0;
};

struct Entry {
  Number term = 0;
  std::string command;
  squall_entry view() const { return {term, SQUALL_COMMAND, {command.data(), command.size()}}; }
};

class Node {
 public:
  Node(squall_host* host, const squall_start& start)
      : host_(host),
        self_(start.self),
        nodes_(start.nodes),
        random_(start.seed),
        term_(start.term),
        voted_for_(start.voted_for) {
    for (const squall_entry* entry = start.entries; entry != start.entries + start.count; ++entry)
      log_.push_back({entry->term, {entry->bytes.data, entry->bytes.size}});
  }

  void tick() {
    if (role_ == SQUALL_LEADER) {
      replicate_to_all();
    } else if (deadline_ == 0) {
      reset_timer();
    } else {
      campaign();
    }
    end_step();
  }

  void receive(const squall_message& message) {
    if (message.term > term_) {
      if (role_ == SQUALL_LEADER) reset_timer();
      role_ = SQUALL_FOLLOWER;
      leader_ = 0;
      save_term(message.term, 0);
    }
    Bytes in(message.bytes);
    const bool is_vote = message.type == SQUALL_REQUEST_VOTE;
    if (message.is_reply == 0) {
      is_vote ? on_request_vote(message, in) : on_append_entries(message, in);
    } else if (message.term == term_ && in.number() == term_) {  // the term of the request
      is_vote ? on_vote(message.peer, in) : on_append_reply(message.peer, in);
    }
    end_step();
  }

  void durable(Number write) {
    for (; !unsynced_.empty() && unsynced_.begin()->first <= write;
         unsynced_.erase(unsynced_.begin()))
      match_[self_] = unsynced_.begin()->second;
    if (role_ == SQUALL_LEADER) advance_commit();
    end_step();
  }

  void propose(const squall_bytes* commands, std::size_t count) {
    const bool leads = role_ == SQUALL_LEADER;
    host_->answer(host_, leads ? SQUALL_ACCEPTED : SQUALL_NOT_LEADER, log_.size());
    if (leads) lead_with(commands, count);
    end_step();
  }

  void request(const squall_request& request) {
    if (role_ != SQUALL_LEADER) {
      const squall_reply reply{request.client, request.number, SQUALL_NO_EFFECT, {"", 0}, 0};
      return host_->reply(host_, &reply);
    }
    Bytes command;
    command.add({request.client, std::strlen(request.client)}).add(request.number);
    command.add(request.operation).add(request.key).add(request.value).add(request.expected);
    const squall_bytes bytes = command.view();
    waiting_.emplace(log_.size(), term_);
    lead_with(&bytes, 1);
    end_step();
  }

 private:
  Number last() const { return log_.size() - 1; }

  void end_step() {
    host_->role(host_, role_, term_, leader_, nullptr);
    host_->wake_at(host_, deadline_);
  }

  Number time_setting(const char* name, Number usual) const {
    return SLOWNESS == 0 ? host_->setting(host_, name) : usual * SLOWNESS;
  }

  void reset_timer() {
    const Number least = time_setting("election_timeout_min_us", 150'000);
    const Number most = time_setting("election_timeout_max_us", 300'000);
    deadline_ = host_->now + least + random_() % (most - least + 1);
  }

  void save_term(Number term, Number voted_for) {
    host_->save_term(host_, term_ = term, voted_for_ = voted_for);
    host_->barrier(host_);
  }

  void send(Number peer, std::uint32_t type, const Bytes& bytes, Number entries = 0) {
    const squall_message message{
        peer, bytes.view(), type, 0, term_, static_cast<std::uint32_t>(entries), 0};
    host_->send(host_, &message);
  }

  void answer(const squall_message& request, bool success, Number index) {
    Bytes bytes;
    bytes.add(request.term).add(success ? 1 : 0).add(index);
    const squall_message message{
        request.peer, bytes.view(), request.type, 1, term_, success ? request.entries : 0,
        request.id};
    host_->send(host_, &message);
  }

  void campaign() {
    role_ = SQUALL_CANDIDATE;
    leader_ = 0;
    save_term(term_ + 1, self_);
    reset_timer();
    votes_ = {self_};
    for (Number peer = 1; peer <= nodes_; ++peer) {
      if (peer != self_) send(peer, SQUALL_REQUEST_VOTE, Bytes().add(log_.back().term).add(last()));
    }
    lead_if_elected();
  }

  void on_request_vote(const squall_message& message, Bytes& in) {
    const Number last_term = in.number();
    const bool granted = message.term == term_ && (voted_for_ == 0 || voted_for_ == message.peer) &&
                         std::pair(last_term, in.number()) >= std::pair(log_.back().term, last());
    if (granted) {
      save_term(term_, message.peer);
      reset_timer();
    }
    answer(message, granted, 0);
  }

  void on_vote(Number peer, Bytes& in) {
    if (role_ != SQUALL_CANDIDATE || in.number() == 0) return;
    votes_.insert(peer);
    lead_if_elected();
  }

  void lead_if_elected() {
    if (2 * votes_.size() <= nodes_) return;
    role_ = SQUALL_LEADER;
    leader_ = self_;
    unsynced_.clear();
    next_.assign(nodes_ + 1, log_.size());
    match_.assign(nodes_ + 1, 0);
    replicate_to_all();
  }

  Number append(Entry entry) {
    const squall_entry view = log_.emplace_back(std::move(entry)).view();
    return host_->append(host_, &view, 1);
  }

  void lead_with(const squall_bytes* commands, std::size_t count) {
    for (const squall_bytes* command = commands; command != commands + count; ++command) {
      const Number write = append({term_, {command->data, command->size}});
      unsynced_[write] = last();
    }
    replicate_to_all();
  }

  void replicate_to_all() {
    deadline_ = host_->now + time_setting("heartbeat_interval_us", 50'000);
    for (Number peer = 1; peer <= nodes_; ++peer) {
      if (peer != self_) replicate(peer);
    }
  }

  void replicate(Number peer) {
    const Number previous = std::exchange(next_[peer], log_.size()) - 1;
    Bytes bytes;
    bytes.add(previous).add(log_[previous].term).add(commit_);
    for (Number index = previous + 1; index <= last(); ++index)
      bytes.add(log_[index].term).add(log_[index].view().bytes);
    send(peer, SQUALL_APPEND_ENTRIES, bytes, last() - previous);
  }

  void on_append_entries(const squall_message& message, Bytes& in) {
    if (message.term < term_) return answer(message, false, 0);
    role_ = SQUALL_FOLLOWER;
    leader_ = message.peer;
    reset_timer();
    Number index = in.number();
    if (index > last()) return answer(message, false, log_.size());
    if (log_[index].term != in.number()) return answer(message, false, commit_ + 1);
    const Number leader_commit = in.number();
    for (std::uint32_t i = 0; i < message.entries; ++i) {
      Entry entry{in.number(), in.text()};
      ++index;
      if (index <= last() && log_[index].term != entry.term) {
        host_->truncate(host_, index);
        log_.resize(index);
      }
      if (index > last()) append(std::move(entry));
    }
    host_->barrier(host_);
    commit(std::min(leader_commit, index), {});
    answer(message, true, index);
  }

  void on_append_reply(Number peer, Bytes& in) {
    if (role_ != SQUALL_LEADER) return;
    const bool success = in.number() != 0;
    const Number index = in.number();
    if (success) {
      match_[peer] = std::max(match_[peer], index);
      return advance_commit();
    }
    next_[peer] = std::max(index, match_[peer] + 1);
    replicate(peer);
  }

  void advance_commit() {
    std::vector<Number> sorted(match_.begin() + 1, match_.end());
    std::sort(sorted.rbegin(), sorted.rend());
    const Number index = sorted[nodes_ / 2];
    if (log_[index].term != term_) return;
    std::vector<squall_match> match;
    for (Number node = 1; node <= nodes_; ++node)
      match.push_back({node, match_[node]});
    commit(index, match);
  }

  void commit(Number index, const std::vector<squall_match>& match) {
    if (index <= commit_) return;
    if (!kIsServer) host_->commit(host_, index, match.data(), match.size());
    while (commit_ < index) {
      const squall_entry entry = log_[++commit_].view();
      host_->apply(host_, commit_, &entry);
      if (kIsServer) execute(entry);
    }
  }

  void execute(const squall_entry& entry) {
    Bytes in(entry.bytes);
    const std::string client = in.text();
    const Number number = in.number();
    const Number operation = in.number();
    std::string& value = store_[in.text()];
    const std::string found = value;
    const std::string given = in.text();
    const bool fits = operation != SQUALL_CAS || found == in.text();
    if (operation == SQUALL_APPEND) value += given;
    if (operation == SQUALL_PUT || (operation == SQUALL_CAS && fits)) value = given;
    if (waiting_.erase({commit_, entry.term}) == 0) return;
    const bool reads = operation == SQUALL_GET || operation == SQUALL_CAS;
    const squall_reply reply{client.c_str(),
                             number,
                             fits ? SQUALL_DONE : SQUALL_NOT_SWAPPED,
                             {found.data(), reads ? found.size() : 0},
                             commit_};
    host_->reply(host_, &reply);
  }

  squall_host* host_;
  Number self_;
  Number nodes_;
  std::mt19937_64 random_;
  Number term_;
  Number voted_for_;
  std::vector<Entry> log_{Entry{}};
  Number commit_ = 0;
  std::uint32_t role_ = SQUALL_FOLLOWER;
  Number leader_ = 0;
  Number deadline_ = 0;
  std::set<Number> votes_;
  std::vector<Number> next_;
  std::vector<Number> match_;
  std::map<Number, Number> unsynced_;            // the leader's last index, by write
  std::set<std::pair<Number, Number>> waiting_;  // index and term of the clients' commands
  std::map<std::string, std::string> store_;
};

Node& node_at(void* node) {
  return *static_cast<Node*>(node);
}

}  // namespace

const squall_kind squall_kind_table = {
    .version = SQUALL_KIND_VERSION,
    .create = [](squall_host* host, const squall_start* start) -> void* {
      return new Node(host, *start);
    },
    .destroy = [](void* node) { delete &node_at(node); },
    .tick = [](void* node) { node_at(node).tick(); },
    .receive = [](void* node, const squall_message* message) { node_at(node).receive(*message); },
    .durable = [](void* node, Number write) { node_at(node).durable(write); },
    .propose = [](void* node, const squall_bytes* commands,
                  std::size_t count) { node_at(node).propose(commands, count); },
    .request = [](void* node, const squall_request* request) { node_at(node).request(*request); },
    .read = nullptr,
    .compact = nullptr,
    .change_members = nullptr,
    .transfer = nullptr};
