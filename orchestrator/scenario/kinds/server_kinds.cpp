// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/server_kinds.h"

#include <algorithm>
#include <array>
#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/thresholds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using ServerCommand = node::ServerSpec::Command;

constexpr std::size_t kMaxServerWordLength = 4096;
constexpr std::size_t kMaxKindNameLength = 255;

// The texts may have several lines.
Value texts_by_name(std::map<std::string, std::string>& field) {
  const auto read_text = [&field](const YamlNode& entry, Reading& reading) {
    if (entry.kind != YamlNode::Kind::scalar) {
      reading.refuse(entry, "a text");
    } else if (entry.key.find_first_of("/=") != std::string::npos || entry.key == "..") {
      reading.fail(entry.key_at, "expected a name without '/' and '='");
    }
    field[entry.key] = entry.text;
  };
  return entries_value("a map from names to texts", read_text);
}

bool lies_within(const std::string& path, const std::string& dir) {
  return (path + '/').starts_with(dir + '/');
}

Value private_dir_value(std::string& field) {
  const Value plain = text(field, kMaxServerWordLength);
  return followed_by(plain, [&field](const YamlNode& node, Reading& reading) {
    if (field.empty()) return;
    field = std::filesystem::path(field).lexically_normal();
    if (field.ends_with('/')) field.pop_back();
    const auto holds_it = [&field](const char* dir) { return lies_within(field, dir); };
    if (!field.starts_with('/') || field.contains('{')) {
      reading.refuse(node, "an absolute path below /, without placeholders");
    } else if (std::ranges::any_of(std::array{"/dev", "/proc", "/sys"}, holds_it)) {
      reading.refuse(node, "a folder outside /dev, /proc and /sys",
                     "; each node has its own /dev/shm already");
    }
  });
}

bool has_nested_dirs(const std::vector<std::string>& dirs) {
  return std::ranges::any_of(dirs, [&dirs](const std::string& one) {
    return std::ranges::count_if(dirs, std::bind_front(lies_within, one)) > 1;
  });
}

// The commands that may start the main process of a node.
std::vector<ServerCommand*> main_commands_of(NodeKind& kind) {
  ServerKind& server = kind.as_server();
  node::ServerProcess& main = server.spec.processes.front();
  std::vector all{&kind.command, &server.spec.join, &main.command_of_first, &main.bootstrap};
  std::erase_if(all, [](const ServerCommand* command) { return command->empty(); });
  return all;
}

// Each process that runs the binary of the main command gets the new one.
void replace_binary(NodeKind& kind, const std::string& binary) {
  ServerKind& server = kind.as_server();
  const std::string old = kind.command.front();
  // Another command would tell the version of what is installed, and not that of this binary.
  if (!server.process.version_command.empty() && server.process.version_command.front() != old)
    server.process.version_command.clear();
  std::vector all{&kind.command, &server.spec.join, &server.process.version_command};
  for (node::ServerProcess& process : server.spec.processes)
    all.insert(all.end(), {&process.command, &process.command_of_first, &process.bootstrap});
  for (ServerCommand* command : all) {
    if (!command->empty() && command->front() == old) command->front() = binary;
  }
  kind.packages.clear();
}

// Only the final check runs for a list of nodes. A shell's ${states} is no placeholder.
bool misplaces_states(const NodeKind& kind) {
  const auto has_it = [](const std::string& word) {
    const std::size_t at = word.find("{states}");
    return at != std::string::npos && (at == 0 || word[at - 1] != '$');
  };
  return std::ranges::any_of(all_commands(kind), [&](const ServerCommand* command) {
    return command != &kind.server().final_check && std::ranges::any_of(*command, has_it);
  });
}

void check_keys_that_need_driver(Form& f, const NodeKind& kind) {
  if (f.has("driver")) return;
  for (const char* key : {"workloads", "evidence", "serves"})
    f.check(!f.has(key), {key}, fmt::format("'{}' needs a 'driver'", key));
  const auto is_request = [](const auto& action) { return !action.second.request.empty(); };
  f.check(std::ranges::none_of(kind.server().spec.actions, is_request), {"actions"},
          "an action with a 'request' needs a 'driver'");
}

// A swizzle is a series of partitions.
std::string_view name_of_fault(const FaultStep& step) {
  return std::holds_alternative<SwizzleFault>(step.fault) ? proxy::Partition::kName : name_of(step);
}

}  // namespace

Value data_file_pattern(std::string& field) {
  const Value plain = text(field, node::kMaxFilePatternLength);
  return followed_by(plain, [&field](const YamlNode& node, Reading& reading) {
    if (field.starts_with('/') || field.starts_with("{state}") || field.starts_with("./") ||
        field.starts_with("../") || field.ends_with('/')) {
      reading.refuse(node, R"(a pattern of files within {state}, such as "wal/*.log")");
    }
  });
}

void server_fields(Form& f, NodeKind& kind) {
  ServerKind& own = kind.as_server();
  node::ServerSpec& server = own.spec;
  f.optional("environment", texts_by_name(server.environment));
  f.optional("files", texts_by_name(server.files));
  f.optional("private_dirs", list<std::string>(server.private_dirs, "folders", private_dir_value));
  f.check(!has_nested_dirs(server.private_dirs), {"private_dirs"},
          "one of the 'private_dirs' lies within another");
  f.optional("setup", list<ServerCommand>(server.setup, "commands", command_value));
  f.optional("setup_of_first",
             list<ServerCommand>(server.setup_of_first, "commands", command_value));
  process_fields(f, kind);
  f.optional("initiate", list<ServerCommand>(server.initiate, "commands", command_value));
  f.optional("after_start", command_value(server.after_start));
  f.optional("formed", command_value(server.formed));
  layout_fields(f, own);
  f.optional("user", text(server.user, kMaxKindNameLength));
  f.optional("driver", command_value(server.driver));
  f.optional("client", client_value(own));
  f.check(!f.has("driver") || !f.has("client"), {"client", "driver"},
          "'client' takes the place of 'driver': keep one of them");
  f.optional("join", command_value(server.join));
  f.optional("setup_to_join", list<ServerCommand>(server.setup_to_join, "commands", command_value));
  f.optional("left", text(server.left_text, kMaxServerWordLength));
  f.optional("stop_removed", flag(own.stops_removed));
  operator_fields(f, own);
  f.optional("data_files", list<std::string>(own.data_files, "patterns", data_file_pattern));
  f.optional("wire", wire_value(own));
  if (own.spec.has_client && own.client_proto.empty()) own.client_proto = server.wire.rpc.proto;
  threshold_field(f, own);
  promise_fields(f, own);
  f.optional("options", options_value(own.options));
  check_keys_that_need_driver(f, kind);
  f.check(!misplaces_states(kind), {"speaks"},
          "{states} works only in 'final_check'; {state} is the folder of a command's own node");
}

NodeKind::Words process_names(const NodeKind& kind) {
  NodeKind::Words names;
  for (const node::ServerProcess& process : kind.server().spec.processes) {
    if (!process.name.empty()) names.push_back(process.name);
  }
  return names;
}

bool is_bootstrapped_once(const NodeKind& kind) {
  const auto has_bootstrap = [](const node::ServerProcess& one) { return !one.bootstrap.empty(); };
  return !kind.server().spec.initiate.empty() ||
         kind.server().spec.starts == node::Starts::joining ||
         std::ranges::any_of(kind.server().spec.processes, has_bootstrap);
}

NodeKind::Words assignments_in(std::string_view text) {
  squall::Result<ServerCommand> words = words_in(text);
  if (!words) return {};
  std::erase_if(*words, [](const std::string& word) { return !is_assignment(word); });
  return *std::move(words);
}

void caveat_fields(Form& f, NodeKind& kind) {
  f.optional("caveats", texts_by_name(kind.caveats));
}

squall::Result<std::string> vary_server(NodeKind& kind, std::string_view text,
                                        const std::filesystem::path& beside) {
  squall::Result<ServerCommand> words = words_in(text);
  if (!words) return squall::Error{words.error()};
  if (words->empty()) return squall::Error{"a binary, a flag or NAME=VALUE must follow the colon"};
  join_words_of_binary(*words, beside);
  std::string whole;
  for (std::string& word : *words) {
    word = with_home(word);
    if (is_assignment(word) || word.starts_with('-')) kind.as_server().chosen.push_back(word);
    if (is_assignment(word)) {
      const std::size_t sign = word.find('=');
      kind.as_server().spec.environment[word.substr(0, sign)] = with_home(word.substr(sign + 1));
    } else if (whole.empty() && !word.starts_with('-')) {
      if (word.contains('/')) word = (beside / word).lexically_normal();
      replace_binary(kind, word);
    } else {
      for (ServerCommand* command : main_commands_of(kind))
        command->push_back(word);
    }
    whole += (whole.empty() ? "" : " ") + quoted_word(word);
  }
  return whole;
}

std::string source_with_binary(const NodeKind& kind, const std::string& binary) {
  const std::size_t colon =
      kind.source.starts_with(kind.file) ? kind.file.size() : kind.source.find(':');
  std::string source = kind.source.substr(0, colon) + ':' + quoted_word(binary);
  if (colon >= kind.source.size()) return source;
  ServerCommand words = *words_in(kind.source.substr(colon + 1));
  if (!is_assignment(words.front()) && !words.front().starts_with('-')) words.erase(words.begin());
  for (const std::string& word : words)
    source += ' ' + quoted_word(word);
  return source;
}

std::vector<std::string> caveats_for(const Scenario& scenario,
                                     const std::function<bool(const FaultStep&)>& has_begun) {
  std::vector<std::string> found;
  for (const NodeKind* kind : kinds_of(scenario)) {
    for (const auto& [fault, caveat] : kind->caveats) {
      const auto has_it = [&name = fault, &has_begun](const Step* step) {
        const auto* one = std::get_if<FaultStep>(&step->action);
        if (one == nullptr || (has_begun && !has_begun(*one))) return false;
        const auto* cut = std::get_if<PartitionFault>(&one->fault);
        const bool is_one_way = cut != nullptr && cut->direction != PartitionFault::Direction::both;
        return name_of_fault(*one) == name || (is_one_way && name == "one_way_partition");
      };
      if (fault == "even_cluster" ? scenario.cluster.nodes % 2 == 0
                                  : std::ranges::any_of(all_steps(scenario.steps), has_it))
        found.push_back(fmt::format("Note on {} and {}: {}", kind->name, fault, caveat));
    }
  }
  return found;
}

std::string unchecked_without_driver(const Scenario& scenario) {
  if (offers(scenario, can::kRequests)) return {};
  return fmt::format(
      "Without a `client` or a `driver`, squall {}does not check for lost writes, stale reads, "
      "outages or "
      "diverging replicas{}.",
      scenario.tests ? "itself " : "",
      offers(scenario, can::kWire) ? "" : "; without `wire`, not the Raft messages either");
}

void check_own_network(Form& f, std::string_view key, std::string_view shown) {
  if (f.reading() == nullptr || !f.has(key)) return;
  const NodeKind& kind = kind_of(f.reading()->cluster.settings);
  f.check_kind(kind.speaks.has_own_network, key, fmt::format("'{}'", shown),
               "has no network of its own");
}

void process_field(Form& f, std::string& process) {
  f.optional("process", text(process, kMaxKindNameLength));
  if (f.reading() == nullptr || !f.has("process")) return;
  const NodeKind& kind = kind_of(f.reading()->cluster.settings);
  const NodeKind::Words names = process_names(kind);
  f.check_kind(std::ranges::contains(names, process), "process",
               fmt::format("'process: {}'", shown(process)),
               names.empty() ? "has no key 'processes'"
                             : fmt::format("has the processes {}", fmt::join(names, ", ")));
}

}  // namespace scenario
