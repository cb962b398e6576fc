// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/server_machine.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <unistd.h>

#include "node/disk/faults.h"
#include "node/hosts/server/lifecycle/private_dirs.h"
#include "node/hosts/server/lifecycle/shared_memory.h"
#include "node/protocol/protocol.h"
#include "proxy/edge/descriptor.h"

namespace node {
namespace {

constexpr std::array<std::string_view, 6> kStageNames{"fresh",   "set_up", "invited",
                                                      "joining", "joined", "left"};

// Atomic: a kill leaves the old file or the new one.
void replace_file(const std::filesystem::path& path, std::string_view text) {
  const std::string next = path.string() + ".new";
  std::filesystem::create_directories(path.parent_path());
  std::filesystem::remove(next);
  proxy::AppendFile(next).append(text);
  std::filesystem::rename(next, path);
}

bool is_executable_file(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), X_OK) == 0;
}

std::vector<std::string> paths_needed_by(const ServerSpec& spec, const std::string& work) {
  std::vector<std::string> paths{work, spec.here};
  // Any word may be a path, also after the = of a flag.
  const auto add = [&paths](const ServerProcess::Command& command) {
    for (const std::string& word : command)
      paths.push_back(word.starts_with('-') ? word.substr(word.find('=') + 1) : word);
  };
  for (const ServerProcess& process : spec.processes)
    add(process.command);
  add(spec.driver);
  for (const auto& [name, value] : spec.environment)
    paths.push_back(value);
  // A server that is told to use /dev/shm itself gets its own.
  const auto is_shm = [](const std::string& path) {
    return path == "/dev/shm" || path == "/dev/shm/";
  };
  paths.erase(std::remove_if(paths.begin() + 2, paths.end(), is_shm), paths.end());
  return paths;
}

}  // namespace

ServerFolder::ServerFolder(const std::string& work, std::vector<std::string> private_dirs)
    : work_(std::filesystem::absolute(work)),
      config_(work_.parent_path() / "config"),
      membership_(work_.parent_path() / "standing"),
      private_dirs_(std::move(private_dirs)) {
  std::filesystem::create_directories(work_);
  std::filesystem::create_directories(config_);
}

std::filesystem::path ServerFolder::shared() const {
  std::filesystem::path folder = work_.parent_path().parent_path() / "shared";
  // The commands of a kind may run as another user.
  if (std::filesystem::create_directories(folder))
    std::filesystem::permissions(folder, std::filesystem::perms::all);
  return folder;
}

std::filesystem::path ServerFolder::work_of(raft::NodeId node) const {
  return work_.parent_path().parent_path() / node_name(node) / work_.filename();
}

// "joined n1 n2 n4"
MembershipState ServerFolder::membership() const {
  MembershipState membership;
  std::ifstream file(membership_);
  for (std::string word; file >> word;) {
    if (const auto member = node_from_name(word)) membership.members.push_back(*member);
    for (std::size_t stage = 0; stage < kStageNames.size(); ++stage) {
      if (word == kStageNames[stage]) membership.stage = static_cast<MembershipState::Stage>(stage);
    }
  }
  return membership;
}

void ServerFolder::store(const MembershipState& membership) const {
  std::string text(kStageNames.at(static_cast<std::size_t>(membership.stage)));
  for (const raft::NodeId member : membership.members)
    text += ' ' + node_name(member);
  replace_file(membership_, text + '\n');
}

void ServerFolder::write_config(const std::string& name, std::string_view text) const {
  replace_file(config_ / name, text);
}

// It fails where the user has no id of its own. The server then sees root's files as its own.
void ServerFolder::give_to(uid_t user, gid_t group) const {
  std::vector paths{work_, config_};
  for (const std::string& dir : private_dirs_)
    paths.push_back(work_ / private_folder_of(dir));
  paths.insert(paths.end(), std::filesystem::directory_iterator(config_), {});
  for (const std::filesystem::path& path : paths) {
    [[maybe_unused]] const int result = ::lchown(path.c_str(), user, group);
  }
}

// The folder itself stays: the supervisor of the disk has it open.
void ServerFolder::empty_work() const {
  empty_work_folder(work_, private_dirs_);
}

// Each pulse asks, and a stream costs several times as much as this.
bool FollowedFile::may_have_changed() const {
  const int fd = ::open(path_.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  const proxy::Descriptor file(fd, "open");
  const std::string known = read_ > 0 ? last_line_ + '\n' : "";
  std::string tail(known.size() + 1, '\0');
  const auto from = static_cast<off_t>(read_ - known.size());
  return ::pread(fd, tail.data(), tail.size(), from) != std::ssize(known) ||
         !tail.starts_with(known);
}

std::vector<std::string> FollowedFile::new_lines() {
  if (!may_have_changed()) return {};
  std::ifstream file(path_);
  if (!file) return {};
  if (read_ > 0) {
    std::string there;
    file.seekg(static_cast<std::streamoff>(read_ - last_line_.size() - 1));
    if (!std::getline(file, there) || file.eof() || there != last_line_) read_ = 0;
    file.clear();
  }
  file.seekg(static_cast<std::streamoff>(read_));
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line) && !file.eof();) {
    read_ += line.size() + 1;
    lines.push_back(line);
  }
  if (!lines.empty()) last_line_ = lines.back();
  return lines;
}

void FollowedFile::remove() {
  std::filesystem::remove(path_);
  read_ = 0;
}

std::string search_path_with(const std::string& folders) {
  const char* set = std::getenv("PATH");
  const std::string path = set != nullptr ? set : "/usr/local/bin:/usr/bin:/bin";
  return folders.empty() ? path : path + ':' + folders;
}

std::string find_program(const std::string& name, const std::string& search_path,
                         const std::filesystem::path& folder) {
  if (name.contains('/')) return is_executable_file(folder / name) ? (folder / name).string() : "";
  std::istringstream folders(search_path);
  for (std::string one; std::getline(folders, one, ':');) {
    if (is_executable_file(folder / one / name)) return folder / one / name;
  }
  return {};
}

Variables exported_variables() {
  Variables all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    if (const std::size_t sign = text.find('='); sign != std::string_view::npos)
      all.emplace(text.substr(0, sign), text.substr(sign + 1));
  }
  return all;
}

void unset_proxy_variables() {
  for (const auto& [name, value] : exported_variables()) {
    if (is_proxy_variable(name)) ::unsetenv(name.c_str());
  }
}

void isolate_files(const ServerSpec& spec, const std::string& work) {
  enter_own_shared_memory(paths_needed_by(spec, work));
  enter_private_dirs(spec.private_dirs, std::filesystem::absolute(work));
}

std::vector<Listener> read_listeners(const std::string& process) {
  std::vector<Listener> listeners;
  for (const char* path : {"/net/tcp", "/net/tcp6"}) {
    std::ifstream table(process + path);
    for (std::string line; std::getline(table, line);) {
      if (auto listener = parse_listener(line)) listeners.push_back(std::move(*listener));
    }
  }
  return listeners;
}

bool ServerFolder::has_file(const std::vector<std::string>& patterns) const {
  std::error_code gone;  // the server may remove a folder meanwhile
  for (std::filesystem::recursive_directory_iterator file(work_, gone), end; !gone && file != end;
       file.increment(gone)) {
    const std::string path = file->path().lexically_relative(work_);
    const auto matches = [&path](const std::string& one) { return is_file_of(one, path); };
    if (patterns.empty() || std::ranges::any_of(patterns, matches)) return true;
  }
  return false;
}

}  // namespace node
