// SPDX-License-Identifier: Apache-2.0
// Has gdb write the core file of a process that goes on living.
#include <fstream>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

#include "orchestrator/debugging/debugger.h"
#include "orchestrator/inspect/gdb.h"
#include "proxy/edge/descriptor.h"

namespace debugging {
namespace {

namespace fs = std::filesystem;

// Go and the JVM reserve gigabytes that they never touch, and gdb writes them all.
void copy_with_holes(const fs::path& from, const fs::path& to) {
  const proxy::Descriptor out(::open(to.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600),
                              to);
  std::ifstream in(from, std::ios::binary);
  const std::string zeros(1 << 16, '\0');
  std::string block = zeros;
  off_t size = 0;
  bool is_written = true;
  for (; is_written && in.read(block.data(), std::ssize(block)).gcount() > 0; size += in.gcount()) {
    is_written = block == zeros ||
                 ::pwrite(out.get(), block.data(), static_cast<std::size_t>(in.gcount()), size) ==
                     in.gcount();
  }
  if (is_written && ::ftruncate(out.get(), size) == 0) return;
  fs::remove(to);
  throw std::runtime_error("cannot write all of " + to.string() + "; is the disk full?");
}

}  // namespace

void write_core_file(inspect::Inspector& inspector, raft::NodeId node, pid_t process,
                     const fs::path& file) {
  const fs::path whole = inspector.folder().root / "core";
  const inspect::GdbOutput gdb = inspect::run_gdb(
      inspector, node, process, {"generate-core-file " + whole.string()}, std::chrono::minutes(10));
  // gdb only warns if it cannot write some memory.
  if (!gdb.has_succeeded || !fs::exists(whole) || fs::space(whole).available == 0)
    throw std::runtime_error("gdb could not write " + whole.string() + ":\n" + gdb.text);
  copy_with_holes(whole, file);
  fs::remove(whole);
}

}  // namespace debugging
