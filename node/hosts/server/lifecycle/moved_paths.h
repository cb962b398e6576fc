// SPDX-License-Identifier: Apache-2.0
// The paths of a program's files affect its run: they are in its arguments and its memory. So the
// replay of a run from another machine shows the simulated nodes their files where that run had
// them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace node {

// Of a file or a folder. Both are absolute.
struct MovedPath {
  std::filesystem::path real;
  std::filesystem::path seen;  // by the nodes
};
using MovedPaths = std::vector<MovedPath>;

// They hold for all simulated runs of this process and of its later workers.
MovedPaths& moved_paths();
// False in a chroot, whose root cannot be replaced.
bool can_move_paths();

// Replaces each real path in the text. Of two that match, the longer one counts.
std::string with_seen_paths(std::string_view text, const MovedPaths& moved);

// A root folder that is the machine's, except that it also has the files at their seen paths. The
// folders above those are private copies, whose entries are mounts of the machine's.
class MovedRoot {
 public:
  // `stage` is where enter() assembles it.
  MovedRoot(const MovedPaths& moved, std::string stage);

  // By the time of enter(), the folder `real` is mounted at `mounted`, and may be hidden itself.
  void read_through(const std::string& real, const std::string& mounted);

  // Makes it the root of the caller's mount namespace. It does not allocate, and does nothing if no
  // path has moved.
  bool enter() const noexcept;

 private:
  struct Entry {
    enum class Type : std::uint8_t { new_folder, link, folder, file };
    Type type;
    std::string path;    // below the stage
    std::string source;  // to mount, or the text of the link
    bool is_needed;      // others may vanish meanwhile, as in /tmp
  };

  void add_tree(const std::filesystem::path& seen, std::filesystem::path real,
                const MovedPaths& moved);
  void add_entry(const std::filesystem::path& seen, const std::filesystem::path& real,
                 bool has_moved);
  static bool make(const Entry& entry) noexcept;

  std::string stage_;
  std::vector<Entry> entries_;  // each after its folder
};

}  // namespace node
