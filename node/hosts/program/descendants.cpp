// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/descendants.h"

#include <array>
#include <charconv>
#include <csignal>
#include <filesystem>
#include <map>
#include <optional>
#include <string_view>

#include <fcntl.h>
#include <unistd.h>

namespace node {
namespace {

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
  const std::size_t name_begin = stat.find('(') + 1;
  process.name = stat.substr(name_begin, name_end - name_begin);
  process.state = stat[name_end + 2];
  std::from_chars(stat.data() + name_end + 4, stat.data() + stat.size(), process.parent);
  return process;
}

}  // namespace

// Not every kernel has the file task/TID/children.
ListedProcesses descendants_of(pid_t root) {
  std::multimap<pid_t, ListedProcess> by_parent;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", ignored)) {
    if (const auto process = read_process(entry)) by_parent.emplace(process->parent, *process);
  }
  ListedProcesses found{{.pid = root}};
  for (std::size_t at = 0; at < found.size(); ++at) {
    while (const auto child = by_parent.extract(found[at].pid))
      found.push_back(child.mapped());
  }
  found.erase(found.begin());
  return found;
}

// A process in the state D runs no code of its own before it stops. It may stay in that state, as
// the parent of a stopped child of vfork() does.
bool pause_all(const ListedProcesses& processes) {
  bool was_at_rest = true;
  for (const ListedProcess& process : processes) {
    if (process.state == 'T' || ::kill(process.pid, SIGSTOP) != 0) continue;
    if (process.state == 'R' || process.state == 'S') was_at_rest = false;
  }
  return was_at_rest;
}

// Children continue first, so that no parent finds its child stopped.
void resume_all(const ListedProcesses& processes) {
  for (auto process = processes.rbegin(); process != processes.rend(); ++process)
    ::kill(process->pid, SIGCONT);
}

// All stop first, so that none reacts to the end of another. The keepers kill any that is newer.
void kill_all(const ListedProcesses& processes) {
  for (const int signal : {SIGSTOP, SIGKILL}) {
    for (const ListedProcess& process : processes)
      ::kill(process.pid, signal);
  }
}

std::string keeper_name_of(std::size_t process) {
  return "squall-keeper-" + std::to_string(process);
}

}  // namespace node
