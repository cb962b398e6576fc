// SPDX-License-Identifier: Apache-2.0
// Trials and campaigns as JSON. One list of fields for each serves the writer and the reader.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "orchestrator/search/campaign/campaign.h"
#include "proxy/wire/json.h"

namespace search {
namespace {

using Json = nlohmann::ordered_json;

template <class Io>
void list_fields(Io& io, EventCount& e) {
  io("times", e.times)("seeds", e.seeds)("missing", e.missing);
}

template <class Io>
void list_fields(Io& io, Sometimes& s) {
  io("message", s.message)("held", s.has_held);
}

template <class Io>
void list_fields(Io& io, node::TestCase& t) {
  auto outcome = static_cast<std::uint64_t>(t.outcome);
  io("name", t.name)("outcome", outcome)("output", t.output);
  t.outcome = static_cast<node::TestCase::Outcome>(outcome);
}

template <class Io>
void list_fields(Io& io, RecoveryCount& r) {
  io("fault", r.fault)("ms", r.ms)("count", r.count);
}

template <class Io>
void list_fields(Io& io, checks::ActionCount& a) {
  io("tried", a.tried)("worked", a.worked)("failed_unhindered", a.failed_unhindered);
  io("error", a.error).optional("misaimed", a.misaimed);
}

template <class Io>
void list_fields(Io& io, Recoveries& r) {
  io.optional("more_faults", r.longest.more_faults).optional("caught_up", r.restarts.by_means);
  io.optional("longest_down_ms", r.restarts.longest_down_ms);
  io.optional("longest_catch_up_ms", r.restarts.longest_catch_up_ms);
  io("seconds", r.longest.seconds)("from", r.longest.from)("fault", r.longest.fault);
  io.optional("class", r.longest.of).optional("queue", r.longest.queue);
  io.optional("node", r.longest.node).optional("max_seconds", r.longest.max_seconds);
  io.optional("unended", r.longest.is_unended).optional("unended_from", r.longest.unended_from);
  io("seed", r.longest_seed)("counts", r.counts)("actions", r.actions);
  io("wire_messages", r.wire.messages)("wire_problem", r.wire.problem);
  io("decoded_bytes", r.wire.decoded)("undecoded_bytes", r.wire.undecoded);
  io.optional("suspended", r.suspended).optional("effects", r.effects);
}

template <class Io>
void list_fields(Io& io, checks::BrokenRule& b) {
  io("rule", b.rule)("detail", b.detail);
}

template <class Io>
void list_fields(Io& io, Documented& d) {
  io("what", d.what)("count", d.count)("of", d.of)("seeds", d.seeds)("most", d.most);
  io("most_seed", d.most_seed);
}

template <class Io>
void list_fields(Io& io, Trial& t) {
  io("verdict", t.verdict)("check", t.check)("reason", t.reason)("where", t.where);
  io("account", t.account)("folder", t.folder)("signatures", t.signatures)("nodes", t.nodes);
  io("seconds", t.seconds)("activity", t.activity)("points", t.points)("signal", t.signal);
  io("message", t.message)("workload", t.workload)("faults", t.faults);
  io("documented", t.documented)("wall_seconds", t.wall_seconds);
  io("broken", t.broken)("known", t.is_known)("stuck", t.stuck);
  io("random_offsets", t.random_offsets)("growth", t.growth);
  io("recoveries", t.recoveries)("options", t.options)("events", t.events);
  io("sometimes", t.sometimes)("tests", t.tests)("cluster", t.cluster);
}

template <class Io>
void list_fields(Io& io, Group& g) {
  io("verdict", g.verdict)("signature", g.signature)("check", g.check)("count", g.count);
  io("seeds", g.seeds)("reason", g.reason)("folder", g.folder)("run_again", g.run_again);
  io.optional("message", g.message).optional("faults", g.faults);
  io.optional("broken", g.broken).optional("known", g.is_known).optional("options", g.options);
  io.optional("counted_elsewhere", g.counted_elsewhere);
}

template <class Io>
void list_fields(Io& io, Campaign& c) {
  io("campaign", c.id)("commit", c.commit)("shard", c.shard.index)("shards", c.shard.count);
  io("finished", c.finished)("seeds", c.seeds)("seconds", c.seconds)("activity", c.activity);
  io("groups", c.groups)("coverage", c.coverage)("corpus", c.corpus)("planned", c.planned);
  io.optional("workloads", c.workloads).optional("documented", c.documented);
  io.optional("growth", c.growth).optional("recoveries", c.recoveries).optional("events", c.events);
  io.optional("sometimes", c.sometimes).optional("clusters", c.clusters);
  io.optional("arguments", c.arguments);
}

struct FieldWriter {
  Json& object;

  template <class T>
  FieldWriter& operator()(const char* name, const T& value) {
    object[name] = value;
    return *this;
  }
  template <class T>
  FieldWriter& optional(const char* name, const T& value) {
    return (*this)(name, value);
  }
};

struct FieldReader {
  const Json& object;

  template <class T>
  FieldReader& operator()(const char* name, T& value) try {
    // nlohmann would make a count of -1 or 0.5.
    if (std::is_same_v<T, std::uint64_t> && !object.at(name).is_number_unsigned())
      throw std::invalid_argument(name);
    value = object.at(name).get<T>();
    return *this;
  } catch (const std::exception&) {
    throw std::invalid_argument(fmt::format("'{}' is missing or wrong", name));
  }
  // For a field that the files of some release lack.
  template <class T>
  FieldReader& optional(const char* name, T& value) {
    return object.contains(name) ? (*this)(name, value) : *this;
  }
};

template <class T>
concept Record = requires(FieldWriter& writer, T& record) {
  list_fields(writer, record);
};

}  // namespace
}  // namespace search

template <search::Record T>
struct nlohmann::adl_serializer<T> {
  static void to_json(search::Json& object, T record) {
    search::FieldWriter writer{object};
    search::list_fields(writer, record);
  }
  static void from_json(const search::Json& object, T& record) {
    search::FieldReader reader{object};
    search::list_fields(reader, record);
  }
};

// nlohmann would write a list of pairs.
template <>
struct nlohmann::adl_serializer<decltype(search::Campaign::corpus)> {
  static void to_json(search::Json& object, const decltype(search::Campaign::corpus)& corpus) {
    object = search::Json::object();
    for (const auto& [place, lineage] : corpus)
      object[std::to_string(place)] = lineage;
  }
  static void from_json(const search::Json& object, decltype(search::Campaign::corpus)& corpus) {
    for (const auto& [place, lineage] : object.get<std::map<std::string, search::Lineage>>())
      corpus[search::number_from(place).value()] = lineage;
  }
};

template <>
struct nlohmann::adl_serializer<search::TrialVerdict> {
  static void to_json(search::Json& word, search::TrialVerdict verdict) { word = name_of(verdict); }
  // An unknown word is no verdict.
  static void from_json(const search::Json& word, search::TrialVerdict& verdict) {
    const auto words = words_of(verdict);
    const auto* found = std::ranges::find(words, word.get<std::string>());
    verdict = found == words.end() ? search::TrialVerdict::harness_error
                                   : static_cast<search::TrialVerdict>(found - words.begin());
  }
};

namespace search {
namespace {

// A point may quote any bytes of a foreign node.
std::string line_of_json(const Json& object) {
  return object.dump(-1, ' ', false, Json::error_handler_t::replace) + '\n';
}

template <class T>
squall::Result<T> read_fields(std::string_view text) try {
  const Json object = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!object.is_object()) return squall::Error{"it is not a JSON object"};
  return object.get<T>();
} catch (const std::invalid_argument& error) {
  return squall::Error{error.what()};
}

}  // namespace

void write_documented(proxy::JsonLine& line, const std::vector<Documented>& documented) {
  line.raw("documented", Json(documented).dump(-1, ' ', false, Json::error_handler_t::replace));
}

std::string to_json(const Trial& trial) {
  return line_of_json(trial);
}

std::string to_json(const Campaign& campaign) {
  return line_of_json(campaign);
}

std::string coverage_json(const Campaign& campaign) {
  Json object{{"seeds", campaign.seeds},
              {"reached", campaign.coverage},
              {"never", campaign.never_reached()}};
  if (!campaign.events.empty()) object["events"] = campaign.events;
  return line_of_json(object);
}

squall::Result<Trial> trial_from(std::string_view json) {
  return read_fields<Trial>(json);
}

squall::Result<Campaign> campaign_from(std::string_view json) {
  squall::Result<Campaign> campaign = read_fields<Campaign>(json);
  if (!campaign) return campaign;
  const Shard& shard = campaign->shard;
  if (shard.index < 1 || shard.index > shard.count || shard.count > Shard::kMost)
    return squall::Error{"its shard is impossible"};
  std::uint64_t left = campaign->seeds;
  for (Group& group : campaign->groups) {
    if (group.message.empty()) group.message = group.reason;  // all that the first releases stored
    if ((group.verdict != TrialVerdict::fail && group.verdict != TrialVerdict::unknown) ||
        group.count == 0 || group.own_count() > left)
      return squall::Error{"its groups are impossible"};
    left -= group.own_count();
  }
  return campaign;
}

}  // namespace search
