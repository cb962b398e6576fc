// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/drivers/embedded_client.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <poll.h>

#include "node/client/client.h"

namespace node {
namespace {

// The client makes its ids from the time. They must be as large as in real time from the first
// request on, or the survey would miss a server that cannot take them.
constexpr std::chrono::seconds kClientUptime{1000};
// The server cannot run during read(), so only a socket that stays ready needs this limit.
constexpr int kMaxPollsPerRead = 64;
constexpr raft::Duration kPauseAfterMaxPolls{100};

class EmbeddedClient final : public DriverLink {
 public:
  EmbeddedClient(const client::Config& config, std::unique_ptr<client::Sockets> sockets,
                 const raft::Time& now)
      : now_(now), sockets_(std::move(sockets)), client_(config, *sockets_) {}

  bool runs_commands() const { return client_.runs_commands(); }

  void send(std::string_view lines) override {
    for (const auto line : std::views::split(lines, '\n'))
      client_.on_line(std::string_view(line), now_ + kClientUptime);
  }

  // The poller reports each event once, so this goes on until no socket is ready.
  WatchedProcess::News read() override {
    polls_again_at_ = now_ + kPauseAfterMaxPolls;
    for (int polls = 0; polls < kMaxPollsPerRead && polls_again_at_; ++polls) {
      std::vector<pollfd> waits = client_.waits();
      if (::poll(waits.data(), waits.size(), 0) == 0) polls_again_at_.reset();
      client_.advance(waits, now_ + kClientUptime);
    }
    client::Client::Output output = client_.take_output();
    return {.log_lines = std::move(output.log), .replies = std::move(output.answers)};
  }

  std::optional<raft::Time> wake_at() const override {
    if (client_.has_output()) return now_;
    if (polls_again_at_) return polls_again_at_;
    return client_.deadline().transform([](raft::Time at) { return at - kClientUptime; });
  }

 private:
  const raft::Time& now_;
  const std::unique_ptr<client::Sockets> sockets_;
  client::Client client_;
  std::optional<raft::Time> polls_again_at_;
};

}  // namespace

std::unique_ptr<DriverLink> embed_client(const WatchedProcess::Plan& plan, const raft::Time& now,
                                         Poller& poller, unsigned bit) {
  auto sockets = plan.options.site->client_sockets(
      [&poller, bit](int socket) { poller.add_edge_triggered(socket, bit); });
  if (!sockets) return nullptr;
  const client::Config config =
      client::Config::of_words({plan.command.begin() + 1, plan.command.end()});
  auto embedded = std::make_unique<EmbeddedClient>(config, std::move(sockets), now);
  return embedded->runs_commands() ? nullptr : std::move(embedded);
}

}  // namespace node
