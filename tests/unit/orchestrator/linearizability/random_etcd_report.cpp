// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/linearizability/random_etcd_report.h"

#include <map>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft/random.h"

namespace linearizability {
namespace {

class EtcdSimulation {
 public:
  EtcdSimulation(std::uint64_t seed, EtcdLie lie) : random_(seed), old_(seed % 2 == 0), lie_(lie) {}

  RandomEtcdReport run(int requests) {
    for (int i = 0; i < requests; ++i) {
      now_ += 10;
      may_lie_ = i > requests / 3;
      answered_ = !chance(8);
      const std::size_t before = states_.size();
      const std::uint64_t kind = random_.below(20);
      if (kind < 8) {
        range();
      } else if (kind < 19) {
        transaction();
      } else {
        revoke();
      }
      if (states_.size() > before && (!answered_ || kind == 19)) last_gap_ = revision();
      if (!answered_ && chance(2)) lost_put();
    }
    return {text_, lied_};
  }

 private:
  struct Entry {
    std::string value;
    std::size_t modified = 0;
    int version = 0;
    int lease = 0;
  };
  using State = std::map<std::string, Entry>;

  bool chance(std::uint64_t one_in) { return random_.below(one_in) == 0; }
  std::size_t revision() const { return states_.size() - 1; }
  std::string any_key() { return fmt::format("k{}", random_.below(5)); }
  bool lies(EtcdLie lie) {
    if (lie != lie_ || lied_ || !may_lie_ || !answered_) return false;
    lied_ = true;
    return true;
  }
  // Only answered requests lead from the key's put to the present.
  bool is_certain(const std::string& key) const {
    return states_.back().contains(key) && states_.back().at(key).modified > last_gap_;
  }
  std::string value(const std::string& text) const {
    return fmt::format(R"({{"Value":"{}"{}}})", text, old_ ? R"(,"Hash":0)" : "");
  }

  void record(const std::string& input, const std::string& output, std::size_t at) {
    const std::int64_t call = now_ - static_cast<std::int64_t>(random_.below(25));
    const std::int64_t ret = now_ + static_cast<std::int64_t>(random_.below(25));
    const std::string answer = fmt::format(R"({},"Revision":{},"Error":"")", output, at);
    text_ += fmt::format(R"({{"Input":{{{}}},"Call":{},"Output":{{{}}},"Return":{}}})", input, call,
                         answered_ ? answer : R"("Revision":0,"Error":"timeout")",
                         answered_ || !old_ ? ret : -1);
    text_ += '\n';
    if (answered_) returned_.emplace(at, ret);
  }

  std::string item(const std::string& key, Entry entry, bool keys_only, bool earlier) {
    if (!keys_only && lies(earlier ? EtcdLie::old_value : EtcdLie::value)) entry.value = "never";
    if (lies(EtcdLie::modified)) entry.modified = revision() + 2;
    if (!old_ && lies(EtcdLie::version)) entry.version += 10'000;
    return fmt::format(R"({{"Key":"{}","Value":{},"ModRevision":{}{}}})", key,
                       keys_only ? "{}" : value(entry.value), entry.modified,
                       old_ ? "" : fmt::format(R"(,"Version":{})", entry.version));
  }

  std::string result_of(const State& state, const std::string& key, std::size_t limit,
                        bool keys_only, bool earlier) {
    std::vector<std::string> items;
    std::size_t count = 0;
    for (const auto& [name, entry] : state) {
      if (!key.empty() && name != key) continue;
      const bool fits = limit == 0 || count < limit;
      const bool current = &state == &states_.back();
      if (fits && current && is_certain(name) && lies(EtcdLie::lost_key)) continue;
      ++count;
      if (fits) items.push_back(item(name, entry, keys_only, earlier));
    }
    if (lies(EtcdLie::count)) count += 6;
    return fmt::format(R"({{"KVs":[{}],"Count":{}}})", fmt::join(items, ","), count);
  }

  void range() {
    const std::string key = chance(2) ? any_key() : "";
    const std::size_t limit = key.empty() ? random_.below(3) : 0;
    const bool keys_only = !old_ && key.empty() && chance(3);
    const std::size_t asked = chance(4) ? random_.between(1, revision()) : 0;
    std::size_t at = revision();
    const auto seen = returned_.find(at);
    const bool overtaken =
        asked == 0 && at > 1 && seen != returned_.end() && seen->second < now_ - 25;
    if (overtaken && lies(EtcdLie::stale_revision)) --at;
    const State& state = states_[asked == 0 ? at : asked];
    record(fmt::format(R"("Type":"range","Range":{{"Start":"{}","End":"{}","Limit":{},)"
                       R"("Revision":{}{}}})",
                       key.empty() ? "k" : key, key.empty() ? "l" : "", limit, asked,
                       keys_only ? R"(,"KeysOnly":true)" : ""),
           R"("Range":)" + result_of(state, key, limit, keys_only, asked != 0), at);
  }

  // Appends an operation to `operations`, and if it `runs`, its result to `results`.
  bool step(State& state, bool runs, bool first, std::vector<std::string>& operations,
            std::vector<std::string>& results) {
    const std::string key = any_key();
    const std::uint64_t kind = random_.below(6);
    if (kind == 0) {
      operations.push_back(
          fmt::format(R"({{"Type":"range-operation","Range":{{"Start":"{}"}}}})", key));
      if (runs) results.push_back(result_of(state, key, 0, false, false));
      return false;
    }
    if (kind == 1) {
      operations.push_back(
          fmt::format(R"({{"Type":"delete-operation","Delete":{{"Key":"{}"}}}})", key));
      if (!runs) return false;
      const bool deleted =
          !(first && is_certain(key) && lies(EtcdLie::deletion)) && state.erase(key) > 0;
      results.push_back(fmt::format(R"({{"Deleted":{}}})", deleted ? 1 : 0));
      return deleted;
    }
    const std::string text = std::to_string(chance(6) ? 0 : ++values_);
    const int lease = chance(8) ? lease_ : 0;
    operations.push_back(put(key, text, lease));
    if (!runs) return false;
    state[key] = {text, revision() + 1, state[key].version + 1, lease};
    results.emplace_back("{}");
    return true;
  }

  std::string put(const std::string& key, const std::string& text, int lease) const {
    return fmt::format(R"({{"Type":"put-operation","Put":{{"Key":"{}","Value":{},"LeaseID":{}}}}})",
                       key, value(text), lease);
  }

  void transaction() {
    State state = states_.back();
    std::string conditions;
    bool holds = true;
    if (chance(2)) {
      const std::string key = any_key();
      const Entry entry = state.contains(key) ? state.at(key) : Entry{};
      const bool by_version = !old_ && entry.version > 0 && chance(3);
      holds = !chance(3);
      const std::size_t right =
          by_version ? static_cast<std::size_t>(entry.version) : entry.modified;
      conditions = fmt::format(R"({{"Key":"{}","Expected{}":{}}})", key,
                               by_version ? "Version" : "Revision", right + (holds ? 0 : 1));
      if (!by_version && is_certain(key) && lies(holds ? EtcdLie::refusal : EtcdLie::success))
        holds = !holds;
    }
    std::vector<std::string> operations[2];
    std::vector<std::string> results;
    bool changed = false;
    for (const bool branch : {true, false}) {
      const std::uint64_t steps = branch ? 1 + random_.below(4) / 3 : random_.below(2);
      for (std::uint64_t i = 0; i < steps; ++i)
        changed =
            step(state, branch == holds, i == 0, operations[branch ? 0 : 1], results) || changed;
    }
    if (changed) states_.push_back(state);
    record(fmt::format(R"("Type":"txn","Txn":{{"Conditions":[{}],"OperationsOnSuccess":[{}],)"
                       R"("OperationsOnFailure":[{}]}})",
                       conditions, fmt::join(operations[0], ","), fmt::join(operations[1], ",")),
           fmt::format(R"("Txn":{{"Failure":{},"Results":[{}]}})", !holds, fmt::join(results, ",")),
           revision());
  }

  void lost_put() {
    record(fmt::format(R"("Type":"txn","Txn":{{"OperationsOnSuccess":[{}]}})",
                       put(any_key(), std::to_string(++values_), 0)),
           "", 0);
  }

  void revoke() {
    State state = states_.back();
    if (std::erase_if(state, [&](const auto& it) { return it.second.lease == lease_; }) > 0)
      states_.push_back(state);
    record(fmt::format(R"("Type":"leaseRevoke","LeaseRevoke":{{"LeaseID":{}}})", lease_++),
           R"("LeaseRevoke":{})", revision());
  }

  raft::Random random_;
  bool old_;
  EtcdLie lie_;
  std::vector<State> states_ = {{}, {}};          // by revision
  std::map<std::size_t, std::int64_t> returned_;  // by revision: the time of one answer with it
  std::size_t last_gap_ = 0;
  std::int64_t now_ = 100;
  int values_ = 0;
  int lease_ = 1;
  bool answered_ = true;
  bool may_lie_ = false;
  bool lied_ = false;
  std::string text_;
};

}  // namespace

RandomEtcdReport random_etcd_report(std::uint64_t seed, int requests, EtcdLie lie) {
  return EtcdSimulation(seed, lie).run(requests);
}

}  // namespace linearizability
