// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/drivers/driver_link.h"

#include "proxy/edge/arguments.h"

namespace node {
namespace {

class DriverProcess final : public DriverLink {
 public:
  DriverProcess(const WatchedProcess::Plan& plan, Poller& poller, unsigned bit)
      : process_(plan, poller, bit) {}

  void send(std::string_view lines) override { process_.program().send(lines); }
  WatchedProcess::News read() override { return process_.read(); }
  std::optional<std::string> end() override {
    return process_.program().end().transform([](const auto& end) { return end.text(); });
  }
  std::string last_lines() const override { return process_.tail().last_lines(); }

 private:
  WatchedProcess process_;
};

}  // namespace

std::unique_ptr<DriverLink> start_driver_process(WatchedProcess::Plan plan, Poller& poller,
                                                 unsigned bit) {
  plan.command = proxy::split_long_arguments(plan.command);  // squall-client gets a schema
  return std::make_unique<DriverProcess>(plan, poller, bit);
}

}  // namespace node
