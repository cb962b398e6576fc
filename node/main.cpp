// SPDX-License-Identifier: Apache-2.0
// squall-node: one server of the cluster.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "node/hosts/kill_order.h"
#include "node/hosts/server/lifecycle/shared_memory.h"
#include "node/loop.h"
#include "node/process/debugging.h"
#include "node/server/exit_codes.h"
#include "node/server/settings_text.h"
#include "proxy/edge/arguments.h"
#include "proxy/edge/descriptor.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/edge/exhaustion.h"

namespace {

auto store_way_in(node::WayIn& way) {
  return [&way](const std::string& name) -> squall::Result<void> {
    const node::WayIn* found = node::find_way_in(name);
    if (found == nullptr) return squall::Error{"no kind speaks '" + name + "'"};
    way = *found;
    return {};
  };
}

auto store_flag(bool& flag) {
  return [&flag](const std::string&) -> squall::Result<void> {
    flag = true;
    return {};
  };
}

auto store_names(node::Inherits& names) {
  return [&names](const std::string& text) -> squall::Result<void> {
    std::istringstream parts(text);
    for (std::string name; std::getline(parts, name, ',');)
      names.push_back(name);
    return {};
  };
}

// The host of a server does it later, once its namespaces give it the right to.
void isolate_program(const node::LoopSettings& settings) {
  if (!settings.kind.speaks.is_program()) return;
  std::vector<std::string> needed = settings.kind.words;
  needed.push_back(settings.log_path.substr(0, settings.log_path.rfind('/')));
  node::enter_own_shared_memory(std::move(needed));
}

proxy::Descriptor kill_order_signal() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, node::kKillOrderSignal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  return {::signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC), "signalfd"};
}

std::vector<proxy::Option> options_for(node::LoopSettings& settings, std::string& settings_json) {
  node::ServerSettings& server = settings.server;
  const auto store_node = [&server](const std::string& name) -> squall::Result<void> {
    const auto self = node::host_from_name(name);
    if (!self) return squall::Error{"'" + name + "' is not a node; use n1, n2, ..."};
    server.raft.self = *self;
    return {};
  };
  return {
      {"--node", "name of this node: n1, n2, ...", store_node},
      {"--incarnation", "counts the starts of this node, from 1",
       proxy::store_number(server.incarnation, 1)},
      {"--network", "ZeroMQ endpoint of the proxy", proxy::store_text(settings.network_endpoint)},
      {"--control", "ZeroMQ endpoint of the orchestrator",
       proxy::store_text(settings.control_endpoint)},
      {"--state", "folder for the persistent state", proxy::store_text(settings.state_folder)},
      {"--log", "evidence file; the node appends to it", proxy::store_text(settings.log_path)},
      {"--log-level", proxy::diagnostics::kLevelHelp, proxy::diagnostics::set_level,
       proxy::Option::Kind::optional},
      {"--seed", "seed for all random choices of this node", proxy::store_number(server.seed)},
      {"--cluster", "number of the cluster; the node refuses a state of another cluster",
       proxy::store_number(server.cluster)},
      {"--settings", "server settings as a JSON object; must list the first voters",
       proxy::store_text(settings_json)},
      {"--speaks", "host a kind of this way in; its library, command or spec follows '--'",
       store_way_in(settings.kind.speaks), proxy::Option::Kind::optional},
      {"--nodes", "with --speaks: the size of the cluster",
       proxy::store_number(settings.kind.nodes), proxy::Option::Kind::optional},
      {"--names-from", "with --speaks: the number in the program's name for the first node",
       proxy::store_number(settings.kind.names_from, 0, 1), proxy::Option::Kind::optional},
      {"--inherits", "with --speaks: the only variables that programs inherit, with commas",
       store_names(settings.kind.inherits), proxy::Option::Kind::optional},
      {"--plain", "with --speaks: leave the settings out of the program's init",
       store_flag(settings.kind.plain), proxy::Option::Kind::flag},
      {"--texts", "after --speaks: the program takes texts as keys and values",
       store_flag(settings.kind.speaks.has_texts), proxy::Option::Kind::flag},
      {"--hears-losses", "with --speaks: tell the program of its lost requests",
       store_flag(settings.kind.hears_losses), proxy::Option::Kind::flag}};
}

}  // namespace

int main(int argc, char** argv) {
  proxy::diagnostics::begin("squall-node");
  proxy::exit_when_exhausted(node::kCannotRun);

  node::LoopSettings settings;
  node::ServerSettings& server = settings.server;
  std::string settings_json;
  const std::vector<proxy::Option> options = options_for(settings, settings_json);
  char** const dashes = std::find(argv + 1, argv + argc, std::string_view("--"));
  if (dashes != argv + argc) {
    settings.kind.words = proxy::joined_arguments({dashes + 1, argv + argc});
    node::set_orchestrator(::getppid());
  }
  const std::vector<std::string> arguments(argv + 1, dashes);
  if (arguments == std::vector<std::string>{"--help"}) {
    const std::string text = proxy::usage(
        "squall-node", "Runs one node of a Raft cluster that serves a replicated key-value store.",
        options);
    std::fputs(text.c_str(), stdout);
    return node::kStopped;
  }
  if (const squall::Result<void> read = proxy::read_arguments(arguments, options); !read) {
    proxy::diagnostics::fatal(read.error());
    return node::kBadArguments;
  }
  // A server's spec has its variables and headers, and any user can read a command line.
  if (settings.kind.speaks.is_binary()) proxy::erase_arguments({dashes, argv + argc});
  auto read = node::read_settings(settings_json, server);
  if (!read) {
    proxy::diagnostics::fatal("--settings: " + read.error());
    return node::kBadArguments;
  }
  server = *std::move(read);
  settings.kind.folder = settings.state_folder + '/' + std::string(node::kWorkFolder);
  server.pid = ::getpid();

  const proxy::Descriptor termination = proxy::termination_signals();
  settings.stop_fd = termination.get();
  const proxy::Descriptor kill_order = kill_order_signal();
  settings.kill_order_fd = kill_order.get();
  settings.warn = proxy::diagnostics::warn;
  try {
    proxy::diagnostics::info(fmt::format(
        "incarnation {} starts from {:?} and speaks {} {:?}", server.incarnation,
        settings.state_folder, settings.kind.speaks.name, fmt::join(settings.kind.words, " ")));
    isolate_program(settings);
    node::run_loop(settings);
  } catch (const std::exception& error) {
    proxy::diagnostics::fatal(std::string(error.what()));
    const auto exit_code = node::exit_code_after(error);
    if (!exit_code) std::abort();
    return *exit_code;
  }
  return node::kStopped;
}
