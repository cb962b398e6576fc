// SPDX-License-Identifier: Apache-2.0
// The logs of a simulated run that has no folder. Frequent events are never serialized. The others
// arrive as their lines, and are decoded as those of a file are. So the checks get the same events
// either way.
#pragma once

#include <deque>
#include <string>
#include <string_view>

#include "node/server/evidence.h"
#include "orchestrator/evidence/event_queue.h"
#include "orchestrator/evidence/events.h"
#include "orchestrator/json/json_record.h"
#include "proxy/network_log.h"

namespace evidence {

class LineDecoder {
 public:
  // Throws HarnessError for a line that docs/reference/evidence.md does not allow.
  template <class Event>
  void add_lines(std::string_view lines, EventQueue<Event>& queue);

 private:
  std::string padded_;
  json::JsonRecord record_;
};

class NodeMemoryLog final : public node::EventSink {
 public:
  NodeMemoryLog(NodeId node, LineDecoder& decoder)
      : events(file_of(node)), node_(node), decoder_(decoder) {}

  void begin_incarnation(std::uint32_t incarnation) { incarnation_ = incarnation; }
  void on_lines(std::string_view lines) override;
  void on_event(node::Instant now, const node::StepFacts& step,
                node::FrequentEvent&& frequent) override;

  EventQueue<NodeEvent> events;

 private:
  NodeId node_;
  std::uint32_t incarnation_ = 0;
  LineDecoder& decoder_;
};

class NetworkMemoryLog final : public proxy::MessageSink {
 public:
  explicit NetworkMemoryLog(LineDecoder& decoder) : decoder_(decoder) {}

  void on_lines(std::string_view lines) override;
  void on_message(const proxy::MessageNote& note) override;

  EventQueue<NetworkEvent> events{Where::kNetwork};

 private:
  LineDecoder& decoder_;
};

class MemoryLogs {
  LineDecoder decoder_;

 public:
  explicit MemoryLogs(unsigned cluster_size);

  void add_fault_lines(std::string_view lines);
  void add(const Operation& operation);
  NodeMemoryLog& of(NodeId node) { return nodes.at(node.value - 1); }
  // See EventQueue.
  void publish();

  EventQueue<FaultEvent> faults{Where::kFaults};
  EventQueue<Operation> history{Where::kHistory};
  NetworkMemoryLog network{decoder_};
  std::deque<NodeMemoryLog> nodes;
};

}  // namespace evidence
