// SPDX-License-Identifier: Apache-2.0
// Nodes, faults and conditions in everyday words. The nodes that steps remember get letters.
#pragma once

#include <map>
#include <string>

#include "orchestrator/search/grammar/tree.h"

namespace search {

class PlainWords {
 public:
  // Returns the letter of the nodes with this id.
  std::string name_nodes(const std::string& id);
  // `number` is that in the list: "3.2".
  void name_step(const std::string& id, std::string number);
  std::string step_of(const std::string& id) const;

  std::string nodes(const scenario::Target& target) const;
  // "pause the leader with SIGSTOP, for 2s". The tree is a step without defaults.
  std::string fault(const Tree& step) const;
  std::string condition(const scenario::Condition& condition) const;
  // Replaces the ids in one of squall's own descriptions.
  std::string with_names(const std::string& text) const;

 private:
  std::string nodes(const Tree& target) const;
  std::string nodes_called(const std::string& word) const;
  std::string partition(const Tree& step) const;
  std::string traffic(const Tree& step) const;

  std::map<std::string, std::string> letters_;
  std::map<std::string, std::string> steps_;
};

}  // namespace search
