// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/settle.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "orchestrator/linearizability/cut.h"
#include "orchestrator/linearizability/log_order.h"

namespace linearizability {
namespace {

class Settlement {
 public:
  Settlement(History& history, std::uint64_t log_index)
      : history_(history),
        settled_(history.keys.size()),
        incomplete_(history.keys.size()),
        first_return_(history.keys.size(), kNever),
        replaced_(history.operations.size()),
        last_mutation_(history.clients.size(), std::numeric_limits<Timestamp>::min()) {
    for (std::size_t i = 0; i < history.operations.size(); ++i) {
      const Operation& operation = history.operations[i];
      if (operation.log_index == 0 && operation.completed()) incomplete_[operation.key] = true;
      if (operation.log_index > log_index) {
        Timestamp& first = first_return_[operation.key];
        first = std::min(first, operation.ret);
      } else if (operation.log_index != 0) {
        settled_[operation.key].push_back(static_cast<OpIndex>(i));
      }
    }
  }

  void run() {
    for (std::size_t key = 0; key < settled_.size(); ++key)
      if (can_replace(key)) replace(settled_[key]);
    std::vector<Operation> left;
    for (std::size_t i = 0; i < history_.operations.size(); ++i)
      if (!replaced_[i] && !is_superseded(history_.operations[i]))
        left.push_back(history_.operations[i]);
    for (auto& [write, value] : writes_) {
      write.argument = history_.values.intern(value);
      left.push_back(write);
    }
    std::stable_sort(left.begin(), left.end(),
                     [](const Operation& a, const Operation& b) { return a.call < b.call; });
    history_.operations = std::move(left);
    drop_unused_values(history_);
  }

 private:
  // An operation that would stay must not have returned before one that would be replaced was
  // called. The write that replaces them would come too late for it, whether the log is right or
  // not.
  bool can_replace(std::size_t key) const {
    const std::vector<OpIndex>& operations = settled_[key];
    return !operations.empty() && !incomplete_[key] &&
           history_.operations[operations.back()].call <= first_return_[key];
  }

  // `operations` are those of one key.
  void replace(const std::vector<OpIndex>& operations) {
    const LogOrderResult result = check_log_order(history_, operations, true);
    if (result.verdict != LogOrderResult::Verdict::proven) return;
    std::string value(history_.values.at(history_.initial));
    std::optional<Operation> last;
    for (const OpIndex index : result.order) {
      const Operation& operation = history_.operations[index];
      if (!operation.mutates()) continue;
      execute(operation, value);
      last = operation;
      // An earlier call of settle() has made the write that returns at once.
      if (operation.call == operation.ret) continue;
      Timestamp& of_client = last_mutation_[operation.client];
      of_client = std::max(of_client, operation.call);
    }
    for (const OpIndex index : operations)
      replaced_[index] = true;
    // Operations are sorted by call.
    if (!last) {  // the key has only been read so far
      replaced_[operations.back()] = false;
      return;
    }
    const Timestamp latest = history_.operations[operations.back()].call;
    last->kind = Kind::write;
    last->outcome = Outcome::ok;
    last->call = last->ret = latest;
    last->expected = last->output = kNil;
    writes_.emplace_back(*last, std::move(value));
  }

  void execute(const Operation& mutation, std::string& value) const {
    const std::string_view argument = history_.values.at(mutation.argument);
    if (mutation.kind == Kind::append) {
      value += argument;
    } else if (mutation.kind == Kind::write || mutation.outcome == Outcome::ok ||
               value == history_.values.at(mutation.expected)) {
      value = argument;
    }
  }

  bool is_superseded(const Operation& operation) const {
    return !operation.completed() && operation.mutates() && operation.log_index == 0 &&
           operation.call < last_mutation_[operation.client];
  }

  History& history_;
  std::vector<std::vector<OpIndex>> settled_;  // the operations that may be replaced, by key
  std::vector<bool> incomplete_;               // an answer has no log index, by key
  std::vector<Timestamp> first_return_;        // of the operations with a higher index, by key
  std::vector<bool> replaced_;                 // by operation
  std::vector<Timestamp> last_mutation_;  // the call of the last one that is replaced, by client
  std::vector<std::pair<Operation, std::string>> writes_;  // and their values
};

}  // namespace

void settle(History& history, std::uint64_t log_index) {
  Settlement(history, log_index).run();
}

}  // namespace linearizability
