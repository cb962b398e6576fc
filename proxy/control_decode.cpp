// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <limits>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "proxy/control.h"

namespace proxy {
namespace {

using Json = nlohmann::json;

// The fields of one object. A getter notes an error and returns an empty value if its field is
// missing or of another type, so callers look at the error once, at the end. Only the first error
// of a message counts; later ones may follow from it.
class Fields {
 public:
  Fields(const Json& object, std::string& error) : object_(object), error_(error) {
    if (!object.is_object()) fail("not an object");
  }

  void fail(const std::string& text) {
    if (error_.empty()) error_ = text;
  }
  bool has(std::string_view name) const {
    return object_.is_object() && object_.find(name) != object_.end();
  }

  std::string text(std::string_view name) {
    const Json& value = at(name);
    if (value.is_string()) return value.get<std::string>();
    fail(fmt::format("'{}' is not a text", name));
    return {};
  }
  double decimal(std::string_view name) {
    const Json& value = at(name);
    if (value.is_number()) return value.get<double>();
    fail(fmt::format("'{}' is not a number", name));
    return 0;
  }
  std::int64_t integer(std::string_view name) { return whole<std::int64_t>(name); }
  std::uint64_t number(std::string_view name) { return whole<std::uint64_t>(name); }
  // Refuses fractions and numbers that do not fit, where a plain conversion would wrap.
  template <typename Integer>
  Integer whole(std::string_view name) {
    const Json& value = at(name);
    if (value.is_number_unsigned()) {
      const auto number = value.get<std::uint64_t>();
      if (std::in_range<Integer>(number)) return static_cast<Integer>(number);
    } else if (value.is_number_integer()) {
      const auto number = value.get<std::int64_t>();
      if (std::in_range<Integer>(number)) return static_cast<Integer>(number);
    }
    fail(fmt::format("'{}' is not a whole number from {} to {}", name,
                     std::numeric_limits<Integer>::min(), std::numeric_limits<Integer>::max()));
    return 0;
  }
  Address node(std::string_view name) { return name_in(name, node_from); }

  // A value that has a name: from(name) returns it, or nullopt for an unknown name.
  template <typename Value>
  Value named(std::string_view field, const Json& name,
              std::optional<Value> (*from)(std::string_view)) {
    const auto value =
        name.is_string() ? from(name.get_ref<const std::string&>()) : std::optional<Value>();
    if (!value) {
      fail(fmt::format("'{}' can't be {}", field,
                       name.is_string() ? fmt::format("'{}'", name.get_ref<const std::string&>())
                                        : name.type_name()));
    }
    return value.value_or(Value{});
  }
  template <typename Value>
  Value name_in(std::string_view field, std::optional<Value> (*from)(std::string_view)) {
    return named(field, at(field), from);
  }

  // Reads the object in this field by read(Fields&).
  template <typename Read>
  auto object(std::string_view name, Read read) {
    return read_object(at(name), error_, read);
  }
  // Reads a list of objects.
  template <typename Value>
  std::vector<Value> objects(std::string_view name, Value (*read)(Fields&)) {
    std::vector<Value> values;
    for_each(name, [&](const Json& item) { values.push_back(read_object(item, error_, read)); });
    return values;
  }
  // Calls visit(item) for each item of a list.
  template <typename Visit>
  void for_each(std::string_view name, Visit visit) {
    const Json& list = at(name);
    if (!list.is_array()) return fail(fmt::format("'{}' is not a list", name));
    for (const Json& item : list)
      visit(item);
  }

  // Reads a whole object, and refuses it if it has fields that `read` did not ask for.
  template <typename Read>
  static auto read_object(const Json& object, std::string& error, Read read) {
    Fields in(object, error);
    auto value = read(in);
    for (auto field = object.begin(); error.empty() && field != object.end(); ++field) {
      if (std::find(in.read_.begin(), in.read_.end(), field.key()) == in.read_.end()) {
        in.fail(fmt::format("unknown field '{}'", field.key()));
      }
    }
    return value;
  }

 private:
  const Json& at(std::string_view name) {
    static const Json kNothing;
    read_.emplace_back(name);
    if (has(name)) return *object_.find(name);
    fail(fmt::format("'{}' is missing", name));
    return kNothing;
  }

  const Json& object_;
  std::string& error_;
  std::vector<std::string> read_;  // names of the fields that were asked for
};

template <typename Value>
std::vector<Value> read_names(Fields& in, std::string_view field,
                              std::optional<Value> (*from)(std::string_view)) {
  std::vector<Value> values;
  if (!in.has(field)) return values;
  in.for_each(field, [&](const Json& name) { values.push_back(in.named(field, name, from)); });
  return values;
}

std::vector<std::uint64_t> read_places(Fields& in) {
  std::vector<std::uint64_t> places;
  if (!in.has("places")) return places;
  in.for_each("places", [&](const Json& place) {
    if (!place.is_number_unsigned()) return in.fail("'places' has an item that is no place");
    places.push_back(place.get<std::uint64_t>());
  });
  return places;
}

std::vector<Connection> read_unread(Fields& in) {
  std::vector<Connection> unread;
  if (!in.has("unread")) return unread;
  in.for_each("unread", [&](const Json& item) {
    std::string error;
    Fields one(item, error);
    unread.push_back({Address{one.whole<std::uint32_t>("peer")},
                      {one.whole<std::uint16_t>("port"), one.whole<std::uint16_t>("peer_port")}});
    if (!error.empty()) in.fail(error);
  });
  return unread;
}

std::vector<Link> read_links(Fields& in) {
  std::vector<Link> links;
  if (!in.has("links")) return links;
  in.for_each("links", [&](const Json& pair) {
    if (!pair.is_array() || pair.size() != 2) return in.fail("'links' has an item that is no pair");
    links.push_back({in.named("links", pair[0], node_from), in.named("links", pair[1], node_from)});
  });
  return links;
}

Fault read_fault(Fields& in) {
  const std::string name = in.text("fault");
  if (const auto fault = squall::read_fault<Fault>(in, name)) return *fault;
  in.fail(fmt::format("no fault '{}'", name));
  return {};
}

Selection read_selection(Fields& in) {
  auto selection = squall::read_parameters<Selection>(in);
  selection.messages = read_names(in, "messages", message_name_from);
  return selection;
}

Match read_match(Fields& in) {
  return {.src = read_names(in, "src", node_from),
          .dst = read_names(in, "dst", node_from),
          .links = read_links(in),
          .selection = read_selection(in)};
}

Rule read_rule(Fields& in) {
  return {.id = in.text("id"), .match = read_match(in), .fault = read_fault(in)};
}

Request read_request(Fields& in) {
  const std::string type = in.text("type");
  if (type == "node_up") {
    return NodeUp{in.node("node"), Incarnation{in.whole<std::uint32_t>("incarnation")},
                  in.has("peer") ? in.text("peer") : ""};
  }
  if (type == "node_down") return NodeDown{in.node("node"), read_unread(in)};
  if (type == "keep_machine_up") return KeepMachineUp{in.node("node")};
  if (type == "machine_down") return KeepMachineUp{in.node("node"), /*is_up=*/false};
  if (type == "add_rule") return AddRule{in.object("rule", read_rule)};
  if (type == "replace_rule") return AddRule{in.object("rule", read_rule), true};
  if (type == "remove_rule") return RemoveRule{in.text("rule")};
  if (type == "release") return Release{in.text("rule"), read_places(in)};
  if (type == "watch") {
    return WatchLinks{in.number("watch"), read_match(in),
                      in.has("replaces") ? in.number("replaces") : 0};
  }
  if (type == "heal_all") return HealAll{};
  if (type == "totals") return AskTotals{};
  if (type == "stop") return Stop{};
  in.fail(fmt::format("no command '{}'", type));
  return {};
}

Count read_count(Fields& in) {
  return {in.number("messages"), in.number("bytes")};
}

std::array<Count, kDropReasons> read_dropped(Fields& in) {
  std::array<Count, kDropReasons> dropped;
  for (std::size_t reason = 0; reason < kDropReasons; ++reason) {
    const std::string_view name = drop_reason_name(static_cast<DropReason>(reason));
    if (in.has(name)) dropped[reason] = in.object(name, read_count);
  }
  return dropped;
}

Outcomes read_outcomes(Fields& in) {
  return {.sent = in.object("sent", read_count),
          .duplicated = in.object("duplicated", read_count),
          .delivered = in.object("delivered", read_count),
          .in_flight = in.object("in_flight", read_count),
          .dropped = in.object("dropped", read_dropped)};
}

LinkSum read_link_sum(Fields& in) {
  return {in.node("src"), in.node("dst"), read_outcomes(in)};
}

TypeSum read_type_sum(Fields& in) {
  return {in.name_in("type", message_type_from), in.name_in("kind", message_kind_from),
          read_outcomes(in)};
}

RuleSum read_rule_sum(Fields& in) {
  return {in.text("rule"), in.number("matched"), in.number("affected"), in.number("held")};
}

Totals read_totals(Fields& in) {
  return {in.number("id"),
          {.links = in.objects("links", read_link_sum),
           .types = in.objects("types", read_type_sum),
           .rules = in.objects("rules", read_rule_sum),
           .malformed = in.object("malformed", read_count)}};
}

Report read_report(Fields& in) {
  const std::string type = in.text("type");
  if (type == "ready") return Ready{in.text("endpoint")};
  if (type == "seen") return Seen{in.number("watch")};
  if (type == "lost") return Lost{in.number("request")};
  if (type == "done") return Done{in.number("id")};
  if (type == "totals") return read_totals(in);
  if (type == "error") {
    std::optional<std::uint64_t> id;
    if (in.has("id")) id = in.number("id");
    return Refused{id, in.text("reason")};
  }
  in.fail(fmt::format("no report '{}'", type));
  return {};
}

Json parse(std::string_view text, std::string& error) {
  if (text.size() > kMaxControlMessage) {
    error = "too long";
    return {};
  }
  Json json = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (json.is_discarded()) error = "not JSON";
  return json;
}

}  // namespace

std::variant<Command, Refused> decode_command(std::string_view text) {
  std::string error;
  std::optional<std::uint64_t> id;
  const Json json = parse(text, error);
  Command command = Fields::read_object(json, error, [&](Fields& in) {
    const std::uint64_t number = in.number("id");
    if (error.empty()) id = number;
    return Command{number, read_request(in)};
  });
  if (!error.empty()) return Refused{id, error};
  return command;
}

squall::Result<Report> decode_report(std::string_view text) {
  std::string error;
  const Json json = parse(text, error);
  Report report = Fields::read_object(json, error, read_report);
  if (!error.empty()) return squall::Error{error};
  return report;
}

}  // namespace proxy
