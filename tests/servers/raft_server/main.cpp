// SPDX-License-Identifier: Apache-2.0
// squall's own Raft as an ordinary server. raft_server.yaml shows how it is started.
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <span>
#include <system_error>

#include <arpa/inet.h>
#include <sys/random.h>

#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"
#include "tests/servers/raft_server/service.h"

namespace {

constexpr const char* kUsage = "usage: raft_server found|join NAME ADDRESS STATE SETTINGS.json...";

// Each start needs its own, because the ids of reads come from it.
std::uint64_t random_seed() {
  std::uint64_t seed = 0;
  if (::getrandom(&seed, sizeof seed, 0) < 0)
    throw std::system_error(errno, std::generic_category(), "getrandom");
  return seed;
}

squall::Result<raft_server::Deployment> read_deployment(std::span<const std::string> words) {
  if (words.size() < 5 || (words[0] != "found" && words[0] != "join")) return squall::Error{kUsage};
  const auto self = node::node_from_name(words[1]);
  if (!self || *self == raft::NodeId{}) return squall::Error{"a name is n1, n2, ...: " + words[1]};
  in_addr address{};
  if (::inet_pton(AF_INET, words[2].c_str(), &address) != 1)
    return squall::Error{"not an address: " + words[2]};

  node::ServerSettings settings;
  settings.raft = raft::default_profile({.self = *self});
  settings.seed = random_seed();
  // Clients ask for the status, so the server need not wake up to report its progress.
  settings.status_interval = std::chrono::hours(24);
  for (const std::string& path : words.subspan(4)) {
    std::ifstream file(path);
    if (!file) return squall::Error{"cannot read " + path};
    auto read =
        node::read_settings(std::string(std::istreambuf_iterator<char>(file), {}), settings);
    if (!read) return squall::Error{path + ": " + read.error()};
    settings = *std::move(read);
  }
  return raft_server::Deployment{settings, ntohl(address.s_addr), words[3], words[0] == "join"};
}

}  // namespace

int main(int argc, char** argv) {
  try {
    const auto deployment = read_deployment(std::vector<std::string>(argv + 1, argv + argc));
    if (!deployment) {
      std::fprintf(stderr, "%s\n", deployment.error().c_str());
      return node::kBadArguments;
    }
    raft_server::serve(*deployment);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "fatal: %s\n", error.what());
    const auto exit_code = node::exit_code_after(error);
    if (!exit_code) std::abort();
    return *exit_code;
  }
  return node::kStopped;
}
