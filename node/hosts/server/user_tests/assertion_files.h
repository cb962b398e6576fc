// SPDX-License-Identifier: Apache-2.0
// Each run of a test command gets a file for its assertions. The SDKs truncate that file when they
// start. So if a command calls two such programs, the second erases what the first has reported,
// and nobody can read it in between. That must not become a pass.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "proxy/edge/descriptor.h"

namespace node {

class AssertionFiles {
 public:
  AssertionFiles();

  // Creates the file and its folder.
  void open(const std::filesystem::path& file);

  struct Contents {
    std::vector<std::string> lines;  // of every .jsonl file in the folder
    bool may_be_overwritten = false;
  };
  // Call it when the command has ended. Removes the folder if the command has written nothing.
  Contents close(const std::filesystem::path& file);

 private:
  void count_writers();

  const proxy::Descriptor events_;  // of inotify
  std::map<std::filesystem::path, int> watches_;
  std::map<int, unsigned> writers_;  // by watch: how often the file was closed after writing
};

}  // namespace node
