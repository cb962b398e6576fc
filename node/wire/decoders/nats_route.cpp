// SPDX-License-Identifier: Apache-2.0
// A route between two servers of NATS: lines of text, some followed by a payload.
#include <algorithm>

#include "node/wire/decoders/nats_raft.h"
#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"

namespace node::decoders {
namespace {

constexpr std::size_t kMaxControlLine = 1 << 20;
constexpr std::size_t kMaxSubject = 256;
constexpr std::string_view kLineEnd = "\r\n";

std::uint32_t decimal_in(std::string_view word) {
  const auto number = squall::leading_number<std::uint32_t>(word);
  if (!number) throw Undecodable("a line of NATS lacks a number");
  return *number;
}

class RouteDirection {
 public:
  void feed(std::string_view bytes, NatsRaft& raft, Decoded& out) {
    while (!bytes.empty()) {
      const std::size_t wanted =
          unread_ > 0 ? unread_ : std::min(bytes.find('\n'), bytes.size()) + 1;
      const std::string_view part = bytes.substr(0, wanted);
      bytes.remove_prefix(part.size());
      unread_ > 0 ? add_to_payload(part, raft, out) : add_to_line(part);
    }
  }

 private:
  void add_to_line(std::string_view part) {
    line_ += part;
    if (line_.front() == '\xff') throw Undecodable("the route is compressed");
    if (line_.front() == '\x16') throw Undecodable("it is TLS");
    if (line_.size() > kMaxControlLine) throw Undecodable("a line of NATS is too long");
    if (line_.back() != '\n') return;
    on_line();
    line_.clear();
  }

  void on_line() {
    constexpr std::array kOthers{"CONNECT", "PING", "PONG", "RS+", "RS-", "LS+",
                                 "LS-",     "A+",   "A-",   "+OK", "-ERR"};
    const std::vector<std::string_view> words = squall::split_at_any(line_, " \t\r\n");
    if (words.empty() || std::ranges::contains(kOthers, words[0])) return;
    if (words[0] == "INFO") return note_version();
    if (words.size() < 3 || (words[0] != "RMSG" && words[0] != "HMSG" && words[0] != "LMSG"))
      throw Undecodable("it is no route of NATS");
    unread_ = decimal_in(words.back()) + kLineEnd.size();
    // A route that serves one account alone leaves out its name.
    const std::size_t at = words[1].starts_with(kNatsRaftPrefix) ? 1 : 2;
    subject_ = words[at].starts_with(kNatsRaftPrefix) ? words[at] : "";
    if (subject_.empty()) return;
    reply_ = words.size() > at + 2 ? words[at + 1] : "";
    if (words[0] != "RMSG" || std::max(subject_.size(), reply_.size()) > kMaxSubject)
      throw Undecodable("a Raft message of NATS has an unknown form");
  }

  // An INFO that passes on news of a third server comes later.
  void note_version() {
    constexpr std::string_view kKey = R"("version":")";
    const std::size_t at = line_.find(kKey);
    if (at == std::string::npos || version_ != NatsVersion{}) return;
    const auto parts = squall::split_at_any(std::string_view(line_).substr(at + kKey.size()), ".");
    if (parts.size() < 3) return;
    version_ = {decimal_in(parts[0]), decimal_in(parts[1]), decimal_in(parts[2])};
  }

  void add_to_payload(std::string_view part, NatsRaft& raft, Decoded& out) {
    unread_ -= part.size();
    if (subject_.empty()) return;
    append_bounded(payload_, part);
    if (unread_ > 0) return;
    payload_.resize(payload_.size() - kLineEnd.size());
    if (auto message = raft.read({subject_, reply_, payload_, version_}))
      out.messages.push_back(*std::move(message));
    payload_.clear();
  }

  std::string line_;
  std::string subject_;  // empty: the payload is skipped
  std::string reply_;
  std::string payload_;
  std::size_t unread_ = 0;  // of the payload
  NatsVersion version_{};
};

class Route final : public Decoder {
 public:
  explicit Route(std::shared_ptr<NatsRaft> raft) : raft_(std::move(raft)) {}

  void feed(Side from, std::string_view bytes, Decoded& out) override {
    directions_.at(from).feed(bytes, *raft_, out);
  }

 private:
  std::shared_ptr<NatsRaft> raft_;
  std::array<RouteDirection, 2> directions_;
};

}  // namespace

Factory nats() {
  return [raft = std::make_shared<NatsRaft>()](Link) { return std::make_unique<Route>(raft); };
}

}  // namespace node::decoders
