// SPDX-License-Identifier: Apache-2.0
// The key `client` of a server's kind. This checks its form, and passes it on to squall-client
// (node/client/) in JSON. docs/reference/client.md explains it.
#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_scalar.h"
#include "orchestrator/scenario/values.h"
#include "proxy/wire/json.h"

namespace scenario {
namespace {

using YamlKind = YamlNode::Kind;

constexpr std::size_t kMaxRequestText = 4096;
constexpr std::array kClientProtocols{"http", "grpc", "redis", "line", "frame", "command"};
constexpr std::array kReplyConditions{"ok", "refused", "missing", "mismatch", "unchanged"};

std::string quoted_for_json(std::string_view text) {
  std::string line;
  proxy::JsonLine(line).field("", text).end_line();
  const std::size_t begin = line.find(':') + 1;
  return line.substr(begin, line.rfind('}') - begin);
}

// Where a value stands decides how much of YAML's typing applies to it.
enum class Place : std::uint8_t {
  word,       // null, true, false and whole numbers, so that a command keeps its spelling
  condition,  // also the other spellings of true and false
  body,       // all of it
};

Place place_of(const YamlNode& node, Place outer) {
  if (outer == Place::body) return outer;
  if (outer == Place::condition) return node.key == "$text" ? Place::word : outer;
  if (node.kind == YamlKind::scalar) return outer;
  if (node.key == "body" || node.key == "line" || node.key == "frame") return Place::body;
  return std::ranges::contains(kReplyConditions, node.key) ? Place::condition : outer;
}

std::string json_of_yaml(const YamlNode& node, Place outer = Place::word) {
  const Place place = place_of(node, outer);
  if (node.kind == YamlKind::nothing) return "null";
  if (node.kind == YamlKind::scalar && place == Place::body && !node.quoted)
    return json_of_plain_scalar(node.text).value_or(quoted_for_json(node.text));
  if (node.kind == YamlKind::scalar && place == Place::condition && !node.quoted) {
    if (const std::optional<bool> flag = plain_boolean(node.text)) return *flag ? "true" : "false";
  }
  if (node.kind == YamlKind::scalar) {
    const std::string_view digits = std::string_view(node.text).substr(node.text.starts_with('-'));
    const bool is_number = !digits.empty() && digits.size() < 19 &&
                           (digits == "0" || digits[0] != '0') &&
                           digits.find_first_not_of("0123456789") == std::string_view::npos;
    const bool is_typed = is_number || node.text == "true" || node.text == "false";
    return is_typed && !node.quoted ? node.text : quoted_for_json(node.text);
  }
  std::vector<std::string> parts;
  for (const YamlNode& child : node.children)
    parts.push_back((node.kind == YamlKind::map ? quoted_for_json(child.key) + ':' : "") +
                    json_of_yaml(child, place));
  const std::string_view brackets = node.kind == YamlKind::map ? "{}" : "[]";
  return fmt::format("{}{}{}", brackets[0], fmt::join(parts, ","), brackets[1]);
}

// A value that only the client interprets.
Value of_form(const std::string& expected, const std::function<bool(const YamlNode&)>& is_right) {
  return {expected,
          [expected, is_right](const YamlNode& node, Reading& reading) {
            if (!is_right(node)) reading.refuse(node, expected);
          },
          [] { return std::nullopt; }};
}

bool is_text(const YamlNode& node) {
  return node.kind == YamlKind::scalar && !node.text.empty();
}

bool is_list_of_texts(const YamlNode& node) {
  return node.kind == YamlKind::sequence && !node.children.empty() &&
         std::ranges::all_of(node.children,
                             [](const YamlNode& one) { return one.kind == YamlKind::scalar; });
}

bool is_map_of_values(const YamlNode& node) {
  return node.kind == YamlKind::map && !node.children.empty() &&
         std::ranges::none_of(node.children,
                              [](const YamlNode& one) { return one.kind == YamlKind::map; });
}

// YAML reads an unquoted {key} as a map whose only key has no value.
bool has_bare_placeholder(const YamlNode& node) {
  static const NodeKind::Words kNames{"key", "value", "from", "to", "id", "member"};
  const bool is_one = node.kind == YamlKind::map && node.children.size() == 1 &&
                      node.children[0].kind == YamlKind::nothing &&
                      std::ranges::contains(kNames, node.children[0].key);
  return is_one || std::ranges::any_of(node.children, has_bare_placeholder);
}

bool has_number_beyond_json(const YamlNode& node) {
  return std::ranges::any_of(node.children, [](const YamlNode& child) {
    return (!child.quoted && is_beyond_json(child.text)) || has_number_beyond_json(child);
  });
}

bool mentions_id(const YamlNode* node) {
  return node != nullptr && (node->text.contains("{id}") ||
                             std::ranges::any_of(node->children, [](const YamlNode& one) {
                               return mentions_id(&one);
                             }));
}

bool writes_have_ids(const YamlNode& client) {
  return std::ranges::all_of(std::array{"write", "cas", "create", "delete"}, [&](const char* name) {
    const YamlNode* request = client.find(name);
    return request == nullptr || mentions_id(request) || mentions_id(client.find("headers"));
  });
}

// The whole text of a reply is never a boolean, so `$text: NO` is clear.
void refuse_old_booleans(const YamlNode& node, Reading& reading) {
  for (const YamlNode& child : node.children) {
    if (child.key == "$text") continue;
    if (child.kind == YamlKind::scalar && !child.quoted && is_old_boolean(child.text))
      reading.fail(child.at, advice_on_old_boolean(child.text));
    refuse_old_booleans(child, reading);
  }
}

Value body_value() {
  const auto is_body = [](const YamlNode& node) {
    return node.kind != YamlKind::nothing && !has_bare_placeholder(node);
  };
  const Value form = of_form("a text, a map or a list, with each placeholder in quotes", is_body);
  return followed_by(form, [](const YamlNode& node, Reading& reading) {
    if (has_number_beyond_json(node))
      reading.fail(node.at, "a number in a request must be finite; a text needs quotes");
    refuse_old_booleans(node, reading);
  });
}

Value condition_value() {
  const auto is_condition = [](const YamlNode& node) {
    return is_map_of_values(node) || (node.kind == YamlKind::sequence && !node.children.empty() &&
                                      std::ranges::all_of(node.children, is_map_of_values));
  };
  return followed_by(
      of_form("a map from fields of the reply to values, or a list of such maps", is_condition),
      refuse_old_booleans);
}

// The client reads it from its own copy of the key.
Value port_of_request(node::NodeLayout& layout) {
  const auto port = std::make_shared<node::Port>();
  const auto keep_port_alive = [port](const YamlNode&, Reading&) {};
  return followed_by(port_value(*port, layout), keep_port_alive);
}

// What the requests take from the keys around them.
struct ClientDefaults {
  bool has_port = false;
  bool has_ok = false;
  node::NodeLayout& layout;
};

void reply_fields(Form& f, std::string_view name) {
  f.optional("value", of_form("a field of the reply, or a map from one to a pattern with one *",
                              [](const YamlNode& node) {
                                return is_text(node) ||
                                       (is_map_of_values(node) && node.children.size() == 1 &&
                                        std::ranges::count(node.children[0].text, '*') == 1);
                              }));
  for (const char* key : kReplyConditions)
    f.optional(key, condition_value());
  f.optional("leader", of_form("a field of the reply, or a list of them", [](const YamlNode& node) {
               return is_text(node) || is_list_of_texts(node);
             }));
  f.optional("voters", of_form("a field of the reply", is_text));
  const bool compares = name == "cas" || name == "create";
  for (const auto& [key, belongs] :
       {std::pair("value", name == "read"),
        {"missing", name == "read" || name == "cas" || name == "delete"},
        {"mismatch", compares},
        {"unchanged", name.ends_with("_member")},
        {"leader", name == "status"},
        {"voters", name == "status"}})
    f.check(belongs || !f.has(key), {key}, fmt::format("'{}' has no '{}'", name, key));
  f.check(!compares || f.has("mismatch"), {},
          fmt::format("'{}' needs 'mismatch': the reply if the key has another value", name));
  f.check(name != "status" || f.has("leader"), {}, "'status' needs 'leader'");
}

Value request_value(std::string_view name, const ClientDefaults& defaults) {
  return map("a request", [name, &defaults](Form& f) {
    NodeKind::Words command;
    f.optional(
        "http", of_form("a method and a path, such as \"GET /kv/{key}\"", [](const YamlNode& node) {
          return node.text.find(" /") == node.text.find(' ') &&
                 node.text.size() < kMaxRequestText && std::ranges::count(node.text, ' ') == 1;
        }));
    f.optional("grpc", of_form("the name of a method", is_text));
    f.optional("redis",
               of_form("a list of texts, with each placeholder in quotes", is_list_of_texts));
    f.optional("line", body_value());
    f.optional("frame", body_value());
    f.optional("command", command_value(command));
    f.optional("port", port_of_request(defaults.layout));
    f.optional("body", body_value());
    f.optional("headers", of_form("a map from names to texts", is_map_of_values));
    reply_fields(f, name);
    f.check(
        std::ranges::count_if(kClientProtocols, [&f](const char* key) { return f.has(key); }) == 1,
        {"http", "grpc", "redis", "line", "frame", "command"},
        fmt::format("'{}' needs exactly one of {}", name, fmt::join(kClientProtocols, ", ")));
    f.check(f.has("command") || f.has("port") || defaults.has_port, {},
            fmt::format("'{}' needs a 'port', its own or that of 'client'", name));
    f.check(f.has("http") || f.has("grpc") || !f.has("body"), {"body"},
            "only http and grpc take a 'body'");
    const bool has_status = !f.has("line") && !f.has("frame");
    f.check(has_status || name == "read" || name == "status" || f.has("ok") || defaults.has_ok,
            {"line", "frame"},
            "this reply has no status, so 'ok' must say what a success looks like");
  });
}

void client_fields(Form& f, ServerKind& kind, Duration& timeout) {
  const ClientDefaults defaults{f.has("port") || kind.spec.processes.front().ready_port.is_set(),
                                f.has("ok"), kind.spec.layout};
  std::string checked;
  f.optional("port", port_value(kind.spec.layout.client_port, kind.spec.layout));
  f.optional("host", of_form("an IPv4 address, or localhost", is_text));
  f.optional("proto", one_or_more_texts(kind.client_proto));
  f.optional("timeout", duration(timeout, std::chrono::milliseconds(1), std::chrono::minutes(10)));
  f.optional("headers", of_form("a map from names to texts", is_map_of_values));
  f.optional("encoding", without_default(word(checked, {"json", "msgpack"})));
  for (const char* key : {"key_encoding", "value_encoding"})
    f.optional(key, without_default(word(checked, {"hex", "base64"})));
  f.optional("ok", condition_value());
  f.optional("refused", condition_value());
  f.required("read", request_value("read", defaults));
  f.required("write", request_value("write", defaults));
  for (const char* name : {"cas", "create", "delete", "status", "add_member", "remove_member"}) {
    f.optional(name, request_value(name, defaults));
    if (f.has(name)) kind.client_requests.emplace_back(name);
  }
  f.check(f.has("cas") || !f.has("create"), {"create"}, "'create' needs 'cas'");
  f.check(
      f.has("add_member") == f.has("remove_member") && (f.has("status") || !f.has("add_member")),
      {"add_member", "remove_member"},
      "membership changes need 'add_member', 'remove_member', and a 'status' with 'voters'");
}

// With other members, a command could succeed at another node than the one that squall asks.
void keep_to_own_node(YamlNode& request) {
  constexpr std::string_view kList = "{members:";
  for (YamlNode& key : request.children) {
    if (key.key != "command") continue;
    for (YamlNode& word : key.children) {
      for (std::size_t at = 0; (at = word.text.find(kList, at)) != std::string::npos;) {
        std::size_t end = at + 1;
        for (int depth = 1; end < word.text.size(); ++end) {
          depth += int{word.text[end] == '{'} - int{word.text[end] == '}'};
          if (depth == 0) break;
        }
        word.text.erase(end, 1).erase(at, kList.size());
      }
    }
  }
}

}  // namespace

Value client_value(ServerKind& kind) {
  const auto timeout = std::make_shared<Duration>(std::chrono::seconds(10));
  const Value form = map("client", [&kind, timeout](Form& f) { client_fields(f, kind, *timeout); });
  return followed_by(form, [&kind, timeout](const YamlNode& node, Reading&) {
    YamlNode keys = node;
    for (YamlNode& request : keys.children)
      if (request.key != "status" && !request.key.ends_with("_member")) keep_to_own_node(request);
    keys.children.push_back(
        {YamlKind::scalar, {}, std::to_string(timeout->count()), false, "timeout_us"});
    if (node.find("host") == nullptr)
      keys.children.push_back({YamlKind::scalar, {}, "{address}", true, "host"});
    const node::Port& ready = kind.spec.processes.front().ready_port;
    kind.spec.has_client = true;
    kind.writes_have_ids = writes_have_ids(node);
    kind.spec.driver = {(shipped_folder() / "../../../bin/squall-client").lexically_normal()};
    kind.set_client(
        {.keys = json_of_yaml(keys), .default_port = ready.is_set() ? ready.text() : ""});
  });
}

}  // namespace scenario
