// SPDX-License-Identifier: Apache-2.0
// Formats numbers, nodes and values for messages.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/test_case.h"
#include "orchestrator/evidence/where.h"
#include "raft/types.h"

namespace evidence {

using raft::NodeId;

struct TestEvent;
// "the test finally_count failed: it ended with exit code 1; its last lines: ..."
std::string sentence_of(const TestEvent& event);
// "the test a.b failed: " and the first line of its output.
std::string failure_of(const node::TestCase& test);

// "1 leader", "3 leaders".
std::string count(std::uint64_t number, std::string_view noun, std::string_view plural_noun = {});
// Only the noun: "leader" if the number is 1, else "leaders".
std::string plural(std::uint64_t number, std::string_view noun);
// "12,345".
std::string grouped(std::uint64_t number);
// "4.2 GB", in the largest unit that has a digit before the point.
std::string size_text(std::uint64_t bytes);
// "n2", or "nobody" for NodeId{}.
std::string name_of_node(NodeId node);
// "n1 n2 n3".
std::string names_of_nodes(const std::vector<NodeId>& nodes);
// The node that wrote the line, "n2", or the file's name: "faults.jsonl".
std::string writer_of(Where where);
// "exit code 3", or "SIGKILL" after a signal.
std::string how_ended(int exit_code, int signal);
// "newer_term" becomes "newer term".
std::string words(std::string name);
// "c1/7".
std::string request_name(std::string_view client, std::uint64_t request);
// The value in quotes; only the end and the size of a long one.
std::string in_quotes(std::string_view value);
// The same from the last kShownBytes of a value, and its size.
constexpr std::size_t kShownBytes = 40;
std::string in_quotes(std::string_view end, std::uint64_t size);
// What tells a long value from others: its end, since appends add to that, but not its padding.
std::string telling_part(std::string_view value, std::size_t bytes);

// "n1 n2 have", "n1 has", or "all nodes have" for an empty list.
std::string subject_of(const std::vector<raft::NodeId>& nodes);

}  // namespace evidence
