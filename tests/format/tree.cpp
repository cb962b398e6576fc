// SPDX-License-Identifier: Apache-2.0
#include "tests/format/tree.h"

#include <filesystem>
#include <fstream>
#include <iterator>

namespace style {

void for_each_file(
    const std::function<void(const std::string& path, const std::string& text)>& visit) {
  namespace fs = std::filesystem;
  const fs::path root = SQUALL_SOURCE_DIR;
  const auto file = [&](const fs::directory_entry& entry) {
    if (!entry.is_regular_file()) return;
    if (entry.path().string().find("/node_modules/") != std::string::npos) return;
    std::ifstream in(entry.path());
    visit(entry.path().lexically_relative(root).string(), {std::istreambuf_iterator<char>(in), {}});
  };
  for (const fs::directory_entry& entry : fs::directory_iterator(root))
    file(entry);
  for (const char* folder :
       {".ci", "docs", "node", "orchestrator", "proxy", "raft", "scenarios", "tests"}) {
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(root / folder)) {
      file(entry);
    }
  }
}

}  // namespace style
