// SPDX-License-Identifier: Apache-2.0
// Runs functions in supervised child processes.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "orchestrator/supervisor/supervisor.h"
#include "proxy/edge/descriptor.h"
#include "tests/unit/node/temporary_folder.h"

namespace cluster {

// By path: the content of a file, "folder", or "-> " and the text of a link.
using Tree = std::map<std::string, std::string>;
Tree tree_of(const std::string& folder);
std::string content_of(const std::string& path);

// For children. The outcome of a system call: its result, or the name of its errno.
void say(long result);
void say(const std::string& word);
// Opens for reading and writing, and creates the file if needed.
int open_file(const std::string& path, int flags = 0);
long put(int fd, std::string_view bytes);
void put_file(const std::string& path, std::string_view bytes);
void sync_path(const std::string& path);
// Waits for Child::resume().
void await_resume();

// False after half a minute.
bool becomes_readable(int fd);

class Child {
 public:
  // Runs `body` in `folder`; without a supervisor if that is null.
  Child(const supervisor::Supervisor* supervisor, const std::string& folder,
        const std::function<void()>& body);
  ~Child() { kill(); }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  // The next thing that it says.
  std::string word();
  // All that it still says, with spaces between, until it and its descendants have ended.
  std::string words();
  void resume();
  void kill();

 private:
  pid_t pid_ = 0;
  proxy::Descriptor socket_;
};

class Supervised : public testing::Test {
 protected:
  void SetUp() override;

  std::string run(const std::function<void()>& body);
  // Returns the texts of the reports.
  std::vector<std::string> lose_power(node::Loses loses = node::Loses::all);
  // Discards the reports up to the next with this effect, and returns its text.
  std::string await_report(node::DiskEffect effect);
  supervisor::Supervisor& supervisor() { return *supervisor_; }
  void replace_supervisor(const supervisor::SupervisorSettings& settings);

  const node::TemporaryFolder base_;
  const std::string state_ = base_.path() + "/state";
  // Its name begins like that of the state folder.
  const std::string outside_ = base_.path() + "/state2";

 private:
  std::unique_ptr<supervisor::Supervisor> supervisor_;
};

}  // namespace cluster
