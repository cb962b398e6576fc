// SPDX-License-Identifier: Apache-2.0
// The keys of the conditions.
#include <fmt/format.h>

#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using LeaderKind = LeaderCondition::Kind;

const std::vector<Name<LeaderKind>> kLeaderKinds = {
    {"one", LeaderKind::one}, {"stable", LeaderKind::stable}, {"none", LeaderKind::none}};

const std::vector<Name<node::ClientError>>& error_names() {
  static const auto all = [] {
    std::vector<Name<node::ClientError>> names;
    constexpr auto kLast = static_cast<std::uint8_t>(node::ClientError::truncated);
    for (std::uint8_t i = 0; i <= kLast; ++i) {
      const auto error = static_cast<node::ClientError>(i);
      names.push_back({node::name_of(error), error});
    }
    return names;
  }();
  return all;
}

// The value of a condition without parameters.
Value constant(std::string_view text) {
  return word(
      {text}, [] { return std::size_t{0}; }, [](std::size_t) {});
}

void fields(Form& f, LeaderCondition& c) {
  f.required("leader", word(c.kind, kLeaderKinds));
  f.optional("is", maybe<Target>(c.is, fixed_target));
  f.optional("is_not", maybe<Target>(c.is_not, fixed_target));
  f.optional("term", maybe<raft::Term>(
                         c.term, [](raft::Term& term) { return number(term, 1, kMostNumber); }));
  f.check(c.kind != LeaderKind::none || (!c.is && !c.is_not && !c.term), {"is", "is_not", "term"},
          "'leader: none' cannot be combined with this key");
}

void fields(Form& f, TermsEqualCondition&) {
  f.required("terms", constant("equal"));
}

void fields(Form& f, AppliedCondition& c) {
  f.required("applied", map("applied", [&c](Form& inside) {
               inside.required("log_index", number(c.log_index, 1, kMostNumber));
               inside.optional("at_least", nonzero_number(c.at_least, 1, kMaxNodes));
               inside.optional("exactly", maybe<unsigned>(c.exactly, [](unsigned& n) {
                                 return number(n, 0, kMaxNodes);
                               }));
               const bool both = inside.has("at_least") && inside.has("exactly");
               const bool neither = !inside.has("at_least") && !inside.has("exactly");
               inside.check(!both && !neither, {"exactly"},
                            "applied needs either 'at_least' or 'exactly'");
               check_within_cluster(inside, "at_least", c.at_least);
               check_within_cluster(inside, "exactly", c.exactly.value_or(0));
             }));
}

void fields(Form& f, EntryCondition& c) {
  f.required("entry", map("entry", [&c](Form& inside) {
               inside.optional("log_index", nonzero_number(c.log_index, 1, kMostNumber));
               inside.optional("in", maybe<Target>(c.in, fixed_target));
               inside.optional("committed", maybe<bool>(c.committed, flag));
               inside.check(c.in || (c.committed && c.log_index != raft::Index{}), {"committed"},
                            "entry needs 'in', or 'log_index' and 'committed'");
             }));
}

void fields(Form& f, ConvergedCondition&) {
  f.required("converged", constant("true"));
}

void fields(Form& f, StartedElectionCondition& c) {
  f.required("started_election", fixed_target(c.node));
  f.required("term", number(c.term, 1, kMostNumber));
}

void fields(Form& f, AcknowledgedCondition& c) {
  f.required("acknowledged", map("acknowledged", [&c](Form& inside) {
               inside.required("by", fixed_target(c.by));
               inside.required("since", fault_id(c.since));
               inside.optional(
                   "after", duration(c.after, std::chrono::milliseconds(0), std::chrono::hours(1)));
               count_fields(inside, "acknowledged", c.at_least, c.at_most, {"by", "since"});
             }));
}

void fields(Form& f, MembersCondition& c) {
  f.required("voters", nodes(c.voters));
  f.optional("learners", nodes(c.learners));
}

void fields(Form& f, SnapshotCondition& c) {
  f.required("snapshot", map("snapshot", [&c](Form& inside) {
               inside.required("of", fixed_target(c.of));
               inside.required("log_index", number(c.log_index, 1, kMostNumber));
             }));
}

void fields(Form& f, TermAtMostCondition& c) {
  f.required("term_at_most", number(c.term, 1, kMostNumber));
}

void fields(Form& f, MessagesCondition& c) {
  f.required("messages", map("messages", [&c](Form& inside) {
               inside.required("type", word(c.type, message_names()));
               count_fields(inside, "messages", c.at_least, c.at_most, {"type"});
             }));
}

void fields(Form& f, AffectedCondition& c) {
  f.required("affected", map("affected", [&c](Form& inside) {
               inside.required("by", fault_id(c.by, &Reading::Id::network,
                                              "the id of an earlier fault of the network"));
               count_fields(inside, "affected", c.at_least, c.at_most, {"by"});
             }));
}

void fields(Form& f, ErrorsCondition& c) {
  f.required("errors", map("errors", [&c](Form& inside) {
               inside.required("type", word(c.type, error_names()));
               count_fields(inside, "errors", c.at_least, c.at_most, {"type"});
             }));
}

void fields(Form& f, EventCondition& c) {
  const std::vector<std::string_view>& names = node::logged_events();
  f.required("event", map("event", [&c, &names](Form& inside) {
               inside.required("type", word(c.type, names));
               inside.optional("by", maybe<Target>(c.by, fixed_target));
             }));
}

void fields(Form& f, MessageCondition& c) {
  f.required("message", map("message", [&c](Form& inside) { link_fields(inside, c.link); }));
}

template <class... Conditions>
std::vector<Alternative> alternatives(std::variant<Conditions...>& field) {
  return {alternative<Conditions>(Conditions::kWord, field, fields)...};
}

}  // namespace

void condition_fields(Form& f, Condition& field) {
  f.one_key_of("conditions", alternatives(field));
}

}  // namespace scenario
