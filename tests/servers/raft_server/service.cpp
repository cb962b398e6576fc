// SPDX-License-Identifier: Apache-2.0
#include "tests/servers/raft_server/service.h"

#include <cstdio>

#include "node/disk_thread.h"
#include "node/encoding/json_fields.h"
#include "node/protocol/message_codec.h"
#include "node/storage/posix_file.h"
#include "tests/servers/raft_server/peers.h"

namespace raft_server {
namespace {

// Like other servers, this one prints a sentence for a rare event, and nothing for each entry.
class Console final : public node::EventSink {
 public:
  void on_lines(std::string_view lines) override {
    std::string text;
    for (auto end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
      node::JsonFields line(lines.substr(0, end));
      if (line.text("level") != "debug") text.append(line.text("msg")).append("\n");
      lines.remove_prefix(end + 1);
    }
    if (!text.empty()) std::fputs(text.c_str(), stderr);
  }
  void on_event(node::Instant /*now*/, const node::StepFacts& /*step*/,
                node::FrequentEvent&& /*event*/) override {}
};

bool is_answer(const node::FromNode& message) {
  if (const auto* status = std::get_if<node::Status>(&message)) return status->id != 0;
  return std::holds_alternative<node::ClientReply>(message) ||
         std::holds_alternative<node::Answer>(message);
}

bool is_operator_request(const node::ToNode& message) {
  return std::holds_alternative<node::StatusRequest>(message) ||
         std::holds_alternative<node::ChangeMembers>(message) ||
         std::holds_alternative<node::TransferLeadership>(message);
}

class Service {
 public:
  explicit Service(const Deployment& deployment);
  void run();

 private:
  Poll await_events();
  void on_peer_frame(const std::string& frame);
  void on_clients(const Poll& poll);
  void step(node::Input input) { perform(server_.step(now(), std::move(input))); }
  void perform(node::Output& output);
  node::Instant now() const;

  const bool joins_;
  // It precedes the disk's thread, which inherits the blocked signals.
  const proxy::Descriptor termination_ = proxy::termination_signals();
  Console console_;
  node::PosixDirectory folder_;
  node::Recovered recovered_;
  node::Server server_;
  node::DiskThread disk_;
  node::MessageCodec codec_;
  Peers peers_;
  Listener listener_;
  std::vector<Connection> clients_;
  std::optional<raft::Time> wake_at_;
};

Service::Service(const Deployment& deployment)
    : joins_(deployment.joins),
      folder_(deployment.state_folder),
      recovered_(node::recover(folder_, node::owner_of(deployment.settings))),
      server_(deployment.settings, std::move(recovered_.restored),
              {recovered_.wal_bytes, recovered_.torn_bytes}),
      disk_(folder_, recovered_, node::rewrite_size_for(deployment.settings.snapshot_threshold)),
      peers_(deployment.address),
      listener_(deployment.address, kClientPort) {
  server_.send_events_to(console_);
}

// A founder that returns with an empty disk is a voter of the first configuration again. It must
// not campaign there, or two such servers would found a second cluster.
node::Instant Service::now() const {
  return {.mono = proxy::monotonic_now(),
          .timers_frozen = joins_ && server_.raft().configuration_index() == raft::Index{}};
}

void Service::run() {
  perform(server_.start(now()));
  step(node::Control{node::Go{}});
  for (Poll poll = await_events(); !poll.is_readable(termination_.get()); poll = await_events()) {
    if (poll.is_readable(disk_.event_fd())) {
      disk_.rethrow_error();
      if (const auto completed = disk_.pop_completed()) step(node::Written{*completed});
    }
    for (const std::string& frame : peers_.receive(poll))
      on_peer_frame(frame);
    on_clients(poll);
    if (wake_at_ && *wake_at_ <= proxy::monotonic_now()) step(node::Wake{});
  }
  step(node::Control{node::Stop{}});
  disk_.finish();
}

// Sends what the last steps have queued, and waits.
Poll Service::await_events() {
  peers_.flush(proxy::monotonic_now());
  for (Connection& client : clients_)
    client.flush();
  std::erase_if(clients_, [](const Connection& client) { return client.is_broken(); });

  Poll poll;
  poll.add(termination_.get(), POLLIN);
  poll.add(disk_.event_fd(), POLLIN);
  peers_.watch(poll);
  listener_.watch(poll);
  for (const Connection& client : clients_)
    client.watch(poll);
  std::optional<raft::Time> until = peers_.wake_at();
  if (wake_at_ && (!until || *wake_at_ < *until)) until = wake_at_;
  poll.wait(until ? std::optional(*until - proxy::monotonic_now()) : std::nullopt);
  return poll;
}

void Service::on_peer_frame(const std::string& frame) {
  const auto decoded = proxy::decode(frame);
  if (const auto* error = std::get_if<proxy::DecodeError>(&decoded))
    return step(node::DamagedFrame{*error, frame.size()});
  const auto& whole = std::get<proxy::Frame>(decoded);
  if (auto message = codec_.decode(whole.payload))
    return step(node::PeerMessage{whole.envelope, std::move(*message)});
  step(node::DamagedFrame{proxy::DecodeError::bad_field, frame.size()});
}

// The operations that have arrived together are proposed together.
void Service::on_clients(const Poll& poll) {
  node::Requests requests;
  for (Connection& client : clients_) {
    for (const std::string& frame : client.receive(poll)) {
      auto message = node::decode_to_node(frame);
      if (!message) {
        std::fprintf(stderr, "ignores a request: %s\n", message.error().c_str());
      } else if (auto* request = std::get_if<node::ClientRequest>(&*message)) {
        requests.requests.push_back(std::move(*request));
      } else if (is_operator_request(*message)) {
        step(node::input_of(std::move(*message)));
      }
    }
  }
  if (!requests.requests.empty()) step(std::move(requests));
  if (auto caller = listener_.accept(poll)) clients_.push_back(std::move(caller->connection));
}

void Service::perform(node::Output& output) {
  console_.on_lines(output.evidence);
  for (raft::Write& write : output.writes)
    disk_.submit(std::move(write));
  for (const node::Send& send : output.sends) {
    peers_.queue(raft::NodeId{static_cast<std::uint64_t>(send.envelope.dst)},
                 proxy::encode(send.envelope, codec_.encode(send.message)));
  }
  for (const node::FromNode& message : output.replies) {
    if (!is_answer(message)) continue;
    for (Connection& client : clients_)
      client.queue(node::encode(message));
  }
  wake_at_ = output.wake_at;
}

}  // namespace

void serve(const Deployment& deployment) {
  Service(deployment).run();
}

}  // namespace raft_server
