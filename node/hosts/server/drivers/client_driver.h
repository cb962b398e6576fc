// SPDX-License-Identifier: Apache-2.0
// The driver, which turns the clients' requests into the server's own protocol. Each start of the
// server gets a new one. The functions throw std::runtime_error if it breaks its protocol or ends.
#pragma once

#include <memory>
#include <optional>

#include "node/hosts/server/drivers/driver_link.h"
#include "node/hosts/server/drivers/driver_protocol.h"
#include "node/protocol/server_spec.h"

namespace node {

class ClientDriver {
 public:
  class Owner {
   public:
    virtual ~Owner() = default;
    virtual void log_printed(std::string_view text, const LineFacts& facts) = 0;
    virtual void on_driver_ready() = 0;
    // Called whenever a poll of the status is due.
    virtual bool skips_poll() = 0;
    // An empty status if the server has not answered in time.
    virtual void on_status(const DriverStatus& status) = 0;
    virtual void on_sampled(const DriverSample& sample) = 0;
    // For a client or the orchestrator.
    virtual void on_answer(FromNode answer) = 0;
  };

  // read() has something to do when `bit` is in poller.readable(), and at wake_at(). `now` is the
  // host's clock.
  ClientDriver(Owner& owner, const ServerSpec& spec, DriverProtocol protocol, const raft::Time& now,
               Poller& poller, unsigned bit);

  void start(const WatchedProcess::Plan& plan, const AddressBook& addresses);
  // It takes no further requests, and its end is no error.
  void on_server_stopping() {
    phase_ = Phase::ending;
    set_process_ending(true);
  }
  void set_process_ending(bool is_ending) { protocol_.set_process_ending(is_ending); }
  // Ends the driver. The outcome of its open requests stays unknown.
  void drop();
  bool connects_from(std::uint16_t port) { return link_ && link_->connects_from(port); }
  // From now on it polls the status at this interval, if the kind reports its leader.
  void watch_status(raft::Duration interval);
  // Polls the status now, or as soon as the open poll is answered, and asks the driver to use no
  // cache. is_refreshing() holds until the owner has the answer, or knows that none comes in time.
  void refresh_status();
  bool is_refreshing() const { return serves() && refresh_ != Refresh::none; }
  // Only these times count towards a timeout, since the time of a pause is not the driver's.
  void on_pulse(raft::Duration elapsed);
  bool needs_pulse() const {
    return !spec_.driver.empty() && (!serves() || watches_status_ || errors_ > 0);
  }
  std::optional<raft::Time> wake_at() const { return link_ ? link_->wake_at() : std::nullopt; }
  void read();

  bool serves() const { return phase_ == Phase::serving; }
  // Precondition: serves().
  void send(const std::vector<ClientRequest>& requests);
  void send(const ChangeMembers& change);
  void send(const TransferLeadership& transfer);
  void send(const SampleReplica& sample);
  void send_action(std::uint64_t id, const std::string& name);

 private:
  enum class Phase : std::uint8_t { absent, starting, serving, ending };
  enum class Refresh : std::uint8_t { none, wanted, asked };

  void send_line(std::string_view line);
  void ask_status();
  void on_reply(DriverReply reply);
  void log_error(const DriverReply& reply);
  void log_further_errors();

  Owner& owner_;
  const ServerSpec& spec_;
  DriverProtocol protocol_;
  const raft::Time& now_;
  Poller& poller_;
  const unsigned bit_;
  std::unique_ptr<DriverLink> link_;

  Phase phase_ = Phase::absent;
  bool watches_status_ = false;
  Refresh refresh_ = Refresh::none;
  bool is_status_overdue_ = false;  // the last poll got no answer in time
  raft::Duration status_interval_{};
  raft::Duration awake_{};  // the sum of the pulses. The next three are on this clock
  raft::Duration status_due_at_{};
  raft::Duration started_at_{};
  std::optional<raft::Duration> status_asked_at_;
  std::string status_error_;  // of the last reply
  std::string sample_error_;  // the same
  std::size_t errors_ = 0;    // in this second
};

}  // namespace node
