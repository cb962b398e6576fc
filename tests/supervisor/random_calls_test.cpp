// SPDX-License-Identifier: Apache-2.0
// Makes the same random system calls with and without a supervisor. The run without one also finds
// out what a power loss must leave: from snapshots, so it shares no code with the undo log.
#include <algorithm>
#include <array>
#include <set>
#include <thread>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "raft/random.h"
#include "tests/supervisor/supervised.h"

namespace cluster {
namespace {

namespace fs = std::filesystem;

// ThreadSanitizer allows no thread in the child of a process with threads.
#if defined(__SANITIZE_THREAD__)
constexpr bool kStartsThreads = false;
#elif defined(__has_feature)
constexpr bool kStartsThreads = !__has_feature(thread_sanitizer);
#else
constexpr bool kStartsThreads = true;
#endif

using Status = struct stat;

Status status_of(int folder, const std::string& path) {
  Status status{};
  ::fstatat(folder, path.c_str(), &status, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH);
  return status;
}

// What is durable in the current folder. A sync makes the names durable as they were after the last
// change of the synced folder, or of the synced file's name or size, as a journal does.
class Durable {
 public:
  Durable() { look(); }

  // Call it after each system call.
  void look() {
    for (auto& [inode, file] : files_) {
      const Status status = status_of(file.fd, "");
      if (S_ISREG(status.st_mode) && std::exchange(file.size, status.st_size) != status.st_size)
        last_change_[inode] = history_.size() - 1;
    }
    Snapshot now;
    for (const auto& entry : fs::recursive_directory_iterator(".")) {
      const ino_t file = status_of(AT_FDCWD, entry.path()).st_ino;
      now.paths[entry.path()] = file;
      now.entries.insert(
          {status_of(AT_FDCWD, entry.path().parent_path()).st_ino, entry.path().filename(), file});
      // The descriptor stays open, so that the inode's number is never reused.
      if (!files_.contains(file))
        files_[file].fd = ::open(entry.path().c_str(), O_PATH | O_NOFOLLOW);
    }
    if (!history_.empty()) {
      const std::set<Entry>& before = history_.back().entries;
      if (now.entries == before) return;
      note_missing(
          before, now.entries,
          now.entries.size() < before.size() && std::ranges::includes(before, now.entries));
      note_missing(now.entries, before, true);
    }
    history_.push_back(std::move(now));
  }

  void synced(int fd) {
    const Status status = status_of(fd, "");
    durable_ = std::max(durable_, last_change_[status.st_ino]);
    if (S_ISREG(status.st_mode))
      files_[status.st_ino].synced = content_of("/proc/self/fd/" + std::to_string(fd));
  }

  void write_image(const fs::path& folder) const {
    fs::create_directory(folder);
    std::map<ino_t, fs::path> made;
    for (const auto& [path, inode] : history_[durable_].paths) {
      const File& file = files_.at(inode);
      const mode_t mode = status_of(file.fd, "").st_mode;
      if (const auto [first, is_new] = made.try_emplace(inode, folder / path); !is_new) {
        fs::create_hard_link(first->second, folder / path);
      } else if (S_ISDIR(mode)) {
        fs::create_directory(folder / path);
      } else if (S_ISLNK(mode)) {
        std::array<char, 64> text{};
        if (::readlinkat(file.fd, "", text.data(), text.size() - 1) > 0)
          fs::create_symlink(text.data(), folder / path);
      } else {
        put_file(folder / path, file.synced);
      }
      if (!S_ISLNK(mode)) ::chmod((folder / path).c_str(), mode & ALLPERMS);
    }
  }

 private:
  using Entry = std::tuple<ino_t, std::string, ino_t>;  // folder, name, file
  struct Snapshot {
    std::map<std::string, ino_t> paths;
    std::set<Entry> entries;
  };
  struct File {
    int fd = -1;
    off_t size = 0;
    std::string synced;
  };

  void note_missing(const std::set<Entry>& some, const std::set<Entry>& others, bool with_files) {
    for (const Entry& entry : some) {
      if (others.contains(entry)) continue;
      last_change_[std::get<0>(entry)] = history_.size();
      if (with_files) last_change_[std::get<2>(entry)] = history_.size();
    }
  }

  std::vector<Snapshot> history_;
  std::map<ino_t, File> files_;
  std::map<ino_t, std::size_t> last_change_;
  std::size_t durable_ = 0;
};

class RandomCalls {
 public:
  explicit RandomCalls(std::uint64_t seed) : random_(seed) {}

  void run(Durable* durable) {
    ::umask(pick<mode_t>({0, 022, 077}));
    for (int step = 0; step < 150; ++step) {
      const std::function<long()> call = coin(2) ? on_descriptor() : on_path();
      perform(call);
      if (durable == nullptr) continue;
      durable->look();
      if (syncs_ >= 0 && (succeeded_ || !opens_)) durable->synced(syncs_);
    }
  }

 private:
  bool coin(std::uint64_t sides) { return random_.below(sides) == 0; }
  template <class Value>
  Value pick(const std::vector<Value>& values) {
    return values[random_.below(values.size())];
  }
  std::string name() {
    return pick<std::string>({"a", "a", "b", "b", "c", "d", "e", "d/a", "d/e", "e/a", "d/../b",
                              "d/", "d//e/a", "./c", "a/.", "/proc/self/cwd/a"});
  }

  // In this thread, in another one, or in another process.
  void perform(const std::function<long()>& call) {
    const auto act = [&] {
      const long result = call();
      succeeded_ = result >= 0;
      say(result);
    };
    const std::uint64_t where = random_.below(16);
    if (where < 3 && kStartsThreads) return std::thread(act).join();
    if (where != 3 || opens_) return act();
    if (::fork() == 0) {
      act();
      ::_exit(succeeded_ ? 0 : 1);
    }
    int status = 0;
    ::wait(&status);
    succeeded_ = status == 0;
  }

  // The numbers are fixed, because Durable opens descriptors too.
  int slot() { return 500 + static_cast<int>(random_.below(3)); }

  std::function<long()> on_descriptor() {
    const int fd = slot();
    const int other = slot();
    const auto at = static_cast<off_t>(random_.below(9000));
    std::string bytes(random_.below(coin(3) ? 6000 : 60), '\0');
    std::ranges::generate(bytes, [this] { return static_cast<char>('a' + random_.below(26)); });
    const int flags = pick<int>({0, 0, RWF_APPEND, RWF_DSYNC});
    const int mode = pick<int>(
        {0, FALLOC_FL_KEEP_SIZE, FALLOC_FL_ZERO_RANGE, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE});
    const std::uint64_t kind = random_.below(12);
    const bool is_synchronous =
        (::fcntl(fd, F_GETFL) & O_DSYNC) != 0 || (flags == RWF_DSYNC && (kind == 4 || kind == 5));
    // A synchronous write covers only its pages. After an fsync, those are all that has changed.
    const bool syncs_first = (kind < 6 || kind == 7) && is_synchronous;
    syncs_ = syncs_first || kind == 11 ? fd : -1;
    opens_ = kind == 10;
    return [=]() mutable -> long {
      if (syncs_first) ::fdatasync(fd);
      const std::size_t half = bytes.size() / 2;
      const iovec parts[] = {{bytes.data(), half}, {bytes.data() + half, bytes.size() - half}};
      switch (kind) {
        case 0:
          return put(fd, bytes);
        case 1:
          return ::pwrite(fd, bytes.data(), bytes.size(), at);
        case 2:
          return ::writev(fd, parts, 2);
        case 3:
          return ::pwritev(fd, parts, 2, at);
        case 4:
          return ::pwritev2(fd, parts, 2, at, flags);
        case 5:
          return ::pwritev2(fd, parts, 2, -1, flags);
        case 6:
          return ::ftruncate(fd, at);
        case 7:
          return ::fallocate(fd, mode, at, static_cast<off_t>(bytes.size()));
        case 8:
          return ::lseek(fd, at, SEEK_SET);
        case 9:
          return ::lseek(fd, 0, SEEK_CUR);
        case 10:
          return ::dup2(other, fd);
        default:
          return at % 2 == 0 ? ::fsync(fd) : ::fdatasync(fd);
      }
    };
  }

  std::function<long()> on_path() {
    const std::string one = name();
    const std::string two = name();
    const int fd = slot();
    int flags = pick<int>({O_RDWR, O_RDWR, O_WRONLY});
    flags |= pick<int>({O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_CREAT | O_TRUNC, O_TRUNC, 0});
    flags |= pick<int>({0, 0, 0, 0, 0, O_APPEND, O_APPEND, O_SYNC, O_DSYNC, O_NOFOLLOW, O_CLOEXEC});
    const auto size = static_cast<off_t>(random_.below(5000));
    const std::uint64_t kind = random_.below(20);
    syncs_ = kind == 10 ? 510 : -1;
    opens_ = kind >= 10;
    return [=]() -> long {
      const char* path = one.c_str();
      const char* folder = size % 2 == 0 ? "d" : "e";
      switch (kind) {
        case 0:
          return ::mkdir(path, 0777);
        case 1:
          return ::mkdirat(AT_FDCWD, folder, 0750);
        case 2:
          return ::rename(path, two.c_str());
        case 3:
          return ::renameat(AT_FDCWD, path, AT_FDCWD, two.c_str());
        case 4:
          return ::renameat2(AT_FDCWD, path, AT_FDCWD, two.c_str(), RENAME_NOREPLACE);
        case 5:
          return ::linkat(AT_FDCWD, path, AT_FDCWD, two.c_str(), AT_SYMLINK_FOLLOW);
        case 6:
          return size % 2 == 0 ? ::link(path, two.c_str()) : ::symlink("c", path);
        case 7:
          return ::unlink(path);
        case 8:
          return size % 3 == 0 ? ::rmdir(path) : ::unlinkat(AT_FDCWD, folder, AT_REMOVEDIR);
        case 9:
          return ::truncate(path, size);
        case 10:
          return move(::open(size % 3 == 0 ? "." : folder, O_RDONLY), 510) < 0 ? -1 : ::fsync(510);
        default:
          return move(::open(path, flags, 0666), fd);
      }
    };
  }

  // Returns the flags that the descriptor had.
  static long move(int from, int to) {
    if (from < 0) return -1;
    const int flags = ::fcntl(from, F_GETFD) * O_CLOEXEC | (::fcntl(from, F_GETFL) & ~O_NOFOLLOW);
    ::dup2(from, to);
    ::close(from);
    return flags;
  }

  raft::Random random_;
  int syncs_ = -1;      // the descriptor that the current call syncs
  bool opens_ = false;  // the current call changes the table of descriptors
  bool succeeded_ = false;
};

// With the modes and the numbers of links. Contents are hashed to keep a failure readable.
Tree summary_of(const std::string& folder) {
  Tree tree = tree_of(folder);
  for (auto& [path, value] : tree) {
    const Status status = status_of(AT_FDCWD, fs::path(folder) / path);
    value = testing::PrintToString(
        std::tuple(value.size(), std::hash<std::string>()(value), status.st_mode, status.st_nlink));
  }
  return tree;
}

class SupervisedRandomCalls : public Supervised {
 protected:
  static constexpr std::uint64_t kSeeds = 12;

  // --gtest_random_seed chooses other seeds.
  const std::uint64_t first_seed_ =
      static_cast<std::uint64_t>(GTEST_FLAG_GET(random_seed)) * kSeeds;

  // Leaves the durable files in `image`.
  void run_both(std::uint64_t seed) {
    supervisor().wipe();
    fs::remove_all(image_);
    fs::remove_all(outside_);
    fs::create_directory(outside_);
    const std::string expected = Child(nullptr, outside_, [&] {
                                   Durable durable;
                                   RandomCalls(seed).run(&durable);
                                   durable.write_image(image_);
                                 }).words();
    ASSERT_EQ(run([seed] { RandomCalls(seed).run(nullptr); }), expected);
    ASSERT_EQ(summary_of(state_), summary_of(outside_));
  }

  const std::string image_ = base_.path() + "/image";
};

TEST_F(SupervisedRandomCalls, BehaveAsUnsupervisedAndAPowerLossLeavesWhatWasSynced) {
  std::uint64_t with_loss = 0;
  std::uint64_t with_survivors = 0;
  for (std::uint64_t seed = first_seed_; seed < first_seed_ + kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    ASSERT_NO_FATAL_FAILURE(run_both(seed));
    lose_power();
    ASSERT_EQ(summary_of(state_), summary_of(image_));
    if (tree_of(image_) != tree_of(outside_)) ++with_loss;
    if (!tree_of(image_).empty()) ++with_survivors;
  }
  EXPECT_GT(with_loss, kSeeds / 3);
  EXPECT_GT(with_survivors, kSeeds / 3);
}

TEST_F(SupervisedRandomCalls, WhatSurvivesOnePowerLossSurvivesTheNext) {
  for (std::uint64_t seed = first_seed_; seed < first_seed_ + kSeeds; ++seed) {
    SCOPED_TRACE(seed);
    run([seed] { RandomCalls(seed).run(nullptr); });
    supervisor().order(node::PowerLoss{node::Loses::sectors, node::FileSystem::posix});
    supervisor().process_ended();
    const Tree survivors = summary_of(state_);
    lose_power();
    ASSERT_EQ(summary_of(state_), survivors);
  }
}

}  // namespace
}  // namespace cluster
