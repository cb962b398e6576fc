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
  explicit ClientLoop(const Description& client) : client_(client) {}

  void run() {
    for (std::string unread;;) {
      std::vector<pollfd> waits{{STDIN_FILENO, POLLIN, 0}};
      for (const Open& one : open_)
        std::ranges::copy(one.attempt->waits(), std::back_inserter(waits));
      ::poll(waits.data(), waits.size(), milliseconds_to_deadline());
      const std::chrono::microseconds now = proxy::monotonic_now();
      auto wait = waits.begin() + 1;
      for (Open& one : open_) {
        if (wait[0].revents != 0 || wait[1].revents != 0) advance(one);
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
  };

  int milliseconds_to_deadline() const {
    if (open_.empty()) return -1;
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(open_.front().deadline -
                                                                   proxy::monotonic_now());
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
      // The time tells this process from earlier ones, and the last digits from other nodes.
      last_tick_ = std::max<std::int64_t>(last_tick_ + 1, now.count());
      const std::int64_t id = 1000 * last_tick_ + std::stoi(line.text_at("dest").substr(1));
      const bool may_cancel = line.find("body.cancel_after_us") != nullptr;
      const std::chrono::microseconds deadline =
          now + (may_cancel
                     ? std::chrono::microseconds(std::stoll(line.text_at("body.cancel_after_us")))
                     : client_.timeout());
      const auto later = std::ranges::upper_bound(open_, deadline, {}, &Open::deadline);
      begin(*open_.insert(later, Open{{client_, line, id, addresses_}, deadline}));
    }
    return true;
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
    if (described == nullptr) return;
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
      one.attempt = request.command.empty() ? begin_on_socket(client_, request, reply_port)
                                            : begin_command(request);
    });
  }

  void advance(Open& one) {
    constexpr std::size_t kMaxIdle = 16;
    guarded(one.operation, [&] {
      const std::optional<Reply> reply = one.attempt->advance();
      if (!reply) return;
      if (one.operation.described()->find("grpc") != nullptr && idle_.size() < kMaxIdle)
        idle_.push_back(std::move(one.attempt));
      one.operation.on_reply(*reply);
      begin(one);
    });
  }

  void answer_finished() {
    std::string lines;
    std::erase_if(open_, [&lines](const Open& one) {
      if (one.operation.described() == nullptr) lines += one.operation.answer();
      return one.operation.described() == nullptr;
    });
    std::fwrite(lines.data(), 1, lines.size(), stdout);
    std::fflush(stdout);
  }

  const Description& client_;
  Tree addresses_;
  std::int64_t last_tick_ = 0;
  std::list<Open> open_;  // by their deadlines
  std::vector<std::unique_ptr<Attempt>> idle_;
  std::int64_t turn_ = 0;
};

}  // namespace

void serve(const Description& client) {
  ClientLoop(client).run();
}

}  // namespace node::client
