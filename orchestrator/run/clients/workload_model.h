// SPDX-License-Identifier: Apache-2.0
// The workloads that are an application on the store, each with the invariant that its users rely
// on. A number is stored with the id of its write, "17 c3.12", and changed by compare-and-set.
//   counter      A client adds 1. A number that it sees contains every change that was acknowledged
//                before, and none that failed.
//   unique_ids   The same; the new number is the client's id. No id is handed out twice.
//   bank         Each key is an account with 100 at first. A client withdraws an amount and then
//                pays it into an account. The counter's invariant means that no money appears or
//                vanishes.
//   list_append  Of two reads of a key, one is a prefix of the other. A read has every element that
//                was acknowledged before it began, and none twice.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/scenario/scenario.h"
#include "raft/random.h"

namespace run {

class WorkloadModel {
 public:
  using Type = scenario::WorkloadSpec::Type;
  explicit WorkloadModel(Type type) : type_(type) {}

  // Empty for the types that are no application.
  std::string invariant() const;
  // The text before the id in a client's compare-and-set, if it expects `seen`.
  std::string next_number(const std::string& client, const std::string& seen, raft::Random& random);
  // A key is not judged once a client outside the workload has written it.
  void on_history(const evidence::Operation& event, bool of_workload);

  std::uint64_t judged() const { return judged_; }                            // answers
  const std::optional<std::string>& violation() const { return violation_; }  // the first one

 private:
  struct Changes {
    std::int64_t added = 0;
    std::int64_t taken = 0;
    void count(std::int64_t change, int sign);
  };
  struct Key {
    bool is_foreign = false;
    Changes acknowledged;
    Changes possible;  // invoked, and not known to have failed
    std::set<std::int64_t> ids;
    std::vector<std::string> appended;        // in the order of their acknowledgements
    std::string longest;                      // of the lists that were read
    std::map<std::string, std::size_t> ends;  // of the elements in `longest`
    std::vector<std::size_t> shortest{
        0};  // [n]: the length of a list with the first n of `appended`
  };
  // An operation, and the state of its key when it was invoked.
  struct Open {
    std::string value;
    std::int64_t change = 0;
    Changes acknowledged;
    std::size_t appended = 0;
  };

  bool is_application() const { return type_ >= Type::counter && type_ <= Type::list_append; }
  std::int64_t number_in(const std::string& value) const;
  void end_change(const evidence::Operation& end, const Open& open, Key& key);
  void judge_number(const evidence::Operation& end, const Open& open, const Key& key);
  void judge_list(const evidence::Operation& end, const Open& open, Key& key);
  void violated(const evidence::Operation& end, const std::string& how);

  Type type_;
  std::map<std::string, Key> keys_;
  std::map<std::string, Open> open_;               // by client
  std::map<std::string, std::int64_t> withdrawn_;  // by client: not paid in yet
  std::uint64_t judged_ = 0;
  std::optional<std::string> violation_;
};

}  // namespace run
