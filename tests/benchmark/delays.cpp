// SPDX-License-Identifier: Apache-2.0
#include "tests/benchmark/delays.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <stdexcept>
#include <string>
#include <vector>

#include <unistd.h>

#include "proxy/edge/descriptor.h"
#include "tests/benchmark/load.h"
#include "tests/benchmark/stage.h"

namespace benchmark {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::size_t kInFlight = 100'000;
constexpr microseconds kMeasured = seconds(2);      // from the moment at which messages leave
constexpr microseconds kPause = microseconds(500);  // between two bursts of messages
constexpr std::size_t kPayload = 64;
constexpr int kConnectMs = 20;

std::string frame(proxy::Address src, proxy::Address dst, std::string payload) {
  payload.resize(kPayload);
  return proxy::encode({.type = proxy::MessageType::append_entries,
                        .src = src,
                        .src_incarnation = proxy::Incarnation{1},
                        .dst = dst,
                        .id = 1},
                       payload);
}

// Each message holds the time at which it was sent.
std::string stamped() {
  const microseconds now = proxy::monotonic_now();
  std::string payload(sizeof now, '\0');
  std::memcpy(payload.data(), &now, sizeof now);
  return frame(kSender, kReceiver, payload);
}

void add_lateness(const zmq::message_t& message, microseconds latency, std::vector<double>& late) {
  microseconds sent{};
  std::memcpy(&sent, message.data<char>() + proxy::kEnvelopeSize, sizeof sent);
  late.push_back(static_cast<double>((proxy::monotonic_now() - sent - latency).count()));
}

// Waits until the proxy can send to both sockets.
void greet(zmq::socket_t& sender, zmq::socket_t& receiver) {
  zmq::message_t answer;
  receiver.set(zmq::sockopt::rcvtimeo, kConnectMs);
  do {
    receiver.send(zmq::buffer(frame(kReceiver, kSender, "hello")), zmq::send_flags::none);
    sender.send(zmq::buffer(frame(kSender, kReceiver, "hello")), zmq::send_flags::none);
  } while (!receiver.recv(answer));
  while (receiver.recv(answer)) {
  }
}

// Fills the proxy with messages that are due after the measurement, each at another time.
void park(Controller& controller, zmq::socket_t& sender, zmq::socket_t& receiver) {
  controller.apply(proxy::AddRule{
      {"parked", {.selection = {.next = kInFlight}}, proxy::Delay{seconds(600), seconds(300)}}});
  const std::string message = stamped();
  for (std::size_t i = 0; i <= kInFlight; ++i)
    sender.send(zmq::buffer(message), zmq::send_flags::none);
  receiver.set(zmq::sockopt::rcvtimeo, 60'000);
  receive(receiver);  // the last one, which no rule delays
}

// One process is sender and receiver.
Lateness measure(const Folder& folder, DelayLoad load) {
  const microseconds latency = load == DelayLoad::flood ? seconds(1) : milliseconds(20);
  const std::size_t burst = load == DelayLoad::flood ? 50 : 1;
  zmq::context_t context;
  Controller controller(context, folder);
  zmq::socket_t sender = connect(context, kSender, folder.endpoint("front"));
  zmq::socket_t receiver = connect(context, kReceiver, folder.endpoint("front"));
  greet(sender, receiver);
  if (load == DelayLoad::parked) park(controller, sender, receiver);
  controller.apply(
      proxy::AddRule{{"late", {}, proxy::Delay{latency, {}, proxy::Distribution::constant}}});

  proxy::TimerDescriptor timer;
  std::vector<zmq::pollitem_t> items{{receiver.handle(), 0, ZMQ_POLLIN, 0},
                                     {nullptr, timer.get(), ZMQ_POLLIN, 0}};
  std::vector<double> late;
  late.reserve(static_cast<std::size_t>(kMeasured / kPause) * burst);
  const microseconds begun = proxy::monotonic_now();
  std::size_t in_flight = load == DelayLoad::parked ? kInFlight : 0;
  std::size_t most = 0;
  for (microseconds next = begun; next < begun + latency + kMeasured;) {
    timer.arm(next);
    proxy::poll(items);
    zmq::message_t message;
    while (proxy::receive(receiver, message)) {
      add_lateness(message, latency, late);
      --in_flight;
    }
    if (proxy::monotonic_now() < next) continue;
    for (std::size_t i = 0; i < burst; ++i)
      sender.send(zmq::buffer(stamped()), zmq::send_flags::none);
    in_flight += burst;
    most = std::max(most, in_flight);
    next += kPause;
  }
  return {percentile(late, 50), percentile(late, 99), most};
}

}  // namespace

Lateness lateness(DelayLoad load) {
  const Folder folder;
  const Process between([&] { relay(folder, /*logs_each_message=*/false); });
  int ends[2];
  if (::pipe(ends) != 0) throw std::runtime_error("pipe failed");
  const proxy::Descriptor result(ends[0], "pipe");
  proxy::Descriptor writer(ends[1], "pipe");
  const Process node([&] {
    const Lateness found = measure(folder, load);
    if (::write(ends[1], &found, sizeof found) != sizeof found) std::_Exit(1);
  });
  writer = proxy::Descriptor();  // else read() would not see the end of a process that failed
  Lateness found;
  if (::read(result.get(), &found, sizeof found) != sizeof found)
    throw std::runtime_error("the measurement of delays failed");
  return found;
}

}  // namespace benchmark
