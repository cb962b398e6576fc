// SPDX-License-Identifier: Apache-2.0
// Packing that goes wrong. tests/servers/kept_folder_test.py restores the files of a real run.
#include "orchestrator/evidence/packed_state.h"

#include <csignal>
#include <fstream>
#include <set>
#include <sstream>

#include <gtest/gtest.h>
#include <sys/resource.h>

#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace evidence {
namespace {

namespace fs = std::filesystem;

class PackedState : public testing::Test {
 protected:
  using Names = std::set<std::string>;

  PackedState() {
    fs::create_directories(work_);
    write_file(run_.node_log(raft::NodeId{1}), "");
    write_file(work_ / "log", content_);
  }
  void pack() const {
    pack_state(run_, [] { return false; });
  }
  Names names() const {
    Names all;
    for (const auto& entry : fs::directory_iterator(work_))
      all.insert(entry.path().filename());
    return all;
  }
  void expect_untouched() const {
    EXPECT_EQ(names(), Names{"log"});
    std::ostringstream log;
    log << std::ifstream(work_ / "log").rdbuf();
    EXPECT_TRUE(log.str() == content_);
    EXPECT_FALSE(fs::exists(run_.root / "packed.txt"));
  }

  cluster::TemporaryFolder folder_;
  RunFolder run_{folder_.path()};
  fs::path work_ = run_.node_state(raft::NodeId{1}) / "work";
  std::string content_ = std::string(3 << 20, 'x');
};

TEST_F(PackedState, a_stop_in_the_middle_of_a_file_leaves_it_whole) {
  unsigned asked = 0;
  pack_state(run_, [&] { return ++asked > 2; });
  expect_untouched();
  pack();
  EXPECT_EQ(names(), Names{"log.zst"});
}

TEST_F(PackedState, a_write_that_fails_leaves_the_file_whole) {
  rlimit before{};
  ::getrlimit(RLIMIT_FSIZE, &before);
  const rlimit tiny{20, before.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  ::setrlimit(RLIMIT_FSIZE, &tiny);
  pack();
  ::setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, handler);
  expect_untouched();
}

TEST_F(PackedState, a_file_that_cannot_be_listed_stays) {
  fs::create_directory(run_.root / "packed.txt");
  pack();
  fs::remove(run_.root / "packed.txt");
  expect_untouched();
}

TEST_F(PackedState, a_file_that_grows_meanwhile_stays) {
  pack_state(run_, [&] {
    write_file(work_ / "log", content_ += 'y');
    return false;
  });
  expect_untouched();
}

TEST_F(PackedState, links_are_not_followed) {
  const fs::path outside = run_.root / "outside";
  fs::rename(work_, outside);
  fs::create_directory_symlink(outside, work_);
  pack();
  expect_untouched();
  fs::remove(work_);
  fs::create_directory(work_);
  fs::create_directory_symlink(outside, work_ / "folder");
  fs::create_symlink(outside / "log", work_ / "file");
  pack();
  EXPECT_EQ(names(), (Names{"file", "folder"}));
  work_ = outside;
  expect_untouched();
}

}  // namespace
}  // namespace evidence
