// SPDX-License-Identifier: Apache-2.0
// The clients' history is linearizable (Herlihy and Wing 1990): a single store that executes each
// operation at one moment between its invocation and its response could have given the same
// answers. The check first tries the order of the log, which proves most histories in linear time.
// If that order doesn't fit, it searches for another one, because only the clients' history
// decides.
#include <algorithm>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/checks/clients/weaker_registers.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/linearizability/check.h"
#include "orchestrator/linearizability/cut.h"
#include "orchestrator/linearizability/picture.h"
#include "orchestrator/linearizability/settle.h"
#include "raft/assert.h"

namespace checks {
namespace {

const Rule kNotLinearizable{"linearizable.no_order", Rule::safety, "Section 8",
                            "some order of the operations on a register explains their responses."};
const Rule kWrongLogOrder{"linearizable.log_order", Rule::safety, "Section 8",
                          "the order of the log explains the responses."};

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
constexpr std::uint64_t kConfigurationsOfCut = 100'000;  // the run waits for this search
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
    if (!node::is_of_register(event.op)) return;
    const bool reads_probe =
        event.op == node::OpKind::get && event.client == "final" && event.key == "probe";
    if (reads_probe && !model().fresh_probe) return;
    ++now_;
    if (!sees_store()) moments_.push_back({now_, {event.at, event.node}});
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
    if (failed && operation->mutates() && !model().writes_once) {  // it may have taken effect
      operation->ret = now_;
      operation->answer_line = event.where.line;
      return;
    }
    // Other failed operations, and reads without an answer, do not restrict the order.
    if (failed || !operation->mutates()) void_calls_.push_back(operation->call);
    if (2 * void_calls_.size() > history_.operations.size()) remove_void();
  }

  void on_fault(const evidence::FaultEvent& event) override {
    const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail);
    if (killed != nullptr && node::changes_disk(killed->how)) blows_.emplace(now_, event.at);
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (std::holds_alternative<evidence::Applied>(event.detail)) read_log();
  }

  void settle(const replay::Horizon& horizon) override {
    remove_void();
    if (!sees_store()) return cut_history();
    const std::size_t before = history_.operations.size();
    linearizability::settle(history_, horizon.index.value);
    settled_ += before - history_.operations.size();
  }

  Conclusion conclude(const Ending& ending) override {
    remove_void();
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
    // Of two keys, the one that is found first may be the one that a wipe explains.
    options.every_key = std::ranges::any_of(run().incidents().outages(), [](const auto& outage) {
      return outage.how == node::ProcessEnd::wiped || outage.how == node::ProcessEnd::damaged;
    });
    Conclusion conclusion = having_seen({}, ending.whole ? "" : "the evidence is incomplete");
    ledger().count(kNotLinearizable, settled_ + history_.operations.size());
    if (is_strict()) {
      conclusion.saw = saw(judge(options, conclusion));
      if (!failed() && conclusion.unknown.empty()) conclusion.unknown = doubt_by_copies(options);
    } else {
      judge_by_weaker_model(options, conclusion);
    }
    if (is_cut() && ending.whole && !conclusion.unknown.empty()) ask_for_whole_run();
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

  struct Moment {
    linearizability::Timestamp timestamp = 0;
    Write event;
  };

  struct GivenUp {
    raft::Time at{};
    linearizability::Timestamp call = 0;
  };

  bool sees_store() const { return run().offers(evidence::offer::kStore); }
  bool is_strict() const {
    return sees_store() || (model().fresh_reads && model().writes_once && model().keeps_writes);
  }
  bool is_cut() const { return !sees_store() && settled_ > 0; }
  const Write& moment(linearizability::Timestamp timestamp) const {
    const auto found = std::ranges::lower_bound(moments_, timestamp, {}, &Moment::timestamp);
    RAFT_ASSERT(found != moments_.end() && found->timestamp == timestamp);
    return found->event;
  }

  // Forgets the history up to the previous attempt, for each key that is proven with and without
  // it.
  void cut_history() {
    Operations& operations = history_.operations;
    if (operations.size() <= next_cut_at_) return;
    linearizability::Timestamp before = std::exchange(last_cut_at_, now_);
    places_.for_each(run().requests(), [&before](const replay::Request&, const Place& place) {
      if (place.open) before = std::min(before, place.call);
    });
    std::vector<linearizability::Timestamp> cuts = find_cuts(history_, before);
    for (const auto& [attempt, copy] : copies_)
      cuts[find(attempt)->key] = linearizability::kNoCut;
    if (!is_strict()) withdraw_cuts_outside_epochs(cuts);
    const std::vector<std::size_t> in_whole = prove(operations, cuts);
    const std::vector<std::size_t> in_rest = prove(from_cuts(operations, cuts), cuts);
    for (std::size_t key = 0; key < cuts.size(); ++key)
      if (cuts[key] != linearizability::kNoCut) judged_ += in_whole[key] - in_rest[key];
    settled_ += operations.size();
    operations = from_cuts(operations, cuts);
    settled_ -= operations.size();
    drop_unused_values(history_);
    drop_unused_moments();
    // If a key cannot be cut, the attempts become rarer, so that their total time stays linear.
    next_cut_at_ = operations.size() * 5 / 4;
  }

  // A write that a deposed leader accepted belongs to no epoch, so it does not separate the
  // operations around it.
  void withdraw_cuts_outside_epochs(std::vector<linearizability::Timestamp>& cuts) const {
    const std::vector<Epoch> epochs = epochs_of(run().incidents());
    for (const linearizability::Operation& cut : history_.operations) {
      if (cut.call != cuts[cut.key]) continue;
      const Write write{moment(cut.call).began, moment(cut.ret).node};
      const auto leaves_it_out = [&write](const Epoch& epoch) {
        return epoch.from < write.began && write.began < epoch.until && !epoch.has(write);
      };
      if (std::ranges::any_of(epochs, leaves_it_out)) cuts[cut.key] = linearizability::kNoCut;
    }
  }

  // Withdraws the cut of each key that is not proven. Returns the number of judged operations by
  // key.
  std::vector<std::size_t> prove(Operations operations,
                                 std::vector<linearizability::Timestamp>& cuts) {
    std::erase_if(operations, [&cuts](const linearizability::Operation& operation) {
      return cuts[operation.key] == linearizability::kNoCut ||
             (!operation.completed() && !operation.mutates());
    });
    std::vector<std::size_t> judged(cuts.size());
    const auto check_keys = [&] {
      const HistoryResult result = linearizability::check(
          history_, {.configurations = kConfigurationsOfCut, .every_key = true});
      for (const KeyResult& key : result.keys) {
        judged[key.key] += key.operations;
        if (key.verdict != KeyVerdict::linearizable) cuts[key.key] = linearizability::kNoCut;
      }
    };
    history_.operations.swap(operations);
    if (is_strict()) {
      check_keys();
    } else {
      for_each_epoch(epochs_of(run().incidents()), check_keys);
    }
    history_.operations.swap(operations);
    return judged;
  }

  void drop_unused_moments() {
    std::vector<Moment> used;
    for (const linearizability::Operation& operation : history_.operations) {
      for (const linearizability::Timestamp timestamp : {operation.call, operation.ret})
        if (timestamp != linearizability::kNever) used.push_back({timestamp, moment(timestamp)});
    }
    std::ranges::sort(used, {}, &Moment::timestamp);
    moments_ = std::move(used);
  }

  HistoryResult judge(const linearizability::CheckOptions& options, Conclusion& conclusion) {
    HistoryResult result = linearizability::check(history_, options);
    for (const KeyResult& key : result.keys) {
      if (key.verdict == KeyVerdict::unknown)
        conclusion.unknown = fmt::format("{}: {}", history_.keys[key.key], key.rule);
      if (key.verdict == KeyVerdict::not_linearizable) not_linearizable(key);
    }
    for (const KeyResult& key : result.keys)
      if (key.log_order_flaw && !failed()) no_witness(key);
    return result;
  }

  void mark_settled(std::vector<from_clients::OperationContext>& circumstances) const {
    std::set<std::pair<std::uint32_t, raft::NodeId>> read_later;
    for (std::size_t place = circumstances.size(); place-- > 0;) {
      const linearizability::Operation& operation = history_.operations[place];
      if (operation.kind != Kind::read || history_.clients[operation.client] != "final") continue;
      circumstances[place].is_settled =
          read_later.emplace(operation.key, circumstances[place].began.node).second;
    }
  }

  // During each call of `visit`, history_ holds the reduced operations of one epoch.
  template <class Visit>
  void for_each_epoch(const std::vector<Epoch>& epochs, const Visit& visit) {
    std::vector<from_clients::OperationContext> circumstances;
    for (const linearizability::Operation& operation : history_.operations) {
      const bool has_ended = operation.ret != linearizability::kNever;
      const Write& last = moment(has_ended ? operation.ret : operation.call);
      circumstances.push_back({{moment(operation.call).began, last.node},
                               has_ended ? last.began : raft::Time::max(),
                               has_ended && operation.outcome != Outcome::ok &&
                                   operation.outcome != Outcome::cas_failed});
    }
    if (run().end().converged()) mark_settled(circumstances);
    for (const Epoch& epoch : epochs) {
      auto [operations, keys] = reduce(history_, circumstances, epoch, model());
      unjudged_.insert(keys.begin(), keys.end());
      history_.operations.swap(operations);
      visit();
      history_.operations.swap(operations);
    }
  }

  void judge_by_weaker_model(const linearizability::CheckOptions& options, Conclusion& conclusion) {
    const std::vector<Epoch> epochs = epochs_of(run().incidents());
    for_each_epoch(epochs, [&] {
      judged_ += history_.operations.size();
      judge(options, conclusion);
    });
    conclusion.saw =
        fmt::format("{} of {}", evidence::grouped(judged_),
                    evidence::count(settled_ + history_.operations.size(), "operation"));
    if (!model().fresh_reads) conclusion.saw += "; reads may be stale";
    if (!model().writes_once) conclusion.saw += "; each write by its last effect";
    if (!epochs.back().is_whole_run()) {
      conclusion.saw +=
          fmt::format("; in {} between permitted losses", evidence::count(epochs.size(), "period"));
    }
    if (!unjudged_.empty()) {
      conclusion.saw += fmt::format("; not all of {} with values that are not unique",
                                    evidence::count(unjudged_.size(), "key"));
    }
    conclusion.applies = judged_ > 0;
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
    operation.deletes = event.deletes;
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
    return text;
  }

  // The last answer comes first: without it the other operations are linearizable.
  void report_order(const Rule& rule, const std::string& account,
                    const std::vector<OpIndex>& operations) {
    if (is_cut()) ask_for_whole_run();
    Violation violation{
        .broken = {rule},
        .account = fmt::format("{} {}.\n\n{}", kLinearizableRule, account,
                               linearizability::draw(history_, operations, kPictureColumns)),
        .seen = run().now(),
        // A missing line may be the write of the value that a client saw.
        .needs_whole_evidence = true};
    const linearizability::Operation* last = nullptr;
    for (const OpIndex& place : operations) {
      const linearizability::Operation& operation = history_.operations[place];
      violation.lines.push_back({evidence::Where::kHistory, operation.line});
      if (operation.completed() && (!last || last->ret < operation.ret)) last = &operation;
    }
    if (last)
      violation.lines.insert(violation.lines.begin(),
                             {evidence::Where::kHistory, last->answer_line});
    if (last && !sees_store()) {
      violation.seen = moment(last->ret).began;
      violation.nodes = {{moment(last->ret).node, violation.seen}};
    } else if (const auto blow = blows_.lower_bound(last ? last->ret : now_ + 1);
               blow != blows_.end()) {
      violation.seen = blow->second - raft::Duration(1);
    }
    report(std::move(violation));
  }

  void not_linearizable(const KeyResult& key) {
    report_order(kNotLinearizable,
                 fmt::format("The operations on {} violate this: {}",
                             evidence::in_quotes(history_.keys[key.key]), key.rule),
                 key.counterexample);
  }

  void no_witness(const KeyResult& key) {
    report_order(kWrongLogOrder,
                 fmt::format("The clients' answers for {} are linearizable, but the log has the "
                             "operations in an order that is not: {}",
                             evidence::in_quotes(history_.keys[key.key]), key.log_order_flaw->rule),
                 key.log_order_flaw->operations);
  }

  std::vector<Moment> moments_;  // of the timestamps in history_, unless squall sees the store
  // Otherwise these date a violation: the faults that hit a disk, by the last timestamp before
  // each.
  std::map<linearizability::Timestamp, raft::Time> blows_;
  linearizability::History history_;
  std::vector<linearizability::Timestamp> void_calls_;  // of operations that restrict nothing
  std::uint64_t settled_ = 0;         // operations that are not in history_ any more
  std::uint64_t judged_ = 0;          // under a weaker model
  std::set<std::uint32_t> unjudged_;  // keys, under a weaker model
  std::size_t next_cut_at_ = 0;       // a size of history_
  linearizability::Timestamp last_cut_at_ = 0;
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
