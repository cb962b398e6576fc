// SPDX-License-Identifier: Apache-2.0
// The main function of the GoogleTest programs. GoogleTest's own exits with 0 after a skip, after a
// filter that matches nothing, and if a test calls exit(0). With this one, 0 means a pass.
#include <cstdio>
#include <cstdlib>

#include <gmock/gmock.h>
#include <unistd.h>

namespace {

constexpr int kSkipped = 77;

pid_t process_in_tests = 0;  // a child that a test has forked may exit as it likes

void fail_if_unfinished() {
  if (process_in_tests != ::getpid()) return;
  std::fputs("The program has exited before its tests had ended.\n", stderr);
  std::fflush(nullptr);
  std::_Exit(EXIT_FAILURE);
}

class CauseOfSkip final : public testing::EmptyTestEventListener {
  void OnTestPartResult(const testing::TestPartResult& result) override {
    if (result.skipped()) std::printf("SKIPPED: %s\n", result.message());
  }
};

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleMock(&argc, argv);
  testing::UnitTest& tests = *testing::UnitTest::GetInstance();
  tests.listeners().Append(new CauseOfSkip);  // which takes it over
  process_in_tests = ::getpid();
  std::atexit(fail_if_unfinished);
  const int code = RUN_ALL_TESTS();
  process_in_tests = 0;
  if (code != 0 || GTEST_FLAG_GET(list_tests) || tests.successful_test_count() > 0) return code;
  if (tests.skipped_test_count() > 0) return kSkipped;
  std::fputs("No test has run: the filter matches none, or they are disabled.\n", stderr);
  return EXIT_FAILURE;
}
