// SPDX-License-Identifier: Apache-2.0
// Each file of a run has another writer, and many facts are in two of them: the orchestrator and
// the node both log a start, the proxy and the receiver both log a message. A comparison finds a
// line that has a valid checksum but contradicts another one. That accuses nobody, because either
// line may be the false one.
#pragma once

#include <memory>
#include <string>

#include "orchestrator/evidence/events.h"
#include "orchestrator/replay/replay.h"

namespace checks {

class Comparison : public evidence::Observer {
 public:
  // The first contradiction, "faults.jsonl:12: ..."; empty if there is none. Call it once, after
  // the last event, and only if no file is damaged or cut short.
  const std::string& finish() {
    conclude();
    return found_;
  }

 protected:
  virtual void conclude() {}
  void contradiction(evidence::Where where, const std::string& text) {
    if (!found_.empty()) return;
    found_ = evidence::file_name(where.file) + ':' + std::to_string(where.line) + ": " + text;
  }

 private:
  std::string found_;
};

// No mistake in a node's Raft can cause these contradictions, so they put all failures in doubt.
std::unique_ptr<Comparison> compare_course();     // of the run in faults.jsonl and history.jsonl
std::unique_ptr<Comparison> compare_processes();  // starts and ends, in all files
std::unique_ptr<Comparison> compare_rules();      // faults with the proxy's rules

// A faulty node can cause these, so they prevent a pass but leave a failure as it is. All but
// compare_receipts() need the logs of squall-node.
std::unique_ptr<Comparison> compare_answers(const replay::Replay& run);  // with the nodes' logs
std::unique_ptr<Comparison> compare_receipts();  // causes with forwarded messages
std::unique_ptr<Comparison> compare_stalls();    // with the lines around them

}  // namespace checks
