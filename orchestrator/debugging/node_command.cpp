// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/node_command.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <system_error>
#include <thread>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/packets/address_file.h"
#include "node/process/cpu_use.h"
#include "node/process/descendants.h"
#include "node/process/spawn.h"
#include "orchestrator/cluster/scheduled/scheduled_node.h"
#include "orchestrator/debugging/guardian.h"
#include "orchestrator/debugging/loopback_relay.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace debugging {
namespace {

namespace fs = std::filesystem;

// The client of a server may lie beside its program, outside the user's PATH.
std::string search_path() {
  std::string folders;
  for (const fs::path& folder : scenario::extra_program_folders())
    folders += (folders.empty() ? "" : ":") + folder.string();
  return node::search_path_with(folders);
}

std::vector<std::string> environment_on(raft::NodeId node, const std::string& address,
                                        const fs::path& folder) {
  node::Variables variables = node::exported_variables();
  std::erase_if(variables, [](const auto& one) { return node::is_proxy_variable(one.first); });
  variables["PATH"] = search_path();
  std::error_code gone;
  variables["OLDPWD"] = fs::current_path(gone);
  variables["PWD"] = folder;
  variables["SQUALL_NODE"] = node::node_name(node);
  variables["SQUALL_ADDRESS"] = address;
  std::vector<std::string> entries;
  for (const auto& [name, value] : variables)
    entries.push_back(fmt::format("{}={}", name, value));
  return entries;
}

// A path is relative to the user's folder, where their shell has completed it.
std::vector<std::string> command_of(std::vector<std::string> words) {
  const node::Variables variables = node::exported_variables();
  if (words.empty()) words = {variables.contains("SHELL") ? variables.at("SHELL") : "sh"};
  const std::string found = node::find_program(words[0], search_path(), ".");
  if (!found.empty()) words[0] = fs::absolute(found).lexically_normal();
  return words;
}

std::vector<std::uint16_t> ports_on_own_address(const cluster::Sandbox* sandbox,
                                                const std::string& address) {
  std::vector<std::uint16_t> ports;
  if (sandbox == nullptr) return ports;
  for (const node::Listener& one :
       node::read_listeners(fmt::format("/proc/{}", sandbox->first_process()))) {
    // A JVM listens on the IPv6 form of the address.
    if (one.address == address || one.address.ends_with(":" + address + "]"))
      ports.push_back(one.port);
  }
  return ports;
}

struct Launch {
  const cluster::Sandbox* sandbox;  // null if the node has no namespaces
  node::Executable program;
  std::string folder;
  bool is_shell;
  LoopbackRelay relay;
};

// The end of a node waits until all processes in its PID namespace are reaped. So the command's
// parent must not be the simulator.
[[noreturn]] void become_parent_of_command(Launch& launch) {
  if (launch.sandbox != nullptr && !launch.sandbox->enter_namespaces())
    launch.program.exit_unexecuted(" in the node's namespaces: ");
  prepare_user_program();
  // Copies of the simulator's descriptors would keep the nodes' sockets and pipes open.
  ::close_range(STDERR_FILENO + 1, ~0U, 0);
  // The command starts when the relay listens. It must never have those sockets, or it would seem
  // to wait for the server.
  std::array<int, 2> start{};
  if (::pipe2(start.data(), O_CLOEXEC) != 0) launch.program.exit_unexecuted(": ");
  const auto command = static_cast<pid_t>(::syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0));
  if (command == 0) {
    prepare_user_program();
    ::close(start[1]);
    char none = 0;
    node::read_message(start[0], &none, sizeof none);
    if (launch.is_shell) take_terminal();
    if (::chdir(launch.folder.c_str()) == 0) launch.program.exec();
  }
  if (command <= 0) launch.program.exit_unexecuted(": ");
  launch.relay.listen();
  ::close(start[1]);
  launch.relay.run_until(static_cast<int>(::syscall(SYS_pidfd_open, command, 0)));
  ::_exit(exit_code_of_status(node::await_exit(command)));
}

// A client at its prompt keeps its connection, but waits for the user.
bool waits_on_socket(pid_t process) {
  if (inspect::proc_text(process, "syscall").starts_with(fmt::format("{} 0x0 ", SYS_read)))
    return false;
  std::error_code gone;
  for (fs::directory_iterator entry(fmt::format("/proc/{}/fd", process), gone), end;
       !gone && entry != end; entry.increment(gone)) {
    const std::string number = entry->path().filename();
    if (std::stoi(number) > STDERR_FILENO &&
        inspect::proc_link(process, "fd/" + number).starts_with("socket:"))
      return true;
  }
  return false;
}

bool needs_the_cluster(pid_t parent) {
  const auto waits = [](const node::TaskStat& one) { return waits_on_socket(one.pid); };
  return std::ranges::any_of(node::descendants_of(parent), waits) &&
         !node::cpu_use_below(parent).is_runnable &&
         node::process_stat(parent).value_or(node::TaskStat{}).state != 'R';
}

// A look at the command costs milliseconds, so the steps grow while it keeps waiting. Virtual time
// is never faster than real time, in which the command measures its timeouts.
int serve_command(inspect::Inspector& inspector, raft::NodeId node, pid_t parent, bool has_server) {
  using std::chrono::milliseconds;
  constexpr milliseconds kIdle{5};
  constexpr milliseconds kMaxStep{20};
  constexpr int kWaitPerStep = 8;
  int status = 0;
  for (milliseconds waited{}; ::waitpid(parent, &status, WNOHANG) == 0;) {
    const auto began = std::chrono::steady_clock::now();
    const bool is_needed = has_server && needs_the_cluster(parent);
    const milliseconds step =
        is_needed ? std::clamp(waited / kWaitPerStep, milliseconds(1), kMaxStep) : kIdle;
    if (is_needed) inspector.let_run(node, step);
    waited = is_needed ? waited + step : milliseconds{};
    std::this_thread::sleep_until(began + step);
  }
  return exit_code_of_status(status);
}

}  // namespace

int run_on_node(cluster::SimulatedCluster& cluster, inspect::Inspector& inspector,
                raft::NodeId node, const std::vector<std::string>& words) {
  cluster::SimulatedNode& state = cluster.node_at(node);
  const auto* scheduled = dynamic_cast<const cluster::ScheduledNode*>(state.server.get());
  const cluster::Sandbox* sandbox = scheduled != nullptr ? &scheduled->sandbox() : nullptr;
  fs::path folder = inspector.folder().node_state(node);
  const node::AddressBook book = node::AddressFile(folder.parent_path()).read();
  const std::string address = book.address_of(node);
  if (inspector.is_in_process(node)) {
    state.disk.copy_to(folder);
  } else {
    fs::create_directories(folder / node::kWorkFolder);
  }
  // Without namespaces, a client would reach a server of the machine in place of the node's.
  std::optional<cluster::Sandbox> of_stopped_node;
  if (state.supervisor && sandbox == nullptr)
    sandbox = &of_stopped_node.emplace(cluster::Sandbox::Plan{.node = node, .state = folder});
  if (sandbox != nullptr) folder = fs::path(cluster::kNodesInSandbox) / node::node_name(node);
  if (!inspector.is_in_process(node)) folder /= node::kWorkFolder;
  Launch launch{sandbox, node::Executable(command_of(words), environment_on(node, address, folder)),
                folder, words.empty(),
                LoopbackRelay(book.of(node).ip, ports_on_own_address(sandbox, address))};
  const auto parent = static_cast<pid_t>(::syscall(SYS_clone, SIGCHLD, 0, 0, 0, 0));
  if (parent < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (parent == 0) become_parent_of_command(launch);
  return serve_command(inspector, node, parent, scheduled != nullptr);
}

}  // namespace debugging
