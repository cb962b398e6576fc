// SPDX-License-Identifier: Apache-2.0
// Turns the connections of one node into calls: it names each, and pairs each reply with its
// request. The names do not depend on the mapping, so the guess and the runs see the same calls.
//
//   gRPC     /raft.Raft/RequestVote                        RequestVote, and "RequestVote reply"
//   HTTP     POST /raft/n2/vote?x=1                        /raft/*/vote, with the field x
//   others   {"type": "vote_request", "args": {...}}       vote_request
#pragma once

#include <deque>
#include <map>

#include "node/wire/rpc/encodings/protobuf.h"
#include "node/wire/rpc/framings/framing.h"
#include "node/wire/rpc/mapping/rule.h"

namespace node::rpc {

struct Call {
  // How a reply has found its request.
  enum class Pairing : std::uint8_t {
    none,
    doubtful,  // the latest of several votes that it may answer
    by_term,   // a vote on another connection
    by_order,  // the oldest of several open requests
    certain,
  };

  std::string name{};
  Tree body{};
  std::string problem{};  // why it has no body
  std::string unread{};   // the start of its bytes, in that case
  bool is_compressed = false;
  bool is_reply = false;
  bool is_from_server = false;  // of its connection
  bool is_error = false;  // by the status of HTTP, or by the envelope of JSON-RPC or msgpack-rpc
  bool is_named_by_request = false;  // a reply of the framing, which may be a mere receipt
  Pairing pairing = Pairing::none;
  // Without long texts. Each of its lists is empty, and has its former size as `number`.
  std::shared_ptr<const Call> request{};

  bool has_content() const { return body.kind != Tree::Kind::null && !is_error; }
};

// As `call_field`: a field such as `rpc` does not name the call.
inline constexpr std::string_view kNoCallField = "none";

std::optional<std::int64_t> stated_term(const Tree& body);
// Whether the kind lists the call, or the request of this reply, under `ignore`.
bool is_ignored(const RpcSpec& spec, const Call& call);
// Whether its body could not be read, and its name does not rule out that it is Raft's.
bool hides_a_message(const Call& call);

class CallReader {
 public:
  // The spec must name its framing and its encoding, and outlive this.
  explicit CallReader(const RpcSpec& spec);

  class Connection;
  // The result must not outlive this.
  std::unique_ptr<Connection> open(decoders::Link link);

 private:
  struct Request {
    std::shared_ptr<const Call> call;
    Family family = Family::none;
    std::string id{};  // that a reply repeats
    bool is_answered = false;
  };
  using Requests = std::deque<Request>;

  std::unique_ptr<Encoding> make_encoding() const;
  std::unique_ptr<Framing> make_framing() const;
  // By its name, or else by the mapping.
  std::optional<std::int64_t> term_in(const Tree& body) const;
  bool is_passed_over(const Request& request, const Tree& reply) const;

  const RpcSpec& spec_;
  std::shared_ptr<const Schema> schema_;
  Selector granted_, accepted_;     // `success` in the two kinds of replies, once they are mapped
  std::vector<std::string> terms_;  // the paths that the mapping gives
  bool repeats_ids_ = false;        // a reply has had the id of its request
  bool repeats_names_ = false;      // or its name
  // The latest ones, for replies on other connections: by peer, and by whether the node sent them.
  std::map<std::pair<raft::NodeId, bool>, Requests> recent_;
};

class CallReader::Connection {
 public:
  Connection(CallReader& reader, decoders::Link link)
      : reader_(reader), link_(link), framing_(reader.make_framing()) {}

  // Both throw Undecodable.
  std::vector<Call> feed(Side from, std::string_view bytes);
  std::vector<Call> close(Side from);

 private:
  std::vector<Call> calls_of(Side from, Frames frames);
  Call call_of(Side from, Frame frame);
  void open_payload(Tree& body, const std::string& name) const;
  bool answers_namesake(Side from, std::uint64_t channel, const Call& call);
  void remember(Side from, std::uint64_t channel, const Call& call);
  Requests::iterator find_open(Requests& open, Family family, const std::string& id, Call& reply);
  void pair(Side from, std::uint64_t channel, Family family, Call& reply);
  Requests& recent_from(Side from) { return reader_.recent_[{link_.peer, from == link_.own_side}]; }

  CallReader& reader_;
  const decoders::Link link_;
  const std::unique_ptr<Framing> framing_;
  std::map<std::pair<std::uint64_t, Side>, Requests> open_;  // by channel and sender
  std::size_t open_count_ = 0;
  bool has_lost_order_ = false;
};

}  // namespace node::rpc
