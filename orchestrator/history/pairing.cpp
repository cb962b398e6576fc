// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/pairing.h"

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability {

using squall::Error;
using squall::Result;

std::uint32_t Names::number_of(const Scalar& scalar) {
  Numbers& numbers = numbers_.at(scalar.kind == Scalar::Kind::text ? 0 : 1);
  if (const auto known = numbers.find(scalar.text); known != numbers.end()) return known->second;
  const auto number = static_cast<std::uint32_t>(texts_.size());
  texts_.emplace_back(scalar.text);
  kinds_.push_back(scalar.kind);
  numbers.emplace(texts_.back(), number);
  return number;
}

bool Names::is(std::uint32_t number, const Scalar& scalar) const {
  return kinds_[number] == scalar.kind && texts_[number] == scalar.text;
}

Result<std::uint32_t> Pairing::invoke(const Event& event, std::uint32_t operation) {
  if (event.process.is_empty()) return Error{"the operation has no process"};
  const std::uint32_t number = processes_.number_of(event.process);
  if (number == clients_.size()) clients_.emplace_back();
  Client& client = clients_[number];
  if (client.pending) {
    return Error{fmt::format("process {} invokes while its operation of line {} is pending",
                             report::brief(event.process.text), client.line)};
  }
  client.pending = true;
  client.operation = operation;
  client.line = event.line;
  client.request = event.request;
  client.function = event.function;
  return number;
}

Result<Pairing::Pending> Pairing::complete(const Event& event) {
  if (event.type != "ok" && event.type != "fail" && event.type != "info") {
    return Error{
        fmt::format("the type is {}, not invoke, ok, fail or info", report::brief(event.type))};
  }
  if (event.process.is_empty()) return Error{"the operation has no process"};
  const std::uint32_t number = processes_.number_of(event.process);
  if (number == clients_.size()) clients_.emplace_back();
  Client& client = clients_[number];
  if (!client.pending) {
    return Error{
        fmt::format("process {} has no pending operation", report::brief(event.process.text))};
  }
  if (client.function != event.function || client.request != event.request) {
    return Error{fmt::format("process {} completes another operation than it invoked in line {}",
                             report::brief(event.process.text), client.line)};
  }
  client.pending = false;
  return Pending{number, client.operation};
}

std::vector<std::uint32_t> Pairing::pending() const {
  std::vector<std::uint32_t> operations;
  for (const Client& client : clients_) {
    if (client.pending) operations.push_back(client.operation);
  }
  return operations;
}

}  // namespace linearizability
