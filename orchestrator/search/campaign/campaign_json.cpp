// SPDX-License-Identifier: Apache-2.0
// Trials and campaigns as JSON. One list of fields for each serves the writer and the reader.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/json/json_record.h"
#include "orchestrator/search/campaign/campaign.h"
#include "proxy/wire/json.h"

namespace search {
namespace {

template <class T>
concept Record = std::is_same_v<T, Group> || std::is_same_v<T, Documented> ||
    std::is_same_v<T, checks::BrokenRule> || std::is_same_v<T, Recoveries> ||
    std::is_same_v<T, RecoveryCount> || std::is_same_v<T, checks::ActionCount> ||
    std::is_same_v<T, EventCount> || std::is_same_v<T, Sometimes> ||
    std::is_same_v<T, node::TestCase>;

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
  proxy::JsonLine& line;

  template <class T>
  FieldWriter& operator()(std::string_view name, const T& value) {
    line.field(name, value);
    return *this;
  }
  template <Record T>
  FieldWriter& operator()(std::string_view name, const T& value) {
    line.begin_object(name);
    T record = value;
    list_fields(*this, record);
    line.end_object();
    return *this;
  }
  template <class T>
  FieldWriter& optional(std::string_view name, const T& value) {
    return (*this)(name, value);
  }
  FieldWriter& operator()(std::string_view name, TrialVerdict verdict) {
    return (*this)(name, name_of(verdict));
  }
  template <class T>
  FieldWriter& operator()(std::string_view name, const std::vector<T>& values) {
    line.begin_array(name);
    for (const T& value : values) {
      if constexpr (Record<T>) {
        line.begin_object();
        T record = value;
        list_fields(*this, record);
        line.end_object();
      } else if constexpr (std::is_same_v<T, report::Waits>) {
        line.begin_object();
        (*this)("waits", value);
        line.end_object();
      } else {
        line.element(value);
      }
    }
    line.end_array();
    return *this;
  }
  template <class Key, class T>
  FieldWriter& operator()(std::string_view name, const std::map<Key, T>& values) {
    line.begin_object(name);
    for (const auto& [key, value] : values) {
      std::string plain = fmt::to_string(key);  // a point may quote a foreign node's words
      std::erase_if(plain, [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; });
      (*this)(plain, value);
    }
    line.end_object();
    return *this;
  }
};

struct FieldReader {
  json::JsonValue object;
  std::string wrong{};  // the first field that is missing or has another type

  template <class T>
  FieldReader& operator()(std::string_view name, T& value) {
    if (!get(object.field(name), value) && wrong.empty()) wrong = name;
    return *this;
  }
  // For a field that the files of the releases lack.
  template <class T>
  FieldReader& optional(std::string_view name, T& value) {
    return object.field(name) ? (*this)(name, value) : *this;
  }

  template <class Found, class T>
  static bool assign(const Found& found, T& value) {
    if (found) value = *found;
    return found.has_value();
  }
  static bool get(json::JsonValue in, std::string& value) { return assign(in.text(), value); }
  static bool get(json::JsonValue in, std::uint64_t& value) { return assign(in.number(), value); }
  static bool get(json::JsonValue in, double& value) { return assign(in.real(), value); }
  static bool get(json::JsonValue in, bool& value) { return assign(in.flag(), value); }
  // An unknown word is no verdict.
  static bool get(json::JsonValue in, TrialVerdict& verdict) {
    const auto words = words_of(verdict);
    const auto* found = std::ranges::find(words, in.text().value_or(""));
    verdict = found == words.end() ? TrialVerdict::harness_error
                                   : static_cast<TrialVerdict>(found - words.begin());
    return in.text().has_value();
  }
  template <Record T>
  static bool get(json::JsonValue in, T& record) {
    FieldReader inside{in};
    list_fields(inside, record);
    return inside.wrong.empty();
  }
  template <class T>
  static bool get(json::JsonValue in, std::vector<T>& values) {
    for (json::JsonValue item = in.first(); item; item = item.next()) {
      if (!get(item, values.emplace_back())) return false;
    }
    return in.is_array();
  }
  static bool get(json::JsonValue in, std::vector<report::Waits>& nodes) {
    for (json::JsonValue item = in.first(); item; item = item.next()) {
      if (!get(item.field("waits"), nodes.emplace_back())) return false;
    }
    return in.is_array();
  }
  template <class Key, class T>
  static bool get(json::JsonValue in, std::map<Key, T>& values) {
    for (json::JsonValue item = in.first(); item; item = item.next()) {
      Key key{};
      if constexpr (std::is_integral_v<Key>) {
        if (!assign(number_from(item.name()), key)) return false;
      } else {
        key = item.name();
      }
      if (!get(item, values[key])) return false;
    }
    return in.is_object();
  }
};

template <class T>
std::string write_fields(T value) {
  std::string text;
  proxy::JsonLine line(text);
  FieldWriter writer{line};
  list_fields(writer, value);
  line.end_line();
  return text;
}

template <class T>
squall::Result<T> read_fields(std::string_view text) {
  json::JsonRecord record;
  if (text.ends_with('\n')) text.remove_suffix(1);
  if (!record.parse(text)) return squall::Error{"it is not a JSON object"};
  T value;
  FieldReader reader{record.root()};
  list_fields(reader, value);
  if (reader.wrong.empty()) return value;
  return squall::Error{fmt::format("'{}' is missing or wrong", reader.wrong)};
}

}  // namespace

void write_documented(proxy::JsonLine& line, const std::vector<Documented>& documented) {
  FieldWriter{line}("documented", documented);
}

std::string to_json(const Trial& trial) {
  return write_fields(trial);
}

std::string to_json(const Campaign& campaign) {
  return write_fields(campaign);
}

std::string coverage_json(const Campaign& campaign) {
  std::string text;
  proxy::JsonLine line(text);
  FieldWriter{line}("seeds", campaign.seeds)("reached", campaign.coverage)(
      "never", campaign.never_reached());
  if (!campaign.events.empty()) FieldWriter{line}("events", campaign.events);
  line.end_line();
  return text;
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
  for (const Group& group : campaign->groups) {
    if ((group.verdict != TrialVerdict::fail && group.verdict != TrialVerdict::unknown) ||
        group.count == 0 || group.own_count() > left)
      return squall::Error{"its groups are impossible"};
    left -= group.own_count();
  }
  return campaign;
}

}  // namespace search
