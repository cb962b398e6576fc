// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/rpc_decoder.h"

#include "node/wire/rpc/mapping/mapper.h"

namespace node::rpc {
namespace {

// What the connections of one node share.
struct NodeCalls {
  explicit NodeCalls(const RpcSpec& spec) : reader(spec), mapper(spec) {}

  CallReader reader;
  Mapper mapper;
};

class RpcDecoder final : public decoders::Decoder {
 public:
  RpcDecoder(std::shared_ptr<NodeCalls> node, decoders::Link link)
      : node_(std::move(node)), connection_(node_->reader.open(link)) {}

  void feed(Side from, std::string_view bytes, decoders::Decoded& out) override {
    for (const Call& call : connection_->feed(from, bytes))
      node_->mapper.read(call, out);
  }
  void close(Side from, decoders::Decoded& out) override {
    for (const Call& call : connection_->close(from))
      node_->mapper.read(call, out);
  }

 private:
  const std::shared_ptr<NodeCalls> node_;
  const std::unique_ptr<CallReader::Connection> connection_;
};

}  // namespace

decoders::Factory rpc_decoders(const RpcSpec& spec) {
  if (spec.framing.empty() || spec.encoding.empty()) {
    return [](decoders::Link) -> std::unique_ptr<decoders::Decoder> {
      throw Undecodable("the server sent nothing in the run that was to show its protocol");
    };
  }
  return [node = std::make_shared<NodeCalls>(spec)](decoders::Link link) {
    return std::make_unique<RpcDecoder>(node, link);
  };
}

}  // namespace node::rpc
