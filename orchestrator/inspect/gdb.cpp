// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/inspect/gdb.h"

#include <csignal>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/process/spawn.h"
#include "orchestrator/cluster/interrupts.h"

namespace inspect {
namespace {

constexpr std::string_view kBeginMark = "--- squall: begin ---";
constexpr std::string_view kEndMark = "--- squall: end ---";

// Returns its status as waitpid() gives it.
int await_gdb(Inspector& inspector, raft::NodeId node, pid_t gdb) {
  constexpr int kPollMs = 2;
  int status = 0;
  while (::waitpid(gdb, &status, WNOHANG) == 0) {
    if (cluster::Interrupts::has_come()) ::kill(gdb, SIGKILL);
    inspector.attend_debugger(node);
    ::poll(nullptr, 0, kPollMs);
  }
  return status;
}

}  // namespace

std::string find_tool(const std::string& name) {
  return node::find_program(name, node::search_path_with(""), ".");
}

std::string executable_of(pid_t process) {
  const std::string link = fmt::format("/proc/{}/exe", process);
  const std::string path = proc_link(process, "exe");
  std::error_code missing;
  return std::filesystem::equivalent(link, path, missing) ? path : link;
}

// Without the sysroot, gdb would look for files in the node's mount namespace, which only root may
// enter.
std::vector<std::string> gdb_command(pid_t process) {
  return {find_tool("gdb"),
          "-q",
          "-iex",
          "set sysroot /",
          "-iex",
          "set print thread-events off",
          executable_of(process),
          "-p",
          std::to_string(process),
          "-ex",
          "handle SIGPIPE nostop noprint pass"};
}

GdbOutput run_gdb(Inspector& inspector, raft::NodeId node, pid_t process,
                  const std::vector<std::string>& commands, std::chrono::seconds limit) {
  std::vector<std::string> words = gdb_command(process);
  words.insert(words.end(), {"-nx", "-batch", "-iex", "set debuginfod enabled off", "-iex",
                             "set auto-load off", "-ex", fmt::format("echo {}\\n", kBeginMark)});
  for (const std::string& command : commands)
    words.insert(words.end(), {"-ex", command});
  // It fails unless gdb has attached.
  words.insert(words.end(), {"-ex", fmt::format(R"(printf "{}%d\n", $sp != 0)", kEndMark)});
  const proxy::Descriptor input(::open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null");
  const proxy::Descriptor output(::memfd_create("gdb", MFD_CLOEXEC), "memfd_create");
  const auto limit_time = [limit] {
    node::reset_signals(node::SignalMask::empty);
    ::alarm(static_cast<unsigned>(limit.count()));
    return true;
  };
  const pid_t gdb =
      node::spawn(node::Executable(words),
                  {.stdio = {input.get(), output.get(), output.get()}, .before_exec = limit_time});
  const int status = await_gdb(inspector, node, gdb);
  const std::string text = proc_text(::getpid(), fmt::format("fd/{}", output.get()));
  if (WIFSIGNALED(status)) {
    ::kill(process, SIGCONT);  // it may not have taken gdb's SIGSTOP yet
    return {false, WTERMSIG(status) == SIGALRM
                       ? fmt::format("gdb did not finish within {} s\n", limit.count())
                       : fmt::format("gdb ended by signal {}\n", WTERMSIG(status))};
  }
  const std::size_t begin = text.find(kBeginMark);
  const std::size_t end = text.rfind(kEndMark);
  if (status != 0 || begin == std::string::npos || end == std::string::npos || end < begin)
    return {false, text.substr(0, begin)};
  const std::size_t first = begin + kBeginMark.size() + 1;
  return {true, text.substr(first, end - first)};
}

}  // namespace inspect
