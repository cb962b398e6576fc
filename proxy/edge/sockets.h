// SPDX-License-Identifier: Apache-2.0
// libzmq for the three programs. These functions repeat interrupted calls, and return expected
// failures instead of throwing them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <zmq.hpp>

namespace proxy {

// Throws std::runtime_error if an ipc path exceeds the 107 bytes of a socket address.
void check_endpoint(const std::string& endpoint);

// Connects a DEALER. It queues nothing while its peer is not connected (IMMEDIATE), so that no old
// messages arrive after a reconnection. It reconnects within a millisecond. When it closes, it has
// a short time to send its last messages (LINGER). Queues are in messages, `max_message` in bytes.
// Throws std::runtime_error with the endpoint and the reason on failure.
zmq::socket_t connect_dealer(zmq::context_t& context, const std::string& routing_id,
                             const std::string& endpoint, int send_queue, std::int64_t max_message);

// Waits until an item is ready. After an interrupt it returns with no item ready. Without `wait` it
// returns at once.
void poll(std::vector<zmq::pollitem_t>& items, bool wait = true);

// Receives the next frame. Returns false if none waits.
bool receive(zmq::socket_t& socket, zmq::message_t& message);
// Sends without waiting. Returns false if the queue is full or the peer is unknown.
bool send(zmq::socket_t& socket, std::string_view bytes, bool more = false);

std::string_view text_of(const zmq::message_t& message);

}  // namespace proxy
