// SPDX-License-Identifier: Apache-2.0
// The date of a simulation, where it depends on the real world: `start_date: now`, and servers
// whose certificates are not valid in the default year.
#include <algorithm>
#include <array>
#include <chrono>
#include <fstream>

#include <fmt/format.h>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/scenario/kinds/advice.h"
#include "orchestrator/scenario/start_date.h"
#include "proxy/wire/strings.h"

namespace engine {
namespace {

// Forked workers inherit it.
const std::chrono::system_clock::time_point kCommandStart = std::chrono::system_clock::now();

// In the words of Go, OpenSSL, GnuTLS, the JVM, Erlang and rustls.
bool complains_about_certificate(std::string line) {
  constexpr std::array kComplaints{"yet",   "expire", "not valid", "invalid", "bad",
                                   "verif", "failed", "notbefore", "unknown", "not activated"};
  line = squall::lower_case(line);
  return (line.contains("certificate") || line.contains("x509") || line.contains("certpath")) &&
         std::ranges::any_of(kComplaints, [&line](const char* one) { return line.contains(one); });
}

}  // namespace

std::optional<std::string> date_for_now(const scenario::Scenario& scenario) {
  if (scenario::start_date_of(scenario) != scenario::kStartNow) return std::nullopt;
  return scenario::date_text(
      std::chrono::ceil<std::chrono::seconds>(kCommandStart.time_since_epoch()));
}

std::string certificate_hint(const scenario::Scenario& scenario,
                             const std::filesystem::path& folder) {
  if (folder.empty()) return {};
  for (raft::NodeId node{1}; node.value <= scenario.cluster.nodes; ++node) {
    std::ifstream output(evidence::RunFolder{folder}.node_output(node));
    for (std::string line; std::getline(output, line);) {
      if (!complains_about_certificate(line)) continue;
      return fmt::format(
          "{} complains about a certificate, and the simulated clocks start at {}. If it is not "
          "valid then, add {} or another date to the kind or the scenario.",
          node::node_name(node), scenario::date_text(scenario::wall_origin_of(scenario)),
          scenario::advice::todays_date().text());
    }
  }
  return {};
}

}  // namespace engine
