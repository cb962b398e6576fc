// SPDX-License-Identifier: Apache-2.0
// The requests that a kind describes, and what their replies mean.
#include <functional>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/client/exchange.h"
#include "node/client/operation.h"
#include "proxy/wire/base64.h"

namespace node::client {
namespace {

using testing::EndsWith, testing::StartsWith;

Request request_for(const std::string& write) {
  const RequestTemplates client({.keys = R"({"host":"h","port":1,"write":)" + write + "}"});
  return client.request(*client.find("write"), {{"key", Tree::of_text("../a b?{value}")},
                                                {"value", Tree::of_text(R"x("$(x)"&\)x")}});
}

TEST(DescribedClient, keys_and_values_stay_data) {
  const std::string json = R"x({"v":"\"$(x)\"&\\"})x";
  EXPECT_THAT(
      request_for(R"({"http":"PUT /kv/{key}","body":{"v":"{value}"}})").bytes,
      testing::AllOf(StartsWith("PUT /kv/..%2Fa%20b%3F%7Bvalue%7D HTTP/1.1\r\n"), EndsWith(json)));
  EXPECT_THAT(request_for(R"({"http":"PUT /","body":"{\"v\":\"{value}\"}"})").bytes,
              EndsWith(json));
  EXPECT_THAT(request_for(R"({"http":"PUT /","body":"v={value}"})").bytes,
              EndsWith("v=%22%24%28x%29%22%26%5C"));
  EXPECT_THAT(request_for(R"({"http":"PUT /","body":"{\"n\":{id},\"v\":\"{value}\"}"})").bytes,
              EndsWith(json.substr(1)));
  EXPECT_EQ(request_for(R"({"line":{"v":"{value}"}})").bytes, json + '\n');
  EXPECT_EQ(request_for(R"({"redis":["GET","{key}"]})").bytes,
            "*2\r\n$3\r\nGET\r\n$14\r\n../a b?{value}\r\n");
  EXPECT_THAT(request_for(R"({"command":["put","{key}"]})").command,
              testing::ElementsAre("put", "../a b?{value}"));
  const RequestTemplates lines({.keys = R"({"write":{"line":"SET {value}"}})"});
  EXPECT_THROW(lines.request(*lines.find("write"), {{"value", Tree::of_text("a\nDEL b")}}),
               rpc::Undecodable);
}

TEST(DescribedClient, a_value_is_escaped_for_the_text_around_it) {
  const auto sent = [](const std::string& keys, const std::string& text, const char* value) {
    const std::string write = fmt::format(fmt::runtime(keys), json_of(Tree::of_text(text)));
    const RequestTemplates client({.keys = R"({"write":{)" + write + "}}"});
    const Request request = client.request(
        *client.find("write"), {{"key", Tree::of_text("k=")}, {"value", Tree::of_text(value)}});
    return request.command.empty() ? request.bytes : request.command.back();
  };
  const std::string body = R"("http":"PUT /","body":{})";
  EXPECT_THAT(sent(body, "{key}={value}", "a&b+%41 c"), EndsWith("\nk%3D=a%26b%2B%2541 c"));
  EXPECT_THAT(sent(body + R"(,"headers":{{"content-type":"text/plain"}})", "{key}={value}", "&"),
              EndsWith("\nk==&"));
  EXPECT_THAT(sent(body, R"(<a b="{value}"/>)", "<\"&"), EndsWith(R"(<a b="&lt;&quot;&amp;"/>)"));
  EXPECT_THAT(sent(body, "<a><![CDATA[{value}]]></a>", "&]]>"),
              EndsWith("[&]]]]><![CDATA[>]]></a>"));
  EXPECT_THAT(sent(body, R"("{value}")", "\\"), EndsWith(R"("\\")"));
  EXPECT_THAT(sent(body, R"(j={"v":"{value}"})", "\""), EndsWith(R"(j={"v":"%5C%22"})"));
  EXPECT_THAT(sent(R"("redis":[{}])", R"([1,"{value}"])", "\n"), EndsWith("[1,\"\\n\"]\r\n"));
}

std::string record(char tag, const std::string& bytes) {
  std::string size(1, static_cast<char>(bytes.size()));
  if (bytes.size() > 127)
    size = {static_cast<char>(bytes.size() | 128U), static_cast<char>(bytes.size() >> 7U)};
  return static_cast<char>(tag << 3 | 2) + size + bytes;
}

// enum E { NONE = 0; BUSY = 1; }  message M { map<string, string> m = 1; E error = 2; }
// service S { rpc Put(M) returns (M); }
std::string small_schema() {
  const std::string entry =
      record(1, "MEntry") + record(2, record(1, "key") + "\x18\1\x20\1\x28\x09") +
      record(2, record(1, "value") + "\x18\2\x20\1\x28\x09") + record(7, "\x38\1");
  const std::string message =
      record(1, "M") + record(2, record(1, "m") + "\x18\1\x20\3\x28\x0b" + record(6, ".M.MEntry")) +
      record(2, record(1, "error") + "\x18\2\x28\x0e" + record(6, ".E")) + record(3, entry);
  const std::string names = record(1, "E") + record(2, record(1, "NONE") + '\x10' + '\0') +
                            record(2, record(1, "BUSY") + "\x10\1");
  const std::string service =
      record(1, "S") + record(2, record(1, "Put") + record(2, ".M") + record(3, ".M"));
  return squall::base64_of(
      record(1, record(1, "m.proto") + record(4, message) + record(5, names) + record(6, service)));
}

TEST(DescribedClient, null_matches_an_enum_that_is_not_set) {
  const RequestTemplates client({.keys = "{}", .schema = small_schema()});
  const auto holds = [&client](const char* json, const char* bytes) {
    Reply reply(true, {}, "");
    reply.fields = client.schema().decode(".M", bytes);
    const Tree condition = rpc::parse_json(json);
    return holding(&condition, reply) != nullptr;
  };
  EXPECT_TRUE(holds(R"({"error":null})", ""));
  EXPECT_TRUE(holds(R"({"error":"NONE"})", ""));
  EXPECT_FALSE(holds(R"({"error":null})", "\x10\1"));
}

TEST(DescribedClient, a_map_of_protobuf_may_be_written_as_a_map) {
  for (const std::string map : {R"({"{key}":"{value}"})", R"({"key":"{key}","value":"{value}"})",
                                R"([{"key":"{key}","value":"{value}"}])"}) {
    const RequestTemplates client(
        {.keys = R"({"write":{"grpc":"Put","body":{"m":)" + map + "}}}", .schema = small_schema()});
    const Request request = client.request(
        *client.find("write"), {{"key", Tree::of_text("value")}, {"value", Tree::of_text("v")}});
    EXPECT_EQ(request.bytes, record(1, record(1, "value") + record(2, "v"))) << map;
  }
}

TEST(DescribedClient, the_headers_of_grpc_are_its_metadata) {
  const RequestTemplates client(
      {.keys =
           R"({"headers":{"X-Key":"{key}","Content-Type":"text/plain"},"write":{"grpc":"Put"}})",
       .schema = small_schema()});
  // HPACK has no shorter code for these signs, so it sends them as they are.
  const Request request = client.request(*client.find("write"), {{"key", Tree::of_text("<^>")}});
  EXPECT_THAT(request.metadata, testing::ElementsAre(testing::Pair("x-key", "<^>")));
  const auto exchange = exchange_for(request.protocol, client);
  exchange->begin(request);
  EXPECT_THAT(exchange->take_output(), testing::HasSubstr("<^>"));
}

std::string http_reply(const std::string& body) {
  return fmt::format("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{}", body.size(), body);
}

TEST(DescribedClient, a_body_and_its_reply_may_be_msgpack) {
  // It ends like a line, which it is not.
  const std::string packed = "\x82\xa1n\x92\1\xc3\xa1v\xa2x\n";
  const std::string framed = std::string(3, '\0') + '\x0b' + packed;
  for (const auto& [keys, sent, received] :
       {std::tuple(R"("http":"PUT /","body")", "\r\n\r\n" + packed, http_reply(packed)),
        {R"("frame")", framed, framed},
        {R"("line")", packed, packed}}) {
    const RequestTemplates client(
        {.keys = fmt::format(
             R"({{"encoding":"msgpack","write":{{{}:{{"n":[1,true],"v":"{{value}}"}}}}}})", keys)});
    const Request request =
        client.request(*client.find("write"), {{"value", Tree::of_text("x\n")}});
    EXPECT_THAT(request.bytes, EndsWith(sent));
    const auto exchange = exchange_for(request.protocol, client);
    EXPECT_FALSE(exchange->on_bytes(received.substr(0, 5)));
    EXPECT_EQ(exchange->on_bytes(received.substr(5)).value().fields.text_at("v"), "x\n");
  }
  const RequestTemplates client({.keys = R"({"encoding":"msgpack"})"});
  for (const char* body : {"a",
                           "\xa1"
                           "a"})
    EXPECT_EQ(
        exchange_for(Request::Protocol::http, client)->on_bytes(http_reply(body)).value().text(),
        "a");
}

// How a store answers over HTTP while all is well. In a body, <key>, <value>, <old> and <n> are
// the key, its value after and before the request, and the number of the request.
struct Style {
  using Answer = std::pair<int, std::string>;
  Answer written{200, R"({"committed":true,"index":<n>,"by":"n1"})"};
  Answer found{200, R"({"value":"<value>"})"};
  Answer missing{404, R"({"error":"no key <key>"})"};
  Answer mismatch{200, R"({"success":false})"};
  std::optional<Answer> of_follower{};
};

// A client whose survey has seen such a store. `keys` are further ones of each request.
class SurveyedClient {
 public:
  explicit SurveyedClient(Style style = {}, std::map<std::string, std::string> keys = {})
      : style_(std::move(style)),
        client_({.keys = fmt::format(
                     R"({{"read":{{"http":"GET /"{}}},"write":{{"http":"PUT /"{}}},)"
                     R"("cas":{{"http":"PUT /","mismatch":{{"success":false}}}},)"
                     R"("add_member":{{"http":"PUT /"}},)"
                     R"("status":{{"http":"GET /","leader":"leader","voters":"voters"}}}})",
                     keys["read"], keys["write"])}) {
    if (style_.of_follower) survey([this](Operation&) { return *style_.of_follower; });
    survey([this](Operation& operation) { return serve(operation); });
  }

  std::string key = "x";  // of the next requests

  // The whole answer of the driver, after these replies.
  Tree answer(const std::string& type, const std::vector<Style::Answer>& replies) {
    Operation operation(client_, shapes_, false, line_of(type), 1, {});
    for (const auto& [status, body] : replies)
      operation.on_reply(Reply::of_output(status < 300, Tree::of_number(status), body));
    return operation.described() != nullptr ? Tree{}
                                            : *rpc::parse_json(operation.answer()).find("body");
  }
  // The code of its error, or else its value or its type.
  std::string operator()(const std::string& type, int status, const std::string& body) {
    const Tree all = answer(type, {{status, body}});
    for (const char* path : {"code", "value"})
      if (all.find(path) != nullptr) return all.find(path)->shown();
    return all.text_at("type");
  }
  UnclearReply::Doubt doubt_on(const std::string& type, int status, const std::string& body) {
    return static_cast<UnclearReply::Doubt>(
        std::stoi(answer(type, {{status, body}}).text_at("squall_unclear.doubt")));
  }

 private:
  Tree line_of(const std::string& type) const {
    return rpc::parse_json(fmt::format(
        R"({{"body":{{"key":"{}","value":"new","from":"a","voters":["n4"],"type":"{}"}}}})", key,
        type));
  }

  // The samples pass through their words, as they do between the survey and a run.
  void survey(const std::function<Style::Answer(Operation&)>& server) {
    ReplyShapes own;
    Operation operation(client_, own, true, line_of("write"), 1001, {});
    while (operation.is_probing()) {
      const auto [status, body] = server(operation);
      operation.on_reply(Reply::of_output(status < 300, Tree::of_number(status), body));
    }
    for (const ReplyShapes::Sample& sample : operation.take_samples())
      shapes_.add(ReplyShapes::Sample(sample.word()));
  }

  Style::Answer serve(Operation& operation) {
    const Values& values = operation.values();
    const std::string& request = operation.described()->key;
    std::string& value = store_[values.at("key").text];
    const std::string old = value;
    const bool writes = request == "write" || (request == "cas" && old == values.at("from").text);
    if (writes) value = values.at("value").text;
    auto [status, body] = writes             ? style_.written
                          : request == "cas" ? style_.mismatch
                          : value.empty()    ? style_.missing
                                             : style_.found;
    const std::map<std::string, std::string> parts{{"<key>", values.at("key").text},
                                                   {"<value>", value},
                                                   {"<old>", old},
                                                   {"<n>", std::to_string(++requests_)}};
    for (const auto& [name, text] : parts)
      if (const std::size_t at = body.find(name); at != std::string::npos)
        body.replace(at, name.size(), text);
    return {status, body};
  }

  Style style_;
  RequestTemplates client_;
  ReplyShapes shapes_;
  std::map<std::string, std::string> store_;
  int requests_ = 0;
};

using enum UnclearReply::Doubt;

TEST(DescribedClient, only_a_listed_reply_is_a_certain_refusal) {
  SurveyedClient listed({}, {{"write", R"(,"refused":{"$status":503,"error":"not leader*"})"}});
  EXPECT_EQ(listed("write", 503, R"({"error":"not leader: n2"})"), "11");
  EXPECT_EQ(listed("write", 307, ""), "13");
  EXPECT_EQ(listed("write", 503, R"({"error":"timeout"})"), "13");
  EXPECT_EQ(SurveyedClient()("write", 307, ""), "11");
  SurveyedClient flag({}, {{"write", R"(,"refused":{"is_leader":false})"}});
  EXPECT_EQ(flag("write", 200, R"({"is_leader":false})"), "11");
  EXPECT_EQ(flag("write", 504, "timed out"), "13");
}

TEST(DescribedClient, a_write_is_done_only_in_the_shape_that_a_read_has_confirmed) {
  SurveyedClient client;
  EXPECT_EQ(client("write", 200, R"({"committed":true,"index":93,"by":"n2"})"), "write_ok");
  EXPECT_EQ(client("cas", 200, R"({"by":"n3","committed":true})"), "cas_ok");
  EXPECT_EQ(client("write", 202, R"({"committed":true,"index":93,"by":"n2"})"), "13");
  for (const char* body :
       {"", "failed to reach a majority", R"({"committed":false,"index":93,"by":"n2"})",
        R"({"index":93,"by":"n2"})", R"({"committed":true,"index":-1,"by":"n2"})",
        R"({"committed":true,"index":93,"by":"n2","note":"late"})"})
    EXPECT_EQ(client("write", 200, body), "13") << body;
  SurveyedClient coded({.written = {200, R"({"code":200,"said":"set <key> at <n>"})"}});
  EXPECT_EQ(coded("write", 200, R"({"code":200,"said":"set x at 77"})"), "write_ok");
  EXPECT_EQ(coded("write", 200, R"({"code":503,"said":"set x at 77"})"), "13");
  EXPECT_EQ(coded("write", 200, R"({"code":200,"said":"queued x at 77"})"), "13");
}

TEST(DescribedClient, a_leader_that_names_itself_in_each_success_must_do_so) {
  const auto reply_of = [](std::uint64_t node) {
    Reply reply(true, Tree::of_number(200), R"({"leader_id":2})");
    reply.names_own_lead = names_as_leader(reply, node, {});
    return reply;
  };
  ReplyShapes shapes;
  shapes.add(
      ReplyShapes::Sample(ReplyShapes::Sample("write", Meaning::done, reply_of(2), {}).word()));
  EXPECT_TRUE(shapes.is_confirmed("write", Meaning::done, reply_of(2), {}));
  EXPECT_FALSE(shapes.is_confirmed("write", Meaning::done, reply_of(3), {}));
}

TEST(DescribedClient, no_word_marks_an_error) {
  SurveyedClient client({.written = {200, R"({"error":"timeout not reached","was":"<old>"})"}});
  EXPECT_EQ(client("write", 200, R"({"error":"timeout not reached","was":"any"})"), "write_ok");
  SurveyedClient stated({}, {{"write", R"(,"ok":{"$status":202})"}});
  EXPECT_EQ(stated("write", 202, "error"), "write_ok");
  EXPECT_EQ(stated("write", 200, R"({"committed":true})"), "13");
}

TEST(DescribedClient, a_reply_like_a_followers_is_no_success) {
  SurveyedClient client(
      {.written = {200, R"({"leader_id":0})"}, .of_follower = {{200, R"({"leader_id":2})"}}});
  EXPECT_EQ(client("write", 200, R"({"leader_id":0})"), "write_ok");
  EXPECT_EQ(client("write", 200, R"({"leader_id":3})"), "13");
  EXPECT_EQ(client.doubt_on("write", 200, R"({"leader_id":3})"), none);
  EXPECT_EQ(client.doubt_on("write", 200, R"({"queued":true})"), may_be_success);
  EXPECT_EQ(client.doubt_on("write", 504, ""), none);
  const Style::Answer failed{200, R"({"success":false})"};
  SurveyedClient vague({.missing = failed, .of_follower = failed});
  EXPECT_EQ(vague("read", failed.first, failed.second), "11");
}

TEST(DescribedClient, an_error_is_no_missing_key_and_no_mismatch) {
  SurveyedClient client;
  EXPECT_EQ(client("read", 404, R"({"error":"no key x"})"), "null");
  EXPECT_EQ(client("read", 404, R"({"error":"no leader"})"), "11");
  EXPECT_EQ(client("read", 200, R"({"leader":"n2"})"), "11");
  EXPECT_EQ(client("cas", 200, R"({"success":false})"), "22");
  EXPECT_EQ(client("cas", 200, R"({"success":false,"error":"timeout"})"), "13");
  SurveyedClient flagged({.found = {200, R"({"found":true,"value":"<value>"})"},
                          .missing = {200, R"({"found":false})"}},
                         {{"read", R"(,"missing":{"found":false})"}});
  EXPECT_EQ(flagged("read", 200, R"({"found":true,"value":"a"})"), "a");
  EXPECT_EQ(flagged("read", 200, R"({"found":false})"), "null");
  EXPECT_EQ(flagged("read", 200, R"({"found":false,"error":"timeout"})"), "11");
  EXPECT_EQ(flagged("read", 500, ""), "11");
}

TEST(DescribedClient, a_successful_read_without_its_value_has_lost_it) {
  for (const char* keys : {"", R"(,"missing":{"$status":404})", R"(,"ok":{"$status":200})"})
    for (const char* body : {R"({"value":""})", R"({"value":null})", "{}"})
      EXPECT_EQ(SurveyedClient({}, {{"read", keys}})("read", 200, body), "null") << keys << body;
  // The kind looks in the wrong place, so the absence of a value proves nothing.
  SurveyedClient astray({}, {{"read", R"(,"ok":{"$status":200},"value":"data")"}});
  EXPECT_EQ(astray("read", 200, R"({"value":"a"})"), "11");
}

TEST(DescribedClient, the_survey_finds_the_form_of_a_value) {
  SurveyedClient json({.found = {200, R"("<value>")"}, .missing = {200, "null"}});
  EXPECT_EQ(json("read", 200, R"("a \"b\"")"), R"(a "b")");
  EXPECT_EQ(json("read", 200, "null"), "null");
  EXPECT_EQ(json("read", 200, R"({"error":"busy"})"), "11");
  SurveyedClient plain({.found = {200, "<value>"}});
  for (const char* value : {"timeout", "error 5", R"({"value":"z"})", R"("a")"})
    EXPECT_EQ(plain("read", 200, value), value);
  EXPECT_EQ(plain.doubt_on("read", 200, "busy"), may_be_wrong_value);
  SurveyedClient starred({.found = {200, "OK <value>"}},
                         {{"read", R"(,"value":{"$text":"OK *"})"}});
  EXPECT_EQ(starred("read", 200, "OK a b "), "a b ");
  EXPECT_EQ(starred("read", 200, "busy"), "11");
}

TEST(DescribedClient, a_read_returns_an_awkward_value_as_it_was_written) {
  SurveyedClient plain({.found = {200, "<value>"}});
  SurveyedClient lines({.found = {200, "<value>\n"}});
  for (const std::string value : {"a\n", "\n", " a ", "null", "{}", "[1]", R"({"error":"x"})"}) {
    EXPECT_EQ(plain("read", 200, value), value);
    EXPECT_EQ(lines("read", 200, value + '\n'), value);
  }
  SurveyedClient xml({.found = {200, "<v><value></v>"}},
                     {{"read", R"(,"value":{"$text":"<v>*</v>"})"}});
  EXPECT_EQ(xml("read", 200, "<v>&lt;&amp;amp;&#34;&#xE9;&#8364; & &#;</v>"), "<&amp;\"é€ & &#;");
}

TEST(DescribedClient, a_value_may_be_under_its_key) {
  for (const char* keys : {"", R"(,"value":"{key}")"}) {
    SurveyedClient client({.found = {200, R"({"done":true,"<key>":"<value>"})"},
                           .missing = {200, R"({"done":true,"<key>":""})"}},
                          {{"read", keys}});
    for (const std::string key : {"x", "a.b", "0", "$text", "{key}"}) {
      client.key = key;
      EXPECT_EQ(client("read", 200, R"({"done":true,")" + key + R"(":"a"})"), "a") << key;
      EXPECT_EQ(client("read", 200, R"({"done":true,")" + key + R"(":""})"), "null") << key;
      EXPECT_EQ(client("read", 200, R"({"done":false,")" + key + R"(":""})"), "11") << key;
      EXPECT_EQ(client("read", 200, R"({"done":true,"error":"old",")" + key + R"(":"a"})"), "11");
    }
  }
}

TEST(DescribedClient, a_key_is_missing_if_the_map_of_all_keys_lacks_it) {
  SurveyedClient top(
      {.found = {200, R"({"k1":"one","<key>":"<value>"})"}, .missing = {200, R"({"k1":"one"})"}});
  EXPECT_EQ(top("read", 200, R"({"color":"red","x":"a"})"), "a");
  EXPECT_EQ(top("read", 200, R"({"color":"red","k7":"a"})"), "null");
  EXPECT_EQ(top("read", 200, R"({"squall_formed":"1"})"), "null");
  EXPECT_EQ(top("read", 200, "{}"), "null");
  for (const char* body : {R"({"error":"no leader"})", "busy", ""})
    EXPECT_EQ(top("read", 200, body), "11") << body;

  SurveyedClient nested({.found = {200, R"({"ok":true,"data":{"k1":"one","<key>":"<value>"}})"},
                         .missing = {200, R"({"ok":true,"data":{"k1":"one"}})"}});
  EXPECT_EQ(nested("read", 200, R"({"ok":true,"data":{"error":"b","x":"a"}})"), "a");
  EXPECT_EQ(nested("read", 200, R"({"ok":true,"data":{"error":"b"}})"), "null");
  for (const char* body : {R"({"ok":false,"data":{}})", R"({"ok":true,"data":"busy"})"})
    EXPECT_EQ(nested("read", 200, body), "11") << body;

  SurveyedClient entries(
      {.found = {200, R"({"m":[{"key":"k1","value":"one"},{"key":"<key>","value":"<value>"}]})"},
       .missing = {200, R"({"m":[]})"}});
  entries.key = "0";
  EXPECT_EQ(entries("read", 200, R"({"m":[{"key":"y","value":"b"},{"key":"0","value":"a"}]})"),
            "a");
  EXPECT_EQ(entries("read", 200, R"({"m":[{"key":"y","value":"b"}]})"), "null");
  EXPECT_EQ(entries("read", 200, R"({"m":[{"key":"0","value":"b"},{"key":"0","value":"a"}]})"),
            "11");
}

TEST(DescribedClient, the_condition_of_an_unclear_reply_can_be_pasted) {
  const std::string body = R"({"error":"not leader, try 10.0.0.2:80","retry":true,"term":4})";
  EXPECT_EQ(SurveyedClient().answer("write", {{503, body}}).text_at("squall_unclear.condition"),
            R"({$status: 503, error: "not leader, try *", retry: true})");
}

TEST(DescribedClient, only_the_status_confirms_a_change_of_members) {
  SurveyedClient client;
  const Style::Answer before{200, R"({"voters":["n1"]})"};
  EXPECT_EQ(client.answer("change_members", {{200, ""}, before}).kind, Tree::Kind::null);
  EXPECT_EQ(client.answer("change_members", {{200, ""}, before, {200, R"({"voters":["n1","n4"]})"}})
                .text_at("type"),
            "change_members_ok");
  EXPECT_EQ(client("change_members", 500, ""), "13");
}

}  // namespace
}  // namespace node::client
