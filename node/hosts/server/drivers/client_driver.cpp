// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/drivers/client_driver.h"

#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/server/drivers/embedded_client.h"
#include "node/hosts/server/lifecycle/readiness.h"
#include "proxy/wire/utf8.h"
#include "raft/assert.h"

namespace node {
namespace {

constexpr std::chrono::seconds kDriverStatusTimeout{1};
constexpr std::size_t kErrorsPerSecond = 50;  // in the log
constexpr std::size_t kQuotedReply = 200;     // bytes

}  // namespace

ClientDriver::ClientDriver(Owner& owner, const ServerSpec& spec, DriverProtocol protocol,
                           const raft::Time& now, Poller& poller, unsigned bit)
    : owner_(owner),
      spec_(spec),
      protocol_(std::move(protocol)),
      now_(now),
      poller_(poller),
      bit_(bit) {}

void ClientDriver::start(const WatchedProcess::Plan& plan, const AddressBook& addresses) {
  RAFT_ASSERT(phase_ == Phase::absent);
  phase_ = Phase::starting;
  started_at_ = awake_;
  if (spec_.has_client) link_ = embed_client(plan, now_, poller_, bit_);
  if (!link_) link_ = start_driver_process(plan, poller_, bit_);
  link_->send(protocol_.init(addresses, spec_.layout));
}

void ClientDriver::drop() {
  phase_ = Phase::absent;
  link_.reset();
  status_asked_at_.reset();
  refresh_ = Refresh::none;
  is_status_overdue_ = false;
  for (FromNode& answer : protocol_.abandon())
    owner_.on_answer(std::move(answer));
}

void ClientDriver::watch_status(raft::Duration interval) {
  status_interval_ = interval;
  watches_status_ = spec_.tells_leader;
  ask_status();
}

// The status of a server that does not answer says so already, and to wait would delay the steps.
void ClientDriver::refresh_status() {
  if (!watches_status_ || !serves() || is_status_overdue_) return;
  refresh_ = Refresh::wanted;
  ask_status();
}

void ClientDriver::on_pulse(raft::Duration elapsed) {
  awake_ += elapsed;
  if (awake_ % std::chrono::seconds(1) < elapsed) log_further_errors();
  ask_status();
  if (phase_ != Phase::starting || awake_ - started_at_ <= spec_.ready_timeout) return;
  throw std::runtime_error(
      fmt::format("the driver did not answer init {} (does it flush stdout after each line?){}",
                  within_ready_timeout(spec_), link_->last_lines()));
}

void ClientDriver::read() {
  if (!link_) return;  // dropped since the last poll
  const WatchedProcess::News news = link_->read();
  for (const std::string& text : news.log_lines)
    owner_.log_printed("driver: " + text, {.type = LineType::driver_output});
  for (const std::string& text : news.replies) {
    auto reply = protocol_.read(text);
    if (!reply) {
      throw std::runtime_error(fmt::format("the driver wrote a line on stdout that {}: {}",
                                           reply.error(), squall::first_bytes(text, kQuotedReply)));
    }
    on_reply(*std::move(reply));
  }
  const std::optional<std::string> end = link_->end();
  if (!end) return;
  if (phase_ == Phase::ending) return drop();
  throw std::runtime_error(fmt::format("the driver ended with {}{}", *end, link_->last_lines()));
}

void ClientDriver::send(const std::vector<ClientRequest>& requests) {
  std::string lines;
  for (const ClientRequest& request : requests)
    lines.append(lines.empty() ? "" : "\n").append(protocol_.request(request));
  if (!lines.empty()) send_line(lines);
}

void ClientDriver::send(const ChangeMembers& change) {
  send_line(protocol_.change_members(change));
}

void ClientDriver::send(const TransferLeadership& transfer) {
  send_line(protocol_.transfer(transfer));
}

void ClientDriver::send(const SampleReplica& sample) {
  send_line(protocol_.replica(sample));
}

void ClientDriver::send_action(std::uint64_t id, const std::string& name) {
  send_line(protocol_.action(id, name));
}

void ClientDriver::send_line(std::string_view line) {
  RAFT_ASSERT(serves());
  link_->send(line);
}

void ClientDriver::ask_status() {
  if (!watches_status_ || !serves()) return;
  if (awake_ < status_due_at_ && refresh_ != Refresh::wanted) return;
  if (status_asked_at_) {
    if (awake_ - *status_asked_at_ < kDriverStatusTimeout) return;
    refresh_ = Refresh::none;
    is_status_overdue_ = true;
    owner_.on_status({.is_answer = false});
  }
  status_due_at_ = awake_ + status_interval_;
  const bool is_fresh = refresh_ == Refresh::wanted;
  if (!is_fresh && owner_.skips_poll()) return;
  if (is_fresh) refresh_ = Refresh::asked;
  status_asked_at_ = awake_;
  send_line(protocol_.status(is_fresh));
}

void ClientDriver::on_reply(DriverReply reply) {
  if (const auto* status = std::get_if<DriverStatus>(&reply.content)) {
    const raft::Duration took = awake_ - std::exchange(status_asked_at_, {}).value_or(awake_);
    if (std::exchange(status_error_, reply.error) != reply.error) log_error(reply);
    // A driver may have a timeout of its own, just below that of its host.
    is_status_overdue_ = !status->is_answer && 2 * took >= kDriverStatusTimeout;
    if (refresh_ == Refresh::asked || is_status_overdue_) refresh_ = Refresh::none;
    owner_.on_status(*status);
    if (refresh_ == Refresh::wanted) ask_status();
    return;
  }
  if (const auto* sample = std::get_if<DriverSample>(&reply.content)) {
    if (std::exchange(sample_error_, reply.error) != reply.error) log_error(reply);
    return owner_.on_sampled(*sample);
  }
  log_error(reply);
  if (const auto* end = std::get_if<Maintained>(&reply.content)) owner_.on_answer(*end);
  if (auto* result = std::get_if<ClientReply>(&reply.content)) owner_.on_answer(std::move(*result));
  if (const auto* answer = std::get_if<Answer>(&reply.content)) owner_.on_answer(*answer);
  if (std::holds_alternative<DriverReady>(reply.content) && phase_ == Phase::starting) {
    phase_ = Phase::serving;
    owner_.on_driver_ready();
  }
}

void ClientDriver::log_error(const DriverReply& reply) {
  if (reply.error.empty()) return;
  ++errors_;
  if (errors_ <= kErrorsPerSecond) owner_.log_printed("driver: " + reply.error, reply.error_facts);
}

void ClientDriver::log_further_errors() {
  const std::size_t all = std::exchange(errors_, 0);
  if (all <= kErrorsPerSecond) return;
  owner_.log_printed(
      fmt::format("driver: further errors in this second: {}", all - kErrorsPerSecond),
      {.type = LineType::driver_errors_omitted});
}

}  // namespace node
