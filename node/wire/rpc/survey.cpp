// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/survey.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/wire/rpc/mapping/by_values.h"
#include "node/wire/rpc/mapping/call_field.h"
#include "node/wire/rpc/mapping/guess.h"
#include "node/wire/rpc/mapping/id_field.h"
#include "node/wire/rpc/mapping/mapper.h"
#include "proxy/wire/base64.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

using Words = std::vector<std::string>;

constexpr std::string_view kOfferOfDecoder =
    "Any other layout, such as that of bincode or pickle, needs a program that prints each message "
    "as JSON. Then all of `wire` is `{port: ..., decoder: [\"{here}/decode.py\"]}`. docs/wire.md "
    "has an example.";

// The framing that names itself in a client's first bytes; empty for the others.
std::string framing_by_greeting(std::string_view bytes) {
  if (bytes.starts_with("PRI * HTTP/2")) return "grpc";
  if (bytes.starts_with("CONNECT ")) return "net_rpc";
  const std::string_view line = bytes.substr(0, bytes.find_first_of("\r\n"));
  return line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0") ? "http" : "";
}

void add_each_prefix(const RpcSpec& given, std::vector<RpcSpec>& all) {
  std::vector<Words> prefixes{given.prefix};
  if (given.prefix.empty()) {
    prefixes = {{"length32"}, {"length32le"}, {"varint"},
                {"length64"}, {"length64le"}, {"length16"}};
    for (const std::string order : {"", "le"}) {
      for (const std::string& type : {std::string("type8"), "type16" + order, "type32" + order}) {
        prefixes.push_back({type, "length32" + order});
        prefixes.push_back({"length32" + order, type});
      }
    }
  }
  for (const char* counts : {"body", "rest", "all"}) {
    if (!given.length_counts.empty() && given.length_counts != counts) continue;
    for (const Words& prefix : prefixes) {
      RpcSpec& one = all.emplace_back(given);
      one.prefix = prefix;
      one.length_counts = counts;
    }
  }
}

// An earlier one wins if another reads the traffic no better.
std::vector<RpcSpec> with_each_framing(RpcSpec given, const std::string& greeted) {
  const std::string known = given.framing.empty() ? greeted : given.framing;
  const bool states_prefix = !given.prefix.empty() || !given.length_counts.empty();
  std::vector<RpcSpec> all;
  for (const FramingTraits& framing : kFramingTraits) {
    if (states_prefix ? !framing.has_prefix : !known.empty() && known != framing.name) continue;
    given.framing = framing.name;
    framing.has_prefix ? add_each_prefix(given, all) : all.push_back(given);
  }
  return all;
}

struct Reading {
  RpcSpec spec;
  std::vector<ObservedCall> calls{};
  std::size_t with_fields = 0;  // calls
  std::size_t with_term = 0;
  std::size_t compressed = 0;
  std::string problem{};  // the first one, with a call that may be Raft's
  bool is_cut_short = false;
  std::string question{};
};

Reading read_as(RpcSpec spec, const Traffic& traffic) {
  constexpr std::size_t kMaxObserved = 30'000;
  constexpr std::size_t kMaxProblems = 200;
  Reading reading{std::move(spec)};
  std::map<raft::NodeId, CallReader> readers;
  std::map<std::size_t, std::unique_ptr<CallReader::Connection>> connections;
  std::size_t problems = 0;
  try {
    for (const Piece& piece : traffic) {
      if (reading.calls.size() > kMaxObserved || problems > kMaxProblems) break;
      auto& connection = connections[piece.connection];
      if (!connection)
        connection = readers.try_emplace(piece.node, reading.spec).first->second.open(piece.link);
      for (Call& call : piece.bytes.empty() ? connection->close(piece.from)
                                            : connection->feed(piece.from, piece.bytes)) {
        // Under another framing, each header of net/rpc would count as a call of its own.
        const bool is_header = call.body.find("ServiceMethod") != nullptr;
        reading.with_fields += call.body.is_scalar() || is_header ? 0U : 1U;
        reading.with_term += stated_term(call.body) ? 1U : 0U;
        reading.compressed += call.is_compressed ? 1U : 0U;
        if (hides_a_message(call) && !is_ignored(reading.spec, call) && ++problems == 1)
          reading.problem = call.problem;
        reading.calls.push_back(
            {piece.node, piece.link.peer, piece.from == piece.link.own_side, std::move(call)});
      }
    }
  } catch (const Undecodable& error) {
    reading.problem = error.what();
    reading.is_cut_short = true;
  }
  return reading;
}

bool is_readable(const Reading& reading) {
  return reading.problem.empty() && reading.with_fields > 0;
}

// A framing that cuts the traffic into calls is right, even if their bodies are unreadable.
auto merit_of(const Reading& reading) {
  if (reading.is_cut_short) return std::tuple(false, std::size_t{0}, false, false);
  const bool has_terms = reading.with_term > 0;
  // A magic number of compression shows as well as fields do that a body begins there.
  const std::size_t recognized = reading.with_fields + reading.compressed;
  return std::tuple(has_terms, has_terms ? reading.with_term : recognized, is_readable(reading),
                    !reading.calls.empty());
}

// A number in the prefix says which message of protobuf follows, but not by its name. It is the one
// of Raft's messages that all those bodies fit. Returns a question if several do.
std::string name_numbered_messages(RpcSpec& spec, const std::vector<ObservedCall>& calls) {
  const Schema schema(squall::from_base64(spec.schema).value_or(""));
  std::map<std::string, Words> candidates;  // by number
  for (const ObservedCall& observed : calls) {
    const Call& call = observed.call;
    if (call.problem.empty() || !Tree::of_text(call.name).integer()) continue;
    const auto [entry, is_new] = candidates.try_emplace(call.name);
    for (const auto& [name, fields] : schema.messages()) {
      const Family family = family_of(name.substr(name.rfind('.')));
      if (is_new && family != Family::none && family != Family::snapshot)
        entry->second.push_back(name.substr(1));
    }
    std::erase_if(entry->second,
                  [&](const auto& name) { return !schema.fits('.' + name, call.unread); });
  }
  for (std::size_t round = 0; round < candidates.size(); ++round) {
    for (auto& [number, names] : candidates) {
      const auto is_taken = [&, own = number](const std::string& name) {
        return std::ranges::any_of(spec.messages, [&](const auto& one) {
          return one.first != own && schema.message_name(one.second) == '.' + name;
        });
      };
      std::erase_if(names, is_taken);
      if (names.size() == 1) spec.messages[number] = names.front();
    }
  }
  for (const auto& [number, names] : candidates) {
    if (names.empty()) spec.ignore.push_back(number);
    if (names.size() > 1)
      return fmt::format(
          "Is the type {0} {1}? Answer under `wire`, as in `messages: {{{0}: {2}}}`.", number,
          fmt::join(names, " or "), names.front());
  }
  return {};
}

// A type of frame whose bodies are never in the encoding is no call, but a greeting or a ping.
void ignore_foreign_frames(RpcSpec& spec, const std::vector<ObservedCall>& calls) {
  std::map<std::string, bool> is_foreign;
  for (const ObservedCall& observed : calls) {
    const Call& call = observed.call;
    const std::string type = call.name.substr(0, call.name.find(' '));
    bool& so_far =
        is_foreign.try_emplace(type, Tree::of_text(type).integer().has_value()).first->second;
    so_far = so_far && !call.problem.empty() && !call.is_compressed;
  }
  for (const auto& [type, is_it] : is_foreign)
    if (is_it) spec.ignore.push_back(type);
}

Reading with_numbered_frames(Reading reading, const Traffic& traffic) {
  if (!named_in(kFramingTraits, reading.spec.framing).has_prefix || reading.is_cut_short ||
      reading.problem.empty())
    return reading;
  RpcSpec known = reading.spec;
  std::string question;
  if (named_in(kEncodingTraits, known.encoding).needs_schema) {
    question = name_numbered_messages(known, reading.calls);
    if (known.messages == reading.spec.messages) return reading;
  } else {
    ignore_foreign_frames(known, reading.calls);
    if (known.ignore == reading.spec.ignore || reading.with_fields == 0) return reading;
  }
  reading = read_as(std::move(known), traffic);
  reading.question = std::move(question);
  return reading;
}

// A kind that names its calls means them as they are.
Reading with_call_field(Reading reading, const Traffic& traffic) {
  const auto names_call = [](const auto& rule) { return rule.second.contains("call"); };
  if (!reading.spec.call_field.empty() || std::ranges::any_of(reading.spec.mapping, names_call))
    return reading;
  reading.spec.call_field = call_field_in(reading.calls);
  return reading.spec.call_field.empty() ? reading : read_as(std::move(reading.spec), traffic);
}

// Each run would be unknown for it.
void ask_about_batches(Validation& validation, const std::vector<ObservedCall>& calls) {
  if (!validation.questions.empty()) return;
  const Mapper mapper(validation.spec);
  for (const ObservedCall& one : calls) {
    if (const std::string doubt = mapper.doubt_on_batch(one.call); !doubt.empty())
      return validation.questions.push_back("During protocol detection, " + doubt + '.');
  }
}

Reading with_id_field(Reading reading, const Traffic& traffic) {
  const bool framing_pairs = named_in(kFramingTraits, reading.spec.framing).pairs_replies;
  if (framing_pairs || !reading.spec.id_field.empty()) return reading;
  reading.spec.id_field = id_field_in(reading.calls);
  return reading.spec.id_field.empty() ? reading : read_as(std::move(reading.spec), traffic);
}

std::string plain_or_quoted(const std::string& text) {
  const bool is_plain = !text.empty() && text.find_first_not_of(
                                             "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                                             "0123456789_./+=- ") == std::string::npos;
  const bool is_safe = is_plain && text.front() != '-' && text.front() != ' ' &&
                       text.back() != ' ' && text != "null" && text != "Null" && text != "NULL";
  return is_safe ? text : json_of(Tree::of_text(text));
}

std::string list_line(std::string_view key, Words words) {
  if (words.empty()) return {};
  std::ranges::transform(words, words.begin(), plain_or_quoted);
  return fmt::format("  {}: [{}]\n", key, fmt::join(words, ", "));
}

std::string flow_map(const CallRule::Roles& roles, const Words& order) {
  Words parts;
  for (const std::string& key : order)
    if (roles.contains(key))
      parts.push_back(plain_or_quoted(key) + ": " + plain_or_quoted(roles.at(key)));
  return fmt::format("{{{}}}", fmt::join(parts, ", "));
}

}  // namespace

Validation survey(const RpcSpec& given, const Traffic& traffic) {
  RAFT_ASSERT(!traffic.empty());
  const std::string& first_bytes = traffic.front().bytes;
  const std::string greeted = framing_by_greeting(first_bytes);
  Words encodings;
  for (const EncodingTraits& one : kEncodingTraits) {
    const bool is_open = given.encoding.empty() && !one.needs_schema;
    if (given.schema.empty() ? is_open || one.name == given.encoding : one.needs_schema)
      encodings.emplace_back(one.name);
  }
  std::optional<Reading> best;
  for (RpcSpec& spec : with_each_framing(given, greeted)) {
    for (const std::string& encoding : encodings) {
      spec.encoding = encoding;
      Reading reading = with_numbered_frames(read_as(spec, traffic), traffic);
      if (!best || merit_of(reading) > merit_of(*best)) best = std::move(reading);
    }
  }
  Reading& reading = best.value();
  if (!reading.question.empty()) return {given, {reading.question}};
  if (is_readable(reading)) {
    reading = with_id_field(with_call_field(std::move(reading), traffic), traffic);
    Validation validation = validate_mapping(std::move(reading.spec), reading.calls);
    ask_about_batches(validation, reading.calls);
    if (validation.questions.empty() && !validation.has_seen_raft)
      validation.questions.push_back(question_on(
          WireType::request_vote, "call",
          fmt::format("No call on this port looks like one of Raft. The first is {}.",
                      Shape(std::ranges::find_if(
                                reading.calls,
                                [](const ObservedCall& one) { return !one.call.body.is_scalar(); })
                                ->call)
                          .text()),
          "NAME, term: FIELD"));
    // Without names, the bytes may only happen to fit the encoding.
    if (!validation.questions.empty() && reading.with_term == 0 && given.encoding.empty())
      validation.questions = {fmt::format("Read as {}: {} {}", validation.spec.encoding,
                                          validation.questions.front(), kOfferOfDecoder)};
    return validation;
  }
  std::string cause = reading.problem.empty() ? "no message has fields" : reading.problem;
  if (given.schema.empty() && reading.with_fields == 0 && reading.compressed == 0)
    cause += ". If the messages are protobuf, name their file under `wire`: `proto: raft.proto`";
  const bool knows_framing =
      !given.framing.empty() || !greeted.empty() || std::get<3>(merit_of(reading));
  if (knows_framing)
    return {given,
            {fmt::format("Read as {}, {}. {}", reading.spec.framing, cause, kOfferOfDecoder)}};
  return {
      given,
      {fmt::format("The traffic is in no framing and encoding that squall knows. It begins with "
                   "{:?}. State `framing`, `prefix` and `encoding` under `wire`. {}",
                   first_bytes.substr(0, 32), kOfferOfDecoder)}};
}

Validation survey_with_controls(const RpcSpec& given, const Validation& first,
                                const Traffic& traffic) {
  RAFT_ASSERT(!first.spec.framing.empty());
  RpcSpec spec = first.spec;
  spec.mapping = given.mapping;
  spec.confirmed = {};
  const Reading reading = read_as(spec, traffic);
  if (!is_readable(reading)) return first;
  const ShownByValues shown = shown_by_values(spec, reading.calls);
  Validation validation = validate_mapping(spec, reading.calls, shown);
  ask_about_batches(validation, reading.calls);
  const bool maps_more =
      validation.questions.empty() && validation.notes.size() < first.notes.size();
  const bool is_better = !shown.mapping.empty() && validation.has_seen_leader &&
                         (!first.questions.empty() || maps_more);
  if (!is_better) return first;
  for (const auto& [type, roles] : shown.mapping) {
    std::vector<std::string> names;
    for (const auto& [role, field] : roles)
      names.push_back(role);
    validation.notes.push_back(
        fmt::format("The values in a control run have decided these lines of {}: {}.", type,
                    fmt::join(names, ", ")));
  }
  return validation;
}

std::optional<SnapshotTransfer> survey_snapshot(const RpcSpec& spec, const Traffic& traffic) {
  const Reading reading = read_as(spec, traffic);
  return is_readable(reading) ? transfer_in(spec, reading.calls) : std::nullopt;
}

bool is_spoken(WireSpec::Protocol protocol, const Traffic& traffic) try {
  std::map<raft::NodeId, decoders::Factory> factories;
  std::map<std::size_t, std::unique_ptr<decoders::Decoder>> connections;
  decoders::Decoded decoded;
  for (const Piece& piece : traffic) {
    decoders::Factory& factory = factories[piece.node];
    if (!factory) factory = decoders::built_in(protocol);
    auto& connection = connections[piece.connection];
    if (!connection) connection = factory(piece.link);
    if (!piece.bytes.empty()) connection->feed(piece.from, piece.bytes, decoded);
  }
  // A leader that the others have joined needed no vote.
  return std::ranges::any_of(decoded.messages, [](const WireMessage& message) {
    return message.grants_vote() || (message.answers_leader() && message.success == true);
  });
} catch (const Undecodable&) {
  return false;
}

std::string yaml_of(const WireSpec& wire) {
  std::string text = fmt::format("wire:\n  port: {}\n", wire.port.text());
  if (wire.protocol != WireSpec::Protocol::none) {
    constexpr std::array kProtocols{"", "etcd", "hashicorp", "ovsdb", "nats"};
    return text +
           fmt::format("  protocol: {}\n", kProtocols.at(static_cast<std::size_t>(wire.protocol)));
  }
  const RpcSpec& rpc = wire.rpc;
  if (wire.first_byte >= 0) text += fmt::format("  first_byte: {}\n", wire.first_byte);
  text += list_line("log_files", wire.log_files);
  text += fmt::format("  framing: {}\n", rpc.framing) + list_line("prefix", rpc.prefix);
  if (!rpc.length_counts.empty() && rpc.length_counts != "body")
    text += fmt::format("  length_counts: {}\n", rpc.length_counts);
  text += fmt::format("  encoding: {}\n", rpc.encoding) + list_line("proto", rpc.proto);
  Words calls;
  for (const auto& [call, type] : rpc.messages)
    calls.push_back(call);
  if (!calls.empty()) text += fmt::format("  messages: {}\n", flow_map(rpc.messages, calls));
  if (!rpc.call_field.empty())
    text += fmt::format("  call_field: {}\n", plain_or_quoted(rpc.call_field));
  if (!rpc.id_field.empty()) text += fmt::format("  id_field: {}\n", plain_or_quoted(rpc.id_field));
  text += list_line("ignore", rpc.ignore) + "  mapping:\n";
  for (const std::string_view type : words_of(WireType{})) {
    const auto roles = rpc.mapping.find(std::string(type));
    if (roles == rpc.mapping.end() || roles->second.empty()) continue;
    text += fmt::format("    {}: {}\n", type,
                        flow_map(roles->second, {RpcSpec::kRoles.begin(), RpcSpec::kRoles.end()}));
  }
  return text;
}

}  // namespace node::rpc
