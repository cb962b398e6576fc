// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/scheduled/scheduled_site.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include <fmt/format.h>

#include "node/hosts/server/lifecycle/moved_paths.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/serial/packet_backlog.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/wire/strings.h"

namespace cluster {
namespace {

class ScheduledChild final : public node::Child {
 public:
  ScheduledChild(supervisor::SerialSupervisor& supervisor, int program, std::string name)
      : supervisor_(supervisor), program_(program), name_(std::move(name)) {}
  ScheduledChild(const ScheduledChild&) = delete;

  ~ScheduledChild() override {
    try {
      if (!is_collected_) collect();
    } catch (const evidence::HarnessError&) {  // it then ends with the sandbox
    }
  }

  void terminate() override { supervisor_.signal(program_, SIGTERM); }
  void quit() override { supervisor_.signal(program_, SIGQUIT); }
  void kill() override { supervisor_.signal(program_, SIGKILL); }
  void signal(int number) override { supervisor_.signal(program_, number); }
  void resume() override { supervisor_.pause(program_, false); }

  bool pause() override {
    supervisor_.pause(program_, true);
    return true;
  }

  std::vector<pid_t> processes() const override {
    std::vector<pid_t> found;
    for (const supervisor::SerialSupervisor::LiveProcess& process : supervisor_.processes()) {
      if (process.program == program_) found.push_back(process.pid);
    }
    return found;
  }

  End collect() override {
    is_collected_ = true;
    const auto [status, left_descendants, costs] = supervisor_.collect(program_);
    proxy::diagnostics::info(fmt::format("{:?} has ended after {}", name_, costs));
    return {status, left_descendants};
  }

 private:
  supervisor::SerialSupervisor& supervisor_;
  const int program_;
  const std::string name_;
  bool is_collected_ = false;
};

class SandboxSockets final : public node::client::Sockets {
 public:
  SandboxSockets(const Sandbox& sandbox, supervisor::SerialSupervisor& supervisor,
                 node::Site::Watch watch)
      : sandbox_(sandbox), supervisor_(supervisor), watch_(std::move(watch)) {}

  // Each batch takes a process. Most clients keep a few connections, and some open one for each
  // request.
  proxy::Descriptor open() override try {
    constexpr std::size_t kMaxBatch = 32;
    if (spare_.empty()) {
      spare_ = sandbox_.tcp_sockets(batch_);
      batch_ = std::min(2 * batch_, kMaxBatch);
    }
    proxy::Descriptor socket = std::move(spare_.back());
    spare_.pop_back();
    return socket;
  } catch (const std::runtime_error& error) {
    throw Broken(error.what());
  }

  int connect(int socket, const sockaddr_in& peer) override try {
    const int error = supervisor_.connect(socket, peer);
    watch_(socket);
    return error;
  } catch (const std::runtime_error& error) {
    throw Broken(error.what());
  }

  int listen(int socket) override {
    const int error = supervisor::SerialSupervisor::listen(socket);
    watch_(socket);
    return error;
  }

  proxy::Descriptor accept(int listener) override {
    proxy::Descriptor caller = Sockets::accept(listener);
    if (caller.get() >= 0) watch_(caller.get());
    return caller;
  }

 private:
  const Sandbox& sandbox_;
  supervisor::SerialSupervisor& supervisor_;
  const node::Site::Watch watch_;
  std::vector<proxy::Descriptor> spare_;
  std::size_t batch_ = 4;
};

}  // namespace

ScheduledSite::ScheduledSite(supervisor::SerialSupervisor& supervisor, ForkServers& fork_servers,
                             const Sandbox::Plan& plan, const std::filesystem::path& output)
    : supervisor_(supervisor),
      fork_servers_(fork_servers),
      nodes_folder_(plan.state.parent_path()),
      output_(output),
      sandbox_(plan) {}

std::unique_ptr<node::Child> ScheduledSite::start(const node::ChildPlan& plan) {
  node::ChildPlan inside = plan;
  inside.folder = as_seen(plan.folder);
  for (std::string& word : inside.command)
    word = as_seen(word);
  for (auto& [name, value] : inside.environment)
    value = as_seen(value);
  const auto spawn = [&](const supervisor::SerialSupervisor::Enter& enter) {
    return sandbox_.spawn(inside, enter);
  };
  const std::optional<pid_t> forked = fork_preloaded(plan, inside);
  const int program =
      forked ? supervisor_.adopt(*forked, plan.output) : supervisor_.start(spawn, plan.output);
  return std::make_unique<ScheduledChild>(supervisor_, program, plan.command.at(0));
}

std::optional<pid_t> ScheduledSite::fork_preloaded(const node::ChildPlan& plan,
                                                   const node::ChildPlan& inside) {
  const auto option = std::ranges::find(plan.command, kPreloadOption);
  if (plan.command.end() - option < 2) return std::nullopt;
  const std::string& script = option[1];
  // A wrapper must run in the node, and a script in a node's folder may change with each start.
  const bool is_plain = std::all_of(plan.command.begin() + 1, option,
                                    [](const std::string& word) { return word.starts_with('-'); });
  std::optional<pid_t> child;
  if (is_plain && !plan.user && script.starts_with('/') && !script.starts_with(nodes_folder_)) {
    const ForkServer::Words command(plan.command.begin(), option + 2);
    // The server runs outside the sandbox, where the files of a kept run have their real paths.
    node::ChildPlan outside = inside;
    if (const auto path = plan.environment.find("PYTHONPATH"); path != plan.environment.end())
      outside.environment[path->first] = path->second;
    evidence::or_harness_error([&] {
      const ForkServer& server = fork_servers_.try_emplace(command, command, outside).first->second;
      child = server.spawn(inside, sandbox_, supervisor_.filter());
    });
  }
  if (!child) proxy::diagnostics::info(fmt::format("{:?} cannot be preloaded", script));
  return child;
}

void ScheduledSite::kill_programs() {
  supervisor_.kill_all();
  supervisor::await_packet_backlog();
}

std::string ScheduledSite::as_seen(std::string text) const {
  text = squall::replaced(std::move(text), nodes_folder_, kNodesInSandbox);
  return node::with_seen_paths(text, node::moved_paths());
}

void ScheduledSite::print(std::string_view bytes) {
  if (!bytes.empty()) evidence::or_harness_error([&] { output_.append(bytes); });
}

void ScheduledSite::sync(const std::filesystem::path& /*folder*/) {
  supervisor_.disk().undo().all_synced();
}

proxy::Descriptor ScheduledSite::enter_network(raft::NodeId /*self*/,
                                               const node::NetworkPlan& /*plan*/) {
  return sandbox_.packet_socket();
}

std::string ScheduledSite::enter_names(const node::HostNames& /*names*/,
                                       const node::AddressBook& /*book*/,
                                       const std::filesystem::path& /*file*/) {
  return sandbox_.why_no_host_names();
}

std::unique_ptr<node::client::Sockets> ScheduledSite::client_sockets(const Watch& watch) {
  return std::make_unique<SandboxSockets>(sandbox_, supervisor_, watch);
}

std::vector<node::Listener> ScheduledSite::listeners() const {
  const std::uint64_t now = supervisor_.listener_changes();
  if (std::exchange(listener_changes_, now) == now) return listeners_;
  listeners_.clear();
  if (const std::optional<std::vector<sockaddr_in6>> known = supervisor_.listeners()) {
    for (const sockaddr_in6& address : *known)
      listeners_.push_back(node::listener_at(address));
  } else {
    // This takes milliseconds, since the kernel visits its whole table of connections.
    listeners_ = node::read_listeners("/proc/" + std::to_string(sandbox_.first_process()));
  }
  return listeners_;
}

}  // namespace cluster
