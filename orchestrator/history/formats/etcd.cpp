// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/formats/etcd.h"

#include <algorithm>
#include <map>
#include <utility>

#include "orchestrator/linearizability/versions.h"

namespace linearizability::etcd {
namespace {

constexpr std::size_t kMostAbsences = 1'000;

class KeyHistoryBuilder {
 public:
  KeyHistory build(const Report& report) {
    history_.verbatim = true;
    history_.versioned = true;
    history_.clients = report.clients;
    std::uint64_t left_out = 0;
    for (const Request& request : report.requests) {
      const std::size_t before = history_.operations.size() + ranges_.size();
      if (!request.answered) {
        add_unanswered(request);
      } else if (request.asked == 0) {
        add_answered(request);
      }
      if (history_.operations.size() + ranges_.size() == before) ++left_out;
    }
    resolve_expectations();
    add_absences();
    std::stable_sort(history_.operations.begin(), history_.operations.end(),
                     [](const Operation& a, const Operation& b) { return a.call < b.call; });
    attribute_versions(history_, std::move(sightings_));
    return {std::move(history_), left_out};
  }

 private:
  // The effect of a transaction on one key.
  struct Effect {
    std::optional<Value> observed;
    std::optional<Value> written;
    // The revision at which the key must have been written last. Another operation may show the
    // value of that revision.
    std::uint64_t expected_revision = 0;
  };
  using Effects = std::map<std::uint32_t, Effect>;  // by key

  static Operation operation_of(const Request& request) {
    return {.call = request.call,
            .ret = request.ret,
            .outcome = Outcome::ok,
            .client = request.client,
            .log_index = static_cast<std::uint64_t>(request.revision),
            .line = request.line};
  }

  std::uint32_t key_of(std::string_view name) {
    const auto [at, is_new] =
        keys_.try_emplace(name, static_cast<std::uint32_t>(history_.keys.size()));
    if (is_new) history_.keys.emplace_back(name);
    return at->second;
  }

  void add_answered(const Request& request) {
    Effects effects;
    for (const Condition& condition : request.conditions) {
      if (request.failed || condition.version > 0) continue;
      Effect& effect = effects[key_of(condition.key)];
      effect.expected_revision = static_cast<std::uint64_t>(condition.revision);
      if (condition.revision == 0) effect.observed = kNil;
    }
    for (const Step& step : request.steps()) {
      if (step.type == Step::Type::range) {
        add_range(request, step, effects);
        continue;
      }
      Effect& effect = effects[key_of(step.key)];
      if (step.type == Step::Type::put) {
        effect.written = history_.values.intern(step.value);
        if (step.lease != 0) add_possible_write(request, step.key, kNil);  // the lease may end
      } else if (step.deleted != 0) {
        effect.written = kNil;
      } else if (!effect.written) {
        effect.observed = kNil;
      }
    }
    add_effects(effects, operation_of(request));
  }

  void add_range(const Request& request, const Step& step, Effects& effects) {
    for (const Found& found : step.found) {
      const std::uint32_t key = key_of(found.key);
      Effect& effect = effects[key];
      if (effect.written || !found.value) continue;  // its own write, or only the key
      effect.observed = history_.values.intern(*found.value);
      sightings_.push_back({key, static_cast<std::uint64_t>(found.modified), *effect.observed});
    }
    if (step.end.empty()) {
      Effect& effect = effects[key_of(step.key)];
      if (step.found.empty() && !effect.written) effect.observed = kNil;
    } else if (step.limit == 0 && !request.writes()) {
      ranges_.emplace_back(&request, &step);
    }
  }

  // Without an answer nobody knows which operations took effect.
  void add_unanswered(const Request& request) {
    for (const std::vector<Step>& branch : request.branches) {
      for (const Step& step : branch) {
        if (step.type == Step::Type::put)
          add_possible_write(request, step.key, history_.values.intern(step.value));
        if (step.type == Step::Type::erase || step.lease != 0)
          add_possible_write(request, step.key, kNil);
      }
    }
  }

  void add_possible_write(const Request& request, std::string_view key, Value value) {
    history_.operations.push_back({.call = request.call,
                                   .kind = Kind::write,
                                   .client = request.client,
                                   .key = key_of(key),
                                   .argument = value,
                                   .line = request.line});
  }

  void add_effects(const Effects& effects, const Operation& times) {
    for (const auto& [key, effect] : effects) {
      if (!effect.observed && !effect.written) continue;
      Operation operation = times;
      operation.key = key;
      operation.kind = !effect.written ? Kind::read : effect.observed ? Kind::cas : Kind::write;
      operation.argument = effect.written.value_or(kNil);
      (operation.kind == Kind::cas ? operation.expected : operation.output) =
          effect.observed.value_or(kNil);
      if (effect.written) sightings_.push_back({key, times.log_index, *effect.written});
      if (operation.kind == Kind::write && effect.expected_revision != 0)
        expectations_.emplace_back(history_.operations.size(), effect.expected_revision);
      history_.operations.push_back(operation);
    }
  }

  // A compare-and-put whose expected value is known becomes a compare-and-set.
  void resolve_expectations() {
    std::map<std::pair<std::uint32_t, std::uint64_t>, Value> values;
    for (const Sighting& sighting : sightings_)
      values.emplace(std::pair(sighting.key, sighting.version), sighting.value);
    for (const auto& [index, revision] : expectations_) {
      Operation& operation = history_.operations[index];
      const auto known = values.find({operation.key, revision});
      if (known == values.end()) continue;
      operation.kind = Kind::cas;
      operation.expected = known->second;
    }
  }

  // A read of a range shows that its other keys are absent. Many reads of many keys would need too
  // much memory; the replay judges them in any case.
  void add_absences() {
    if (ranges_.size() * keys_.size() > kMostAbsences + 16 * history_.operations.size()) return;
    for (const auto& [request, step] : ranges_) {
      std::vector<bool> returned(keys_.size());
      for (const Found& found : step->found)
        returned[key_of(found.key)] = true;
      for (const auto& [name, key] : keys_) {
        if (returned[key] || !step->covers(name)) continue;
        history_.operations.push_back(operation_of(*request));
        history_.operations.back().key = key;
      }
    }
  }

  History history_;
  std::map<std::string_view, std::uint32_t> keys_;
  std::vector<Sighting> sightings_;
  std::vector<std::pair<std::size_t, std::uint64_t>> expectations_;  // operation and revision
  std::vector<std::pair<const Request*, const Step*>> ranges_;
};

}  // namespace

KeyHistory history_by_key(const Report& report) {
  return KeyHistoryBuilder().build(report);
}

}  // namespace linearizability::etcd
