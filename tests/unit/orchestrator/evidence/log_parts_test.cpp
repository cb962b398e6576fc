// SPDX-License-Identifier: Apache-2.0
// A log that is split into parts reads like one file, whoever writes, compresses or dies meanwhile.
#include <csignal>
#include <fstream>
#include <random>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <sys/wait.h>
#include <unistd.h>

#include "orchestrator/evidence/compressor.h"
#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/look_up.h"
#include "proxy/edge/log_file.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace evidence {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t kPartBytes = 200;

// The line without the number and the checksum that LogFile has added.
std::string content_of(std::string_view line) {
  return std::string(line.substr(0, line.find(",\"seq\""))) + '}';
}

class LogParts : public testing::Test {
 protected:
  LogParts() { run_.make_nodes(); }

  proxy::LogFile open() const { return proxy::LogFile(log_.string(), kPartBytes); }
  std::vector<std::string> read_rest(LineReader& reader) const {
    std::vector<std::string> lines;
    while (const auto line = reader.next())
      lines.push_back(content_of(*line));
    return lines;
  }

  cluster::TemporaryFolder folder_;
  RunFolder run_{folder_.path()};
  fs::path log_ = run_.node_log({1});
};

std::string line_of(unsigned number) {
  return fmt::format("{{\"line\":{}}}", number);
}

TEST_F(LogParts, are_read_in_the_order_of_their_numbers) {
  proxy::LogFile writer = open();
  std::vector<std::string> written;
  for (unsigned i = 1; i <= 300; ++i) {
    written.push_back(line_of(i));
    writer.append(written.back() + '\n');
  }
  EXPECT_TRUE(fs::exists(log_.string() + ".0011"));
  Compressor(run_).finish();
  EXPECT_FALSE(fs::exists(log_.string() + ".0011"));
  EXPECT_TRUE(fs::exists(log_.string() + ".0011.zst"));
  LineReader reader(log_);
  EXPECT_EQ(read_rest(reader), written);
  EXPECT_EQ(reader.problem(), "");
  EXPECT_EQ(run_.logged_nodes(), std::vector<raft::NodeId>{{1}});
}

TEST_F(LogParts, are_skipped_without_being_read) {
  proxy::LogFile writer = open();
  for (unsigned i = 1; i <= 60; ++i)
    writer.append(fmt::format("{{\"mono_us\":{}}}\n", 10 * i));
  Compressor(run_).finish();
  for (unsigned i = 1; i <= 61; ++i)
    EXPECT_EQ(lines_before(run_.root, file_of({1}), raft::Time(10 * i)), i - 1);
  std::ofstream(log_.string() + ".0001.zst") << "unreadable";
  EXPECT_EQ(lines_before(run_.root, file_of({1}), raft::Time(505)), 50U);
}

TEST_F(LogParts, lose_no_line_for_a_reader_that_follows_the_writer) {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    fs::remove_all(run_.nodes());
    run_.make_nodes();
    std::mt19937 random(seed);
    proxy::LogFile writer = open();
    Compressor compressor(run_);
    LineReader reader(log_);
    unsigned written = 0;
    unsigned read = 0;
    for (unsigned step = 0; step < 500; ++step) {
      switch (random() % 8) {
        case 0:
          writer = open();  // the process has restarted
          break;
        case 1:
          compressor.finish();
          break;
        case 2:
          for (const std::string& line : read_rest(reader))
            ASSERT_EQ(line, line_of(++read)) << "seed " << seed;
          ASSERT_EQ(read, written) << "seed " << seed;
          break;
        case 3:
          if (const auto line = reader.next()) {
            ASSERT_EQ(content_of(*line), line_of(++read)) << "seed " << seed;
          }
          break;
        default:
          writer.append(line_of(++written) + '\n');
      }
    }
  }
}

// The child writes, compresses, and confirms each line through the pipe. It is killed at any
// moment.
TEST_F(LogParts, keep_every_confirmed_line_if_the_process_is_killed) {
  std::mt19937 random(1);
  unsigned confirmed = 0;
  for (unsigned life = 0; life < 40; ++life) {
    int ends[2];
    ASSERT_EQ(::pipe(ends), 0);
    const pid_t child = ::fork();
    ASSERT_GE(child, 0);
    if (child == 0) {
      proxy::LogFile writer = open();
      Compressor compressor(run_);
      for (unsigned next = confirmed + 1;; ++next) {
        writer.append(line_of(next) + '\n');
        if (::write(ends[1], &next, sizeof next) != sizeof next) ::_exit(1);
        if (next % 20 == 0) compressor.finish();
      }
    }
    ::close(ends[1]);
    for (unsigned long left = 1 + random() % 100; left > 0; --left)
      ASSERT_EQ(::read(ends[0], &confirmed, sizeof confirmed), ssize_t{sizeof confirmed});
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    while (::read(ends[0], &confirmed, sizeof confirmed) == ssize_t{sizeof confirmed}) {
    }
    ::close(ends[0]);
  }
  // The line that the child had written but not confirmed is there twice.
  LineReader reader(log_);
  unsigned last = 0;
  while (const auto line = reader.next()) {
    const std::string content = content_of(*line);
    ASSERT_TRUE(content == line_of(last + 1) || content == line_of(last)) << *line;
    if (content == line_of(last + 1)) ++last;
  }
  EXPECT_EQ(reader.problem(), "");
  EXPECT_GE(last, confirmed);
}

TEST_F(LogParts, say_which_one_is_damaged) {
  proxy::LogFile writer = open();
  for (unsigned i = 1; i <= 100; ++i)
    writer.append(line_of(i) + '\n');
  Compressor(run_).finish();
  fs::resize_file(log_.string() + ".0002.zst", 20);
  LineReader reader(log_);
  EXPECT_LT(read_rest(reader).size(), 100u);
  EXPECT_THAT(reader.problem(), testing::HasSubstr("n1.jsonl.0002.zst is damaged"));
}

}  // namespace
}  // namespace evidence
