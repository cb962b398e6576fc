// SPDX-License-Identifier: Apache-2.0
// The keys of the conditions.
#include <fmt/format.h>

#include "orchestrator/catalog/workloads.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using LeaderKind = LeaderCondition::Kind;

const std::vector<Name<LeaderKind>> kLeaderKinds = {{"one", LeaderKind::one},
                                                    {"stable", LeaderKind::stable},
                                                    {"none", LeaderKind::none},
                                                    {"two", LeaderKind::two}};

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

Value start_id(std::string& field) {
  return fault_id(field, &Reading::Id::commands, "the id of an earlier start");
}

template <class C>
std::string_view word_of(const C& c) {
  return C::kWords[static_cast<std::size_t>(c.word)];
}

// A map whose keys the reference page lists together with those of other maps.
Value map_listed_as(const std::string& section, std::string_view name,
                    const std::function<void(Form&)>& keys) {
  Value value = map(std::string(name), keys);
  value.list = map(section, keys).list;
  return value;
}

void election_needs(Form& f, std::string_view key) {
  f.needs(key, can::kShowsRoles);
  f.needs(key, can::kShowsElections);
}

void fields(Form& f, LeaderCondition& c) {
  f.required("leader", word(c.kind, kLeaderKinds));
  f.needs("leader", can::kShowsRoles);
  if (c.kind == LeaderKind::two) f.value_needs("leader", can::kShowsElections);
  f.needs("term", can::kTermNumbers);
  f.optional("is", maybe<Target>(c.is, fixed_target));
  f.optional("is_not", maybe<Target>(c.is_not, fixed_target));
  f.optional("term", maybe<raft::Term>(
                         c.term, [](raft::Term& term) { return number(term, 1, kMostNumber); }));
  const bool is_single = c.kind == LeaderKind::one || c.kind == LeaderKind::stable;
  f.check(is_single || (!c.is && !c.is_not && !c.term), {"is", "is_not", "term"},
          fmt::format("'leader: {}' cannot be combined with this key",
                      c.kind == LeaderKind::two ? "two" : "none"));
}

void fields(Form& f, TermsEqualCondition&) {
  election_needs(f, "terms");
  f.required("terms", constant("equal"));
}

void fields(Form& f, AppliedCondition& c) {
  entry_needs(f, "applied");
  f.required("applied", map("applied", [&c](Form& inside) {
               inside.optional("log_index", nonzero_number(c.log_index, 1, kMostNumber));
               inside.optional("commands", start_id(c.commands));
               index_needs(inside, /*is_expected=*/false);
               inside.check(inside.has("log_index") != inside.has("commands"),
                            {"commands", "log_index"},
                            "applied needs either 'log_index' or 'commands'");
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
  f.needs("entry", can::kShowsLog);
  f.required("entry", map("entry", [&c](Form& inside) {
               inside.optional("log_index", nonzero_number(c.log_index, 1, kMostNumber));
               index_needs(inside, /*is_expected=*/false);
               inside.optional("in", maybe<Target>(c.in, fixed_target));
               inside.optional("committed", maybe<bool>(c.committed, flag));
               inside.optional("commands", start_id(c.commands));
               if (!c.client.empty() || !inside.writing())
                 inside.optional("client", clerk_name(c.client, /*is_known=*/true));
               inside.check(
                   int{inside.has("log_index")} + inside.has("commands") + inside.has("client") < 2,
                   {"client", "commands"},
                   "entry takes one of 'log_index', 'commands' and 'client'");
               inside.check(c.in || (c.committed && c.names_entry()), {"committed"},
                            "entry needs 'in', or 'log_index' and 'committed'");
             }));
}

void fields(Form& f, ConvergedCondition&) {
  f.needs("converged", can::kApplied);
  f.required("converged", constant("true"));
}

void fields(Form& f, CaughtUpCondition& c) {
  f.needs("caught_up", can::kShowsEntries);
  f.required("caught_up", fixed_target(c.nodes));
}

void fields(Form& f, StartedElectionCondition& c) {
  f.needs("term", can::kTermNumbers);
  f.required("started_election", fixed_target(c.node));
  f.required("term", number(c.term, 1, kMostNumber));
}

void fields(Form& f, AcknowledgedCondition& c) {
  f.needs("acknowledged", can::kRequests);
  f.required("acknowledged", map("acknowledged", [&c](Form& inside) {
               inside.required("by", fixed_target(c.by));
               inside.required("since", moment_id(c.since));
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
  f.needs("snapshot", can::kSizes);
  f.required("snapshot", map("snapshot", [&c](Form& inside) {
               inside.required("of", fixed_target(c.of));
               inside.required("log_index", number(c.log_index, 1, kMostNumber));
               index_needs(inside, /*is_expected=*/false);
             }));
}

void fields(Form& f, TermAtMostCondition& c) {
  f.needs("term_at_most", can::kTermNumbers);
  f.required("term_at_most", number(c.term, 1, kMostNumber));
}

void fields(Form& f, MessagesCondition& c) {
  f.needs("messages", can::kLabels);
  static constexpr std::string_view kKinds[] = {"request", "reply", "any"};
  static constexpr std::string_view kCounted[] = {"delivered", "sent"};
  const auto keys = [&c](Form& inside) {
    inside.optional("type", maybe<proxy::MessageType>(c.type, [](proxy::MessageType& type) {
                      return word(type, message_names());
                    }));
    inside.optional("kind", enumerator(c.kind, kKinds));
    if (c.word == MessagesCondition::Word::bytes) inside.needs("type", can::kOwnLabels);
    if (c.type == proxy::MessageType::pre_vote) inside.value_needs("type", can::kPreVote);
    if (c.type == proxy::MessageType::read_index) inside.value_needs("type", can::kReadsAnywhere);
    if (c.kind != MessagesCondition::Kind::any) inside.value_needs("kind", can::kShowsReplies);
    inside.optional("counted", enumerator(c.counted, kCounted));
    inside.optional(
        "since", fault_id(c.since, &Reading::Id::mark, "the id of an earlier mark without nodes"));
    count_fields(inside, word_of(c), c.at_least, c.at_most, {"type"});
  };
  f.required(word_of(c), map_listed_as("messages", word_of(c), keys));
}

void fields(Form& f, RoleCondition& c) {
  election_needs(f, "role");
  f.needs("term", can::kTermNumbers);
  static constexpr std::string_view kRoles[] = {"follower", "pre_candidate", "candidate", "leader"};
  f.required("role", enumerator(c.role, kRoles));
  f.required("of", fixed_target(c.of));
  f.optional("term", nonzero_number(c.term, 1, kMostNumber));
}

void fields(Form& f, VoteCondition& c) {
  f.needs("vote", can::kShowsLog);
  f.required("vote", map("vote", [&c](Form& inside) {
               inside.required("by", fixed_target(c.by));
               inside.required("for", fixed_target(c.candidate));
               inside.optional("term", nonzero_number(c.term, 1, kMostNumber));
               inside.needs("term", can::kTermNumbers);
               inside.optional("granted", flag(c.granted));
             }));
}

void gauge_needs(Form& f, const GaugeCondition& c) {
  using enum GaugeCondition::Word;
  const std::string_view key = word_of(c);
  const bool is_position = c.word == commit_index || c.word == applied_index;
  if (is_position) entry_needs(f, key);
  if (c.word == last_index || c.word == last_term) f.needs(key, can::kShowsLog);
  if (is_position || c.word == last_index) f.needs(key, can::kIndexes);
  if (c.word == current_term || c.word == last_term) f.needs(key, can::kTermNumbers);
  if (c.word == log_entries || c.word == state_bytes) f.needs(key, can::kStore);
  if (c.word == log_bytes || c.word == snapshot_bytes) f.needs(key, can::kSizes);
}

void fields(Form& f, GaugeCondition& c) {
  gauge_needs(f, c);
  f.required(word_of(c), map_listed_as("numbers of a node", word_of(c), [&c](Form& inside) {
               inside.optional("of", maybe<Target>(c.of, fixed_target));
               count_fields(inside, word_of(c), c.at_least, c.at_most, {"at_least", "at_most"});
             }));
}

void fields(Form& f, ValueCondition& c) {
  f.needs("value", can::kStore);
  f.required("value", map("value", [&c](Form& inside) {
               inside.required("key", text(c.key, kLongestKey));
               inside.required("is", stored_text(c.is));
               inside.optional("of", maybe<Target>(c.of, fixed_target));
             }));
}

void fields(Form& f, OperationCondition& c) {
  f.needs("operation", can::kRequests);
  using State = OperationCondition::State;
  f.required("operation", map("operation", [&c](Form& inside) {
               known_clerk_field(inside, c.client);
               inside.required("is", enumerator(c.is, OperationCondition::kStates));
               inside.optional("value", maybe<std::string>(c.value, stored_text));
               inside.optional("log_index", nonzero_number(c.log_index, 1, kMostNumber));
               index_needs(inside, /*is_expected=*/true);
               if (c.is == State::accepted) inside.value_needs("is", can::kApplied);
               if (c.is == State::accepted) inside.value_needs("is", can::kPlainClients);
               inside.check(!c.value || c.is == State::ok, {"value"}, "'value' needs 'is: ok'");
             }));
}

template <class C>
void period_fields(Form& f, C& c, std::string_view key) {
  f.required(key, map_listed_as("elapsed, outage, gap", key, [&c, key](Form& inside) {
               inside.optional("since", moment_id(c.since));
               inside.optional("at_least", duration(c.at_least, {}, std::chrono::hours(24)));
               inside.optional("at_most", maybe_duration(c.at_most, {}, std::chrono::hours(24)));
               inside.check(c.at_least > Duration{} || c.at_most, {"at_least"},
                            fmt::format("{} needs 'at_least', 'at_most' or both", key));
               inside.check(!c.at_most || c.at_least <= *c.at_most, {"at_least", "at_most"},
                            "at_least is greater than at_most");
             }));
}

void fields(Form& f, ElapsedCondition& c) {
  period_fields(f, c, ElapsedCondition::kWord);
}

void fields(Form& f, GapCondition& c) {
  period_fields(f, c, word_of(c));
}

// The first class has all operations, as the empty text does.
Value class_word(std::string& field) {
  static const std::vector<std::string_view> classes = workloads::class_names();
  return word(
      classes,
      [&field] {
        return field.empty()
                   ? std::size_t{0}
                   : static_cast<std::size_t>(std::ranges::find(classes, field) - classes.begin());
      },
      [&field](std::size_t index) { field = index == 0 ? "" : classes[index]; });
}

void fields(Form& f, LatencyCondition& c) {
  f.required("latency", map("latency", [&c](Form& inside) {
               inside.optional("percentile", percent(c.percentile));
               inside.required("at_most", duration(c.at_most, Duration(1), std::chrono::hours(1)));
               inside.optional("since", moment_id(c.since));
               if (!inside.writing() || !c.of.empty()) inside.optional("for", class_word(c.of));
             }));
}

void fields(Form& f, CountCondition& c) {
  f.required("count", map("count", [&c](Form& inside) {
               inside.required("of", fixed_target(c.of));
               count_fields(inside, "count", c.at_least, c.at_most, {"at_least", "at_most"});
               check_within_cluster(inside, "at_least", c.at_least);
             }));
}

void fields(Form& f, DownCondition& c) {
  f.required("down", fixed_target(c.nodes));
}

void fields(Form& f, AcceptedCondition& c) {
  f.required("accepted", start_id(c.start));
}

void fields(Form& f, TermChangedCondition& c) {
  election_needs(f, word_of(c));
  f.required(word_of(c), moment_id(c.since));
}

void fields(Form& f, AffectedCondition& c) {
  f.required("affected", map("affected", [&c](Form& inside) {
               inside.required("by", fault_id(c.by, &Reading::Id::network,
                                              "the id of an earlier fault of the network"));
               count_fields(inside, "affected", c.at_least, c.at_most, {"by"});
             }));
}

void fields(Form& f, ErrorsCondition& c) {
  f.required(
      "errors", map("errors", [&c](Form& inside) {
        inside.optional("type", maybe<node::ClientError>(c.type, [](node::ClientError& type) {
                          return word(type, error_names());
                        }));
        inside.optional("since", moment_id(c.since));
        inside.needs("type", can::kStore);
        inside.optional("at_most_percent", maybe<double>(c.at_most_percent, percent));
        inside.check(!c.type || !c.at_most_percent, {"type", "at_most_percent"},
                     "'at_most_percent' is a share of operations, and 'type' counts replies");
        count_fields(inside, "errors", c.at_least, c.at_most, {"type"},
                     /*has_other_limit=*/c.at_most_percent.has_value());
      }));
  f.check(c.type || f.reading() == nullptr || f.reading()->has_workload, {"errors"},
          "without a 'type', 'errors' counts the failed operations of a workload, and there is "
          "none");
}

void event_type_needs(Form& f, const std::string& type) {
  if (can::lists({"timed_out", "vote_denied", "append_rejected", "progress_changed", "transfer",
                  "refused"},
                 type))
    f.value_needs("type", can::kCauses);
  if (type == "read_served") f.value_needs("type", can::kReadsAnywhere);
}

void fields(Form& f, EventCondition& c) {
  static const std::vector<std::string_view> names = [] {
    std::vector<std::string_view> all = node::logged_events();
    all.push_back(EventCondition::kDiskCall);
    return all;
  }();
  f.required("event", map("event", [&c](Form& inside) {
               inside.required("type", word(c.type, names));
               event_type_needs(inside, c.type);
               inside.optional("by", maybe<Target>(c.by, fixed_target));
               inside.optional("nth", maybe<unsigned>(c.nth, [](unsigned& nth) {
                                 return number(nth, 1, 1'000'000);
                               }));
               if (!inside.writing() || !c.text.empty()) inside.optional("text", text(c.text, 200));
               if (!inside.writing() || c.is_new) inside.optional("new", flag(c.is_new));
               inside.check(c.is_of_server() || (c.text.empty() && !c.is_new), {"text", "new"},
                            "'text' and 'new' need 'type: printed' or 'type: disk_call'");
               if (!c.is_of_server() || inside.reading() == nullptr) return;
               const NodeKind& kind = kind_of(inside.reading()->cluster.settings);
               inside.check_kind(kind.speaks.has_driver, "type", fmt::format("'type: {}'", c.type),
                                 "is no server");
             }));
  static constexpr Capability kEvents{
      [](can::Kind kind) { return kind.has_store(); },
      "reports no such events; wait for a 'message', or for 'type: printed' or 'type: disk_call'"};
  if (!c.is_of_server()) f.needs("event", kEvents);
}

void fields(Form& f, MessageCondition& c) {
  f.required("message", map("message", [&c](Form& inside) { link_fields(inside, c.link); }));
}

template <class C>
void add_words(std::vector<Alternative>& all, Condition::Variant& field) {
  if constexpr (requires { C::kWord; }) {
    all.push_back(alternative<C>(C::kWord, field, fields));
  } else {
    for (std::size_t i = 0; i < std::size(C::kWords); ++i) {
      all.push_back(
          alternative<C>(C::kWords[i], field, &C::word, static_cast<typename C::Word>(i), fields));
    }
  }
}

template <class... Conditions>
std::vector<Alternative> alternatives(std::variant<Conditions...>& field) {
  std::vector<Alternative> all;
  (add_words<Conditions>(all, field), ...);
  return all;
}

}  // namespace

void condition_fields(Form& f, Condition& field) {
  f.one_key_of("conditions", alternatives(field));
}

}  // namespace scenario
