// SPDX-License-Identifier: Apache-2.0
#include "node/wire/tap/external_decoder.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "proxy/edge/descriptor.h"
#include "proxy/wire/base64.h"
#include "proxy/wire/utf8.h"

namespace node {

class ExternalDecoder::Connection final : public decoders::Decoder {
 public:
  explicit Connection(ExternalDecoder& owner) : owner_(owner), id_(++owner.connections_) {}
  ~Connection() override { owner_.closed_.push_back(id_); }

  void feed(decoders::Side from, std::string_view bytes, decoders::Decoded& out) override {
    owner_.decode(id_, from, bytes, out);
  }

 private:
  ExternalDecoder& owner_;
  const std::uint64_t id_;
};

std::unique_ptr<decoders::Decoder> ExternalDecoder::open_connection() {
  return std::make_unique<Connection>(*this);
}

void ExternalDecoder::decode(std::uint64_t connection, decoders::Side from, std::string_view bytes,
                             decoders::Decoded& out) {
  constexpr std::size_t kMaxMessages = 1'000'000;
  program_.send(fmt::format(R"({{"connection":{},"from":"{}","hex":"{}","closed":[{}]}})",
                            connection, from == decoders::kClient ? "client" : "server",
                            squall::hex_of(bytes), fmt::join(closed_, ",")));
  closed_.clear();
  std::string problem;
  std::size_t lines = 0;
  for (std::string line = await_line(); !line.empty(); line = await_line()) {
    if (++lines > kMaxMessages) fail("never ends its answer with an empty line");
    try {
      out.messages.push_back(decoders::read_message_line(line));
    } catch (const decoders::Undecodable& error) {
      problem = error.what();
    } catch (const std::invalid_argument& error) {
      fail(fmt::format("wrote `{}`: {}", squall::first_bytes(line, 200), error.what()));
    }
  }
  if (!problem.empty()) throw decoders::Undecodable(problem);
}

// A poll counts with the time that it took, since any output or a closed pipe ends it early. It
// counts with kPoll at most, since the time of a pause is not the decoder's.
std::string ExternalDecoder::await_line() {
  constexpr std::chrono::milliseconds kPoll{10};
  constexpr std::chrono::seconds kPatience{20};
  constexpr std::size_t kMaxLineBytes = 128 << 20;
  raft::Duration waited{};
  raft::Time last_poll = proxy::monotonic_now();
  while (!unread_.contains('\n')) {
    if (program_.end()) fail("ended with " + program_.end()->text());
    if (waited >= kPatience)
      fail("does not answer. It must end each answer with an empty line, and flush stdout");
    if (unread_.size() > kMaxLineBytes) fail("wrote a line of more than 128 MiB");
    program_.exchange(unread_, kPoll);
    const raft::Time now = proxy::monotonic_now();
    waited += std::min<raft::Duration>(now - last_poll, kPoll);
    last_poll = now;
    for (std::string part; program_.read_errors(part); part.clear())
      errors_.add(part);
  }
  std::string line = unread_.substr(0, unread_.find('\n'));
  unread_.erase(0, line.size() + 1);
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

void ExternalDecoder::fail(const std::string& how) const {
  throw std::runtime_error("the decoder " + how + errors_.last_lines());
}

}  // namespace node
