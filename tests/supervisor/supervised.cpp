// SPDX-License-Identifier: Apache-2.0
#include "tests/supervisor/supervised.h"

#include <csignal>
#include <cstring>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace cluster {
namespace {

constexpr int kToParent = 3;

}  // namespace

std::string content_of(const std::string& path) {
  std::ostringstream content;
  content << std::ifstream(path).rdbuf();
  return content.str();
}

Tree tree_of(const std::string& folder) {
  Tree tree;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    std::string& value = tree[entry.path().lexically_relative(folder)];
    if (entry.is_symlink()) {
      value = "-> " + std::filesystem::read_symlink(entry).string();
    } else if (entry.is_regular_file()) {
      value = content_of(entry.path());
    } else {
      value = entry.is_directory() ? "folder" : "special";
    }
  }
  return tree;
}

void say(const std::string& word) {
  ::send(kToParent, word.data(), word.size(), MSG_NOSIGNAL);
}

void say(long result) {
  say(result < 0 ? ::strerrorname_np(errno) : std::to_string(result));
}

int open_file(const std::string& path, int flags) {
  return ::open(path.c_str(), O_RDWR | O_CREAT | flags, 0644);
}

long put(int fd, std::string_view bytes) {
  return ::write(fd, bytes.data(), bytes.size());
}

void put_file(const std::string& path, std::string_view bytes) {
  const proxy::Descriptor file(open_file(path), path);
  put(file.get(), bytes);
}

void sync_path(const std::string& path) {
  const proxy::Descriptor file(::open(path.c_str(), O_RDONLY), path);
  say(::fsync(file.get()));
}

void await_resume() {
  char byte = 0;
  ::recv(kToParent, &byte, 1, 0);
}

bool becomes_readable(int fd) {
  pollfd watched{fd, POLLIN, 0};
  return ::poll(&watched, 1, 30'000) == 1;
}

Child::Child(const supervisor::Supervisor* supervisor, const std::string& folder,
             const std::function<void()>& body) {
  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends);
  socket_ = proxy::Descriptor(ends[0], "socketpair");
  const proxy::Descriptor theirs(ends[1], "socketpair");
  pid_ = ::fork();
  if (pid_ < 0) throw std::runtime_error("cannot fork");
  if (pid_ != 0) return;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  const bool is_ready = ::chdir(folder.c_str()) == 0 && (!supervisor || supervisor->enter());
  ::dup2(theirs.get(), kToParent);
  ::close_range(kToParent + 1, ~0U, 0);  // as an exec would
  try {
    if (!is_ready) throw std::runtime_error("no supervision");
    body();
  } catch (const std::exception& error) {
    say(error.what());
  }
  ::_exit(0);
}

std::string Child::word() {
  if (!becomes_readable(socket_.get())) throw std::runtime_error("the child hangs");
  char word[4096];
  const ssize_t length = ::recv(socket_.get(), word, sizeof word, 0);
  return {word, length < 0 ? 0 : static_cast<std::size_t>(length)};
}

std::string Child::words() {
  std::string all;
  for (std::string next = word(); !next.empty(); next = word())
    all += (all.empty() ? "" : " ") + next;
  return all;
}

void Child::resume() {
  ::send(socket_.get(), "!", 1, MSG_NOSIGNAL);
}

void Child::kill() {
  if (pid_ == 0) return;
  ::kill(pid_, SIGKILL);
  ::waitpid(std::exchange(pid_, 0), nullptr, 0);
}

void Supervised::SetUp() {
  if (!supervisor::why_no_supervisor().empty()) GTEST_SKIP() << supervisor::why_no_supervisor();
  std::filesystem::create_directory(outside_);
  replace_supervisor({.folder = state_});
}

void Supervised::replace_supervisor(const supervisor::SupervisorSettings& settings) {
  supervisor_ = std::make_unique<supervisor::Supervisor>(settings);
}

std::string Supervised::run(const std::function<void()>& body) {
  supervisor().process_started();
  return Child(&supervisor(), state_, body).words();
}

std::vector<std::string> Supervised::lose_power(node::Loses loses) {
  supervisor().order(node::PowerLoss{loses});
  supervisor().process_ended();
  std::vector<std::string> texts;
  for (const node::DiskReport& report : supervisor().pop_reports())
    texts.push_back(report.text);
  return texts;
}

std::string Supervised::await_report(node::DiskEffect effect) {
  while (becomes_readable(supervisor().descriptor())) {
    for (const node::DiskReport& report : supervisor().pop_reports()) {
      if (report.effect == effect) return report.text;
    }
  }
  return "no report";
}

}  // namespace cluster
