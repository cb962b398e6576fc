// SPDX-License-Identifier: Apache-2.0
#include "node/client/client.h"

#include <algorithm>

namespace node::client {
namespace {

constexpr std::array<pollfd, 2> kNoWaits{{{-1, 0, 0}, {-1, 0, 0}}};
constexpr std::size_t kMaxIdleConnections = 4;
constexpr std::chrono::seconds kWaitAfterNotice{1};

}  // namespace

Client::Client(const Config& config, Sockets& sockets)
    : client_(config), sockets_(sockets), is_survey_(config.is_survey()), shapes_(config.samples) {}

void Client::on_line(std::string_view text, Time now) {
  now_ = now;
  const Tree line = rpc::parse_json(text);
  if (const Tree* addresses = line.find("body.addresses")) addresses_ = *addresses;
  node_number_ = std::stoi(line.text_at("dest").substr(1));
  const bool may_cancel = line.find("body.cancel_after_us") != nullptr;
  const Time deadline = now + (may_cancel ? Time(std::stoll(line.text_at("body.cancel_after_us")))
                                          : client_.timeout());
  Open& one = open_.emplace_back(
      Open{{client_, shapes_, is_survey_, line, next_id(), addresses_}, deadline});
  begin(one);
  if (put_out(one)) open_.pop_back();
}

std::vector<pollfd> Client::waits() const {
  std::vector<pollfd> all;
  for (const Open& one : open_)
    all.append_range(one.begins_at ? kNoWaits : one.attempt->waits());
  for (const auto& idle : idle_)
    all.push_back(idle->waits()[0]);
  return all;
}

std::optional<Client::Time> Client::deadline() const {
  if (open_.empty() && !suspect_) return std::nullopt;
  Time next = suspect_ ? suspect_->until : Time::max();
  for (const Open& one : open_)
    next = std::min({next, one.deadline, one.begins_at.value_or(next)});
  return next;
}

void Client::advance(const std::vector<pollfd>& polled, Time now) {
  now_ = now;
  if (suspect_ && now >= suspect_->until) settle_suspect();
  const auto is_ready = [&polled](std::size_t at) { return polled.at(at).revents != 0; };
  const std::size_t first_idle = kNoWaits.size() * open_.size();
  // The server has closed such a connection, or announces that.
  for (std::size_t at = idle_.size(); at-- > 0;)
    if (is_ready(first_idle + at)) idle_.erase(idle_.begin() + static_cast<std::ptrdiff_t>(at));
  std::size_t at = 0;
  for (Open& one : open_) {
    if (is_ready(at) || is_ready(at + 1)) advance(one);
    if (one.begins_at && now >= *one.begins_at) begin(one);
    if (one.operation.described() != nullptr && now >= one.deadline)
      one.operation.on_lost("no reply within the client's `timeout`");
    at += kNoWaits.size();
  }
  for (auto one = open_.begin(); one != open_.end();)
    one = put_out(*one) ? open_.erase(one) : std::next(one);
}

// The time tells this client from earlier ones, and the last digits from other nodes.
std::int64_t Client::next_id() {
  last_tick_ = std::max<std::int64_t>(last_tick_ + 1, now_.count());
  return 1000 * last_tick_ + node_number_;
}

// Once a sample has its fields, they no longer make a reply suspect.
void Client::settle_suspect() {
  const Suspect suspect = std::exchange(suspect_, std::nullopt).value();
  if (!suspect.attempt->has_surplus())
    shapes_.add({"last", Meaning::unmatched, suspect.message, {}});
}

template <class Work>
void Client::guarded(Open& one, const Work& work) {
  try {
    work();
  } catch (const Unsent& error) {
    // The server was closing the connection, which says nothing about a new one.
    if (one.has_old_connection) {
      one.attempt.reset();
      one.begins_at = now_;
      return;
    }
    one.operation.on_unsent(error.what());
  } catch (const std::runtime_error& error) {
    one.operation.on_lost(error.what());
  }
}

void Client::begin(Open& one) {
  // Below the kernel's own ports, and in turn, so that a late reply finds no other request. The
  // clock carries the turn across a restart.
  constexpr std::chrono::milliseconds kTimeOfPort(10);
  constexpr std::uint16_t kFirstReplyPort = 20'000;
  constexpr std::uint16_t kReplyPorts = 10'000;
  const Tree* described = one.operation.described();
  one.begins_at.reset();
  one.has_old_connection = false;
  if (described == nullptr) return;
  const Tree* shared_id = one.operation.request_id();
  one.operation.values()["id"] =
      Tree::of_number(shared_id != nullptr ? shared_id->integer().value() : next_id());
  std::optional<std::uint16_t> reply_port;
  if (is_answered_by_call(*described)) {
    turn_ = std::max<std::int64_t>(turn_ + 1, now_ / kTimeOfPort);
    reply_port = static_cast<std::uint16_t>(kFirstReplyPort + turn_ % kReplyPorts);
    one.operation.values()["reply_port"] = Tree::of_number(*reply_port);
  }
  guarded(one, [&] {
    const Request request = client_.request(*described, one.operation.values());
    const auto idle =
        std::ranges::find_if(idle_, [&](const auto& kept) { return kept->can_take(request); });
    if (idle == idle_.end() || reply_port) {
      one.attempt = begin_attempt(client_, sockets_, request, reply_port);
      return;
    }
    one.attempt = std::move(*idle);
    one.has_old_connection = true;
    idle_.erase(idle);
    one.attempt->reuse_for(request);
  });
}

void Client::report(const ReplyShapes::Sample& sample) {
  output_.log.push_back(std::string(kSampleMark) + sample.word());
}

void Client::advance(Open& one) {
  guarded(one, [&] {
    std::optional<Reply> reply = one.attempt->advance();
    if (!reply) return;
    reply->names_own_lead = names_as_leader(*reply, client_.own_number(), client_.layout());
    const bool was_probing = one.operation.is_probing();
    one.operation.on_reply(*reply);
    if (one.operation.may_have_got_notice() && !suspect_) {
      suspect_.emplace(std::move(one.attempt), *reply, now_ + kWaitAfterNotice);
    } else if (one.attempt->is_reusable() && idle_.size() < kMaxIdleConnections) {
      idle_.push_back(std::move(one.attempt));
    }
    const std::chrono::milliseconds pause = one.operation.pause();
    if (was_probing) one.deadline = now_ + pause + client_.timeout();  // each request's own
    if (pause.count() == 0 || one.operation.described() == nullptr) return begin(one);
    one.attempt.reset();
    one.begins_at = now_ + pause;
  });
}

bool Client::put_out(Open& one) {
  if (one.operation.has_voided_samples()) output_.log.emplace_back(kSampleMark);
  for (const ReplyShapes::Sample& sample : one.operation.take_samples())
    report(sample);
  if (one.operation.described() != nullptr) return false;
  output_.answers.push_back(one.operation.answer());
  return true;
}

}  // namespace node::client
