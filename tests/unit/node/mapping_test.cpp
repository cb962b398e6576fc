// SPDX-License-Identifier: Apache-2.0
// The guess of a mapping, on the traffic of a quiet run in several dialects.
#include <algorithm>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/wire/rpc/rpc_decoder.h"
#include "node/wire/rpc/survey.h"

namespace node::rpc {
namespace {

using testing::AllOf, testing::ElementsAre, testing::HasSubstr, testing::IsEmpty;

// In these texts, T is the term, I and L the index and term of an entry, C the commit index, and E
// the entries. All but T count from `first_index`.
struct Dialect {
  std::string vote = R"({"type":"vote","term":T,"lastLogIndex":I,"lastLogTerm":L})";
  std::string granted = R"({"term":T,"voteGranted":true})";
  std::string append =
      R"({"type":"append","term":T,"preLogIndex":I,"preLogTerm":L,"commit":C,"entries":[E]})";
  std::string accepted = R"({"term":T,"success":true})";
  std::string entry = R"({"term":T,"command":"setI"})";
  int first_index = 1;
  int commit_ahead = 0;
  bool has_own_replies = false;  // each is a request on a connection of its own
  std::string before_vote{};
};

std::string filled_dialect(const std::string& text, const std::map<char, std::string>& values) {
  std::string result;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool is_in_word = i + 1 < text.size() && std::isalpha(text[i + 1]) != 0;
    result += values.contains(text[i]) && !is_in_word ? values.at(text[i]) : text.substr(i, 1);
  }
  return result;
}

// n1 is elected, and replicates three entries to n2. Then n2 is elected.
Traffic quiet_traffic(const Dialect& dialect) {
  Traffic traffic;
  std::size_t connections = 0;
  const auto send = [&](raft::NodeId client, Side from, const std::string& line) {
    const raft::NodeId server{3 - client.value};
    if (from == kClient) connections += 2;
    traffic.push_back({client, connections, {server, kClient}, from, line + '\n'});
    traffic.push_back({server, connections + 1, {client, kServer}, from, line + '\n'});
  };
  const auto call = [&](std::uint64_t term, const std::string& request, const std::string& reply,
                        int last, int count) {
    const auto index = [&](int number) { return std::to_string(number + dialect.first_index - 1); };
    std::map<char, std::string> values{{'T', std::to_string(term)},
                                       {'I', index(last)},
                                       {'L', last > 0 ? "1" : "0"},
                                       {'C', index(last + dialect.commit_ahead)}};
    values['E'] = count > 0 ? filled_dialect(dialect.entry, values) : "";
    send({term}, kClient, filled_dialect(request, values));
    values['I'] = index(last + count);
    dialect.has_own_replies ? send({3 - term}, kClient, filled_dialect(reply, values))
                            : send({term}, kServer, filled_dialect(reply, values));
  };
  if (!dialect.before_vote.empty()) call(1, dialect.before_vote, dialect.granted, 0, 0);
  call(1, dialect.vote, dialect.granted, 0, 0);
  for (int last = 0; last <= 3; ++last)
    call(1, dialect.append, dialect.accepted, last, last < 3 ? 1 : 0);
  call(2, dialect.vote, dialect.granted, 3, 0);
  return traffic;
}

std::vector<std::string> messages_of_n1(const RpcSpec& spec, const Traffic& traffic,
                                        std::string* doubt = nullptr) {
  const decoders::Factory factory = rpc_decoders(spec);
  std::map<std::size_t, std::unique_ptr<decoders::Decoder>> connections;
  decoders::Decoded out;
  for (const Piece& piece : traffic) {
    if (piece.node != raft::NodeId{1}) continue;
    auto& connection = connections[piece.connection];
    if (!connection) connection = factory(piece.link);
    connection->feed(piece.from, piece.bytes, out);
  }
  if (doubt != nullptr) *doubt = out.doubt;
  std::vector<std::string> texts(out.messages.size());
  std::ranges::transform(out.messages, texts.begin(),
                         [](const WireMessage& one) { return text_of(one); });
  return texts;
}

std::vector<std::string> guessed_messages(const Dialect& dialect, const RpcSpec& given = {}) {
  const Validation validation = survey(given, quiet_traffic(dialect));
  EXPECT_THAT(validation.questions, IsEmpty());
  return messages_of_n1(validation.spec, quiet_traffic(dialect));
}

std::vector<std::string> questions_on(const Dialect& dialect, const RpcSpec& given = {}) {
  return survey(given, quiet_traffic(dialect)).questions;
}

TEST(Mapping, a_field_that_has_no_known_name_gets_a_note_with_the_line_to_paste) {
  const Validation validation =
      survey({}, quiet_traffic({.vote = R"({"type":"vote","term":T,"tipAt":I,"tipFrom":L})"}));
  EXPECT_THAT(validation.questions, IsEmpty());
  EXPECT_THAT(validation.notes,
              ElementsAre(AllOf(HasSubstr("tipAt"),
                                HasSubstr("{request_vote: {log_index: FIELD, log_term: FIELD}}"))));
  EXPECT_THAT(survey({}, quiet_traffic({})).notes, IsEmpty());
}

// The messages of n1 if it sends this line to n2, and perhaps gets an answer.
std::vector<std::string> messages_after_survey(const Dialect& dialect, const std::string& line,
                                               std::string& doubt, const std::string& answer = "") {
  const Validation validation = survey({}, quiet_traffic(dialect));
  EXPECT_THAT(validation.questions, IsEmpty());
  Traffic traffic{{{1}, 0, {{2}, kClient}, kClient, line + '\n'}};
  if (!answer.empty()) traffic.push_back({{1}, 0, {{2}, kClient}, kServer, answer + '\n'});
  return messages_of_n1(validation.spec, traffic, &doubt);
}

TEST(Mapping, each_value_of_a_batch_is_a_message_or_a_doubt) {
  const std::string one = R"({"type":"vote","term":5,"lastLogIndex":3,"lastLogTerm":1})";
  const std::string two = one + ',' + one;
  std::string doubt;
  for (const std::string& batch : {'[' + two + ']', R"({"from":1,"all":[)" + two + "]}",
                                   fmt::format(R"({{"a":[{0}],"inner":{{"b":[{0}]}}}})", one)}) {
    EXPECT_EQ(messages_after_survey({}, batch, doubt).size(), 2U) << batch;
    EXPECT_EQ(doubt, "") << batch;
  }
  const std::string with_rider = one.substr(0, one.size() - 1) + R"(,"also":[)" + one + "]}";
  for (const std::string& batch : {std::string(R"({"all":[{"k":1,"term":5}]})"), with_rider}) {
    messages_after_survey({}, batch, doubt);
    EXPECT_NE(doubt, "") << batch;
  }
}

TEST(Mapping, a_name_does_not_make_a_snapshot_installed) {
  const std::string snapshot = R"({"type":"snapshot","term":5,"lastIncludedIndex":9,)"
                               R"("lastIncludedTerm":2})";
  const Dialect typed{.accepted = R"({"type":"append_ack","term":T,"success":true})"};
  std::string doubt;
  for (const auto& [fields, is_installed] : {std::pair(R"("term":5)", true),
                                             {R"("term":6)", false},
                                             {R"("term":5,"loaded":false)", false}}) {
    const auto messages = messages_after_survey(
        typed, snapshot, doubt, fmt::format(R"({{"type":"snapshot_ack",{}}})", fields));
    ASSERT_EQ(messages.size(), 2U) << fields;
    EXPECT_EQ(messages.back().contains("index 9"), is_installed) << messages.back();
  }
}

TEST(Mapping, a_vote_on_its_own_keeps_its_term_whatever_that_is_called) {
  const RpcSpec spec{.framing = "lines",
                     .encoding = "json",
                     .mapping = {{"request_vote", {{"call", "vote"}, {"term", "a"}}},
                                 {"request_vote_reply",
                                  {{"call", "vote_reply"}, {"term", "b"}, {"success", "c"}}}}};
  const Traffic traffic{
      {{1}, 0, {{2}, kClient}, kClient, R"({"type":"vote","a":8})"},
      {{1}, 1, {{2}, kServer}, kClient, R"({"type":"vote_reply","b":9,"c":true})"}};
  EXPECT_THAT(messages_of_n1(spec, traffic), ElementsAre(testing::_, HasSubstr("term 9")));
}

TEST(Mapping, terms_start_at_0_also_if_nobody_wins_that_one) {
  const Dialect split{.before_vote =
                          R"({"type":"vote","term":0,"lastLogIndex":0,"lastLogTerm":0})"};
  EXPECT_EQ(survey({}, quiet_traffic(split)).spec.mapping.at("request_vote").at("term"),
            "term + 1");
}

TEST(Mapping, the_values_show_which_field_names_the_call) {
  const Dialect counted{
      .vote = R"({"msg":"vote","term":T,"lastLogIndex":I,"lastLogTerm":L})",
      .granted = R"({"msg":"vote_ack","term":T,"ok":true})",
      .append = R"({"msg":"append","rpc":I,"term":T,"preLogIndex":I,"preLogTerm":L,"commit":C,)"
                R"("entries":[E]})",
      .accepted = R"({"msg":"append_ack","rpc":I,"term":T,"ok":true})"};
  const Validation validation = survey({}, quiet_traffic(counted));
  EXPECT_THAT(validation.questions, IsEmpty());
  EXPECT_EQ(validation.spec.call_field, "msg");
  EXPECT_EQ(validation.spec.mapping.at("request_vote_reply").at("success"), "ok");
}

TEST(Mapping, a_union_within_a_union_may_leave_its_term_to_the_envelope) {
  const auto wrapped = [](const char* variant, const char* fields) {
    return fmt::format(R"({{"hdr":{{"term":T}},"body":{{"Outer":{{"{}":{{{}}}}}}}}})", variant,
                       fields);
  };
  const Dialect nested{
      .vote = wrapped("Canvass", R"("lastLogIndex":I,"lastLogTerm":L)"),
      .granted = wrapped("Mark", R"("granted":true)"),
      .append = wrapped("Offer", R"("preLogIndex":I,"preLogTerm":L,"commit":C,"entries":[E])"),
      .accepted = wrapped("Receipt", R"("success":true)")};
  EXPECT_EQ(survey({}, quiet_traffic(nested)).spec.mapping.at("append_entries_reply").at("call"),
            "Receipt");
}

TEST(Mapping, the_index_of_a_first_entry_does_not_shift_the_commit_index) {
  const Dialect first{
      .append = R"({"type":"append","term":T,"at":I,"preLogTerm":L,"commit":C,"entries":[E]})",
      .first_index = 2,
      .commit_ahead = -1};
  const Validation validation =
      survey({.mapping = {{"append_entries", {{"log_index", "at - 1"}}}}}, quiet_traffic(first));
  EXPECT_EQ(validation.spec.mapping.at("append_entries").at("commit_index"), "commit");
}

TEST(Mapping, a_mapped_reply_alone_is_no_mapping) {
  const Dialect odd{.vote = R"({"type":"a","x":T})",
                    .granted = R"({"type":"b","x":T})",
                    .append = R"({"type":"c","x":T})",
                    .accepted = R"({"type":"d","x":T})"};
  EXPECT_THAT(questions_on(odd, {.mapping = {{"heartbeat_reply", {{"call", "d"}}}}}),
              testing::Not(IsEmpty()));
}

TEST(Mapping, a_union_may_lie_within_an_envelope) {
  const auto wrapped = [](const char* variant, const char* fields) {
    return fmt::format(R"({{"from":1,"msg":{{"{}":{{"term":T,{}}}}}}})", variant, fields);
  };
  const Dialect serde{
      .vote = wrapped("Vote", R"("lastLogIndex":I,"lastLogTerm":L)"),
      .granted = wrapped("VoteAck", R"("granted":true)"),
      .append = wrapped("Append", R"("preLogIndex":I,"preLogTerm":L,"commit":C,"entries":[E])"),
      .accepted = wrapped("AppendAck", R"("ok":true)")};
  EXPECT_EQ(guessed_messages(serde), guessed_messages({}));
  EXPECT_EQ(guessed_messages(serde, {.call_field = "msg"}), guessed_messages({}));
}

TEST(Mapping, a_reply_that_names_a_candidate_is_a_vote_only_for_that) {
  Dialect dialect{.vote = R"({"type":"vote","term":T,"from":"a","lastLogIndex":I,"lastLogTerm":L})",
                  .granted = R"({"term":T,"voted_for":"a"})"};
  EXPECT_EQ(guessed_messages(dialect), guessed_messages({}));
  const RpcSpec spec = survey({}, quiet_traffic(dialect)).spec;
  dialect.granted = R"({"term":T,"voted_for":"b"})";
  EXPECT_THAT(messages_of_n1(spec, quiet_traffic(dialect)).at(1), HasSubstr("denied"));
}

TEST(Mapping, a_candidate_named_in_a_later_term_has_no_vote_whatever_the_term_is_called) {
  Dialect dialect{.vote = R"({"type":"vote","term":T,"from":"a","lastLogIndex":I,"lastLogTerm":L})",
                  .granted = R"({"term":T,"voted_for":"a"})"};
  RpcSpec spec = survey({}, quiet_traffic(dialect)).spec;
  spec.mapping["request_vote"]["term"] = "f3";
  dialect.vote = R"({"type":"vote","f3":T,"from":"a","lastLogIndex":I,"lastLogTerm":L})";
  EXPECT_THAT(messages_of_n1(spec, quiet_traffic(dialect)).at(1), HasSubstr("granted"));
  dialect.granted = R"({"term":9,"voted_for":"a"})";
  EXPECT_THAT(messages_of_n1(spec, quiet_traffic(dialect)).at(1), HasSubstr("denied"));
}

TEST(Mapping, a_reply_acknowledges_the_entries_of_its_request) {
  const std::vector<std::string> messages = guessed_messages({});
  ASSERT_EQ(messages.size(), 12U);
  EXPECT_EQ(messages[4], "append_entries (term 1, 1 entry, after index 1 of term 1, commit 1)");
  EXPECT_EQ(messages[5], "append_entries_reply (term 1, up to index 2)");
  EXPECT_EQ(messages[10], "request_vote (term 2, up to index 3 of term 1)");
  EXPECT_EQ(messages[11], "request_vote_reply (term 2, granted)");
}

TEST(Mapping, the_traps_change_no_message) {
  const std::vector<std::string> plain = guessed_messages({});
  EXPECT_EQ(guessed_messages({.granted = R"({"granted":true})", .accepted = R"({"ok":true})"}),
            plain);
  EXPECT_EQ(guessed_messages({.accepted = R"({"term":T,"result":"SUCCESS"})"}), plain);
  EXPECT_EQ(guessed_messages({.accepted = R"({"term":T,"rejected":false})"}), plain);
  EXPECT_EQ(guessed_messages({.entry = R"([T,"setI"])"}), plain);
  EXPECT_EQ(guessed_messages({.commit_ahead = 1}), plain);
  const std::vector<std::string> from_zero = guessed_messages({.first_index = 0});
  EXPECT_TRUE(std::equal(plain.begin() + 5, plain.end(), from_zero.begin() + 5));
  EXPECT_THAT(from_zero[4], HasSubstr("commit 0"));  // it could mean the first entry, or none
}

TEST(Mapping, replies_may_be_requests_of_their_own) {
  const std::vector<std::string> messages = guessed_messages(
      {.granted = R"({"type":"vote_reply","granted":true})",
       .accepted = R"({"type":"append_reply","term":T,"success":true,"match_index":I})",
       .first_index = 0,
       .has_own_replies = true});
  EXPECT_EQ(messages.at(1), "request_vote_reply (term 1, granted)");
  EXPECT_EQ(messages.at(5), "append_entries_reply (term 1, up to index 2)");
}

TEST(Mapping, a_pre_vote_is_known_by_its_flag_or_asked_for) {
  Dialect dialect{.before_vote = R"({"type":"vote","term":T,"lastLogIndex":I,"preVote":true})"};
  EXPECT_EQ(guessed_messages(dialect).at(1), "pre_vote_reply (term 1, granted)");
  dialect.before_vote = R"({"type":"vote","term":T,"lastLogIndex":I,"dry_run":true})";
  EXPECT_THAT(questions_on(dialect), ElementsAre(HasSubstr("pre_vote: dry_run")));
  EXPECT_EQ(
      guessed_messages(dialect, {.mapping = {{"request_vote", {{"pre_vote", "dry_run"}}}}}).at(1),
      "pre_vote_reply (term 1, granted)");
  dialect.before_vote = R"({"type":"straw_vote","term":T,"lastLogIndex":I})";
  EXPECT_THAT(questions_on(dialect),
              ElementsAre(AllOf(HasSubstr("straw_vote"), HasSubstr(" or vote"))));
}

TEST(Mapping, what_is_ambiguous_is_asked) {
  const auto append = [](const char* fields) {
    return Dialect{.append =
                       fmt::format(R"({{"type":"append","term":T,"entries":[E],{}}})", fields)};
  };
  EXPECT_THAT(questions_on(append(R"("prev_index":I,"commit":C,"leader_commit":I)")),
              ElementsAre(AllOf(HasSubstr("`commit`"), HasSubstr("`leader_commit`"))));
  EXPECT_THAT(questions_on(append(R"("prev_index":I,"commit":C,"leader_commit":0)")), IsEmpty());
  EXPECT_THAT(questions_on(append(R"("after":I)")), ElementsAre(HasSubstr("log_index")));
  EXPECT_THAT(questions_on({.granted = R"({"term":T,"verdict":2})"}),
              ElementsAre(HasSubstr("verdict")));
}

TEST(Mapping, a_guess_that_the_traffic_contradicts_is_asked) {
  EXPECT_THAT(
      questions_on({.append = R"({"type":"append","term":T,"prev_index":0,"entries":[E]})"}),
      testing::Contains(HasSubstr("`prev_index`")));
  EXPECT_THAT(questions_on({.commit_ahead = 5}), ElementsAre(HasSubstr("`commit`")));
  EXPECT_THAT(questions_on({.accepted = R"({"term":T,"success":false})"}),
              ElementsAre(HasSubstr("`success`")));
  const Dialect odd{.vote = R"({"type":"vote","term":T,"lastLogIndex":9,"lastLogTerm":L})"};
  EXPECT_THAT(questions_on(odd), ElementsAre(HasSubstr("`lastLogIndex`")));
  // Once the user has confirmed it, the checks see the server's bug.
  EXPECT_EQ(guessed_messages(odd, {.mapping = {{"request_vote", {{"log_index", "lastLogIndex"}}}}})
                .at(10),
            "request_vote (term 2, up to index 9 of term 1)");
}

TEST(Mapping, odd_values_under_a_name_of_figure_2_are_left_to_the_checks) {
  const Dialect ahead{
      .append = R"({"type":"append","term":T,"prevLogIndex":I,"leaderCommit":C,"entries":[E]})",
      .commit_ahead = 5};
  EXPECT_THAT(questions_on(ahead), IsEmpty());
}

TEST(Mapping, a_field_that_no_candidate_sets_is_asked) {
  const Dialect unset{.vote = R"({"type":"vote","term":T,"lastLogIndex":0,"lastLogTerm":0})"};
  EXPECT_THAT(questions_on(unset), testing::Contains(HasSubstr("log_index")));
}

TEST(Mapping, an_outcome_that_may_be_another_is_asked) {
  EXPECT_THAT(questions_on({.accepted = R"({"ok":true,"result":{"term":T,"success":true}})"}),
              ElementsAre(AllOf(HasSubstr("`ok`"), HasSubstr("`result.success`"))));
  const Dialect tuples{.accepted = R"({"result":[T,true]})"};
  EXPECT_THAT(questions_on(tuples), ElementsAre(HasSubstr("append_entries_reply")));
  const CallRule::Roles answer{
      {"call", "append reply"}, {"term", "result.0"}, {"success", "result.1"}};
  EXPECT_EQ(guessed_messages(tuples, {.mapping = {{"append_entries_reply", answer}}}),
            guessed_messages({}));
}

TEST(Mapping, success_may_have_two_names) {
  Traffic traffic = quiet_traffic({.accepted = R"({"term":T,"status":"APPENDED"})"});
  const Traffic beat = quiet_traffic({.accepted = R"({"term":T,"status":"OK"})"});
  for (int i = 0; i < 5; ++i)
    traffic.insert(traffic.end() - 4, beat.end() - 8, beat.end() - 4);
  EXPECT_THAT(survey({}, traffic).questions, ElementsAre(HasSubstr("status == OK")));
  const Validation answered = survey(
      {.mapping = {{"append_entries_reply", {{"success", "status == OK|APPENDED"}}}}}, traffic);
  EXPECT_EQ(messages_of_n1(answered.spec, traffic).at(5),
            "append_entries_reply (term 1, up to index 2)");
}

TEST(Mapping, a_request_without_a_reply_shifts_no_other) {
  RpcSpec spec = survey({}, quiet_traffic({})).spec;
  const auto last_of = [&spec](const std::string& requests, const std::string& reply) {
    return messages_of_n1(spec,
                          {{{1}, 0, {}, kClient, requests}, {{1}, 0, {}, kServer, reply + '\n'}})
        .back();
  };
  const std::string vote = R"({"type":"vote","term":2,"n":1})"
                           "\n";
  const std::string later_vote = R"({"type":"vote","term":3,"n":2})"
                                 "\n";
  const std::string append = R"({"type":"append","term":2,"entries":[{"term":2}]})"
                             "\n";
  EXPECT_EQ(last_of(vote + later_vote, R"({"term":3,"voteGranted":true})"),
            "request_vote_reply (term 3, granted)");
  EXPECT_EQ(last_of(vote + append, R"({"term":2,"success":true})"),
            "append_entries_reply (term 2, up to index 1)");
  spec.id_field = "n";
  EXPECT_EQ(last_of(vote + later_vote, R"({"n":2,"voteGranted":true})"),
            "request_vote_reply (term 3, granted)");
}

std::vector<WireMessage> messages_in(const RpcSpec& spec, const std::string& requests,
                                     const std::string& replies = "") {
  const decoders::Factory factory = rpc_decoders(spec);
  const auto connection = factory({});
  decoders::Decoded out;
  connection->feed(kClient, requests, out);
  connection->feed(kServer, replies, out);
  return out.messages;
}

// What the reply to an append says: "yes", "no", "unclear", or "nothing" if it is no message.
std::string said_by(const RpcSpec& spec, const std::string& reply) {
  const std::vector<WireMessage> messages =
      messages_in(spec, R"({"type":"append","term":3,"entries":[{"term":3}]})", reply);
  if (messages.size() == 1) return "nothing";
  EXPECT_EQ(messages.back().question.empty(), messages.back().success.has_value());
  return !messages.back().success ? "unclear" : *messages.back().success ? "yes" : "no";
}

TEST(Mapping, a_reply_says_yes_only_in_a_shape_that_the_survey_has_confirmed) {
  const RpcSpec rejects =
      survey({}, quiet_traffic({.accepted = R"({"term":T,"reject":false,"by":"n2"})"})).spec;
  EXPECT_EQ(said_by(rejects, R"({"term":3,"by":"n3","hint":4})"), "yes");
  EXPECT_EQ(said_by(rejects, R"({"term":3,"reject":true,"why":"gap"})"), "no");
  EXPECT_EQ(said_by(rejects, R"({"error":"starting"})"), "nothing");
  EXPECT_EQ(said_by(rejects, R"({"id":null,"error":{"code":-32000}})"), "nothing");
  EXPECT_EQ(said_by(rejects, R"({"term":3,"reject":false,"error":"disk full"})"), "unclear");

  const Traffic worded = quiet_traffic({.accepted = R"({"term":T,"state":"OK"})"});
  EXPECT_EQ(said_by(survey({}, worded).spec, R"({"term":3,"state":"DENIED"})"), "no");
  EXPECT_EQ(said_by(survey({}, worded).spec, R"({"term":3,"state":"DUPLICATE"})"), "unclear");
  const RpcSpec stated =
      survey({.mapping = {{"append_entries_reply", {{"success", "state == OK"}}}}}, worded).spec;
  EXPECT_EQ(said_by(stated, R"({"term":3,"state":"DUPLICATE"})"), "no");
}

TEST(Mapping, a_quote_has_the_values_that_were_sent) {
  const RpcSpec spec = survey({}, quiet_traffic({.first_index = 0})).spec;
  const std::vector<WireMessage> messages =
      messages_in(spec, R"({"type":"vote","term":3,"lastLogIndex":7,"lastLogTerm":0})",
                  R"({"voteGranted":true})");
  EXPECT_EQ(messages.at(0).log_index, 8U);
  EXPECT_EQ(messages.at(1).quote,
            "vote reply {voteGranted: true}, to vote {term: 3, lastLogIndex: 7, lastLogTerm: 0}");
}

TEST(Mapping, the_survey_finds_an_id_of_any_name) {
  Traffic traffic = quiet_traffic({});
  for (int call = 0; call < 2; ++call) {
    const Traffic idle = quiet_traffic({});
    traffic.insert(traffic.end() - 4, idle.end() - 8, idle.end() - 4);
  }
  for (std::size_t i = 0; i < traffic.size(); ++i)
    traffic[i].bytes.insert(1, fmt::format(R"("ticket":{},)", i / 4));
  EXPECT_EQ(survey({}, traffic).spec.id_field, "ticket");
  traffic.back().bytes = R"({"ticket":99,"term":2,"voteGranted":true})";
  traffic.end()[-2].bytes = traffic.back().bytes;
  EXPECT_EQ(survey({}, traffic).spec.id_field, "");
}

TEST(Mapping, a_name_has_a_quantity_and_an_entry) {
  for (const auto& [path, name] : {std::pair("currentTerm", field::kTerm),
                                   {"preLogIdx", field::kPrevLogIndex},
                                   {"args.prev_log.term", field::kPrevLogTerm},
                                   {"leader_commit", field::kCommitIndex},
                                   {"lastIncludedIndex", field::kLastIncludedIndex},
                                   {"log_length", field::kLogIndex}})
    EXPECT_EQ(raft_name_of(path), name) << path;
  EXPECT_NE(raft_name_of("prev_commit_index"), field::kCommitIndex);
  EXPECT_FALSE(raft_name_of("retry_after"));
  EXPECT_FALSE(raft_name_of("leader_id"));
}

TEST(Mapping, a_given_field_must_exist) {
  for (const auto& [type, role, path] : {std::tuple("append_entries", "entries", "batch"),
                                         {"append_entries", "entry_term", "epoch"},
                                         {"request_vote_reply", "success", "granted == true"}})
    EXPECT_THAT(questions_on({}, {.mapping = {{type, {{role, path}}}}}),
                ElementsAre(HasSubstr(role)))
        << path;
  EXPECT_THAT(questions_on({}, {.mapping = {{"append_entries", {{"commit_index", "comit"}}}}}),
              ElementsAre(AllOf(HasSubstr("`comit`"), HasSubstr("preLogTerm"))));
}

TEST(Mapping, calls_that_are_mapped_and_never_come_are_no_raft) {
  const Traffic pings{{{1}, 0, {}, kClient, "{\"type\":\"ping\"}\n"}};
  EXPECT_THAT(survey({.mapping = {{"request_vote", {{"call", "vote"}}}}}, pings).questions,
              ElementsAre(HasSubstr("ping")));
}

TEST(Mapping, a_later_call_is_read_only_if_it_is_plain) {
  const RpcSpec spec = survey({}, quiet_traffic({.first_index = 0})).spec;
  std::string doubt;
  const auto read = [&](const std::string& request) {
    return messages_of_n1(
        spec, {{{1}, 0, {}, kClient, request + '\n'}, {{1}, 0, {}, kServer, "{\"term\":3}\n"}},
        &doubt);
  };
  EXPECT_THAT(
      read(R"({"type":"snapshot","term":3,"last_included_index":9,"last_included_term":2})"),
      ElementsAre("install_snapshot (term 3, up to index 10 of term 2)",
                  "install_snapshot_reply (term 3, up to index 10)"));
  EXPECT_EQ(read(R"({"type":"snapshot","term":3,"last_index":9,"last_term":2,"done":false})").at(1),
            "install_snapshot_reply (term 3, up to index 0)");
  EXPECT_EQ(read(R"({"type":"snapshot","term":3,"meta":{"index":9,"term":2}})").at(0),
            "install_snapshot (term 3, up to index 10 of term 2)");
  EXPECT_THAT(read(R"({"type":"forward","key":"k"})"), IsEmpty());
  EXPECT_EQ(doubt, "");
  EXPECT_THAT(read(R"({"type":"fetch_snapshot","term":3})"), IsEmpty());
  EXPECT_THAT(doubt, HasSubstr("fetch_snapshot"));
}

TEST(Mapping, unknown_bytes_are_shown) {
  const Validation validation = survey({}, {{{1}, 0, {}, kClient, "\xfe\xed\xc1 own format"}});
  EXPECT_THAT(validation.questions, ElementsAre(HasSubstr("own format")));
}

}  // namespace
}  // namespace node::rpc
