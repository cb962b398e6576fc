// SPDX-License-Identifier: Apache-2.0
#include "tests/benchmark/stage.h"

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <stdexcept>

#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include "proxy/control.h"
#include "proxy/relay.h"

namespace benchmark {
namespace {

constexpr int kQueue = 1000;
constexpr int kTripMs = 20'000;  // a message that takes longer counts as lost
constexpr std::uint32_t kProxyNodes = 5;

void pin_to_one_processor() {
  cpu_set_t one;
  std::size_t first = 0;  // a container may not have processor 0
  if (::sched_getaffinity(0, sizeof one, &one) == 0) {
    while (!CPU_ISSET(first, &one))
      ++first;
  }
  CPU_ZERO(&one);
  CPU_SET(first, &one);
  if (::sched_setaffinity(0, sizeof one, &one) != 0)
    throw std::runtime_error("cannot pin the process to one processor");
}

}  // namespace

Folder::Folder() : path_("/tmp/squall-XXXXXX") {  // socket paths are limited to 107 bytes
  if (::mkdtemp(path_.data()) == nullptr) throw std::runtime_error("mkdtemp " + path_);
}

Folder::~Folder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

Process::Process(const std::function<void()>& work) : pid_(::fork()) {
  if (pid_ < 0) throw std::runtime_error("fork failed");
  if (pid_ > 0) return;
  try {
    pin_to_one_processor();
    work();
    std::_Exit(0);
  } catch (const std::exception& error) {
    std::fprintf(stderr, "benchmark: %s\n", error.what());
    std::_Exit(1);
  }
}

Process::~Process() {
  ::kill(pid_, SIGKILL);
  ::waitpid(pid_, nullptr, 0);
}

void relay(const Folder& folder, bool logs_each_message) {
  proxy::RelaySettings settings;
  settings.network_endpoint = folder.endpoint("front");
  settings.control_endpoint = folder.endpoint("control");
  settings.log_path = folder.log();
  settings.network = {.seed = 1, .nodes = kProxyNodes};
  settings.log_cap_bytes = logs_each_message ? proxy::kNoLogCap : 0;
  settings.warn = [](const std::string& text) { std::fprintf(stderr, "%s\n", text.c_str()); };
  proxy::run_relay(settings);
}

Controller::Controller(zmq::context_t& context, const Folder& folder)
    : socket_(context, zmq::socket_type::router) {
  socket_.set(zmq::sockopt::linger, 0);
  socket_.set(zmq::sockopt::rcvtimeo, kTripMs);
  socket_.bind(folder.endpoint("control"));
  receive(socket_);
  receive(socket_);  // ready
  for (const proxy::Address node : {kSender, kReceiver})
    apply(proxy::NodeUp{node, proxy::Incarnation{1}});
}

void Controller::apply(const proxy::Change& change) {
  socket_.send(zmq::str_buffer("proxy"), zmq::send_flags::sndmore);
  socket_.send(zmq::buffer(proxy::encode(proxy::Command{1, change})), zmq::send_flags::none);
  receive(socket_);
  const zmq::message_t answer = receive(socket_);
  const auto report = proxy::decode_report(proxy::text_of(answer));
  if (!report || !std::holds_alternative<proxy::Done>(*report))
    throw std::runtime_error("the proxy refused: " + answer.to_string());
}

zmq::socket_t connect(zmq::context_t& context, proxy::Address node, const std::string& endpoint) {
  return proxy::connect_dealer(context, proxy::node_name(node), endpoint, kQueue, -1);
}

zmq::message_t receive(zmq::socket_t& socket) {
  zmq::message_t message;
  if (!socket.recv(message)) throw std::runtime_error("a message was lost");
  return message;
}

}  // namespace benchmark
