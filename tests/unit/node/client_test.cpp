// SPDX-License-Identifier: Apache-2.0
// The requests that a kind describes, and what their replies mean.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/client/operation.h"

namespace node::client {
namespace {

using testing::EndsWith, testing::StartsWith;

Request request_for(const std::string& write) {
  const Description client(R"({"host":"h","port":1,"write":)" + write + "}", "");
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
  const Description lines(R"({"write":{"line":"SET {value}"}})", "");
  EXPECT_THROW(lines.request(*lines.find("write"), {{"value", Tree::of_text("a\nDEL b")}}),
               rpc::Undecodable);
}

// The code of the driver's error, or else the value or the type of its answer.
std::string answer_to(const std::string& type, const std::string& keys, int status,
                      const std::string& body) {
  const Description client(R"({")" + type + R"(":{"http":"GET /")" + keys + "}}", "");
  Operation operation(client, rpc::parse_json(R"({"body":{"from":"a","type":")" + type + "\"}}"), 1,
                      {});
  operation.on_reply({status < 300, Tree::of_number(status), body});
  const Tree answer = rpc::parse_json(operation.answer());
  for (const char* path : {"body.code", "body.value"})
    if (answer.find(path) != nullptr) return answer.find(path)->shown();
  return answer.text_at("body.type");
}

TEST(DescribedClient, only_a_listed_reply_is_a_certain_refusal) {
  const std::string keys = R"(,"refused":{"$status":503,"error":"not leader*"})";
  EXPECT_EQ(answer_to("write", keys, 503, R"({"error":"not leader: n2"})"), "11");
  EXPECT_EQ(answer_to("write", "", 307, ""), "11");
  EXPECT_EQ(answer_to("write", keys, 307, ""), "13");
  const std::string flag = R"(,"refused":{"is_leader":false})";
  EXPECT_EQ(answer_to("write", flag, 200, R"({"is_leader":false})"), "11");
  EXPECT_EQ(answer_to("write", flag, 504, "timed out"), "13");
  EXPECT_EQ(answer_to("write", keys, 503, R"({"error":"timeout"})"), "13");
  EXPECT_EQ(answer_to("write", keys, 303, ""), "13");
}

TEST(DescribedClient, an_error_in_a_good_status_is_no_acknowledgement) {
  for (const char* body :
       {R"({"error":"timeout"})", R"({"success":false})", R"({"redirect":{}})",
        R"({"status":"pending"})", R"({"code":7})", "ERR busy", R"({"error":"no quorum ack"})",
        R"({"error":"only the leader accepts"})", R"({"status":false})", R"({"success":0})",
        R"({"result":{"success":false}})", R"({"message":"not the leader"})", "false",
        "Error: timeout"})
    EXPECT_EQ(answer_to("write", "", 200, body), "13") << body;
  for (const char* body : {"", R"({"error":""})", R"({"Err":"OK"})", R"({"status":"ok","code":0})"})
    EXPECT_EQ(answer_to("write", "", 200, body), "write_ok") << body;
  EXPECT_EQ(answer_to("write", R"(,"ok":{"state":1})", 200, R"({"state":3})"), "13");
}

TEST(DescribedClient, an_error_is_no_missing_key_and_no_mismatch) {
  const std::string missing = R"(,"missing":{"found":false})";
  EXPECT_EQ(answer_to("read", missing, 200, R"({"found":true,"value":"a"})"), "a");
  EXPECT_EQ(answer_to("read", missing, 200, R"({"found":false})"), "null");
  EXPECT_EQ(answer_to("read", missing, 200, R"({"found":false,"error":"timeout"})"), "11");
  EXPECT_EQ(answer_to("read", missing, 500, ""), "11");
  EXPECT_EQ(answer_to("read", "", 404, R"({"error":"no such key"})"), "null");
  EXPECT_EQ(answer_to("read", "", 200, R"({"leader":"n2"})"), "11");
  EXPECT_EQ(answer_to("read", R"(,"value":{"$text":"OK *"})", 200, "OK a b "), "a b ");
  const std::string mismatch = R"(,"mismatch":{"success":false})";
  EXPECT_EQ(answer_to("cas", mismatch, 200, R"({"success":false})"), "22");
  EXPECT_EQ(answer_to("cas", mismatch, 200, R"({"success":false,"error":"timeout"})"), "13");
}

}  // namespace
}  // namespace node::client
