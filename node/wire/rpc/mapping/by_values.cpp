// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/by_values.h"

#include <algorithm>
#include <functional>
#include <ranges>
#include <set>
#include <span>

#include <fmt/format.h>

#include "node/wire/rpc/mapping/call_types.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

class ValueReader {
 public:
  ValueReader(const RpcSpec& given, const std::vector<ObservedCall>& calls) : given_(given) {
    for (const auto& [type, shape] : assign_types(given, calls).shapes)
      names_[type] = shape.name;
    for (const ObservedCall& one : calls) {
      if (is_ignored(given, one.call) || !one.call.has_content()) continue;
      calls_.push_back(&one);
      shapes_.try_emplace(one.call.name, one.call).first->second.add(one.call);
    }
  }

  ShownByValues run() {
    if (!find_appends() || !find_term()) return std::move(shown_);
    find_heartbeats();
    find_votes();
    if (!find_positions()) return std::move(shown_);
    find_commit_index();
    find_last_entry();
    find_pre_vote_flag();
    find_outcomes();
    return std::move(shown_);
  }

 private:
  using enum WireType;
  using Texts = std::vector<std::string>;
  using Calls = std::vector<const ObservedCall*>;
  using Fits = std::function<bool(const std::string& path)>;
  using Reign = std::pair<raft::NodeId, std::int64_t>;  // a leader, and its term

  // The replies that certainly say yes, and those that certainly say no.
  struct Controls {
    Calls yes, no;
  };

  static std::int64_t number_at(const ObservedCall* one, const std::string& path) {
    return Selector(path).raw(one->call.body);
  }

  // An omitted field is like a zero.
  std::string word_at(const ObservedCall* one, const std::string& path) const {
    const std::string own = namesake(one->call.name, path);
    const Tree* field = own.empty() ? nullptr : one->call.body.find(own);
    const bool is_zero = field == nullptr || field->is_zero() || field->integer() == 0;
    return is_zero ? "false" : field->shown();
  }

  Calls sent(const std::string& name) const {
    Calls found;
    std::ranges::copy_if(calls_, std::back_inserter(found), [&name](const ObservedCall* one) {
      return one->is_sent && one->call.name == name;
    });
    return found;
  }

  Texts numbers_that(WireType type, const Fits& fits) const {
    Texts paths;
    for (const Shape::Field& field : shapes_.at(names_.at(type)).fields)
      if (field.values.front().integer() && fits(field.path)) paths.push_back(field.path);
    return paths;
  }

  std::string namesake(const std::string& name, const std::string& path) const {
    return shapes_.at(name).namesake_of(path);
  }

  CallRule::Roles given_for(WireType type) const { return roles_in(given_.mapping, type); }

  void show(WireType type, std::string_view key, const std::string& text) {
    if (!text.empty() && !given_for(type).contains(std::string(key)))
      shown_.mapping[std::string(name_of(type))][std::string(key)] = text;
  }

  void name_call(WireType type, const std::string& name) {
    if (given_for(type).contains("call")) return;
    names_[type] = name;
    show(type, "call", name);
  }

  // The kind's word counts first. Names only choose among several candidates, or if there is none.
  Selector choose(WireType type, Role role, const Texts& candidates) {
    if (candidates.size() == 1 && !given_for(type).contains(std::string(name_of(role)))) {
      show(type, name_of(role), candidates.front());
      return Selector(candidates.front());
    }
    return guess_rule(type, shapes_.at(names_.at(type)), given_for(type)).rule[role];
  }

  std::span<const Tree> entries_of(const ObservedCall* append) const {
    const Tree* all = append->call.body.find(entries_);
    if (all == nullptr || all->is_zero()) return {};
    return all->kind == Tree::Kind::list ? std::span(all->children) : std::span(all, 1);
  }

  bool find_appends() {
    constexpr std::size_t kFewestEntries = 4;
    Texts with_entries;
    for (const auto& [name, shape] : shapes_) {
      const Shape::Field* list =
          shape.find(guess_rule(append_entries, shape, {}).rule.entries.path);
      if (!shape.is_reply && list != nullptr && list->values.size() >= kFewestEntries)
        with_entries.push_back(name);
    }
    if (with_entries.size() == 1) name_call(append_entries, with_entries.front());
    if (!names_.contains(append_entries)) return false;
    appends_ = sent(names_.at(append_entries));
    entries_ = choose(append_entries, Role::entries, {}).path;
    return !entries_.empty();
  }

  bool is_like_a_term(const std::string& path) const {
    constexpr std::ptrdiff_t kMostTermsOfLeader = 3;
    std::map<std::int64_t, raft::NodeId> leaders;
    std::map<raft::NodeId, std::int64_t> latest;
    for (const ObservedCall* append : appends_) {
      const std::int64_t term = number_at(append, path);
      // An append of an earlier term may still be on its way after a partition.
      const auto [leader, is_new] = leaders.try_emplace(term, append->node);
      if (leader->second != append->node ||
          (is_new && std::exchange(latest[append->node], term) > term) ||
          std::ranges::count(leaders, append->node, [](const auto& one) { return one.second; }) >
              kMostTermsOfLeader)
        return false;
    }
    return leaders.size() > 1 && std::ranges::any_of(calls_, [&](const ObservedCall* one) {
             const std::string own = namesake(one->call.name, path);
             const auto leader = leaders.find(number_at(one, own));
             return one->is_sent && one->call.name != names_.at(append_entries) && !own.empty() &&
                    leader != leaders.end() && leader->second == one->node;
           });
  }

  // Whether each node has one value of its own there, in all that it sends.
  bool names_the_sender(const std::string& path, const Calls& among) const {
    std::map<raft::NodeId, std::string> ids;
    std::set<std::string> distinct;
    for (const ObservedCall* one : among) {
      const std::string own = namesake(one->call.name, path);
      if (!one->is_sent || own.empty()) continue;
      if (ids.try_emplace(one->node, word_at(one, own)).first->second != word_at(one, own))
        return false;
      distinct.insert(word_at(one, own));
    }
    return ids.size() > 1 && distinct.size() == ids.size();
  }

  bool find_term() {
    const auto fits = [this](const std::string& path) {
      return is_like_a_term(path) && !names_the_sender(path, calls_);
    };
    term_ = choose(append_entries, Role::term, numbers_that(append_entries, fits)).path;
    for (const ObservedCall* append : appends_)
      first_appends_.try_emplace(reign_of(append), append);
    return !term_.empty();
  }

  Reign reign_of(const ObservedCall* one) const {
    return {one->node, number_at(one, namesake(one->call.name, term_))};
  }

  bool is_of_leader(const ObservedCall* one) const {
    const auto is = [&](WireType type) {
      return names_.contains(type) && names_.at(type) == one->call.name;
    };
    return is(append_entries) || is(heartbeat);
  }

  void show_term(WireType type) { show(type, "term", namesake(names_.at(type), term_)); }

  // Only leaders send them, and all the time.
  void find_heartbeats() {
    constexpr std::size_t kFewestHeartbeats = 10;
    Texts found;
    for (const auto& [name, shape] : shapes_) {
      const Calls all = sent(name);
      const auto is_in_reign = [this](const auto* one) {
        return first_appends_.contains(reign_of(one));
      };
      const bool may_be_one = family_of(name) == Family::none && !shape.is_reply &&
                              name != names_.at(append_entries) && !namesake(name, term_).empty();
      if (may_be_one && all.size() >= kFewestHeartbeats && std::ranges::all_of(all, is_in_reign))
        found.push_back(name);
    }
    if (found.size() == 1 && !names_.contains(heartbeat)) name_call(heartbeat, found.front());
    if (names_.contains(heartbeat)) show_term(heartbeat);
  }

  // What the leader has sent or got before its first call as leader, the latest first.
  Calls campaign_of(const Reign& reign) const {
    Calls before;
    for (const ObservedCall* one : calls_) {
      if (one->node != reign.first) continue;
      if (one->is_sent && is_of_leader(one) && reign_of(one) == reign) break;
      before.push_back(one);
    }
    std::ranges::reverse(before);
    return before;
  }

  // The last request that a winner has sent to several peers, and in which it has stated its term.
  std::string broadcast_before(const Reign& reign) const {
    std::map<std::string, std::set<raft::NodeId>> asked;
    for (const ObservedCall* one : campaign_of(reign)) {
      const std::string& name = one->call.name;
      if (!one->is_sent || one->call.is_reply || is_of_leader(one) || reign_of(one) != reign ||
          namesake(name, term_).empty())
        continue;
      asked[name].insert(one->peer);
      if (asked[name].size() > 1) return name;
    }
    return {};
  }

  bool have_same_fields(const std::string& one, const std::string& other) const {
    return std::ranges::is_permutation(shapes_.at(one).fields, shapes_.at(other).fields, {},
                                       &Shape::Field::path, &Shape::Field::path);
  }

  // A call with the fields of a vote that comes before it is its pre-vote.
  void find_votes() {
    std::set<std::string> broadcasts;
    for (const auto& [reign, append] : first_appends_)
      broadcasts.insert(broadcast_before(reign));
    broadcasts.erase("");  // a founder, or a winner that has reached one peer
    if (broadcasts.size() == 1) name_call(request_vote, *broadcasts.begin());
    if (!names_.contains(request_vote)) return;
    const std::string vote = names_.at(request_vote);
    std::set<std::string> pre_votes;
    for (const auto& [reign, append] : first_appends_) {
      for (const ObservedCall* one : campaign_of(reign)) {
        const std::string& name = one->call.name;
        if (!one->is_sent || one->call.is_reply) continue;
        if (name == vote && reign_of(one) == reign) winning_votes_.try_emplace(reign, one);
        if (name != vote && winning_votes_.contains(reign) && have_same_fields(name, vote))
          pre_votes.insert(name);
      }
    }
    if (pre_votes.size() == 1) name_call(pre_vote, *pre_votes.begin());
    for (const WireType type : {request_vote, pre_vote})
      if (names_.contains(type)) show_term(type);
  }

  // The log, if this field is the index before the entries. Else nothing.
  std::map<std::int64_t, const Tree*> log_by(const std::string& path) const {
    std::map<std::int64_t, const Tree*> log;
    std::set<std::int64_t> values;
    for (const ObservedCall* append : appends_) {
      std::int64_t index = number_at(append, path);
      values.insert(index);
      for (const Tree& entry : entries_of(append)) {
        const Tree* known = log.try_emplace(++index, &entry).first->second;
        if (known != &entry && canonical_digest(*known) != canonical_digest(entry)) return {};
      }
    }
    const bool has_gap = log.empty() || log.rbegin()->first - log.begin()->first >= std::ssize(log);
    return has_gap || values.size() < 3 ? decltype(log){} : log;
  }

  bool find_positions() {
    const auto places_entries = [this](const std::string& path) { return !log_by(path).empty(); };
    previous_ =
        choose(append_entries, Role::log_index, numbers_that(append_entries, places_entries)).path;
    log_ = log_by(previous_);
    if (log_.empty()) return false;

    Texts terms;
    const Tree& last = *log_.rbegin()->second;
    for (const auto& [i, child] : std::views::enumerate(last.children)) {
      const Selector part(last.kind == Tree::Kind::list ? std::to_string(i) : child.key);
      const auto term_of = [&part](const auto& entry) { return part.raw(*entry.second); };
      const auto is_of_a_leader = [&](const auto& entry) {
        return term_of(entry) == 0 ||
               std::ranges::contains(first_appends_, term_of(entry),
                                     [](const auto& one) { return one.first.second; });
      };
      if (std::ranges::is_sorted(log_, {}, term_of) && std::ranges::all_of(log_, is_of_a_leader) &&
          term_of(*log_.begin()) < term_of(*log_.rbegin()))
        terms.push_back(part.path);
    }
    const Selector entry_term = choose(append_entries, Role::entry_term, terms);
    const auto is_previous_term = [&](const std::string& path) {
      return entry_term.is_mapped() && std::ranges::all_of(appends_, [&](const auto* append) {
               const auto before = log_.find(number_at(append, previous_));
               return before == log_.end() ||
                      entry_term.raw(*before->second) == number_at(append, path);
             });
    };
    previous_term_ =
        choose(append_entries, Role::log_term, numbers_that(append_entries, is_previous_term)).path;
    return true;
  }

  std::int64_t end_of(const ObservedCall* append) const {
    return number_at(append, previous_) + std::ssize(entries_of(append));
  }

  // It need not rise: calls overtake each other, and some announce only what the follower has.
  bool is_like_a_commit_index(const std::string& path) const {
    std::map<Reign, std::int64_t> ends;
    std::int64_t most = 0;
    for (const ObservedCall* append : appends_) {
      const std::int64_t commit = number_at(append, path);
      std::int64_t& end = ends.try_emplace(reign_of(append), end_of(append)).first->second;
      const bool covers_new_entry = end_of(append) > end && commit >= end_of(append);
      if (covers_new_entry) return false;
      end = std::max(end, end_of(append));
      most = std::max(most, commit);
    }
    return path != previous_ && std::abs(log_.rbegin()->first - most) <= 1;
  }

  void find_commit_index() {
    const auto fits = [this](const std::string& path) { return is_like_a_commit_index(path); };
    const std::string commit =
        choose(append_entries, Role::commit_index, numbers_that(append_entries, fits)).path;
    if (!names_.contains(heartbeat)) return;
    show(heartbeat, "commit_index", namesake(names_.at(heartbeat), commit));
    if (shapes_.at(names_.at(heartbeat)).find(previous_) == nullptr) return;
    show(heartbeat, "log_index", previous_);
    show(heartbeat, "log_term", namesake(names_.at(heartbeat), previous_term_));
  }

  // A winner's first append follows the last entry that it has campaigned with.
  void find_last_entry() {
    if (winning_votes_.empty()) return;
    for (const auto& [role, in_append] :
         {std::pair(Role::log_index, previous_), std::pair(Role::log_term, previous_term_)}) {
      const auto fits = [&, &other = in_append](const std::string& path) {
        return !other.empty() && std::ranges::all_of(winning_votes_, [&](const auto& won) {
          return number_at(won.second, path) == number_at(first_appends_.at(won.first), other);
        });
      };
      const std::string path = choose(request_vote, role, numbers_that(request_vote, fits)).path;
      if (role == Role::log_index) last_index_ = path;
      if (names_.contains(pre_vote))
        show(pre_vote, name_of(role), namesake(names_.at(pre_vote), path));
    }
  }

  static std::string selector_for(const std::string& path, const std::string& word) {
    return word == "true" ? path : fmt::format("{} == {}", path, word);
  }

  // The winners have asked in two ways. The follower that was cut off has only repeated the first,
  // and its term has not risen.
  void find_pre_vote_flag() {
    if (winning_votes_.empty() || names_.contains(pre_vote)) return;
    const Calls votes = sent(names_.at(request_vote));
    Texts flags;
    for (const Shape::Field& field : shapes_.at(names_.at(request_vote)).fields) {
      const std::string real = word_at(winning_votes_.begin()->second, field.path);
      const auto is_real = [&](const auto& won) { return word_at(won.second, field.path) == real; };
      std::set<std::string> others;
      std::set<raft::NodeId> askers;
      std::set<std::pair<Reign, raft::NodeId>> asked;
      bool is_repeated = false;
      for (const ObservedCall* vote : votes) {
        if (word_at(vote, field.path) == real) continue;
        others.insert(word_at(vote, field.path));
        askers.insert(vote->node);
        is_repeated |= !asked.emplace(reign_of(vote), vote->peer).second;
      }
      const auto has_asked_so = [&](const auto& won) { return askers.contains(won.first.first); };
      if (others.size() == 1 && is_repeated && std::ranges::all_of(winning_votes_, is_real) &&
          std::ranges::all_of(winning_votes_, has_asked_so))
        flags.push_back(selector_for(field.path, *others.begin()));
    }
    choose(request_vote, Role::pre_vote, flags);
  }

  // The call that most often goes back to a peer after this one has come from it.
  std::string answer_to(WireType request) const {
    std::map<std::pair<raft::NodeId, raft::NodeId>, bool> is_asked;
    std::map<std::string, int> counts;
    for (const ObservedCall* one : calls_) {
      bool& is_open = is_asked[{one->node, one->peer}];
      const std::string& name = one->call.name;
      if (!one->is_sent) {
        is_open = name == names_.at(request);
      } else if (!is_of_leader(one) && name != names_.at(request) && is_open) {
        // A receipt of the framing may come first.
        const bool states_term = !namesake(name, term_).empty();
        counts[name] += states_term ? 2 : 1;
        is_open = !states_term;
      }
    }
    const auto most =
        std::ranges::max_element(counts, {}, [](const auto& one) { return one.second; });
    return most == counts.end() ? "" : most->first;
  }

  Controls controls_of(WireType request, const std::string& reply) const {
    RAFT_ASSERT(request == request_vote || request == pre_vote || request == append_entries);
    Controls controls;
    std::map<raft::NodeId, std::int64_t> ends;
    std::map<raft::NodeId, std::int64_t> terms;
    // By node and peer. Where the requests that are open differ, a reply shows nothing.
    std::map<std::pair<raft::NodeId, raft::NodeId>, std::set<Calls*>> open;
    for (const ObservedCall* one : calls_) {
      std::int64_t& end = ends.try_emplace(one->node, log_.begin()->first - 1).first->second;
      std::int64_t& term = terms[one->node];
      std::set<Calls*>& expected = open[{one->node, one->peer}];
      const bool is_append = one->call.name == names_.at(append_entries);
      if (one->is_sent && one->call.name == reply) {
        if (expected.size() == 1 && *expected.begin() != nullptr)
          (*expected.begin())->push_back(one);
        expected.clear();
      } else if (!one->is_sent && one->call.name == names_.at(request)) {
        const bool lacks_entries =
            is_append ? number_at(one, previous_) > end
                      : !last_index_.empty() &&
                            number_at(one, namesake(one->call.name, last_index_)) < end;
        const bool extends_log = is_append && number_at(one, previous_) == end &&
                                 end_of(one) > end && reign_of(one).second >= term;
        Calls* if_whole = extends_log ? &controls.yes : nullptr;
        expected.insert(lacks_entries ? &controls.no : if_whole);
      }
      if (is_append && number_at(one, previous_) <= end) end = std::max(end, end_of(one));
      if (one->is_sent) term = std::max(term, reign_of(one).second);
    }
    if (request == append_entries) return controls;
    for (const auto& won : winning_votes_) {
      const Reign& reign = won.first;
      Calls before = campaign_of(reign);
      // The pre-vote was won before the first request for a vote.
      const auto asks_for_vote = [&](const ObservedCall* one) {
        return one->is_sent && one->call.name == names_.at(request_vote) && reign_of(one) == reign;
      };
      if (request == pre_vote)
        before.erase(before.begin(),
                     std::find_if(before.rbegin(), before.rend(), asks_for_vote).base());
      const auto decisive = std::ranges::find_if(
          before, [&](const auto* one) { return !one->is_sent && one->call.name == reply; });
      if (decisive != before.end()) controls.yes.push_back(*decisive);
    }
    return controls;
  }

  // A field that states its yes ranks before one that is only missing then, such as a reason.
  Texts outcomes_in(const std::string& reply, const Controls& controls) const {
    Texts stated;
    Texts by_absence;
    if (controls.yes.empty() || controls.no.empty()) return {};
    for (const Shape::Field& field : shapes_.at(reply).fields) {
      const std::string yes = word_at(controls.yes.front(), field.path);
      const auto says_yes = [&](const auto* one) { return word_at(one, field.path) == yes; };
      const Tree& sample = field.values.front();
      const bool is_code = !sample.integer() || names_a_status(field.path) ||
                           (field.values.size() <= 2 && yes == "1");
      // A denial may be a reply to a pre-vote, and then differs in whatever names its call.
      const auto is_ever_yes = [&](const ObservedCall* denial) {
        return std::ranges::any_of(sent(denial->call.name), says_yes);
      };
      if (sample.is_scalar() && is_code && is_ever_yes(controls.no.back()) &&
          field.path != namesake(reply, term_) && yes.find_first_of(" |") == std::string::npos &&
          std::ranges::all_of(controls.yes, says_yes) &&
          std::ranges::none_of(controls.no, says_yes) && !names_the_sender(field.path, sent(reply)))
        (yes == "false" ? by_absence : stated).push_back(selector_for(field.path, yes));
    }
    return stated.empty() ? by_absence : stated;
  }

  // An acknowledgement that comes on its own names the end of an append that its sender has got.
  void find_match_index(const Selector& success) {
    constexpr std::size_t kFewestValues = 4;
    const std::string& reply = names_.at(append_entries_reply);
    if (!shapes_.at(reply).request_name.empty()) return;
    const auto fits = [&](const std::string& path) {
      std::map<raft::NodeId, std::set<std::int64_t>> ends;
      std::set<std::int64_t> stated;
      for (const ObservedCall* one : calls_) {
        if (!one->is_sent && one->call.name == names_.at(append_entries))
          ends[one->node].insert(end_of(one));
        if (!one->is_sent || one->call.name != reply || !success.holds(one->call.body)) continue;
        if (!ends[one->node].contains(number_at(one, path))) return false;
        stated.insert(number_at(one, path));
      }
      return stated.size() >= kFewestValues && stated.contains(log_.rbegin()->first) &&
             raft_name_of(path) != field::kCommitIndex;
    };
    choose(append_entries_reply, Role::log_index, numbers_that(append_entries_reply, fits));
  }

  void find_outcomes() {
    std::map<WireType, Selector> outcomes;
    for (const WireType request : {request_vote, pre_vote, append_entries}) {
      const WireType type = reply_to(request);
      const std::string reply = names_.contains(request) ? answer_to(request) : "";
      if (reply.empty()) continue;
      Controls controls = controls_of(request, reply);
      // With pre-votes, the stale follower never gets as far as a vote.
      if (request == request_vote && names_.contains(pre_vote))
        std::ranges::copy(controls_of(pre_vote, answer_to(pre_vote)).no,
                          std::back_inserter(controls.no));
      const Texts candidates = outcomes_in(reply, controls);
      if (candidates.empty() && reply != names_.at(request) + " reply" &&
          family_of(reply) != family_of(names_.at(request)))
        continue;
      name_call(type, reply);
      if (!names_.contains(type) || names_.at(type) != reply) continue;
      show_term(type);
      const Selector by_name = choose(type, Role::success, {});
      const Selector success =
          names_the_chosen(by_name.path) ? by_name : choose(type, Role::success, candidates);
      if (success.is_mapped()) outcomes[request] = success;
      if (success.is_mapped() && request == append_entries) find_match_index(success);
      for (const ObservedCall* one : controls.no)
        if (success.compared_with) shown_.denials.insert(word_at(one, success.path));
    }
    // The run may lack a denial of one kind. Other replies with the same field mean it alike.
    for (const auto& [request, like] :
         {std::pair(pre_vote, request_vote), std::pair(heartbeat, append_entries),
          std::pair(request_vote, pre_vote), std::pair(request_vote, append_entries),
          std::pair(append_entries, request_vote)}) {
      const WireType type = reply_to(request);
      const std::string reply = names_.contains(request) ? answer_to(request) : "";
      if (reply.empty() || outcomes.contains(request) || !outcomes.contains(like) ||
          reply == names_.at(reply_to(like)))
        continue;
      Selector success = outcomes.at(like);
      // A flag that only denies is omitted from each grant.
      const bool is_omitted = like == pre_vote && success.compared_with == "false" &&
                              success.path == leaf_of(success.path);
      if (!is_omitted) success.path = namesake(reply, success.path);
      if (success.is_mapped()) name_call(type, reply);
      if (!names_.contains(type) && reply == names_.at(request) + " reply") name_call(type, reply);
      if (!names_.contains(type)) continue;
      show_term(type);
      if (!success.is_mapped()) continue;
      show(type, "success", success.text());
      outcomes[request] = success;
    }
  }

  const RpcSpec& given_;
  Calls calls_;
  std::map<std::string, Shape> shapes_;
  std::map<WireType, std::string> names_;  // of the calls
  ShownByValues shown_;

  Calls appends_;                                          // as they were sent
  std::string entries_, term_, previous_, previous_term_;  // paths in them
  std::string last_index_;                                 // the path in a vote
  std::map<Reign, const ObservedCall*> first_appends_, winning_votes_;
  std::map<std::int64_t, const Tree*> log_;
};

}  // namespace

ShownByValues shown_by_values(const RpcSpec& given, const std::vector<ObservedCall>& calls) {
  return ValueReader(given, calls).run();
}

}  // namespace node::rpc
