// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/mapping/vocabulary.h"

#include <algorithm>
#include <cctype>
#include <deque>
#include <set>

namespace node::rpc {
namespace {

using WordList = std::initializer_list<std::string_view>;

// "MsgAppResp" and "AE_request" give "msg app resp" and "ae request", with a space at each end.
std::string spaced_words(std::string_view name) {
  const auto at = [name](std::size_t i) {
    return i < name.size() ? static_cast<unsigned char>(name[i]) : 0;
  };
  std::string words = " ";
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool begins_word =
        std::isupper(at(i)) != 0 && (std::isupper(at(i - 1)) == 0 || std::islower(at(i + 1)) != 0);
    if ((begins_word || std::isalnum(at(i)) == 0) && words.back() != ' ') words += ' ';
    if (std::isalnum(at(i)) != 0) words += static_cast<char>(std::tolower(at(i)));
  }
  return words + ' ';
}

bool has_part(std::string_view text, WordList parts) {
  return std::ranges::any_of(parts, [text](auto part) { return text.contains(part); });
}

bool leaf_is(std::string_view path, WordList names) {
  return std::ranges::contains(names, letters_of(leaf_of(path)));
}

std::set<Family> signs_of_request(const std::vector<NamedValue>& fields, bool counts_zeros) {
  std::set<Family> signs;
  for (const auto& [path, value] : fields) {
    if (!counts_zeros && value->is_zero()) continue;
    const FieldName name = raft_name_of(path).value_or(FieldName{});
    const std::string letters = letters_of(leaf_of(path));
    const bool is_of_append = names_entries(path) || name.entry == field::Entry::previous ||
                              name.entry == field::Entry::committed ||
                              (!counts_zeros && letters == "leaderid");
    if (name.entry == field::Entry::snapshot) {
      signs.insert(Family::snapshot);
    } else if (is_of_append) {
      signs.insert(Family::append);
    } else if (name == field::kLastLogTerm || letters.starts_with("candidate")) {
      signs.insert(Family::vote);
    }
  }
  return signs;
}

}  // namespace

std::string letters_of(std::string_view name) {
  std::string letters;
  for (const char byte : name) {
    const auto c = static_cast<unsigned char>(byte);
    if (std::isalnum(c) != 0) letters += static_cast<char>(std::tolower(c));
  }
  return letters;
}

Family family_of(std::string_view name) {
  const std::string letters = letters_of(name);
  const std::string words = spaced_words(name);
  if (has_part(letters, {"prevote"})) return Family::pre_vote;
  if (has_part(letters, {"vote"}) || has_part(words, {" rv "})) return Family::vote;
  if (has_part(letters, {"snap"})) return Family::snapshot;
  if (has_part(letters, {"timeoutnow"})) return Family::timeout_now;
  if (has_part(letters, {"append", "entries", "replicate", "logrequest", "logresponse"}) ||
      has_part(words, {" ae ", " msg app "}))
    return Family::append;
  return has_part(letters, {"heartbeat"}) ? Family::heartbeat : Family::none;
}

bool names_a_reply(std::string_view name) {
  return has_part(letters_of(name), {"reply", "resp", "result", "answer"}) ||
         has_part(spaced_words(name), {" res ", " rsp ", " ret "}) ||
         yes_or_no_in(name) != YesOrNo::neither;
}

bool names_a_log(std::string_view name) {
  return has_part(letters_of(name), {"entr", "log"});
}

std::string_view leaf_of(std::string_view path) {
  return path.substr(path.rfind('.') + 1);
}

bool names_a_type(std::string_view path) {
  return leaf_is(path, {"type", "msgtype", "messagetype", "rpctype", "requesttype", "kind",
                        "method", "rpc", "rpcname", "action", "op"});
}

bool names_a_payload(std::string_view path) {
  return leaf_is(path, {"payload", "data", "body", "args", "params", "message", "msg", "content"});
}

bool names_entries(std::string_view path) {
  return leaf_is(path, {"entries", "entry", "logentries", "logentry", "newentries", "entrylist",
                        "ents", "logs", "log", "logitems", "suffix", "records"});
}

bool names_content(std::string_view path) {
  return leaf_is(path, {"command", "cmd", "commandbytes", "data", "payload", "content", "item",
                        "op", "operation", "key", "value", "val", "msg", "message", "body"});
}

bool names_a_group(std::string_view path) {
  return leaf_is(path, {"group", "groupid", "gid", "shard", "shardid", "partition", "partitionid",
                        "rangeid", "regionid"});
}

bool names_a_pre_vote(std::string_view path) {
  return family_of(leaf_of(path)) == Family::pre_vote;
}

bool names_the_chosen(std::string_view path) {
  return leaf_is(path, {"votedfor", "votefor", "votedto", "voteto", "grantedto", "votegrantedto",
                        "votedcandidate", "myvote", "vote"});
}

bool names_last_chunk(std::string_view path) {
  return leaf_is(path, {"done", "isdone", "last", "islast", "lastchunk", "islastchunk", "final",
                        "isfinal", "eof", "finished"});
}

bool names_a_chunk(std::string_view path) {
  return has_part(letters_of(leaf_of(path)), {"offset", "chunk"});
}

bool names_a_detail(std::string_view path) {
  return has_part(spaced_words(path), {" id ", " uuid ", " seq", " time", " ts ", " at ", " nonce ",
                                       " trace", " to ", " dest", " dst ", " target ", " receiver ",
                                       " recipient ", " signature ", " checksum ", " crc "});
}

bool names_a_status(std::string_view path) {
  return has_part(spaced_words(leaf_of(path)), {" status ", " code ", " err", " rc ", " ret ",
                                                " state ", " outcome ", " type ", " reason "});
}

bool names_a_quantity(std::string_view path) {
  const bool is_of_raft =
      raft_name_of(path).value_or(FieldName{}).quantity != FieldName::Quantity::unstated;
  const bool is_other = has_part(
      spaced_words(leaf_of(path)),
      {" id ",   " uuid ", " seq",      " trace", " time ",    " timestamp ", " ts ",      " at ",
       " ms ",   " us ",   " latency ", " took ", " elapsed ", " duration ",  " version ", " rev",
       " etag ", " hash ", " leader ",  " node ", " server ",  " by "});
  return (is_of_raft || is_other) && !names_a_status(path);
}

YesOrNo yes_or_no_in(std::string_view name) {
  const std::string letters = letters_of(name);
  const std::string words = spaced_words(name);
  if (has_part(letters, {"reject", "denied", "deny", "fail", "refuse", "unsuccess"}) ||
      has_part(words, {" nack ", " not ", " no "}))
    return YesOrNo::no;
  const bool says_yes = has_part(letters, {"succ", "grant", "accept", "approve", "agree"}) ||
                        has_part(words, {" ok ", " ack ", " yes ", " voted "});
  return says_yes ? YesOrNo::yes : YesOrNo::neither;
}

std::vector<NamedValue> fields_of(const Tree& body) {
  constexpr std::size_t kMaxFields = 200;
  constexpr std::size_t kMaxPath = 120;
  std::vector<NamedValue> fields;
  std::deque<NamedValue> outer{{"", &body}};
  for (std::size_t seen = 0; !outer.empty(); outer.pop_front()) {
    const auto& [prefix, tree] = outer.front();
    for (std::size_t i = 0; i < tree->children.size() && seen < kMaxFields; ++i, ++seen) {
      const Tree& child = tree->children[i];
      std::string path = prefix + (tree->kind == Tree::Kind::list ? std::to_string(i) : child.key);
      if (child.key == kTypeKey || path.size() > kMaxPath) continue;
      const bool holds_arguments = child.kind == Tree::Kind::list && child.children.size() == 1 &&
                                   (child.key.empty() || names_a_payload(path));
      if (holds_arguments || (child.kind == Tree::Kind::map && !names_entries(path))) {
        outer.push_back({path + '.', &child});
      } else {
        fields.push_back({std::move(path), &child});
      }
    }
  }
  return fields;
}

// One struct for all messages has every field, and then only those that are set tell.
Family family_of_request(const std::vector<NamedValue>& fields) {
  const auto is_outcome = [](const NamedValue& field) {
    return field.value->kind == Tree::Kind::flag &&
           yes_or_no_in(leaf_of(field.path)) == YesOrNo::yes;
  };
  std::set<Family> signs = signs_of_request(fields, true);
  if (signs.size() > 1 || std::ranges::any_of(fields, is_outcome))
    signs = signs_of_request(fields, false);
  const bool has_succeeded = std::ranges::any_of(fields, [&](const NamedValue& field) {
    return is_outcome(field) && !field.value->is_zero();
  });
  return signs.empty() || has_succeeded ? Family::none : *signs.rbegin();
}

Family family_of_reply(const std::vector<NamedValue>& fields) {
  std::set<Family> present;
  for (const auto& [path, value] : fields) {
    if (value->kind != Tree::Kind::flag && names_the_chosen(path)) present.insert(Family::vote);
    if (value->kind != Tree::Kind::flag || yes_or_no_in(leaf_of(path)) == YesOrNo::neither)
      continue;
    const bool is_of_vote = has_part(letters_of(leaf_of(path)), {"vote", "grant"});
    const Family family = is_of_vote ? Family::vote : Family::append;
    if (!value->is_zero()) return family;
    present.insert(family);
  }
  return present.size() == 1 ? *present.begin() : Family::none;
}

}  // namespace node::rpc
