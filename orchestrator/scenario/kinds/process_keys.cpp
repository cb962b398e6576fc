// SPDX-License-Identifier: Apache-2.0
// The keys of a server's kind that say which processes a node has, and when they are ready.
#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr std::size_t kMaxProcesses = 8;
constexpr std::size_t kMaxProcessNameLength = 32;
constexpr std::size_t kMaxReadyTextLength = 4096;
// Lines of the log begin with these names, as with those of processes.
constexpr std::array<std::string_view, 4> kOwnProcessNames{"driver", "squall", "initiate",
                                                           "formed"};

void first_node_fields(Form& f, node::ServerProcess& process) {
  f.optional("command_of_first", command_value(process.command_of_first));
  f.optional("bootstrap", command_value(process.bootstrap));
}

void readiness_fields(Form& f, node::ServerProcess& process, node::NodeLayout& layout) {
  f.optional("port", port_value(process.ready_port, layout));
  f.optional("text", text(process.ready_text, kMaxReadyTextLength));
}

void check_has_readiness(Form& f) {
  f.check(f.has("port") || f.has("text"), {"port", "text"}, "ready needs 'port' or 'text'");
}

Value process_value(const std::string& name, node::ServerProcess& process,
                    node::NodeLayout& layout) {
  return map(name, [&process, &layout](Form& f) {
    f.required("command", command_value(process.command));
    first_node_fields(f, process);
    Value ready = map("the ready of a process", [&process, &layout](Form& inside) {
      readiness_fields(inside, process, layout);
      check_has_readiness(inside);
    });
    ready.list = {};  // the reference has these keys under the kind's own `ready`
    f.required("ready", ready);
  });
}

// Empty if it is a good name.
std::string process_name_error(const std::string& name) {
  if (name.empty() || name.size() > kMaxProcessNameLength ||
      name.find_first_not_of(kHostLetters) != std::string::npos) {
    return fmt::format("the name of a process has 1 to {} letters, digits, '_', '-' or '.'",
                       kMaxProcessNameLength);
  }
  if (!std::ranges::contains(kOwnProcessNames, name)) return {};
  return fmt::format("the log has lines of its own under the name '{}': choose another one", name);
}

void read_processes(const YamlNode& all, Reading& reading, NodeKind& kind) {
  std::vector<node::ServerProcess> processes;
  for (const YamlNode& entry : all.children) {
    if (const std::string flaw = process_name_error(entry.key); !flaw.empty())
      return reading.fail(entry.key_at, flaw);
    if (processes.size() == kMaxProcesses)
      return reading.fail(entry.key_at, fmt::format("at most {} processes", kMaxProcesses));
    node::ServerProcess process{.name = entry.key};
    process_value("the process " + entry.key, process, kind.as_server().spec.layout)
        .read(entry, reading);
    const auto rival =
        std::ranges::find(processes, process.ready_port, &node::ServerProcess::ready_port);
    if (process.ready_port.is_set() && rival != processes.end()) {
      reading.fail(entry.key_at, fmt::format("{} and {} share an address, and both have port {}",
                                             rival->name, process.name, process.ready_port.text()));
    }
    processes.push_back(std::move(process));
  }
  kind.command = std::exchange(processes.front().command, {});
  kind.as_server().spec.processes = std::move(processes);
}

Value processes_value(NodeKind& kind) {
  Value value{.expected = "a map from names to processes"};
  value.read = [&kind, expected = value.expected](const YamlNode& all, Reading& reading) {
    if (all.kind != YamlNode::Kind::map) return reading.refuse(all, expected);
    if (all.children.empty()) return reading.fail(all.at, "a node needs at least one process");
    read_processes(all, reading, kind);
  };
  value.list = [](Listing& listing) {
    node::ServerProcess any;
    node::NodeLayout layout;
    process_value("a process", any, layout).list(listing);
  };
  return value;
}

Value ready_value(NodeKind& kind, bool has_processes) {
  return map("ready", [&kind, has_processes](Form& f) {
    node::ServerProcess misplaced;
    readiness_fields(f, has_processes ? misplaced : kind.as_server().spec.processes.front(),
                     kind.as_server().spec.layout);
    f.optional("timeout", duration(kind.as_server().spec.ready_timeout,
                                   std::chrono::milliseconds(1), std::chrono::minutes(10)));
    f.optional("serves_within",
               maybe_duration(kind.as_server().serves_within, std::chrono::milliseconds(1),
                              std::chrono::hours(1)));
    if (!has_processes) return check_has_readiness(f);
    f.check(!f.has("port") && !f.has("text"), {"port", "text"},
            "with 'processes', 'port' and 'text' belong to the 'ready' of each process");
  });
}

}  // namespace

void process_fields(Form& f, NodeKind& kind) {
  first_node_fields(f, kind.as_server().spec.processes.front());
  f.optional("processes", processes_value(kind));
  if (!f.has("processes")) return f.required("ready", ready_value(kind, false));
  f.optional("ready", ready_value(kind, true));
  for (const char* key : {"command", "command_of_first", "bootstrap"}) {
    f.check(!f.has(key), {key},
            fmt::format("with 'processes', '{}' belongs to one of the processes", key));
  }
}

}  // namespace scenario
