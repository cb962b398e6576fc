// SPDX-License-Identifier: Apache-2.0
// The edits of a scenario's tree. The two shrinkers differ in how many runs they can afford, and so
// in which of these they try and when. An edit may give an invalid scenario.
#pragma once

#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/search/grammar/tree.h"

namespace search {

Tree tree_from(const std::string& yaml);
// The steps of a loop or block; null for any other step.
Tree* inner_steps_of(Tree& step);
// Whether the value lets the seed choose the nodes that a fault hits. A role may replace it.
bool is_drawn_aim(const Tree& value);
// The key that says whom the fault hits. The step may lack it.
const char* aim_key_of(const Tree& step);

// A fault may have met its moment by luck. This makes it wait for an event, and hit the node that
// logs the event if `actor` is a name for that node.
void tie_to_event(Tree& step, std::string_view event, const std::string& actor = {});
// Repeats the steps, so that a race that no step controls gets more chances. A step that runs while
// the nodes start stays before the loop.
Tree in_loop(const std::vector<Tree>& steps, unsigned rounds);
// Returns false, and changes nothing, unless the value is a positive duration.
bool lengthen(Tree& value, int factor);
void drop_thresholds(Tree& scenario, scenario::NodeKind kind,
                     const std::vector<std::string>& names);

}  // namespace search
