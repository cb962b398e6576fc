// SPDX-License-Identifier: Apache-2.0
// This process may have threads, so its children must not allocate before their exec.
#include "orchestrator/cluster/scheduled/sandbox.h"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/hosts/program/other_user.h"
#include "node/hosts/server/lifecycle/moved_paths.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/packets/address_file.h"
#include "node/hosts/server/packets/host_names.h"
#include "node/hosts/server/packets/network_namespace.h"
#include "node/process/spawn.h"
#include "node/protocol/protocol.h"
#include "node/protocol/way_in.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/supervisor/supervisor.h"

namespace cluster {
namespace {

// Each machine has this folder, and a node needs one of its own anyway.
constexpr const char* kSharedMemory = "/dev/shm";
constexpr const char* kTemporaryFolder = "/dev/shm/tmp";
constexpr std::array kOwnFolders{kTemporaryFolder, "/dev/shm/squall", kNodesInSandbox};

struct SandboxReport {
  node::NamespaceSetup::Result network{};
  const char* failed = nullptr;  // the step
  int error = 0;
  bool has_host_names = false;
  int timestamps = -1;
};

struct SandboxPaths {
  std::string nodes;
  node::NameFiles names;
  std::string name;
  std::string last_pid;
  node::MovedRoot root;
};

node::MovedRoot root_for(const Sandbox::Plan& plan) {
  const std::filesystem::path work =
      node::home_of_private_dirs(plan.node, plan.state / node::kWorkFolder);
  node::PrivateDirs own = plan.private_dirs;
  for (std::string& path : own.visible)
    path = node::with_seen_paths(path, node::moved_paths());
  evidence::or_harness_error([&] { own.create(work); });
  node::MovedRoot root(own.moves(work, node::moved_paths()), "/dev/shm/squall/root");
  root.read_through(
      work, std::filesystem::path(kNodesInSandbox) / plan.state.filename() / work.filename());
  return root;
}

// A server may find its old PID in a file, and check that nobody has it.
std::string last_pid_before(std::uint32_t incarnation) {
  constexpr std::uint32_t kPidsPerStart = 1000;
  constexpr std::uint32_t kStartsPerRound = 30;  // below the smallest default of pid_max
  return std::to_string(1 + (incarnation - 1) % kStartsPerRound * kPidsPerStart);
}

// This process has the sockets of all clients, so the first call raises its limit.
const rlimit& users_limit_of_files() {
  static const rlimit kOfUser = [] {
    constexpr rlim_t kEnough = 1 << 16;
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    const rlimit raised{std::max(limit.rlim_cur, std::min(kEnough, limit.rlim_max)),
                        limit.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &raised);
    return limit;
  }();
  return kOfUser;
}

pid_t clone_process(int flags) {
  return static_cast<pid_t>(::syscall(SYS_clone, flags | SIGCHLD, 0, 0, 0, 0));
}

bool keep_mounts_below(const char* path) {
  return ::mount(nullptr, path, nullptr, MS_REC | MS_SLAVE, nullptr) == 0;
}

// A container's /proc/sys is read-only, so this must precede the settings of the network. Returns
// the step that has failed, or null.
const char* mount_own_proc() {
  // The root of a chroot is no mount point.
  if (!keep_mounts_below("/") && !(keep_mounts_below("/dev") && keep_mounts_below("/proc")))
    return "detach a node's mounts from those of the machine";
  if (::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) != 0)
    return "mount a node's /proc";
  return nullptr;
}

// Returns the step that has failed, or null.
const char* mount_folders(const SandboxPaths& paths, SandboxReport& report) {
  // In a chroot, a mount on /etc/hosts would leave the namespace.
  report.has_host_names =
      keep_mounts_below("/") && !paths.names.hosts.empty() && node::show_host_names(paths.names);
  // The next mount may hide the folder.
  if (::chdir(paths.nodes.c_str()) != 0) return "enter the folder of the nodes";
  if (::mount("tmpfs", kSharedMemory, "tmpfs", MS_NOSUID, nullptr) != 0) return "mount /dev/shm";
  ::umask(0);
  for (const char* folder : kOwnFolders)
    ::mkdir(folder, ACCESSPERMS);
  if (::mount(".", kNodesInSandbox, nullptr, MS_BIND, nullptr) != 0)
    return "mount the folder of the nodes";
  if (!paths.root.enter()) return "mount the private folders, or the files of a kept run";
  // Without this file, each start has the same PIDs, as in a container.
  const int pids = ::open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC);
  [[maybe_unused]] const ssize_t written =
      ::write(pids, paths.last_pid.data(), paths.last_pid.size());
  ::close(pids);
  return ::sethostname(paths.name.data(), paths.name.size()) == 0 ? nullptr : "set the host name";
}

[[noreturn]] void become_init_process(const node::NamespaceSetup& setup, raft::NodeId address,
                                      const SandboxPaths& paths, int report_to) {
  node::reset_signals(node::SignalMask::full);
  ::signal(SIGCHLD, SIG_IGN);  // the kernel then reaps the orphans
  ::setpgid(0, 0);
  ::dup2(report_to, STDIN_FILENO);
  ::close_range(STDIN_FILENO + 1, ~0U, 0);
  SandboxReport report{.failed = mount_own_proc()};
  if (report.failed == nullptr) {
    report.network = setup.finish(address, node::KernelTimers::stopped);
    report.timestamps = ::open("/proc/sys/net/ipv4/tcp_timestamps", O_WRONLY | O_CLOEXEC);
  }
  if (report.network.failed == node::NamespaceSetup::Result::Step::done)
    report.failed = mount_folders(paths, report);
  report.error = errno;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  // The write fails if the parent has ended before that.
  if (::write(STDIN_FILENO, &report, sizeof report) < 0) ::_exit(1);
  for (;;)
    ::syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0);  // libc would mark squall's thread
}

struct SpawnPlan {
  node::ChildPlan child;
  node::Executable program;
  std::optional<node::UserChange> user;
  supervisor::SerialSupervisor::Enter enter;
};

[[noreturn]] void become_scheduled_program(const SpawnPlan& plan) {
  const node::Executable& program = plan.program;
  node::Stdio{plan.child.input, plan.child.output, plan.child.errors}.install();
  if (!prepare_deterministic_exec()) program.exit_unexecuted(" at fixed addresses: ");
  if (::chdir(plan.child.folder.c_str()) != 0) program.exit_unexecuted(" in its folder: ");
  if (plan.user && !plan.user->enter()) program.exit_unexecuted(" as another user: ");
  if (!plan.enter()) program.exit_unexecuted(" under the scheduler: ");
  program.exec();
  program.exit_unexecuted(": ");
}

// sandbox_lacks() has found the permissions, so another cause is likely.
[[noreturn]] void refuse_sandbox(std::string_view step, int error) {
  throw evidence::HarnessError(fmt::format("cannot {} for a simulated node ({})", step,
                                           std::generic_category().message(error)));
}

int sandbox_namespaces(const node::NamespaceSetup& setup) {
  return CLONE_NEWNET | CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUTS | CLONE_NEWIPC |
         (setup.needs_user() ? CLONE_NEWUSER : 0);
}

node::MissingRequirements probe_mounts() {
  node::Pipe reports;
  const pid_t child = clone_process(sandbox_namespaces(node::NamespaceSetup()) & ~CLONE_NEWNET);
  SandboxReport report{.failed = "make a node's mount namespace", .error = errno};
  if (child == 0) {
    report.failed = mount_own_proc();
    if (report.failed == nullptr && ::sethostname("n1", 2) != 0) report.failed = "name a node";
    if (report.failed == nullptr && (::chroot("/") != 0 || ::chdir("/") != 0))
      report.failed = "enter a node's root";
    report.error = errno;
    ::_exit(::write(reports.writer.get(), &report, sizeof report) < 0 ? 1 : 0);
  }
  reports.writer = proxy::Descriptor();
  if (child > 0) {
    node::read_message(reports.reader.get(), &report, sizeof report);
    node::await_exit(child);
  }
  if (report.failed == nullptr) return {};
  return {node::lack_of(
      report.error == ENOSPC ? node::Facility::spare_namespaces : node::Facility::mounts,
      report.failed, report.error)};
}

// With these arguments, a kernel that receives the call answers with another error.
void add_filtered_syscalls(node::MissingRequirements& lacks) {
  constexpr std::pair<const char*, long> kNeeded[] = {{"setns", SYS_setns},
                                                      {"close_range", SYS_close_range},
                                                      {"pidfd_send_signal", SYS_pidfd_send_signal},
                                                      {"ptrace", SYS_ptrace}};
  for (const auto& [name, number] : kNeeded) {
    const int error = ::syscall(number, -1, 0, 0, 0) < 0 ? errno : 0;
    // An old kernel lacks them too, and has its own remedy.
    if (error == EPERM || (error == ENOSYS && supervisor::supervisor_lacks().empty()))
      lacks.push_back(
          node::lack_of(node::Facility::filtered_syscalls, fmt::format("call {}", name), error));
  }
}

node::MissingRequirements probe_sandbox() {
  constexpr unsigned long kQuery = 0xffff'ffff;
  node::MissingRequirements lacks = probe_mounts();
  const int own = ::personality(kQuery);
  if (::personality(ADDR_NO_RANDOMIZE) < 0)
    lacks.push_back(node::lack_of(node::Facility::filtered_syscalls, "turn ASLR off", errno));
  ::personality(static_cast<unsigned>(own));
  add_filtered_syscalls(lacks);
  return lacks;
}

}  // namespace

std::vector<std::string> deterministic_environment(const node::ChildPlan& child) {
  node::Variables stated = child.environment;
  stated.try_emplace("TMPDIR", kTemporaryFolder);
  return node::environment_of(std::move(stated),
                              node::inherited_from(node::exported_variables(), child.inherits),
                              child.home());
}

bool prepare_deterministic_exec() noexcept {
  ::setpgid(0, 0);
  node::reset_signals(node::SignalMask::empty);
  // The limit of a trial's CPU time would end a server by a signal.
  if (rlimit limit{}; ::getrlimit(RLIMIT_CPU, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_CPU, &limit);
  }
  // It sizes the stacks of threads, and so moves all later mappings. CI runners raise it.
  if (rlimit limit{}; ::getrlimit(RLIMIT_STACK, &limit) == 0) {
    constexpr rlim_t kUsualStackSize = 8 << 20;
    limit.rlim_cur = std::min(kUsualStackSize, limit.rlim_max);
    ::setrlimit(RLIMIT_STACK, &limit);
  }
  ::setrlimit(RLIMIT_NOFILE, &users_limit_of_files());
  ::umask(S_IWGRP | S_IWOTH);
  return ::personality(ADDR_NO_RANDOMIZE) >= 0;
}

const node::MissingRequirements& sandbox_lacks() {
  static const node::MissingRequirements kLacks = probe_sandbox();
  return kLacks;
}

Sandbox::Sandbox(const Plan& plan) {
  users_limit_of_files();
  const node::AddressBook book = node::AddressFile(plan.state.parent_path()).read();
  const node::NamespaceSetup setup({book, plan.layout.loopback_ports(plan.node, plan.nodes)});
  SandboxPaths paths{plan.state.parent_path(),
                     {},
                     plan.layout.host_of(plan.node),
                     last_pid_before(plan.incarnation),
                     root_for(plan)};
  if (plan.has_network) {
    ip_ = book.of(plan.node).ip;
    paths.names = node::write_host_names({plan.node, plan.nodes, plan.layout, plan.aliases}, book,
                                         plan.state / "hosts");
  }
  namespaces_ = sandbox_namespaces(setup);
  ::signal(SIGCHLD, SIG_DFL);  // if it is ignored, children leave no exit status
  node::Pipe reports;
  const BlockedSignals blocked;
  const auto become_init = [&, report_to = reports.writer.get()] {
    become_init_process(setup, plan.has_network ? plan.node : raft::NodeId{}, paths, report_to);
  };
  first_ = processes_.emplace_back(LightProcess::Memory::shared, become_init).start(namespaces_);
  if (first_ < 0) refuse_sandbox("make namespaces", errno);
  reports.writer = proxy::Descriptor();
  try {
    pidfd_ =
        proxy::Descriptor(static_cast<int>(::syscall(SYS_pidfd_open, first_, 0)), "pidfd_open");
    SandboxReport report;
    if (!node::read_message(reports.reader.get(), &report, sizeof report))
      refuse_sandbox("keep the first process", ESRCH);
    if (report.failed != nullptr) refuse_sandbox(report.failed, report.error);
    if (const node::MissingRequirements lacks = report.network.lacks(); !lacks.empty())
      throw evidence::HarnessError(node::explain_lacks(lacks));
    socket_ = report.network.socket;
    timestamps_ = report.timestamps;
    const std::string root = fmt::format("/proc/{}/root", first_);
    root_ = proxy::Descriptor(::open(root.c_str(), O_PATH | O_CLOEXEC), root);
    if (!report.has_host_names)
      why_no_host_names_ = "squall cannot mount a file on /etc/hosts here";
  } catch (...) {
    end();
    throw;
  }
}

Sandbox::~Sandbox() {
  end();
}

void Sandbox::end() {
  ::kill(first_, SIGKILL);
  node::await_exit(first_);
}

// A process cannot change its own PID namespace. So a first child enters the others, and makes a
// sibling.
pid_t Sandbox::spawn(const node::ChildPlan& plan,
                     const supervisor::SerialSupervisor::Enter& enter) const {
  const std::shared_ptr<const SpawnPlan> spawned(
      new SpawnPlan{plan, node::Executable(plan.command, deterministic_environment(plan)),
                    std::optional<node::UserChange>(plan.user), enter});
  // The kernel marks the memory of a process that changes its user.
  const auto memory = plan.user ? LightProcess::Memory::copied : LightProcess::Memory::shared;
  LightProcess& program =
      processes_.emplace_back(memory, [spawned] { become_scheduled_program(*spawned); });
  node::Pipe reports;
  LightProcess helper(memory, [&, report_to = reports.writer.get()] {
    pid_t pid = enter_namespaces() ? program.start(CLONE_PARENT) : -1;
    if (pid < 0) pid = -errno;
    ::_exit(::write(report_to, &pid, sizeof pid) < 0 ? 1 : 0);
  });
  const BlockedSignals blocked;
  const pid_t helper_pid = helper.start(0);
  if (helper_pid < 0) refuse_sandbox("start a process", errno);
  reports.writer = proxy::Descriptor();
  pid_t pid = -ESRCH;
  node::read_message(reports.reader.get(), &pid, sizeof pid);
  node::await_exit(helper_pid);
  // The program closes this pipe just before its exec.
  char end = 0;
  node::read_message(reports.reader.get(), &end, sizeof end);
  if (pid < 0) refuse_sandbox("enter the namespaces", -pid);
  return pid;
}

// setns() leaves a chroot, so the process then takes the root of the first one.
bool Sandbox::enter_namespaces() const noexcept {
  return ::setns(pidfd_.get(), namespaces_) == 0 && ::fchdir(root_.get()) == 0 &&
         ::chroot(".") == 0;
}

// No setting prolongs TIME_WAIT. The other timers are stopped, or longer.
bool Sandbox::has_outlived_timers() const {
  constexpr std::chrono::seconds kTimeWait{60};
  return ip_ != 0 && std::chrono::steady_clock::now() - made_at_ >= kTimeWait;
}

// A process cannot return from another user namespace. So a child makes the sockets, in the table
// of descriptors that it shares with this process.
std::vector<proxy::Descriptor> Sandbox::tcp_sockets(std::size_t count) const {
  const node::Pipe reports;
  std::vector<int> made(count);
  const std::size_t bytes = count * sizeof(int);
  LightProcess helper(LightProcess::Memory::shared, [&] {
    const bool is_inside = ::setns(pidfd_.get(), namespaces_ & (CLONE_NEWNET | CLONE_NEWUSER)) == 0;
    for (int& fd : made) {
      fd = is_inside ? ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0) : -1;
      if (fd < 0) fd = -errno;
    }
    ::_exit(::write(reports.writer.get(), made.data(), bytes) < 0 ? 1 : 0);
  });
  const BlockedSignals blocked;
  const pid_t helper_pid = helper.start(CLONE_FILES | CLONE_VFORK);
  if (helper_pid < 0) refuse_sandbox("start a process", errno);
  if (node::await_exit(helper_pid) != 0) refuse_sandbox("make a socket", ESRCH);
  node::read_message(reports.reader.get(), made.data(), bytes);
  std::vector<proxy::Descriptor> sockets;
  for (const int fd : made)
    if (fd >= 0) sockets.emplace_back(fd, "socket");
  if (sockets.empty()) refuse_sandbox("make a socket", -made.front());
  return sockets;
}

proxy::Descriptor Sandbox::packet_socket() const {
  return fetch(socket_, "packet socket");
}

proxy::Descriptor Sandbox::timestamps_setting() const {
  return timestamps_ < 0 ? proxy::Descriptor() : fetch(timestamps_, "tcp_timestamps");
}

proxy::Descriptor Sandbox::fetch(int fd, const char* name) const {
  return {static_cast<int>(::syscall(SYS_pidfd_getfd, pidfd_.get(), fd, 0)), name};
}

}  // namespace cluster
