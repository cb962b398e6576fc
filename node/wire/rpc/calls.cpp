// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/calls.h"

#include <algorithm>
#include <cctype>
#include <ranges>

#include "node/wire/rpc/batches.h"
#include "proxy/wire/base64.h"
#include "raft/assert.h"

namespace node::rpc {
namespace {

constexpr std::size_t kMaxCallName = 100;
using Pairing = Call::Pairing;

// A path may hold the name or the number of a node.
std::string without_node_names(std::string_view name) {
  if (!name.starts_with('/')) return std::string(name);
  std::string path;
  while (!name.empty()) {
    const std::string_view part = name.substr(0, name.find('/', 1));
    name.remove_prefix(part.size());
    const bool is_number = part.size() > 1 && part.find_first_not_of("/0123456789") == part.npos;
    path += is_number || NodeLayout{}.node_at(part) ? "/*" : part;
  }
  return path;
}

void append_word(std::string& name, std::string_view word) {
  if (word.empty() || word.size() > kMaxCallName || name.size() > kMaxCallName) return;
  name.append(name.empty() ? "" : " ").append(word);
}

// [0, id, method, arguments] or [1, id, error, result]
bool is_msgpack_rpc(const Tree& body) {
  return body.kind == Tree::Kind::list && body.children.size() == 4 &&
         (body.text_at("0") == "0" || body.text_at("0") == "1");
}

// The value of a field such as `type`, in the body or in its header.
std::string stated_type(const Tree& body) {
  if (is_msgpack_rpc(body)) return body.text_at("0") == "0" ? body.text_at("2") : "";
  if (const Tree* first = body.find("0"); first != nullptr && first->is_scalar())
    return body.children.size() == 2 || first->kind == Tree::Kind::text ? first->shown() : "";
  for (const auto& [path, value] : fields_of(body)) {
    const bool is_set = value->is_scalar() && value->kind != Tree::Kind::null;
    if (is_set && names_a_type(path) && std::ranges::count(path, '.') <= 1) return value->shown();
  }
  return {};
}

bool has_fields_of_message(const Tree& tree) {
  return std::ranges::any_of(tree.children, [](const Tree& one) {
    return raft_name_of(one.key).value_or(FieldName{}).is_position_in_log();
  });
}

// serde writes a variant as {Name: {...}}, at any depth of envelopes. Empty if there is none.
std::string variant_in(const Tree& tree) {
  if (tree.kind != Tree::Kind::map || names_entries(tree.key)) return {};
  if (tree.children.size() == 1 && tree.children.front().kind == Tree::Kind::map) {
    const Tree& member = tree.children.front();
    const auto is_named_like_type = [](const Tree& one) {
      return std::isupper(static_cast<unsigned char>(one.key[0])) != 0 && !names_a_payload(one.key);
    };
    if (family_of(member.key) != Family::none) return member.key;
    if (std::string inner = variant_in(member); !inner.empty()) return inner;
    // The term of a union within a union may be in the envelope.
    const bool is_message = is_named_like_type(tree) || (!tree.key.empty() && stated_term(member));
    return is_named_like_type(member) && is_message ? member.key : "";
  }
  // Below the fields of a message lies a client's data.
  if (has_fields_of_message(tree)) return {};
  for (const Tree& part : tree.children)
    if (std::string name = variant_in(part); !name.empty()) return name;
  return {};
}

// The member of a union that is set, or else the type that the encoding names.
std::string named_part(const Tree& body) {
  for (const Tree& part : body.children) {
    if (part.kind != Tree::Kind::map || part.is_zero() || names_entries(part.key)) continue;
    for (const std::string& name : {part.key, part.text_at(kTypeKey)})
      if (family_of(name) != Family::none) return name;
  }
  std::string type = body.text_at(kTypeKey);
  if (family_of(type) != Family::none) return type;
  const bool has_raft_number = std::ranges::any_of(
      fields_of(body), [](const NamedValue& one) { return raft_name_of(one.path).has_value(); });
  std::string variant = variant_in(body);
  // A client may append to a key, too.
  const bool is_raft_by_name = family_of(variant) != Family::none &&
                               (family_of(variant) != Family::append || names_a_log(variant));
  return has_raft_number || is_raft_by_name ? variant : "";
}

// A field that holds a union names its member.
std::string name_in(const Tree& field) {
  if (field.is_scalar()) return field.shown();
  return field.kind == Tree::Kind::map && field.children.size() == 1 ? field.children.front().key
                                                                     : "";
}

// One method of the RPC layer may carry all messages, each with a type of its own.
std::string inner_type(const Tree& body) {
  if (!stated_term(body)) return {};
  for (const auto& [path, value] : fields_of(body))
    if (names_a_type(path) && family_of(value->text) != Family::none) return value->text;
  return {};
}

bool is_json_rpc(const Tree& body) {
  const auto has = [&body](std::string_view key) { return body.find(key) != nullptr; };
  return has("id") && (has("method") || has("result") || has("error"));
}

// JSON-RPC 1.0 sets the one of `result` and `error` that does not apply to null, and 2.0 omits it.
bool reports_error(const Tree& body) {
  const auto is_set = [&body](std::string_view key) {
    const Tree* field = body.find(key);
    return field != nullptr && !field->is_zero();
  };
  if (is_msgpack_rpc(body)) return body.text_at("0") == "1" && is_set("2");
  return is_json_rpc(body) && is_set("error") && !is_set("result") && !stated_term(body);
}

// What a reply repeats of its request. A plain `id` is that only in JSON-RPC, where 0 is an id like
// any other. Elsewhere a zero may be a field that is not used.
//
// Raft's reply may itself be a request of the RPC layer. That has a new id, and repeats none.
std::string exchange_id(const Call& call, const std::string& id_field) {
  const Tree& body = call.body;
  if (!id_field.empty()) return body.text_at(id_field);
  if (is_msgpack_rpc(body))
    return call.is_reply && body.text_at("0") == "0" ? "" : body.text_at("1");
  if (is_json_rpc(body))
    return call.is_reply && body.find("method") != nullptr && body.find("result") == nullptr
               ? ""
               : body.text_at("id");
  for (const char* key : {"in_reply_to", "request_id", "requestId", "RequestID", "req_id", "rpc_id",
                          "correlation_id", "correlationId", "message_id", "messageId"}) {
    const Tree* id = body.find(key);
    // A message's own number may equal that of a request by chance.
    const bool may_be_counter = key[0] == 'm' && id != nullptr && id->integer();
    if (id != nullptr && !id->is_zero() && !may_be_counter) return id->shown();
  }
  return {};
}

Tree outline_of(const Tree& tree, std::size_t& room) {
  Tree outline{tree.kind, tree.number, tree.text.substr(0, kMaxCallName),
               tree.key.substr(0, kMaxCallName)};
  const bool may_hold_arguments = tree.key.empty() || names_a_payload(tree.key);
  if (tree.kind == Tree::Kind::list) outline.number = std::ssize(tree.children);
  if (tree.kind == Tree::Kind::list && !may_hold_arguments) return outline;
  for (auto child = tree.children.begin(); child != tree.children.end() && room > 0; ++child) {
    --room;
    outline.children.push_back(outline_of(*child, room));
  }
  return outline;
}

bool is_vote(Family family) {
  return family == Family::vote || family == Family::pre_vote;
}

// A heartbeat may get the reply of an append, and a pre-vote that of a vote.
bool may_answer(Family reply, Family request) {
  return reply == Family::none || reply == request || (is_vote(reply) && is_vote(request)) ||
         (reply == Family::append && request == Family::heartbeat);
}

}  // namespace

std::optional<std::int64_t> stated_term(const Tree& body) {
  for (const auto& [path, value] : fields_of(body))
    if (raft_name_of(path) == field::kTerm) return value->integer();
  return std::nullopt;
}

bool is_ignored(const RpcSpec& spec, const Call& call) {
  return std::ranges::any_of(spec.ignore, [&call](const std::string& pattern) {
    return matches(pattern, call.name) || matches(pattern + " reply", call.name);
  });
}

bool hides_a_message(const Call& call) {
  const bool is_nameless = call.name.find_first_not_of("0123456789") == std::string::npos;
  return !call.problem.empty() && (is_nameless || family_of(call.name) != Family::none);
}

CallReader::CallReader(const RpcSpec& spec)
    : spec_(spec),
      granted_(rule_in(spec.mapping, WireType::request_vote_reply).success),
      accepted_(rule_in(spec.mapping, WireType::append_entries_reply).success) {
  for (const auto& [type, roles] : spec.mapping)
    if (roles.contains("term")) terms_.push_back(Selector(roles.at("term")).path);
  if (named_in(kEncodingTraits, spec.encoding).needs_schema)
    schema_ = std::make_shared<Schema>(squall::from_base64(spec.schema).value_or(""));
}

std::unique_ptr<Encoding> CallReader::make_encoding() const {
  if (const auto make = kEncodings.at(place_in(kEncodingTraits, spec_.encoding)).make)
    return make();
  RAFT_ASSERT(schema_ != nullptr);
  return protobuf_encoding(schema_, spec_.messages);
}

std::unique_ptr<Framing> CallReader::make_framing() const {
  Encodings both{make_encoding(), make_encoding()};
  if (const auto make = kFramings.at(place_in(kFramingTraits, spec_.framing)).make)
    return make(std::move(both));
  return length_prefix_framing(std::move(both), spec_.prefix, spec_.length_counts);
}

std::optional<std::int64_t> CallReader::term_in(const Tree& body) const {
  if (const auto named = stated_term(body)) return named;
  // Each type may have its term at another position, where this one has something else.
  const auto differs = std::ranges::adjacent_find(terms_, std::not_equal_to());
  const Tree* term = terms_.empty() || differs != terms_.end() ? nullptr : body.find(terms_[0]);
  return term != nullptr ? term->integer() : std::nullopt;
}

// A server may say nothing instead of no. Its next yes shows that, if it is of a later term, or
// accepts entries where a vote was due.
bool CallReader::is_passed_over(const Request& request, const Tree& reply) const {
  const auto has = [&reply](const Selector& one) {
    return one.is_mapped() && reply.find(one.path) != nullptr;
  };
  const bool accepts = has(accepted_) && accepted_.holds(reply);
  if (accepts && is_vote(request.family) && granted_.is_mapped() && !has(granted_)) return true;
  const std::optional<std::int64_t> term = term_in(request.call->body);
  return (accepts || (has(granted_) && granted_.holds(reply))) && term && term_in(reply) > term;
}

std::unique_ptr<CallReader::Connection> CallReader::open(decoders::Link link) {
  return std::make_unique<Connection>(*this, link);
}

std::vector<Call> CallReader::Connection::feed(Side from, std::string_view bytes) {
  Frames frames;
  framing_->feed(from, bytes, frames);
  return calls_of(from, std::move(frames));
}

std::vector<Call> CallReader::Connection::close(Side from) {
  Frames frames;
  framing_->close(from, frames);
  return calls_of(from, std::move(frames));
}

std::vector<Call> CallReader::Connection::calls_of(Side from, Frames frames) {
  std::vector<Call> calls;
  for (Frame& frame : frames) {
    const std::uint64_t channel = frame.channel;
    const bool ends_channel = frame.ends_channel;
    for (Tree& body : ends_channel ? std::vector<Tree>{} : messages_in(std::move(frame.body))) {
      Frame one = frame;
      one.body = std::move(body);
      calls.push_back(call_of(from, std::move(one)));
    }
    for (const Side side : {kClient, kServer}) {
      const auto open = open_.find({channel, side});
      if (open == open_.end() || !(ends_channel || open->second.empty())) continue;
      open_count_ -= open->second.size();
      open_.erase(open);
    }
  }
  return calls;
}

// An envelope may carry its message as bytes, in its own encoding or in JSON.
void CallReader::Connection::open_payload(Tree& body, const std::string& name) const {
  for (Tree& field : body.children) {
    if (field.text.empty() || !names_a_payload(field.key)) continue;
    if (has_fields_of_message(body)) return;
    const std::string bytes = squall::from_base64(field.text).value_or(field.text);
    try {
      Tree inner =
          bytes.starts_with('{') ? parse_json(bytes) : reader_.make_encoding()->read(bytes, {name});
      if (inner.is_scalar()) continue;
      inner.key = field.key;
      field = std::move(inner);
      return;
    } catch (const Undecodable&) {
      continue;  // it is a client's data
    }
  }
}

Call CallReader::Connection::call_of(Side from, Frame frame) {
  Call call{without_node_names(frame.name.substr(0, kMaxCallName)), std::move(frame.body),
            std::move(frame.problem), std::move(frame.unread), frame.is_compressed};
  const std::string& call_field = reader_.spec_.call_field;
  const bool framing_names_it = call_field.empty() && family_of(call.name) != Family::none;
  const bool has_no_type = framing_names_it || call_field == kNoCallField;
  std::string own_name = has_no_type ? "" : stated_type(call.body);
  if (!call_field.empty() && call.body.find(call_field) != nullptr)
    own_name = name_in(*call.body.find(call_field));
  open_payload(call.body, own_name.empty() ? frame.name : own_name);
  if (!framing_names_it && family_of(own_name) == Family::none) {
    if (const std::string part = named_part(call.body); part != own_name)
      append_word(own_name, part);
  }
  if (call_field.empty() && !framing_names_it && family_of(own_name) == Family::none)
    append_word(own_name, inner_type(call.body));
  append_word(call.name, own_name);

  // On a stream of gRPC, the server may send messages of any kind.
  const bool is_back_on_stream = frame.channel != 0 && from == kServer;
  const bool is_bare_back = from == kServer && call.name.empty() && frame.channel == 0;
  Family family = family_of(call.name);
  call.is_named_by_request = frame.role == Frame::Role::reply ||
                             (is_back_on_stream && (framing_names_it || own_name.empty()));
  const bool is_namesake = !call.is_named_by_request && answers_namesake(from, frame.channel, call);
  call.is_named_by_request = call.is_named_by_request || is_namesake;
  call.is_reply = call.is_named_by_request || names_a_reply(call.name);
  if (!call.is_named_by_request && family == Family::none) {
    const std::vector<NamedValue> fields = fields_of(call.body);
    if (!call.is_reply) family = family_of_request(fields);
    if (family == Family::none) {
      family = family_of_reply(fields);
      call.is_reply = call.is_reply || family != Family::none || from == kServer;
    }
    constexpr std::array kNames{"", "vote", "pre_vote", "append", "heartbeat", "snapshot", ""};
    if (call.name.empty()) call.name = kNames.at(static_cast<std::size_t>(family));
    if (call.is_reply && own_name.empty() && frame.name.empty() && !call.name.empty())
      call.name += " reply";
  }
  call.is_from_server = from == kServer;
  call.is_error = call.is_reply && (frame.is_error || reports_error(call.body));
  if (!call.is_reply) {
    const bool must_have_fields = is_vote(family) || family == Family::append;
    if (must_have_fields && call.body.kind == Tree::Kind::null && call.problem.empty())
      call.problem = "the call " + call.name + " has neither a body nor a query";
    remember(from, frame.channel, call);
    return call;
  }
  const bool takes_name = call.is_named_by_request || is_bare_back;
  pair(from, frame.channel, takes_name ? Family::none : family, call);
  if (takes_name && call.request) {
    call.name = call.request->name + " reply";
    call.is_named_by_request = true;
  } else if (call.is_named_by_request) {
    call.name += " reply";
  }
  return call;
}

// A reply may have the name of its request, as in {vote: {term, last_index}} and then {vote: {term,
// granted}}. Once one has had an outcome, the next may omit a false one.
bool CallReader::Connection::answers_namesake(Side from, std::uint64_t channel, const Call& call) {
  const auto open = open_.find({channel, kClient});
  if (from != kServer || open == open_.end() || open->second.empty()) return false;
  const Request& oldest = open->second.front();
  if (oldest.call->name != call.name || family_of(call.name) == Family::none) return false;
  const std::vector<NamedValue> fields = fields_of(call.body);
  if (family_of_request(fields) != Family::none) return false;
  reader_.repeats_names_ = reader_.repeats_names_ || family_of_reply(fields) != Family::none;
  return reader_.repeats_names_;
}

void CallReader::Connection::remember(Side from, std::uint64_t channel, const Call& call) {
  constexpr std::size_t kMaxOpen = 10'000;
  constexpr std::size_t kMaxRecent = 256;
  std::size_t room = 64;
  Request request{std::make_shared<Call>(Call{call.name, outline_of(call.body, room)}),
                  family_of(call.name),
                  exchange_id(call, reader_.spec_.id_field).substr(0, kMaxCallName)};
  if (request.family == Family::none) request.family = family_of_request(fields_of(call.body));
  if (is_vote(request.family) || !request.id.empty()) {
    Requests& recent = recent_from(from);
    if (recent.size() == kMaxRecent) recent.pop_front();
    recent.push_back(request);
  }
  // The replies may go elsewhere. If one does come here, nobody knows which request is its own.
  if (open_count_ == kMaxOpen) {
    open_.clear();
    open_count_ = 0;
    has_lost_order_ = true;
  }
  open_[{channel, from}].push_back(std::move(request));
  ++open_count_;
}

// An equal id decides, and otherwise the order. Sets the pairing if it finds a request.
CallReader::Requests::iterator CallReader::Connection::find_open(Requests& open, Family family,
                                                                 const std::string& id,
                                                                 Call& reply) {
  const auto has_same_id = [&](const Request& one) {
    return may_answer(family, one.family) && one.id == id;
  };
  const auto has_no_other_id = [&](const Request& one) {
    return may_answer(family, one.family) && (id.empty() || one.id.empty());
  };
  const auto oldest_that = [&](const auto& fits) {
    const auto oldest = std::ranges::find_if(open, fits);
    if (oldest != open.end())
      reply.pairing =
          std::none_of(oldest + 1, open.end(), fits) ? Pairing::certain : Pairing::by_order;
    return oldest;
  };
  if (has_lost_order_) return open.end();
  // Once replies repeat ids, one without an id has had the id 0, which many encodings omit.
  const bool goes_by_id = !id.empty() || reader_.repeats_ids_;
  if (const auto found = goes_by_id ? oldest_that(has_same_id) : open.end(); found != open.end()) {
    reader_.repeats_ids_ = true;
    return found;
  }
  return oldest_that(has_no_other_id);
}

void CallReader::Connection::pair(Side from, std::uint64_t channel, Family family, Call& reply) {
  const Side asker = from == kClient ? kServer : kClient;
  const std::string id = exchange_id(reply, reader_.spec_.id_field).substr(0, kMaxCallName);
  const auto choose = [&reply](Request& request, Pairing how) {
    reply.request = request.call;
    reply.pairing = how;
    request.is_answered = true;
  };
  Requests& open = open_[{channel, asker}];
  for (; id.empty() && open.size() > 1 && reader_.is_passed_over(open.front(), reply.body);
       --open_count_)
    open.pop_front();
  if (const auto found = find_open(open, family, id, reply); found != open.end()) {
    reply.request = found->call;
    open.erase(found);
    --open_count_;
    return;
  }
  if (reply.is_named_by_request) return;

  const std::optional<std::int64_t> term = reader_.term_in(reply.body);
  Requests& recent = recent_from(asker);
  std::vector<Request*> unanswered;
  for (auto& request : recent | std::views::reverse) {
    if (!id.empty() && request.id == id && may_answer(family, request.family))
      return choose(request, Pairing::certain);
    if (!is_vote(family) || request.family != family) continue;
    if (term && reader_.term_in(request.call->body) == term)
      return choose(request, Pairing::by_term);
    if (!request.is_answered) unanswered.push_back(&request);
  }
  if (!unanswered.empty())
    choose(*unanswered.front(), unanswered.size() == 1 ? Pairing::by_term : Pairing::doubtful);
}

}  // namespace node::rpc
