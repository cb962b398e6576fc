// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/process_tree.h"

#include <array>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <map>
#include <optional>
#include <string_view>

#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace cluster {
namespace {

// A process in an uninterruptible wait ends only after that wait, which may take for ever.
constexpr int kKeeperPatienceMs = 1000;

struct ListedProcess {
  pid_t pid = 0;
  pid_t parent = 0;
  char state = 0;  // as in proc_pid_stat(5)
};

// Nothing if the folder is no process's, or if the process is gone.
std::optional<ListedProcess> read_process(const std::filesystem::path& folder) {
  ListedProcess process;
  const std::string name = folder.filename();
  std::from_chars(name.data(), name.data() + name.size(), process.pid);
  const int file = process.pid > 0 ? ::open((folder / "stat").c_str(), O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return std::nullopt;
  std::array<char, 256> bytes{};
  const ssize_t size = ::read(file, bytes.data(), bytes.size());
  ::close(file);
  // "PID (NAME) S PARENT ..."
  const std::string_view stat(bytes.data(), size > 0 ? static_cast<std::size_t>(size) : 0);
  const std::size_t name_end = stat.rfind(')');
  if (name_end == std::string_view::npos || name_end + 4 >= stat.size()) return std::nullopt;
  process.state = stat[name_end + 2];
  std::from_chars(stat.data() + name_end + 4, stat.data() + stat.size(), process.parent);
  return process;
}

// Parents come before their children. Not every kernel has the file task/TID/children.
std::vector<ListedProcess> descendants_of(pid_t root) {
  std::multimap<pid_t, ListedProcess> by_parent;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", ignored)) {
    if (const auto process = read_process(entry)) by_parent.emplace(process->parent, *process);
  }
  std::vector<ListedProcess> found{{.pid = root}};
  for (std::size_t at = 0; at < found.size(); ++at) {
    while (const auto child = by_parent.extract(found[at].pid))
      found.push_back(child.mapped());
  }
  found.erase(found.begin());
  return found;
}

std::vector<ListedProcess> below_keepers(pid_t host) {
  std::vector<ListedProcess> all = descendants_of(host);
  std::erase_if(all, [host](const ListedProcess& one) { return one.parent == host; });
  return all;
}

bool ends_within(const proxy::Descriptor& process, int milliseconds) {
  pollfd item{process.get(), POLLIN, 0};
  return ::poll(&item, 1, milliseconds) == 1;
}

}  // namespace

// A process in the state D runs no code of its own before it stops. It may stay in that state, as
// the parent of a stopped child of vfork() does.
bool ProcessTree::pause() const {
  bool was_at_rest = true;
  for (const ListedProcess& process : below_keepers(host_)) {
    if (process.state == 'T' || ::kill(process.pid, SIGSTOP) != 0) continue;
    if (process.state == 'R' || process.state == 'S') was_at_rest = false;
  }
  return was_at_rest;
}

// Children continue first, so that no parent finds its child stopped.
void ProcessTree::resume(const std::set<std::string>& /*but*/) const {
  const std::vector<ListedProcess> all = below_keepers(host_);
  for (auto process = all.rbegin(); process != all.rend(); ++process)
    ::kill(process->pid, SIGCONT);
}

// All stop first, so that none reacts to the end of another. The keepers kill any that is newer.
void ProcessTree::kill() const {
  const std::vector<ListedProcess> all = below_keepers(host_);
  for (const int signal : {SIGSTOP, SIGKILL}) {
    for (const ListedProcess& process : all)
      ::kill(process.pid, signal);
  }
}

void ProcessTree::watch_keepers() {
  for (const ListedProcess& process : descendants_of(host_)) {
    if (process.parent != host_) break;
    const auto pidfd = static_cast<int>(::syscall(SYS_pidfd_open, process.pid, 0));
    if (pidfd >= 0) keepers_.emplace_back(pidfd, "pidfd_open");
  }
}

int ProcessTree::next_keeper() {
  while (!keepers_.empty() && ends_within(keepers_.back(), 0))
    keepers_.pop_back();
  return keepers_.empty() ? -1 : keepers_.back().get();
}

void ProcessTree::await_keepers() {
  for (; !keepers_.empty(); keepers_.pop_back())
    ends_within(keepers_.back(), kKeeperPatienceMs);
}

}  // namespace cluster
