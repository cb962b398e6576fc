// SPDX-License-Identifier: Apache-2.0
// The groups of keys in a kind file. Each group has a source file of its own.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/form.h"
#include "orchestrator/scenario/kinds/kind.h"
#include "proxy/wire/result.h"

namespace scenario {

inline constexpr std::string_view kHostLetters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.";

using ReadNode = std::function<void(const YamlNode&, Reading&)>;

// The same value, which calls `next` after it has read a node, even an invalid one.
Value followed_by(Value value, ReadNode next);
Value without_default(Value value);
// A map whose keys the user chooses, or must choose among `keys`.
Value entries_value(const std::string& expected, const ReadNode& read_entry,
                    const std::vector<std::string_view>& keys = {});

// The keys of a server's kind that say what its clients can do, and what it promises them.
void promise_fields(Form& f, ServerKind& kind);

// Each of `options` is the kind `plain` with one option. Gives `kind` the promises of all of them
// together: whatever one of them changes is changed, and of two levels the weaker one holds.
squall::Result<void> combine_promises(ServerKind& kind, const ServerKind& plain,
                                      const std::vector<ServerKind>& options);

// The promises that are weaker than the strongest, in a few words each.
NodeKind::Words weaker_promises(const node::Promises& promises);

// The keys of a kind file about the machine on which its programs run: the variables that they
// inherit, their version, and their time to stop. docs/reference/kinds.md explains them.
void environment_fields(Form& f, ProcessTraits& process);

// The keys of a server's kind that describe an operator's work: maintenance actions, recoveries,
// and the output and files that must look right.
void operator_fields(Form& f, ServerKind& kind);

// A port for all nodes, or one for each. It is added to the layout.
Value port_value(node::Port& field, node::NodeLayout& layout);
void layout_fields(Form& f, ServerKind& kind);
// Once all keys are read: completes the layout and the size, and checks that they fit together.
void settle_layout(Form& f, NodeKind& kind);

Value wire_value(ServerKind& kind);
// Makes squall's own client the kind's driver.
Value client_value(ServerKind& kind);
// One name, or a list of them.
Value one_or_more_texts(NodeKind::Words& field);
Value data_file_pattern(std::string& field);

// All but the `command` at the top of the file, which every program has.
void process_fields(Form& f, NodeKind& kind);

// An empty list only removes its key.
void replace_keys(YamlNode& file, const YamlNode& keys);

using node::is_assignment;

// Reads the names of the options. Their keys are read as a part of with_options().
Value options_value(NodeKind::Words& names);
// The file with the keys of the options that `assignments` choose. Of several values for one
// variable, the last one counts.
YamlNode with_options(YamlNode file, const NodeKind::Words& assignments);
// Whether the option is the last of the assignments to its variable.
bool is_chosen(const std::string& option, const NodeKind::Words& assignments);

}  // namespace scenario
