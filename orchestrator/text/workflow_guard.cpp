// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/workflow_guard.h"

namespace report {

std::string WorkflowGuard::guarded(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    if (c == ':' && first_ == ":") {
      out += "\\u003a";
    } else if (c == '[' && last_ == "##") {
      out += "\\u005b";
    } else {
      out += c;
    }
    if (c == '\n' || c == '\r') {
      first_.clear();
      last_.clear();
    } else if (c >= ' ' && c <= '~') {
      if (c != ' ' && first_.size() < 2) first_ += c;
      if (last_.size() == 2) last_.erase(0, 1);
      last_ += c;
    }
  }
  return out;
}

}  // namespace report
