// SPDX-License-Identifier: Apache-2.0
// What the host of a server reads and changes on the machine, besides processes and packets.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <sys/types.h>

#include "node/hosts/program/environment.h"
#include "node/hosts/server/lifecycle/listeners.h"
#include "node/protocol/server_spec.h"

namespace node {

// What a node remembers across restarts. A wipe removes it.
struct MembershipState {
  // An added node is `invited` until its setup is over, and `joining` until its server first knows
  // a leader.
  enum class Stage : std::uint8_t { fresh, set_up, invited, joining, joined, left };
  Stage stage = Stage::fresh;
  std::vector<raft::NodeId> members{};  // when it joined
  friend bool operator==(const MembershipState&, const MembershipState&) = default;
};

// The state folder of the node. Disk faults reach only `work`. The functions throw
// std::system_error.
class ServerFolder {
 public:
  explicit ServerFolder(const std::string& work, std::vector<std::string> private_dirs = {});

  const std::filesystem::path& work() const { return work_; }
  const std::filesystem::path& config() const { return config_; }

  // The folder that all nodes see, for backups. No fault reaches it. The call creates it.
  std::filesystem::path shared() const;
  std::filesystem::path work_of(raft::NodeId node) const;

  MembershipState membership() const;
  void store(const MembershipState& membership) const;
  void write_config(const std::string& name, std::string_view text) const;
  // Of both folders and the kind's files. A server may insist on owning them.
  void give_to(uid_t user, gid_t group) const;
  void empty_work() const;
  // Whether a file in the work folder matches one of the patterns, or any does if there are none.
  bool has_file(const std::vector<std::string>& patterns) const;

 private:
  std::filesystem::path work_;
  std::filesystem::path config_;
  std::filesystem::path membership_;
  std::vector<std::string> private_dirs_;
};

// A file to which another process appends lines, and which it may truncate.
class FollowedFile {
 public:
  explicit FollowedFile(std::filesystem::path path) : path_(std::move(path)) {}

  const std::filesystem::path& path() const { return path_; }
  // The complete lines since the last call.
  std::vector<std::string> new_lines();
  void remove();

 private:
  bool may_have_changed() const;

  std::filesystem::path path_;
  std::uintmax_t read_ = 0;  // bytes
  std::string last_line_;    // it ends there, unless the file was truncated
};

// PATH, followed by these folders. All are separated by colons.
std::string search_path_with(const std::string& folders);
// The executable file for the first word of a command that runs in `folder`; empty if there is
// none.
std::string find_program(const std::string& name, const std::string& search_path,
                         const std::filesystem::path& folder);

Variables exported_variables();
// Removes those that name a proxy from this process. No proxy can be reached from a node. Not
// thread-safe.
void unset_proxy_variables();

// For a host in real time: gives this process shared memory and private folders of its own. Call it
// after enter_host_names(), and before the process starts threads. Throws std::system_error.
void isolate_files(const ServerSpec& spec, const std::string& work);

// Of the network namespace of the process with this folder in /proc.
std::vector<Listener> read_listeners(const std::string& process);

}  // namespace node
