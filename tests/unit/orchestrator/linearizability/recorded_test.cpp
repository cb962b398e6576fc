// SPDX-License-Identifier: Apache-2.0
// The recorded histories of Porcupine's own tests: a key-value store, and etcd under Jepsen. They
// are not part of this repository. Set SQUALL_PORCUPINE_DATA to the folder test_data of a checkout
// of github.com/anishathalye/porcupine; otherwise these tests are skipped.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "orchestrator/history/read_history.h"
#include "orchestrator/linearizability/check.h"

namespace linearizability {
namespace {

constexpr std::array kLinearizable = {2,  5,  7,  18, 25, 31, 38, 45, 48,  49,  51, 53,
                                      56, 67, 75, 76, 80, 87, 92, 98, 100, 101, 102};
constexpr int kFiles = 103;
constexpr int kEmpty = 95;

class RecordedHistories : public testing::Test {
 protected:
  void SetUp() override {
    const char* folder = std::getenv("SQUALL_PORCUPINE_DATA");
    if (folder == nullptr) GTEST_SKIP() << "SQUALL_PORCUPINE_DATA is not set";
    folder_ = folder;
  }

  void expect(const std::string& file, Model model, bool linearizable) {
    const auto files = open_history(folder_ / file);
    ASSERT_TRUE(files) << files.error();
    const squall::Result<ReadHistory> read = read_history(*files, {.model = model});
    ASSERT_TRUE(read) << read.error();
    const HistoryResult judgement = check(read->history, {.every_key = true});
    EXPECT_EQ(judgement.verdict, linearizable ? Verdict::linearizable : Verdict::not_linearizable)
        << file;
    for (const KeyResult& key : judgement.keys)
      EXPECT_NE(key.verdict, Verdict::unknown) << file << " key " << key.key;
  }

  std::filesystem::path folder_;
};

TEST_F(RecordedHistories, key_value_store) {
  for (const char* clients : {"c01", "c10", "c50"}) {
    expect(fmt::format("kv/{}-ok.txt", clients), Model::key_value, true);
    expect(fmt::format("kv/{}-bad.txt", clients), Model::key_value, false);
  }
}

TEST_F(RecordedHistories, etcd_under_jepsen) {
  for (int file = 0; file < kFiles; ++file) {
    if (file == kEmpty) continue;
    const bool linearizable =
        std::find(kLinearizable.begin(), kLinearizable.end(), file) != kLinearizable.end();
    expect(fmt::format("jepsen/etcd_{:03}.log", file), Model::cas_register, linearizable);
  }
}

}  // namespace
}  // namespace linearizability
