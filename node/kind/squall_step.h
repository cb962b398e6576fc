// SPDX-License-Identifier: Apache-2.0
// Takes the steps of a scenario from inside a test that runs under `squall run --test`. It needs
// C++17 and no library. docs/your-tests.md is the guide.
//
//   const squall::StepResult kill = squall::step("{fault: kill, target: leader}");
//
// The protocol: connect to the Unix socket $SQUALL_STEP_SOCKET, and send the test's name and the
// step, each followed by a zero byte. An empty step ends the test. The reply is lines of a word, a
// space and a text, up to the end of the stream. To hang up before that cancels the step.
#pragma once

#include <array>
#include <cerrno>
#include <cstdlib>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace testing {
class UnitTest;
class EmptyTestEventListener;
class TestInfo;
class TestSuite;
}  // namespace testing

namespace squall {

struct StepResult {
  std::vector<std::string> nodes;  // that the step's targets resolved to, as host names
  std::string leader;              // after the step; empty if none is known
  std::string observed;            // by a step that expects something
};

class StepError : public std::runtime_error {
 public:
  StepError(const std::string& message, bool is_refusal)
      : std::runtime_error(message), is_refusal_(is_refusal) {}
  // True if the step was invalid or impossible; false if the cluster did not do what it expects.
  bool is_refusal() const { return is_refusal_; }

 private:
  bool is_refusal_;
};

namespace step_detail {

class File {
 public:
  explicit File(int fd) : fd_(fd) {}
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  ~File() { ::close(fd_); }
  int fd() const { return fd_; }

 private:
  int fd_;
};

template <class Call>
auto uninterrupted(const Call& call) {
  auto result = call();
  while (result < 0 && errno == EINTR)
    result = call();
  return result;
}

inline std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

inline std::string exchange(std::string_view request) {
  const std::string path = variable("SQUALL_STEP_SOCKET");
  const std::size_t slash = path.rfind('/');
  if (slash == std::string::npos) {
    throw StepError(
        "a step needs a run of squall. Start this test with: squall run --kind KIND --test COMMAND",
        true);
  }
  // An address has room for 107 bytes, which the path may exceed.
  const File folder(::open(path.substr(0, slash).c_str(), O_PATH | O_CLOEXEC));
  const File run(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  ("/proc/self/fd/" + std::to_string(folder.fd()) + path.substr(slash))
      .copy(address.sun_path, sizeof address.sun_path - 1);
  const auto* name = reinterpret_cast<const sockaddr*>(&address);
  if (uninterrupted([&] { return ::connect(run.fd(), name, sizeof address); }) != 0) {
    throw StepError(
        "cannot reach the run at " + path + ": " + std::generic_category().message(errno), true);
  }
  while (!request.empty()) {
    const ssize_t sent = uninterrupted(
        [&] { return ::send(run.fd(), request.data(), request.size(), MSG_NOSIGNAL); });
    if (sent < 0) break;  // the reply says why
    request.remove_prefix(static_cast<std::size_t>(sent));
  }
  std::string reply;
  std::array<char, 4096> buffer{};
  for (;;) {
    const ssize_t size =
        uninterrupted([&] { return ::recv(run.fd(), buffer.data(), buffer.size(), 0); });
    if (size <= 0) return reply;
    reply.append(buffer.data(), static_cast<std::size_t>(size));
  }
}

inline StepResult ask(const std::string& test, std::string_view step) {
  std::istringstream reply(exchange(test + '\0' + std::string(step) + '\0'));
  StepResult result;
  const std::string prefix = step.empty() ? "" : "the step `" + std::string(step) + "` ";
  for (std::string line; std::getline(reply, line);) {
    const std::string word = line.substr(0, line.find(' '));
    const std::string text = line.substr(word.size() + (word.size() < line.size() ? 1 : 0));
    if (word == "node") result.nodes.push_back(text);
    if (word == "leader") result.leader = text;
    if (word == "observed") result.observed = text;
    if (word == "failed") throw StepError((prefix + "failed: ").append(text), false);
    if (word == "refused") throw StepError((prefix + "was refused: ").append(text), true);
    if (word == "done") return result;
  }
  throw StepError("the run has ended", true);
}

inline StepResult take(const std::string& test, std::string_view step) {
  if (step.empty()) throw StepError("the step is empty", true);
  return ask(test, step);
}

// Templates, so that a program without GoogleTest need not have these classes.
template <class Dependent, class Info>
std::string name_of(const Info* test) {
  return test != nullptr ? std::string(test->test_suite_name()) + '.' + test->name() : "";
}

// The steps of SetUpTestSuite() have no name, and last as long as their suite.
template <class Listener>
class Healer final : public Listener {
  void OnTestEnd(const testing::TestInfo& test) override { end(name_of<Listener>(&test)); }
  void OnTestSuiteEnd(const testing::TestSuite& /*suite*/) override { end(""); }

  static void end(const std::string& test) {
    try {
      ask(test, "");
    } catch (const StepError&) {
      return;  // the run records that itself, and a listener must not throw
    }
  }
};

}  // namespace step_detail

// Takes one step, or a list of them, and waits for its end. Throws StepError.
// $SQUALL_TEST names the test.
template <class... None>
StepResult step(std::string_view yaml, const None&... /*none*/) {
  static_assert(sizeof...(None) == 0, "write several steps as one YAML list");
  return step_detail::take(step_detail::variable("SQUALL_TEST"), yaml);
}

// The same wherever GoogleTest is included. It names the test, and ends it with end_test().
template <class Unit = testing::UnitTest, class Listener = testing::EmptyTestEventListener,
          class = decltype(sizeof(Unit))>
StepResult step(std::string_view yaml) {
  Unit& unit = *Unit::GetInstance();
  [[maybe_unused]] static const bool is_listening =
      (unit.listeners().Append(new step_detail::Healer<Listener>), true);
  return step_detail::take(step_detail::name_of<Unit>(unit.current_test_info()), yaml);
}

// For other frameworks: heals what the test has left behind, and waits until the cluster is whole.
inline void end_test() {
  step_detail::ask(step_detail::variable("SQUALL_TEST"), "");
}

}  // namespace squall
