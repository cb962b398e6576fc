// SPDX-License-Identifier: Apache-2.0
// Each command takes effect at most once, even if a client or the network repeats it: "If it
// receives a command whose serial number has already been executed, it responds immediately without
// re-executing the request" (section 8). An acknowledged command took effect exactly once, and a
// failed one never.
//
// The check executes the committed commands in a model of the store, as the clients invoked them,
// and compares the results with the clients' answers. A read that bypassed the log must return the
// value that the model holds after the index in its answer. The check also follows the clients'
// sessions: a node may refuse a request as expired only if the session may have been forgotten.
#include <algorithm>
#include <array>
#include <map>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/replay/sessions.h"
#include "orchestrator/replay/store_model.h"
#include "orchestrator/replay/written_values.h"

namespace checks {
namespace {

const Rule kAppliedTwice{"exactly_once.applied_twice", Rule::safety, "Section 8",
                         "an operation takes effect at most once."};
const Rule kWrongResult{"exactly_once.wrong_result", Rule::safety, "Section 8",
                        "a response is the result of executing the log."};
const Rule kAppliedLate{"exactly_once.applied_late", Rule::safety, "Section 8",
                        "no operation takes effect after its successor, or its session's expiry."};
const Rule kSkipped{"exactly_once.skipped", Rule::safety, "Section 8",
                    "a node skips no operation that it must execute."};
const Rule kFailedButApplied{"exactly_once.failed_but_applied", Rule::safety, "Section 8",
                             "an operation that has failed for certain has no effect."};
const Rule kNeverInvoked{"exactly_once.never_invoked", Rule::safety, "Section 8",
                         "a node applies only operations that a client invoked."};

constexpr const char* kExactlyOnceRule =
    "Exactly once (section 8): each operation executes exactly once, at some point between its "
    "invocation and its response.";

// A value that a client got, or should have got, without its full text.
struct Answer {
  replay::ValueDigest value;
  std::array<char, evidence::kShownBytes> end{};  // the last bytes, for messages
  bool swapped = false;

  Answer(std::string_view full, replay::ValueDigest digest, bool did_swap)
      : value(digest), swapped(did_swap) {
    full.remove_prefix(full.size() - std::min(full.size(), end.size()));
    std::copy(full.begin(), full.end(), end.begin());
  }
  std::string shown() const {
    return evidence::in_quotes({end.data(), std::min(value.size, end.size())}, value.size);
  }
};

class ExactlyOnce final : public Check {
 public:
  void on_operation(const evidence::Operation& operation) override {
    if (unknown_entry_) return;
    Request& request = request_of(run().requests().latest());
    switch (operation.phase) {
      case evidence::Operation::Phase::invoke:
        invoked();
        break;
      case evidence::Operation::Phase::ok:
        acknowledged(request, operation);
        break;
      case evidence::Operation::Phase::fail:
        request.failed = operation.where;
        check_failed(operation.client, operation.request, request);
        break;
      case evidence::Operation::Phase::info:
        break;
    }
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
      sessions_.limit(started->max_sessions);
    }
    if (std::holds_alternative<evidence::Applied>(event.detail)) replay();
  }

  // The model has executed the entries before the horizon, unless one waits for an invocation that
  // is missing. Then nothing after it can be judged.
  void settle(const replay::Horizon& horizon) override {
    if (unknown_entry_) return;
    if (replayed_ < std::min(horizon.index, run().committed().last_index())) {
      unknown_entry_ = run().committed().at(replayed_.next());
      reads_.clear();
      return;
    }
    check_acknowledged(horizon.index);
    model_.forget_before(horizon.index);
  }

  Conclusion conclude(const Ending& ending) override {
    const bool all = replayed_ == run().committed().last_index();
    if (!all && !unknown_entry_) unknown_entry_ = run().committed().at(replayed_.next());
    if (ending.whole && unknown_entry_) not_invoked(*unknown_entry_);
    if (ending.whole && !unknown_entry_) check_acknowledged(raft::Index{~std::uint64_t{0}});
    Conclusion conclusion;
    ledger().count({&kNeverInvoked, &kFailedButApplied, &kAppliedLate, &kSkipped}, commands_);
    ledger().count(kAppliedTwice, repeats_);
    ledger().count(kWrongResult, compared_);
    if (commands_ == 0) return conclusion;
    conclusion.saw = fmt::format(
        "{}, {}, {}", evidence::count(commands_ - repeats_ - expired_, "command"),
        evidence::count(repeats_, "retry", "retries"), evidence::count(compared_, "answer"));
    if (expired_ > 0) conclusion.saw += fmt::format(", {} expired", expired_);
    if (!ending.whole) conclusion.unknown = "the evidence is incomplete";
    return conclusion;
  }

 private:
  struct Request {
    const replay::Request* sent = nullptr;
    std::optional<Answer> expected{};  // by the model
    std::optional<Answer> answer{};    // that the client got
    raft::Index answered_at;           // the log index in the answer
    evidence::Where answered;
    evidence::Where failed;
    bool was_expired = false;
    raft::Index effective;   // the index at which it took effect
    bool bypassed = false;   // a read that bypassed the log
    bool has_index = false;  // the answer has a log index; without one a read can't be checked
  };
  struct Read {
    std::string name;
    Request* request = nullptr;
  };
  using Reads = std::multimap<raft::Index, Read>;

  void invoked() {
    values_.written(run().requests().latest().command.value);
    replay();
  }

  void acknowledged(Request& request, const evidence::Operation& operation) {
    request.answer.emplace(operation.value, replay::ValueDigest(operation.value),
                           operation.swapped);
    request.answered = operation.where;
    const raft::Index index = operation.log_index.value_or(raft::Index{});
    request.answered_at = index;
    request.has_index = operation.log_index.has_value();
    if (operation.op == node::OpKind::get) check_repetition(operation);
    compare(operation.client, operation.request, request);
    if (operation.op != node::OpKind::get || index == raft::Index{}) return;
    if (index < run().committed().first_index()) {  // no_stale_read judges this
      request.bypassed = true;
      return;
    }
    const auto read = reads_.emplace(
        index, Read{evidence::request_name(operation.client, operation.request), &request});
    if (index <= replayed_) check_read(read);
  }

  // Written values are unique, so no value that a client reads contains one of them twice.
  void check_repetition(const evidence::Operation& operation) {
    const auto repeated = values_.repeated(operation.key, operation.value);
    if (!repeated) return;
    violated(
        {kAppliedTwice},
        fmt::format("{} {} read {} from {}. This contains {} twice, but it was written once.",
                    kExactlyOnceRule, evidence::request_name(operation.client, operation.request),
                    evidence::in_quotes(operation.value), operation.key,
                    evidence::in_quotes(*repeated)),
        {operation.where});
  }

  // Executes the next commands whose position in the log and whose invocation are both known.
  void replay() {
    while (!unknown_entry_ && replayed_ < run().committed().last_index()) {
      const replay::CommittedSequence::Entry& entry = run().committed().at(replayed_.next());
      if (entry.is_command() && !entry.sent) {
        repeat(entry);
      } else if (entry.is_command()) {
        if (!entry.sent->is_known()) return;
        execute(entry, request_of(*entry.sent));
      }
      ++replayed_;
      while (!reads_.empty() && reads_.begin()->first <= replayed_)
        check_read(reads_.begin());
    }
  }

  // The model has reached the index in the read's answer. If the read is not in the log up to
  // there, it bypassed the log.
  void check_read(Reads::iterator at) {
    const auto [index, read] = *at;
    reads_.erase(at);
    if (read.request->effective != raft::Index{}) return;
    read.request->bypassed = true;
    ++compared_;
    const replay::ValueDigest expected = model_.value_at(read.request->sent->command.key, index);
    if (expected == read.request->answer->value) return;
    violated(
        {kWrongResult},
        fmt::format(
            "{} {} (get of {}) returned {} from the state after entry {}. Executing the log "
            "up to there gives another value of {}.",
            kExactlyOnceRule, read.name, read.request->sent->command.key,
            read.request->answer->shown(), index.value, evidence::count(expected.size, "byte")),
        {read.request->answered, line_of(index), read.request->sent->invoked});
  }

  // The line that applied the entry; no line if that is forgotten.
  evidence::Where line_of(raft::Index index) const {
    const replay::CommittedSequence::Entry* entry = run().committed().find(index);
    return entry ? entry->where : evidence::Where{};
  }

  Request& request_of(const replay::Request& sent) {
    Request& request = requests_[sent];
    request.sent = &sent;
    return request;
  }

  // The `since` of this attempt. A client repeats a request with a higher `since` only after an
  // attempt was refused as expired. The log doesn't say which attempt an entry is. So once a
  // request was refused, an entry that the nodes didn't refuse counts as a later attempt, whose
  // `since` was high enough. digests_recomputed finds out which attempt it was.
  static raft::Index since_of(const Request& request, evidence::Effect reported) {
    const bool first_attempt = !request.was_expired || reported == evidence::Effect::expired;
    return first_attempt ? request.sent->command.since : raft::Index{~std::uint64_t{0}};
  }

  // A request that is forgotten can't take effect any more.
  void repeat(const replay::CommittedSequence::Entry& entry) {
    ++commands_;
    ++(entry.effect == evidence::Effect::expired ? expired_ : repeats_);
    if (entry.effect != evidence::Effect::effective) return;
    violated({kAppliedLate},
             fmt::format("{} {} took effect at index {} on {}, long after its client had got the "
                         "answer or sent a later request.",
                         kExactlyOnceRule, evidence::request_name(entry.client, entry.request),
                         replayed_.next().value, evidence::name_of_node(entry.node)),
             {entry.where});
  }

  void execute(const replay::CommittedSequence::Entry& entry, Request& request) {
    ++commands_;
    const raft::Index index = replayed_.next();
    const evidence::Effect effect =
        sessions_.admit(entry.client, entry.request, index, since_of(request, entry.effect));
    request.was_expired = request.was_expired || effect == evidence::Effect::expired;
    const bool again = effect == evidence::Effect::effective && request.effective != raft::Index{};
    if (effect != entry.effect || again) wrong_effect(entry, request, effect);
    if (effect != evidence::Effect::effective) {
      ++(effect == evidence::Effect::expired ? expired_ : repeats_);
      return;
    }
    request.effective = index;
    const replay::StoreModel::Answer answer = model_.execute(index, request.sent->command);
    request.expected.emplace(answer.value, answer.digest, answer.swapped);
    check_failed(entry.client, entry.request, request);
    compare(entry.client, entry.request, request);
  }

  void wrong_effect(const replay::CommittedSequence::Entry& entry, const Request& request,
                    evidence::Effect effect) {
    const std::string name = evidence::request_name(entry.client, entry.request);
    const raft::Index index = replayed_.next();
    if (entry.effect == evidence::Effect::expired) {
      violated({kSkipped},
               fmt::format("{} {} refused {} at index {} as expired, but the client's session "
                           "can't have been forgotten.",
                           kExactlyOnceRule, evidence::name_of_node(entry.node), name, index.value),
               {entry.where, request.sent->invoked});
    } else if (entry.effect != evidence::Effect::effective) {
      violated({kSkipped},
               fmt::format("{} {} skipped {} at index {} as already executed, but {}.",
                           kExactlyOnceRule, evidence::name_of_node(entry.node), name, index.value,
                           effect == evidence::Effect::effective
                               ? "it was not"
                               : "for the wrong reason (duplicate, stale or expired)"),
               {entry.where, request.sent->invoked});
    } else if (request.effective != raft::Index{}) {
      violated({kAppliedTwice},
               fmt::format("{} {} took effect at index {} and again at index {} on {}.",
                           kExactlyOnceRule, name, request.effective.value, index.value,
                           evidence::name_of_node(entry.node)),
               {entry.where, line_of(request.effective)});
    } else if (effect == evidence::Effect::expired) {
      violated(
          {kAppliedLate},
          fmt::format("{} {} took effect at index {} on {}, although its session may have been "
                      "forgotten since the client sent it.",
                      kExactlyOnceRule, name, index.value, evidence::name_of_node(entry.node)),
          {entry.where, request.sent->invoked});
    } else {
      violated({kAppliedLate},
               fmt::format("{} {} took effect at index {} on {}, after a later request of the same "
                           "client.",
                           kExactlyOnceRule, name, index.value, evidence::name_of_node(entry.node)),
               {entry.where, request.sent->invoked});
    }
  }

  void compare(const std::string& client, std::uint64_t number, const Request& request) {
    if (!request.answer || !request.expected) return;
    const node::OpKind op = request.sent->command.op;
    if (op != node::OpKind::get && op != node::OpKind::cas) return;
    ++compared_;
    const bool same =
        request.answer->value == request.expected->value &&
        (op != node::OpKind::cas || request.answer->swapped == request.expected->swapped);
    if (same) return;
    violated({kWrongResult},
             fmt::format("{} {} ({} of {}) took effect at index {} and returned {}. Executing the "
                         "log up to there gives {}.",
                         kExactlyOnceRule, evidence::request_name(client, number),
                         node::name_of(op), request.sent->command.key, request.effective.value,
                         text_of(op, *request.answer), text_of(op, *request.expected)),
             {request.answered, line_of(request.effective), request.sent->invoked});
  }

  static std::string text_of(node::OpKind op, const Answer& answer) {
    if (op == node::OpKind::get) return answer.shown();
    return fmt::format("{} ({})", answer.shown(), answer.swapped ? "swapped" : "not swapped");
  }

  void check_failed(const std::string& client, std::uint64_t number, const Request& request) {
    if (request.failed.line == 0 || request.effective == raft::Index{}) return;
    violated({kFailedButApplied},
             fmt::format("{} The client learned that {} failed, but it took effect at index {}.",
                         kExactlyOnceRule, evidence::request_name(client, number),
                         request.effective.value),
             {request.failed, line_of(request.effective)});
  }

  void not_invoked(const replay::CommittedSequence::Entry& entry) {
    violated(
        {kNeverInvoked},
        fmt::format("{} {} applied {} at index {}, but no client invoked it.", kExactlyOnceRule,
                    evidence::name_of_node(entry.node),
                    evidence::request_name(entry.client, entry.request), replayed_.next().value),
        {entry.where});
  }

  // The model has executed all entries before `end`. Of the requests acknowledged there that never
  // took effect, reports the one that was acknowledged first.
  void check_acknowledged(raft::Index end) {
    std::map<std::uint64_t, std::pair<std::string, evidence::Where>> lost;  // by line
    requests_.for_each(run().requests(), [&](const replay::Request& sent, const Request& request) {
      if (!request.answer || request.effective != raft::Index{} || request.bypassed) return;
      if (sent.command.op == node::OpKind::get && !request.has_index) return;
      if (request.answered_at >= end) return;
      lost[request.answered.line] = {
          evidence::request_name(sent.command.client, sent.command.request), request.answered};
    });
    if (lost.empty()) return;
    const auto& [name, where] = lost.begin()->second;
    violated({kSkipped},
             fmt::format("{} {} was acknowledged but never took effect.", kExactlyOnceRule, name),
             {where});
  }

  replay::PerRequest<Request> requests_;
  replay::StoreModel model_;
  replay::Sessions sessions_;
  replay::WrittenValues values_;
  raft::Index replayed_;  // last entry that the model has executed
  std::optional<replay::CommittedSequence::Entry>
      unknown_entry_;  // nobody is known to have sent it
  Reads reads_;        // by the index in their answers, which the model has not reached
  std::uint64_t commands_ = 0;
  std::uint64_t repeats_ = 0;
  std::uint64_t expired_ = 0;
  std::uint64_t compared_ = 0;
};

}  // namespace

std::unique_ptr<Check> exactly_once() {
  return std::make_unique<ExactlyOnce>();
}

}  // namespace checks
