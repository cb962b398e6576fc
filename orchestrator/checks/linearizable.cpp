// SPDX-License-Identifier: Apache-2.0
// The clients' history is linearizable (Herlihy and Wing 1990): a single store that executes each
// operation at one moment between its invocation and its response could have given the same
// answers. The check first tries the order of the log, which proves most histories in linear time.
// If that order doesn't fit, it searches for another one, because only the clients' history
// decides.
#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/excuses.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/linearizability/check.h"
#include "orchestrator/linearizability/picture.h"
#include "orchestrator/linearizability/settle.h"

namespace checks {
namespace {

using linearizability::HistoryResult;
using linearizability::KeyResult;
using linearizability::Kind;
using linearizability::OpIndex;
using linearizability::Outcome;
using linearizability::Tier;
using KeyVerdict = linearizability::Verdict;

constexpr const char* kLinearizableRule =
    "Linearizability (Herlihy and Wing 1990; section 8): each operation appears to execute "
    "instantaneously, exactly once, at some point between its invocation and its response.";

constexpr std::uint64_t kConfigurations = 20'000'000;
constexpr std::size_t kPictureColumns = 68;

Kind kind_of(node::OpKind op) {
  switch (op) {
    case node::OpKind::put:
      return Kind::write;
    case node::OpKind::append:
      return Kind::append;
    case node::OpKind::cas:
      return Kind::cas;
    default:
      return Kind::read;
  }
}

class Linearizable final : public Check {
 public:
  // The order of the lines in the history is the order in real time: the orchestrator writes an
  // invocation before it sends the request, and an answer when it arrives.
  void on_operation(const evidence::Operation& event) override {
    if (!node::is_of_register(event.op) || excuses_.is_wait_for_probe(event)) return;
    const node::Promises& promises = excuses_.promises();
    // A write that takes effect twice fits no order. values.cpp still judges the reads.
    if (!promises.writes_once || (!promises.fresh_reads && event.op == node::OpKind::get)) return;
    ++now_;
    if (excuses_.allows_losses()) times_.push_back(event.at);
    Place& place = places_[run().requests().latest()];
    if (event.phase == evidence::Operation::Phase::invoke) return invoked(event, place);
    if (!std::exchange(place.open, false)) return;
    const auto operation = find(place.call);
    if (operation == history_.operations.end()) return;
    if (event.phase == evidence::Operation::Phase::ok) return answered(event, *operation, place);
    const bool failed = event.phase == evidence::Operation::Phase::fail;
    if (!failed && event.op == node::OpKind::put)
      given_up_[operation->client] = {event.at, operation->call};
    if (failed && event.op == node::OpKind::cas && event.error == node::ClientError::mismatch &&
        refusal_shows_a_value(*operation)) {
      operation->ret = now_;
      operation->outcome = Outcome::cas_failed_without_output;
      operation->answer_line = event.where.line;
      return;
    }
    // Other failed operations, and reads without an answer, do not restrict the order.
    if (failed || !operation->mutates()) void_calls_.push_back(operation->call);
    if (2 * void_calls_.size() > history_.operations.size()) remove_void();
  }

  void on_fault(const evidence::FaultEvent& event) override { excuses_.on_fault(event); }

  void on_node(const evidence::NodeEvent& event) override {
    if (excuses_.allows_losses()) excuses_.on_node(event);
    if (std::holds_alternative<evidence::Applied>(event.detail)) read_log();
  }

  void settle(const replay::Horizon& horizon) override {
    if (!run().offers(evidence::offer::kStore)) return;
    remove_void();
    const std::size_t before = history_.operations.size();
    linearizability::settle(history_, horizon.index.value);
    settled_ += before - history_.operations.size();
  }

  Conclusion conclude(const Ending& ending) override {
    remove_void();
    forget_what_is_excused();
    std::erase_if(history_.operations, [](const linearizability::Operation& operation) {
      return !operation.completed() && !operation.mutates();
    });
    if (history_.operations.empty()) return {{}, {}, false};
    if (settled_ == 0 &&
        std::ranges::none_of(history_.operations, &linearizability::Operation::completed))
      return {{}, {}, false};
    linearizability::CheckOptions options;
    options.configurations = kConfigurations;
    options.log_is_complete = ending.whole && run().offers(evidence::offer::kStore) &&
                              run().committed().last_index() > raft::Index{};
    const HistoryResult result = linearizability::check(history_, options);

    Conclusion conclusion =
        having_seen(saw(result), ending.whole ? "" : "the evidence is incomplete");
    for (const KeyResult& key : result.keys) {
      if (key.verdict == KeyVerdict::unknown) {
        conclusion.unknown = fmt::format("{}: {}", history_.keys[key.key], key.rule);
      }
    }
    for (const KeyResult& key : result.keys) {
      if (key.verdict != KeyVerdict::not_linearizable) continue;
      // A missing line may be the write of the value that a client saw.
      if (!ending.whole) {
        conclusion.unknown = fmt::format(
            "the evidence is incomplete; judged by the lines that exist, {} is not linearizable: "
            "{}",
            history_.keys[key.key], key.rule);
      } else {
        not_linearizable(key);
      }
    }
    for (const KeyResult& key : result.keys) {
      if (key.log_order_flaw && ending.whole) no_witness(key);
    }
    if (!failed() && conclusion.unknown.empty()) conclusion.unknown = doubt_by_copies(options);
    return conclusion;
  }

 private:
  using Operations = std::vector<linearizability::Operation>;
  // Where a request is in the history and in the log.
  struct Place {
    linearizability::Timestamp call = 0;  // when it was invoked
    bool open = false;                    // it has no outcome yet
    raft::Index effective;                // its first entry that took effect
  };

  struct GivenUp {
    raft::Time at{};
    linearizability::Timestamp call = 0;
  };

  // Once the kind may lose writes, any older value may return at any time.
  void forget_what_is_excused() {
    if (!excuses_.first()) return;
    const raft::Time until = excuses_.strict_until(run().course().settings().longest_timeout);
    const auto last = static_cast<linearizability::Timestamp>(
        std::lower_bound(times_.begin(), times_.end(), until) - times_.begin());
    std::erase_if(history_.operations, [last](const auto& one) { return one.call > last; });
    std::erase_if(copies_, [last](const auto& pair) { return pair.second > last; });
    for (linearizability::Operation& operation : history_.operations) {
      if (operation.ret <= last) continue;
      operation.ret = linearizability::kNever;
      operation.outcome = linearizability::Operation{}.outcome;
    }
  }

  // Sorted by call, so that this finds the operation unless it was settled.
  Operations::iterator find(linearizability::Timestamp invoked_at) {
    Operations& all = history_.operations;
    const auto found =
        std::lower_bound(all.begin(), all.end(), invoked_at,
                         [](const auto& operation, auto call) { return operation.call < call; });
    return found != all.end() && found->call == invoked_at ? found : all.end();
  }

  // An absent key has the empty value here. lin-kv refuses each cas on an absent key, and a server
  // refuses one from "" if the key holds an empty text.
  bool refusal_shows_a_value(const linearizability::Operation& cas) {
    return cas.expected != history_.values.intern("") ||
           (run().offers(evidence::offer::kCreates) && !written_empty_.contains(cas.key));
  }

  // Without sessions, the step `put` repeats an attempt whose outcome is unknown as a new write of
  // the same value.
  void note_copy(const evidence::Operation& event, const linearizability::Operation& operation) {
    const auto earlier = given_up_.extract(operation.client);
    if (!earlier || earlier.mapped().at != event.at || run().offers(evidence::offer::kSessions))
      return;
    const auto first = find(earlier.mapped().call);
    if (first != history_.operations.end() && operation.kind == Kind::write &&
        first->key == operation.key && first->argument == operation.argument)
      copies_.emplace_back(first->call, operation.call);
  }

  // An unanswered attempt may take effect at any later time, which explains many a wrong read. A
  // history that needs this explanation shows nothing. Changes the history.
  std::string doubt_by_copies(const linearizability::CheckOptions& options) {
    if (copies_.empty()) return {};
    for (auto pair = copies_.rbegin(); pair != copies_.rend(); ++pair) {
      const auto first = find(pair->first);
      const auto copy = find(pair->second);
      if (copy == history_.operations.end()) continue;  // it has failed
      first->ret = copy->ret;
      first->outcome = copy->outcome;
      void_calls_.push_back(copy->call);
    }
    remove_void();
    for (const KeyResult& key : linearizability::check(history_, options).keys) {
      if (key.verdict != KeyVerdict::not_linearizable) continue;
      return fmt::format(
          "the answers for {} are linearizable only if a `put` that squall had to repeat took "
          "effect twice",
          history_.keys[key.key]);
    }
    return {};
  }

  // Removes many operations at once: each removal moves all later ones.
  void remove_void() {
    std::sort(void_calls_.begin(), void_calls_.end());
    std::erase_if(history_.operations, [this](const linearizability::Operation& operation) {
      return std::binary_search(void_calls_.begin(), void_calls_.end(), operation.call);
    });
    void_calls_.clear();
  }

  void invoked(const evidence::Operation& event, Place& place) {
    place.call = now_;
    place.open = true;
    linearizability::Operation& operation = history_.operations.emplace_back();
    operation.call = now_;
    operation.kind = kind_of(event.op);
    operation.client = number_of(clients_, history_.clients, event.client);
    operation.key = number_of(keys_, history_.keys, event.key);
    operation.argument = history_.values.intern(event.value);
    operation.expected = history_.values.intern(event.expected);
    operation.log_index = place.effective.value;
    operation.line = event.where.line;
    if (event.op != node::OpKind::get && event.value.empty()) written_empty_.insert(operation.key);
    note_copy(event, operation);
  }

  void answered(const evidence::Operation& event, linearizability::Operation& operation,
                const Place& place) {
    operation.ret = now_;
    operation.outcome =
        event.op == node::OpKind::cas && !event.swapped ? Outcome::cas_failed : Outcome::ok;
    const bool sees = operation.kind == Kind::read || operation.outcome == Outcome::cas_failed;
    if (sees) operation.output = history_.values.intern(event.value);
    // Only the history judges a kind with its own store, whatever indexes it claims.
    if (place.effective == raft::Index{} && run().offers(evidence::offer::kStore)) {
      operation.log_index = event.log_index.value_or(raft::Index{}).value;
    }
    operation.answer_line = event.where.line;
  }

  static std::uint32_t number_of(std::unordered_map<std::string, std::uint32_t>& numbers,
                                 std::vector<std::string>& names, const std::string& name) {
    const auto [at, is_new] = numbers.try_emplace(name, static_cast<std::uint32_t>(names.size()));
    if (is_new) names.push_back(name);
    return at->second;
  }

  // The log index of an operation is the index at which it took effect, even if the client got the
  // index of a retry.
  void read_log() {
    while (read_to_ < run().committed().last_index()) {
      const replay::CommittedSequence::Entry& entry = run().committed().at(++read_to_);
      if (!entry.sent || entry.effect != evidence::Effect::effective) continue;
      Place& place = places_[*entry.sent];
      if (place.effective != raft::Index{}) continue;
      place.effective = read_to_;
      if (place.call == 0) continue;
      const auto operation = find(place.call);
      if (operation != history_.operations.end()) operation->log_index = read_to_.value;
    }
  }

  std::string saw(const HistoryResult& result) const {
    std::string text =
        fmt::format("{} on {}", evidence::count(settled_ + history_.operations.size(), "operation"),
                    evidence::count(result.keys.size(), "key"));
    constexpr std::pair<Tier, const char*> kProofs[] = {
        {Tier::witness, "the log's order"}, {Tier::zones, "zones"}, {Tier::search, "search"}};
    const char* separator = "; proven: ";
    for (const auto& [tier, name] : kProofs) {
      std::uint64_t keys = 0;
      for (const KeyResult& key : result.keys)
        keys += key.tier == tier && key.verdict == KeyVerdict::linearizable ? 1 : 0;
      if (keys == 0) continue;
      text += fmt::format("{}{} by {}", separator, keys, name);
      separator = ", ";
    }
    if (!excuses_.promises().fresh_reads) text += "; without the reads, which may be stale";
    if (const auto excuse = excuses_.first())
      text += fmt::format("; until {}, after which writes may be lost", excuse->what);
    return text;
  }

  // The last answer comes first: without it the other operations are linearizable.
  std::vector<evidence::Where> lines_of(const std::vector<OpIndex>& operations) const {
    std::vector<evidence::Where> lines;
    const OpIndex* last = nullptr;
    for (const OpIndex& place : operations) {
      lines.push_back({evidence::Where::kHistory, history_.operations[place].line});
      if (!history_.operations[place].completed()) continue;
      if (!last || history_.operations[*last].ret < history_.operations[place].ret) last = &place;
    }
    if (last) {
      const std::uint32_t answer = history_.operations[*last].answer_line;
      lines.insert(lines.begin(), {evidence::Where::kHistory, answer});
    }
    return lines;
  }

  void not_linearizable(const KeyResult& key) {
    violated(fmt::format("{} The operations on {} violate this: {}.\n\n{}", kLinearizableRule,
                         history_.keys[key.key], key.rule,
                         linearizability::draw(history_, key.counterexample, kPictureColumns)),
             lines_of(key.counterexample));
  }

  void no_witness(const KeyResult& key) {
    violated(fmt::format(
                 "{} The clients' answers for {} are linearizable, but the log has the "
                 "operations in an order that is not: {}.\n\n{}",
                 kLinearizableRule, history_.keys[key.key], key.log_order_flaw->rule,
                 linearizability::draw(history_, key.log_order_flaw->operations, kPictureColumns)),
             lines_of(key.log_order_flaw->operations));
  }

  Excuses excuses_;
  std::vector<raft::Time> times_;  // of the timestamps from 1, if the kind may lose writes
  linearizability::History history_;
  std::vector<linearizability::Timestamp> void_calls_;  // of operations that restrict nothing
  std::uint64_t settled_ = 0;  // operations that are not in history_ any more
  linearizability::Timestamp now_ = 0;
  replay::PerRequest<Place> places_;
  raft::Index read_to_;  // the committed entries up to here are in places_
  std::unordered_map<std::string, std::uint32_t> clients_;
  std::unordered_map<std::string, std::uint32_t> keys_;
  std::set<std::uint32_t> written_empty_;                // keys
  std::unordered_map<std::uint32_t, GivenUp> given_up_;  // by client: its put, until its next call
  // The calls of an attempt and of its copy.
  std::vector<std::pair<linearizability::Timestamp, linearizability::Timestamp>> copies_;
};

}  // namespace

std::unique_ptr<Check> linearizable() {
  return std::make_unique<Linearizable>();
}

}  // namespace checks
