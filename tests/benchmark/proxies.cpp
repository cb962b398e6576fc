// SPDX-License-Identifier: Apache-2.0
#include "tests/benchmark/proxies.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <string>
#include <string_view>

#include <fmt/format.h>

#include "proxy/wire/envelope.h"
#include "tests/benchmark/delays.h"
#include "tests/benchmark/load.h"
#include "tests/benchmark/routes.h"

namespace benchmark {
namespace {

struct Row {
  Route route;
  std::string_view name;
};
constexpr Row kRows[] = {{Route::zmq_proxy, "zmq_proxy"},
                         {Route::squall_proxy, "squall-proxy"},
                         {Route::squall_proxy_rules, "100 rules"},
                         {Route::squall_proxy_busy_rules, "100 rules that apply"},
                         {Route::squall_proxy_logs, "each logged"}};

using ByRoute = std::map<Route, std::vector<double>>;

// Measures the routes in turn, so that other load on the machine affects all of them alike.
template <class Measure>
ByRoute in_turn(const ProxyOptions& options, std::initializer_list<Route> routes, Measure measure) {
  ByRoute found;
  for (unsigned pair = 0; pair < options.pairs; ++pair) {
    for (const Route route : routes)
      found[route].push_back(measure(route));
  }
  return found;
}

std::vector<double> each(const std::vector<double>& a, const std::vector<double>& b,
                         double (*combine)(double, double)) {
  std::vector<double> all;
  for (std::size_t i = 0; i < a.size(); ++i)
    all.push_back(combine(a[i], b[i]));
  return all;
}

// "378.2 = 45": thousands of messages, and megabytes, per second.
std::string rate(const std::vector<double>& per_second, std::size_t payload) {
  const double messages = median(per_second);
  const auto frame = static_cast<double>(proxy::kEnvelopeSize + payload);
  return fmt::format("{:.1f} = {:.0f}", messages / 1000, messages * frame / 1e6);
}

void compare_throughput(const ProxyOptions& options, std::size_t payload, Table& table) {
  const ByRoute found = in_turn(options,
                                {Route::zmq_proxy, Route::squall_proxy, Route::squall_proxy_rules,
                                 Route::squall_proxy_busy_rules, Route::squall_proxy_logs},
                                [&](Route route) {
                                  return messages_per_second({route, payload, options.seconds});
                                });
  for (const Row& row : kRows) {
    const std::vector<double> ratios = each(found.at(row.route), found.at(Route::zmq_proxy),
                                            [](double a, double b) { return a / b; });
    // The median of the ratios could contradict the two rates that the table prints.
    const double ratio = median(found.at(row.route)) / median(found.at(Route::zmq_proxy));
    const auto [least, most] = std::minmax_element(ratios.begin(), ratios.end());
    table.row(fmt::format("{} B: {}", payload, row.name), rate(found.at(row.route), payload),
              row.route == Route::zmq_proxy
                  ? "1"
                  : fmt::format("{:.2f} ({:.2f}-{:.2f})", ratio, *least, *most));
  }
}

// How much longer a round trip takes than the direct one measured next to it.
void compare_latency(const ProxyOptions& options, std::size_t payload, Table& table) {
  std::map<Route, std::vector<double>> p99;
  const ByRoute p50 =
      in_turn(options, {Route::direct, Route::squall_proxy, Route::zmq_proxy}, [&](Route route) {
        const RoundTrips times = round_trips({route, payload, options.seconds});
        p99[route].push_back(times.p99);
        return times.p50;
      });
  const auto added = [&](Route route) {
    const auto difference = [](double a, double b) { return a - b; };
    return fmt::format("{:.0f} / {:.0f}",
                       median(each(p50.at(route), p50.at(Route::direct), difference)),
                       median(each(p99.at(route), p99.at(Route::direct), difference)));
  };
  table.row(fmt::format("{} B: added, us", payload), added(Route::squall_proxy),
            fmt::format("zmq_proxy {}", added(Route::zmq_proxy)));
}

void measure_delays(const ProxyOptions& options, DelayLoad load, const char* name, Table& table) {
  std::vector<double> p50;
  std::vector<double> p99;
  std::size_t in_flight = 0;
  for (unsigned i = 0; i < options.pairs; ++i) {
    const Lateness late = lateness(load);
    p50.push_back(late.p50);
    p99.push_back(late.p99);
    in_flight = std::max(in_flight, late.in_flight);
  }
  table.row(name, fmt::format("{:.0f} / {:.0f}", median(p50), median(p99)),
            fmt::format("{} in flight", in_flight));
}

}  // namespace

void compare_proxies(const ProxyOptions& options, Table& table) {
  table.row("proxies, one processor", "1000 msgs/s = MB/s", "times zmq_proxy");
  for (const std::size_t payload : options.payloads) {
    fmt::print(stderr, "benchmark: proxies, {} bytes\n", payload);
    compare_throughput(options, payload, table);
    compare_latency(options, payload, table);
  }
  if (options.without_delays) return;
  measure_delays(options, DelayLoad::parked, "late at 2,000/s, us", table);
  measure_delays(options, DelayLoad::flood, "late at 100,000/s, us", table);
}

}  // namespace benchmark
