// SPDX-License-Identifier: Apache-2.0
#include "tests/benchmark/routes.h"

#include <cstdlib>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <unistd.h>

#include "proxy/edge/descriptor.h"
#include "tests/benchmark/load.h"
#include "tests/benchmark/stage.h"

namespace benchmark {
namespace {

using proxy::Address;

constexpr int kHelloMs = 20;     // resend a hello without an answer after this time
constexpr int kTripMs = 20'000;  // a message that takes longer counts as lost
// The byte of the envelope that holds the message type. It distinguishes hellos from measured
// messages.
constexpr std::size_t kTypeOffset = 2;
constexpr auto kHello = proxy::MessageType::pre_vote;
constexpr auto kMeasured = proxy::MessageType::append_entries;

// The flow control between sender and receiver.
struct Flow {
  int window;        // the most unanswered messages
  int answer_every;  // the receiver answers every nth message
  std::size_t answer_payload;
};

std::string sender_end(const Folder& folder) {
  return folder.endpoint("front");
}
std::string receiver_end(const Folder& folder, Route route) {
  return folder.endpoint(route == Route::zmq_proxy ? "back" : "front");
}

std::string frame(Address src, Address dst, proxy::MessageType type, std::size_t payload) {
  const proxy::Envelope envelope = {.type = type,
                                    .src = src,
                                    .src_incarnation = proxy::Incarnation{1},
                                    .dst = dst,
                                    .id = 100'000};
  return proxy::encode(envelope, std::string(payload, 'x'));
}

bool is_hello(const zmq::message_t& message) {
  return message.data<char>()[kTypeOffset] == static_cast<char>(kHello);
}

// Receives and answers messages until the process is killed.
void receive_all(const Folder& folder, Route route, const Flow& flow) {
  zmq::context_t context;
  zmq::socket_t socket;
  if (route == Route::direct) {
    socket = zmq::socket_t(context, zmq::socket_type::router);
    socket.bind(sender_end(folder));
  } else {
    socket = connect(context, kReceiver, receiver_end(folder, route));
  }
  // Without squall-proxy the first frame is the routing id of libzmq, which an answer must repeat.
  const bool has_id = route == Route::direct || route == Route::zmq_proxy;
  const std::string answer = frame(kReceiver, kSender, kMeasured, flow.answer_payload);
  const std::string hello = frame(kReceiver, kSender, kHello, 0);
  zmq::message_t id;
  zmq::message_t message;
  for (int unanswered = 0;;) {
    if (has_id && !socket.recv(id)) continue;
    if (!socket.recv(message)) continue;
    const bool greets = is_hello(message);
    if (!greets && ++unanswered < flow.answer_every) continue;
    if (!greets) unanswered = 0;
    if (has_id) socket.send(id, zmq::send_flags::sndmore);
    socket.send(zmq::buffer(greets ? hello : answer), zmq::send_flags::none);
  }
}

void pass_on(const Folder& folder, Route route) {
  if (route != Route::zmq_proxy) return relay(folder, route == Route::squall_proxy_logs);
  zmq::context_t context;
  zmq::socket_t front(context, zmq::socket_type::router);
  zmq::socket_t back(context, zmq::socket_type::dealer);
  front.bind(sender_end(folder));
  back.bind(receiver_end(folder, route));
  zmq::proxy(front, back);
}

constexpr int kRules = 100;

// Rules without an effect, so that all messages arrive. Each applies to one link and one type.
void add_rules(Controller& controller) {
  using Name = proxy::MessageName;
  constexpr Name kTypes[] = {Name::request_vote, Name::append_entries, Name::install_snapshot,
                             Name::pre_vote, Name::read_index};
  int added = 0;
  for (const Name type : kTypes) {
    for (std::uint32_t src = 1; src <= 5; ++src) {
      for (std::uint32_t dst = 1; dst <= 5; ++dst) {
        if (src == dst) continue;
        proxy::Match match{.links = {{Address{src}, Address{dst}}}};
        match.selection.messages = {type};
        controller.apply(
            proxy::AddRule{{std::to_string(++added), std::move(match), proxy::Loss{0}}});
      }
    }
  }
}

void add_busy_rules(Controller& controller) {
  for (int i = 0; i < kRules; ++i)
    controller.apply(proxy::AddRule{{std::to_string(i), {}, proxy::Loss{0}}});
}

struct Sent {
  double per_second = 0;
  RoundTrips round_trips;
};

double seconds_since(proxy::Time begun) {
  return std::chrono::duration<double>(proxy::monotonic_now() - begun).count();
}

// Sends hellos until one is answered, then measures.
Sent send_all(zmq::socket_t& socket, const Trip& trip, const Flow& flow) {
  const std::string hello = frame(kSender, kReceiver, kHello, 0);
  const std::string message = frame(kSender, kReceiver, kMeasured, trip.payload);
  zmq::message_t answer;
  socket.set(zmq::sockopt::rcvtimeo, kHelloMs);
  do {
    socket.send(zmq::buffer(hello), zmq::send_flags::none);
  } while (!socket.recv(answer));

  socket.set(zmq::sockopt::rcvtimeo, kTripMs);
  std::vector<double> times;
  std::size_t answered = 0;
  int unanswered = 0;
  const proxy::Time begun = proxy::monotonic_now();
  while (seconds_since(begun) < trip.seconds) {
    const auto sent_at = std::chrono::steady_clock::now();
    for (; unanswered < flow.window; ++unanswered)
      socket.send(zmq::buffer(message), zmq::send_flags::none);
    while (is_hello(receive(socket))) {
    }
    unanswered -= flow.answer_every;
    answered += static_cast<std::size_t>(flow.answer_every);
    const std::chrono::duration<double, std::micro> time =
        std::chrono::steady_clock::now() - sent_at;
    times.push_back(time.count());
  }
  return {static_cast<double>(answered) / seconds_since(begun),
          {percentile(times, 50), percentile(times, 99)}};
}

Sent send_over(const Folder& folder, const Trip& trip, const Flow& flow) {
  zmq::context_t context;
  std::optional<Controller> controller;
  if (trip.route != Route::direct && trip.route != Route::zmq_proxy)
    controller.emplace(context, folder);
  if (trip.route == Route::squall_proxy_rules) add_rules(*controller);
  if (trip.route == Route::squall_proxy_busy_rules) add_busy_rules(*controller);
  zmq::socket_t socket = connect(context, kSender, sender_end(folder));
  return send_all(socket, trip, flow);
}

Sent measure(const Trip& trip, const Flow& flow) {
  const Folder folder;
  const Process receiver([&] { receive_all(folder, trip.route, flow); });
  const Process between([&] {
    if (trip.route != Route::direct) pass_on(folder, trip.route);
  });
  // Only the sender may inherit the pipe, so that its failure ends the read.
  int ends[2];
  if (::pipe(ends) != 0) throw std::runtime_error("pipe failed");
  const proxy::Descriptor result(ends[0], "pipe");
  proxy::Descriptor writer(ends[1], "pipe");
  const Process sender([&] {
    const Sent sent = send_over(folder, trip, flow);
    if (::write(ends[1], &sent, sizeof sent) != sizeof sent) std::_Exit(1);
  });
  writer = proxy::Descriptor();  // else read() would not see the end of a sender that failed
  Sent sent;
  if (::read(result.get(), &sent, sizeof sent) != sizeof sent)
    throw std::runtime_error("the sender of a measurement failed");
  return sent;
}

}  // namespace

double messages_per_second(const Trip& trip) {
  return measure(trip, {.window = 500, .answer_every = 100, .answer_payload = 0}).per_second;
}

RoundTrips round_trips(const Trip& trip) {
  return measure(trip, {.window = 1, .answer_every = 1, .answer_payload = trip.payload})
      .round_trips;
}

}  // namespace benchmark
