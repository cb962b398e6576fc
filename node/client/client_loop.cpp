// SPDX-License-Identifier: Apache-2.0
#include "node/client/client_loop.h"

#include <algorithm>
#include <cstdio>
#include <list>

#include <unistd.h>

#include "node/client/attempt.h"
#include "node/client/connection_trial.h"
#include "node/client/operation.h"
#include "proxy/edge/descriptor.h"

namespace node::client {
namespace {

class ClientLoop {
 public:
  explicit ClientLoop(const Config& config)
      : client_(config),
        is_survey_(config.is_survey()),
        shapes_(config.samples),
        keeps_connections_(shapes_.first(kKeptConnection, Meaning::refuted) != nullptr) {}

  void run() {
    for (std::string unread;;) {
      std::vector<pollfd> waits{{STDIN_FILENO, POLLIN, 0}};
      for (const Open& one : open_)
        std::ranges::copy(one.begins_at ? kNoWaits : one.attempt->waits(),
                          std::back_inserter(waits));
      const std::size_t first_idle = waits.size();
      for (const auto& idle : idle_)
        waits.push_back(idle.attempt->waits()[0]);
      if (trial_) waits.push_back(trial_->waits()[0]);
      ::poll(waits.data(), waits.size(), milliseconds_to_deadline());
      const std::chrono::microseconds now = proxy::monotonic_now();
      // The server has closed such a connection, or announces that.
      for (std::size_t at = idle_.size(); at-- > 0;)
        if (waits[first_idle + at].revents != 0)
          idle_.erase(idle_.begin() + static_cast<std::ptrdiff_t>(at));
      if (trial_) advance_trial(waits.back().revents != 0, now);
      auto wait = waits.begin() + 1;
      for (Open& one : open_) {
        if (wait[0].revents != 0 || wait[1].revents != 0) advance(one);
        if (one.begins_at && now >= *one.begins_at) begin(one);
        if (one.operation.described() != nullptr && now >= one.deadline)
          lose(one, "no reply within the client's `timeout`");
        wait += 2;
      }
      if (waits.front().revents != 0 && !read_requests(unread)) return;
      answer_finished();
    }
  }

 private:
  struct Open {
    Operation operation;
    std::chrono::microseconds deadline;
    std::unique_ptr<Attempt> attempt{};
    std::optional<std::chrono::microseconds> begins_at{};  // its next request, after a pause
    std::size_t requests = 0;                              // that its connection has carried
  };
  struct Idle {
    std::unique_ptr<Attempt> attempt;
    std::size_t requests;
  };
  static constexpr std::array<pollfd, 2> kNoWaits{{{-1, 0, 0}, {-1, 0, 0}}};

  int milliseconds_to_deadline() const {
    if (open_.empty() && !trial_) return -1;
    auto next = trial_ ? trial_->deadline() : std::chrono::microseconds::max();
    for (const Open& one : open_)
      next = std::min({next, one.deadline, one.begins_at.value_or(next)});
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(next - proxy::monotonic_now());
    return static_cast<int>(std::max<std::int64_t>(left.count(), 0));
  }

  bool read_requests(std::string& unread) {
    std::array<char, 65536> part{};
    const ssize_t size = ::read(STDIN_FILENO, part.data(), part.size());
    if (size <= 0) return size < 0 && errno == EINTR;
    std::size_t end = unread.size();
    unread.append(part.data(), static_cast<std::size_t>(size));
    for (; (end = unread.find('\n', end)) != std::string::npos; end = 0) {
      const Tree line = rpc::parse_json(std::string_view(unread).substr(0, end));
      unread.erase(0, end + 1);
      const std::chrono::microseconds now = proxy::monotonic_now();
      if (const Tree* addresses = line.find("body.addresses")) addresses_ = *addresses;
      node_number_ = std::stoi(line.text_at("dest").substr(1));
      const bool may_cancel = line.find("body.cancel_after_us") != nullptr;
      const std::chrono::microseconds deadline =
          now + (may_cancel
                     ? std::chrono::microseconds(std::stoll(line.text_at("body.cancel_after_us")))
                     : client_.timeout());
      begin(open_.emplace_back(
          Open{{client_, shapes_, is_survey_, line, next_id(), addresses_}, deadline}));
    }
    return true;
  }

  // The time tells this process from earlier ones, and the last digits from other nodes.
  std::int64_t next_id() {
    last_tick_ = std::max<std::int64_t>(last_tick_ + 1, proxy::monotonic_now().count());
    return 1000 * last_tick_ + node_number_;
  }

  void lose(Open& one, const char* cause) {
    // gRPC announces the end of a connection.
    const Tree* described = one.operation.described();
    if (described != nullptr && described->find("grpc") == nullptr)
      reuse_.on_unanswered(one.requests);
    std::erase_if(idle_, [this](const Idle& idle) { return !reuse_.allows_more(idle.requests); });
    one.operation.on_lost(cause);
  }

  template <class Work>
  void guarded(Open& one, const Work& work) {
    try {
      work();
    } catch (const Attempt::Unsent& error) {
      one.operation.on_unsent(error.what());
    } catch (const std::runtime_error& error) {
      lose(one, error.what());
    }
  }

  void begin(Open& one) {
    // Below the kernel's own ports, and in turn, so that a late reply finds no other request. The
    // clock carries the turn across a restart.
    constexpr std::chrono::milliseconds kTimeOfPort(10);
    constexpr std::uint16_t kFirstReplyPort = 20'000;
    constexpr std::uint16_t kReplyPorts = 10'000;
    const Tree* described = one.operation.described();
    one.begins_at.reset();
    one.requests = 1;
    if (described == nullptr) return;
    const Tree* shared_id = one.operation.request_id();
    one.operation.values()["id"] =
        Tree::of_number(shared_id != nullptr ? shared_id->integer().value() : next_id());
    std::optional<std::uint16_t> reply_port;
    if (is_answered_by_call(*described)) {
      turn_ = std::max<std::int64_t>(turn_ + 1, proxy::monotonic_now() / kTimeOfPort);
      reply_port = static_cast<std::uint16_t>(kFirstReplyPort + turn_ % kReplyPorts);
      one.operation.values()["reply_port"] = Tree::of_number(*reply_port);
    }
    guarded(one, [&] {
      const Request request =
          client_.request(*described, one.operation.values(), connection_of(*described));
      const auto idle = std::ranges::find_if(
          idle_, [&](const Idle& kept) { return kept.attempt->can_take(request); });
      if (idle == idle_.end() || reply_port) {
        one.attempt = begin_attempt(client_, request, reply_port);
        return;
      }
      one.attempt = std::move(idle->attempt);
      one.requests += idle->requests;
      idle_.erase(idle);
      one.attempt->reuse_for(request);
    });
  }

  // The trial has shown only what the port of reads does.
  Connection connection_of(const Tree& described) const {
    const bool is_tried =
        keeps_connections_ && client_.port_of(described) == client_.port_of(*client_.find("read"));
    const bool is_kept =
        described.find("grpc") != nullptr || (is_tried && !is_answered_by_call(described));
    return is_kept ? Connection::kept : Connection::closed;
  }

  void begin_trial(std::chrono::microseconds now) {
    const Tree& read = *client_.find("read");
    if (shapes_.first("write", Meaning::done) == nullptr || read.find("grpc") != nullptr ||
        read.find("command") != nullptr || is_answered_by_call(read))
      return;
    if (trial_.emplace(client_, now).state() != ConnectionTrial::State::open) trial_.reset();
  }

  void advance_trial(bool is_ready, std::chrono::microseconds now) {
    ConnectionTrial& trial = trial_.value();
    trial.advance(is_ready, now);
    if (trial.state() == ConnectionTrial::State::passed)
      report({std::string(kKeptConnection), Meaning::refuted, Reply(false, {}, ""), {}});
    if (trial.state() != ConnectionTrial::State::open) trial_.reset();
  }

  static void report(const ReplyShapes::Sample& sample) {
    std::fputs((std::string(kSampleMark) + sample.word() + '\n').c_str(), stderr);
  }

  void advance(Open& one) {
    guarded(one, [&] {
      const std::optional<Reply> reply = one.attempt->advance();
      if (!reply) return;
      if (connection_of(*one.operation.described()) == Connection::kept &&
          one.attempt->is_reusable() && reuse_.allows_more(one.requests) &&
          idle_.size() < kMaxIdleConnections)
        idle_.push_back({std::move(one.attempt), one.requests});
      const std::chrono::microseconds now = proxy::monotonic_now();
      const bool was_probing = one.operation.is_probing();
      one.operation.on_reply(*reply);
      if (was_probing && !one.operation.is_probing()) begin_trial(now);
      const std::chrono::milliseconds pause = one.operation.pause();
      if (was_probing) one.deadline = now + pause + client_.timeout();  // each request's own
      if (pause.count() == 0 || one.operation.described() == nullptr) return begin(one);
      one.attempt.reset();
      one.begins_at = now + pause;
    });
  }

  void answer_finished() {
    for (Open& one : open_) {
      if (one.operation.has_voided_samples())
        std::fputs((std::string(kSampleMark) + '\n').c_str(), stderr);
      for (const ReplyShapes::Sample& sample : one.operation.take_samples())
        report(sample);
    }
    std::string lines;
    std::erase_if(open_, [&lines](const Open& one) {
      if (one.operation.described() == nullptr) lines += one.operation.answer();
      return one.operation.described() == nullptr;
    });
    std::fwrite(lines.data(), 1, lines.size(), stdout);
    std::fflush(stdout);
  }

  const RequestTemplates client_;
  const bool is_survey_;
  ReplyShapes shapes_;
  const bool keeps_connections_;
  std::optional<ConnectionTrial> trial_;
  Tree addresses_;
  std::int64_t node_number_ = 0;
  std::int64_t last_tick_ = 0;
  std::list<Open> open_;
  std::vector<Idle> idle_;
  ReuseLimit reuse_;
  std::int64_t turn_ = 0;
};

}  // namespace

void serve(const Config& config) {
  ClientLoop(config).run();
}

}  // namespace node::client
