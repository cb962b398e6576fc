// SPDX-License-Identifier: Apache-2.0
#include "node/client/client_loop.h"

#include <algorithm>
#include <cstdio>
#include <list>

#include <unistd.h>

#include "node/client/attempt.h"
#include "node/client/operation.h"
#include "proxy/edge/descriptor.h"

namespace node::client {
namespace {

class ClientLoop {
 public:
  explicit ClientLoop(const Config& config)
      : client_(config), is_survey_(config.is_survey()), shapes_(config.samples) {}

  void run() {
    for (std::string unread;;) {
      std::vector<pollfd> waits{{STDIN_FILENO, POLLIN, 0}};
      for (const Open& one : open_)
        std::ranges::copy(one.begins_at ? kNoWaits : one.attempt->waits(),
                          std::back_inserter(waits));
      ::poll(waits.data(), waits.size(), milliseconds_to_deadline());
      const std::chrono::microseconds now = proxy::monotonic_now();
      auto wait = waits.begin() + 1;
      for (Open& one : open_) {
        if (wait[0].revents != 0 || wait[1].revents != 0) advance(one);
        if (one.begins_at && now >= *one.begins_at) begin(one);
        if (one.operation.described() != nullptr && now >= one.deadline)
          one.operation.on_lost("no reply within the client's `timeout`");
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
  };
  static constexpr std::array<pollfd, 2> kNoWaits{{{-1, 0, 0}, {-1, 0, 0}}};

  int milliseconds_to_deadline() const {
    if (open_.empty()) return -1;
    auto next = std::chrono::microseconds::max();
    for (const Open& one : open_)
      next = std::min({next, one.deadline, one.begins_at.value_or(next)});
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(next - proxy::monotonic_now());
    return static_cast<int>(std::max<std::int64_t>(left.count(), 0));
  }

  bool read_requests(std::string& unread) {
    std::array<char, 16384> part{};
    const ssize_t size = ::read(STDIN_FILENO, part.data(), part.size());
    if (size <= 0) return size < 0 && errno == EINTR;
    unread.append(part.data(), static_cast<std::size_t>(size));
    for (std::size_t end = 0; (end = unread.find('\n')) != std::string::npos;) {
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

  template <class Work>
  static void guarded(Operation& operation, const Work& work) {
    try {
      work();
    } catch (const Attempt::Unsent& error) {
      operation.on_unsent(error.what());
    } catch (const std::runtime_error& error) {
      operation.on_lost(error.what());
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
    guarded(one.operation, [&] {
      const Request request = client_.request(*described, one.operation.values());
      while (!idle_.empty()) {
        one.attempt = std::move(idle_.back());
        idle_.pop_back();
        if (one.attempt->reuse_for(request)) return;
      }
      one.attempt = begin_attempt(client_, request, reply_port);
    });
  }

  void advance(Open& one) {
    constexpr std::size_t kMaxIdle = 16;
    guarded(one.operation, [&] {
      const std::optional<Reply> reply = one.attempt->advance();
      if (!reply) return;
      if (one.operation.described()->find("grpc") != nullptr && idle_.size() < kMaxIdle)
        idle_.push_back(std::move(one.attempt));
      const std::chrono::microseconds now = proxy::monotonic_now();
      const bool was_probing = one.operation.is_probing();
      one.operation.on_reply(*reply);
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
        std::fputs((std::string(kSampleMark) + sample.word() + '\n').c_str(), stderr);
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
  Tree addresses_;
  std::int64_t node_number_ = 0;
  std::int64_t last_tick_ = 0;
  std::list<Open> open_;
  std::vector<std::unique_ptr<Attempt>> idle_;
  std::int64_t turn_ = 0;
};

}  // namespace

void serve(const Config& config) {
  ClientLoop(config).run();
}

}  // namespace node::client
