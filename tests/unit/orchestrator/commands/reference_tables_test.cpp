// SPDX-License-Identifier: Apache-2.0
// The pages on kind files, checks and evidence list exactly the words that the code has.
#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <typeindex>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/points.h"
#include "orchestrator/checks/check.h"
#include "orchestrator/evidence/decode.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/reference.h"
#include "orchestrator/scenario/writer.h"
#include "tests/unit/orchestrator/commands/pages.h"

namespace scenario::tables {
namespace {

using testing::HasSubstr;
using Names = std::set<std::string>;

const std::string kKindsPage = "docs/reference/kinds.md";
const std::string kEvidencePage = "docs/reference/evidence.md";

std::string read_page(const std::string& file) {
  return text_of(SQUALL_SOURCE_DIR "/" + file);
}

// The words between backticks.
Names quoted_in(const std::string& text) {
  Names names;
  std::istringstream parts(text);
  for (std::string part; std::getline(parts, part, '`') && std::getline(parts, part, '`');) {
    std::istringstream words(part);
    for (std::string word; words >> word;)
      names.insert(word);
  }
  return names;
}

// The rows of the first table after `from`, by their first cell.
std::map<std::string, std::string> rows_after(const std::string& page, const std::string& from) {
  std::istringstream lines(page.substr(page.find("\n|---", page.find(from)) + 1));
  std::map<std::string, std::string> rows;
  for (std::string line; std::getline(lines, line) && line.starts_with('|');) {
    const std::size_t end = line.find(" |");
    if (!line.starts_with("|---")) rows[line.substr(2, end - 2)] = line.substr(end);
  }
  return rows;
}

Names first_column(const std::string& file, const std::string& from) {
  Names names;
  for (const auto& [first, rest] : rows_after(read_page(file), from))
    names.merge(quoted_in(first));
  return names;
}

template <class Range>
Names names_in(const Range& range) {
  Names names;
  for (const auto& name : range)
    names.emplace(name);
  return names;
}

// ---- Kind files ----

// Unlike a scenario, a kind is never written, so some of its values cannot show their default.
class KindForm final : public Form {
 public:
  void required(std::string_view key, const Value& value) override { add(key, value, "required"); }
  void optional(std::string_view key, const Value& value) override {
    const auto fallback = value.write && !value.list ? value.write() : std::nullopt;
    const bool has_one = fallback && !fallback->text.empty();
    add(key, value, has_one ? write_inline(*fallback) : "");
  }
  void one_key_of(std::string_view, const std::vector<Alternative>&) override { ADD_FAILURE(); }
  void one_word_of(std::string_view, const std::vector<Alternative>&) override { ADD_FAILURE(); }

  std::vector<Word> keys;
  Listing inner;

 private:
  void add(std::string_view key, const Value& value, std::string fallback) {
    keys.push_back({"", std::string(key), value.expected, std::move(fallback)});
    if (value.list) value.list(inner);
  }
};

// A key of several ways in is listed for any kind, with a default only if they agree on it.
Listing kind_words() {
  const std::map<std::string_view, std::string> sections{{"maelstrom", "a program"},
                                                         {"ip", "a server"}};
  Listing listing;
  for (const node::WayIn& way : node::kWaysIn) {
    const std::string section = sections.contains(way.name) ? sections.at(way.name) : "any kind";
    NodeKind kind{.speaks = way};
    KindForm form;
    kind_fields(form, kind);
    for (Word& word : form.keys) {
      const auto known = std::ranges::find(listing.words, word.key, &Word::key);
      if (known == listing.words.end()) {
        word.map = section;
        listing.words.push_back(word);
      } else {
        known->map = "any kind";
        if (known->fallback != word.fallback) known->fallback.clear();
      }
    }
    for (Word& word : form.inner.words) {
      word.map = fmt::format("{}, under {}", section, word.map);
      if (word.key == "port" && word.fallback == "0")
        word.fallback.clear();  // its 0 means none, and no file may say it
      listing.words.push_back(word);
    }
  }
  return listing;
}

TEST(Reference, lists_every_key_of_a_kind_file) {
  expect_up_to_date(kKindsPage, page_of(reference_of(read_page(kKindsPage), kind_words())));
  for (const Section& section : as_written(read_page(kKindsPage))) {
    for (const Key& key : section.keys)
      EXPECT_NE(key.meaning, "") << key.word.key;
  }
}

TEST(Reference, lists_every_setting_that_a_kind_can_get) {
  EXPECT_EQ(first_column(kKindsPage, "## Settings"), names_in(kind_settings()));
}

// ---- Checks ----

const Names kEvidenceWords{"roles",    "applied",  "commits", "causes", "store",
                           "sessions", "replicas", "terms",   "wire"};

std::type_index judge_of(const std::string& name, const std::vector<std::string>& offered) {
  evidence::RunStarted started;
  started.offered = offered;
  evidence::FaultEvent event;
  event.detail = started;
  replay::Replay run;
  run.on_fault(event);
  const auto made = checks::make_checks({name}, run);
  const checks::Check& check = *made->front().check;
  return typeid(check);
}

// One class replaces every check that lacks its evidence.
bool applies(const std::string& name, const std::vector<std::string>& offered) {
  return judge_of(name, offered) != judge_of("conformance", {});
}

// Each of these words makes the check apply. None: it applies to any kind.
Names evidence_for(const std::string& name) {
  Names words;
  for (const std::string& word : kEvidenceWords) {
    if (!applies(name, {}) && applies(name, {word})) words.insert(word);
  }
  return words;
}

std::map<std::string, std::string> described_checks() {
  std::map<std::string, std::string> texts;
  for (const Section& section : as_written(read_page("docs/reference/checks.md"))) {
    if (section.title.starts_with("check: ")) texts[section.title.substr(7)] = section.before;
  }
  return texts;
}

TEST(Reference, describes_every_check) {
  Names all = names_in(checks::check_names());
  const replay::Replay run;
  for (const checks::NamedCheck& one : checks::make_mandatory_checks(run))
    all.insert(one.name);
  all.insert({"files", "evidence", "scenario", "result"});         // these judge the run's folder
  all.insert({"set", "transactions", "locks", "watch", "queue"});  // and these a workload
  Names described;
  for (const auto& [name, text] : described_checks())
    described.insert(name);
  EXPECT_EQ(described, all);
}

TEST(Reference, says_to_which_kinds_each_check_applies) {
  auto texts = described_checks();
  std::map<std::string, Names> by_evidence;
  for (const std::string& name : checks::check_names()) {
    const Names words = evidence_for(name);
    ASSERT_NE(words.empty(), !applies(name, {})) << name << " needs several words at once";
    const std::string kinds =
        words.empty() ? "any kind" : fmt::format("kinds with `{}`", fmt::join(words, "` or `"));
    EXPECT_THAT(texts[name], HasSubstr(fmt::format("- Applies to {}.\n", kinds))) << name;
    if (words.empty()) by_evidence["any kind"].insert(name);
    for (const std::string& word : words)
      by_evidence[fmt::format("`{}`", word)].insert(name);
  }
  std::map<std::string, Names> table;
  for (const auto& [first, rest] : rows_after(read_page("docs/verdicts.md"), "## Which checks"))
    table[first] = quoted_in(rest);
  EXPECT_EQ(table, by_evidence);
}

// ---- Evidence ----

TEST(Reference, lists_every_event_of_the_evidence) {
  EXPECT_EQ(first_column(kEvidencePage, "### Events"), names_in(evidence::names_of_node_events()));
  EXPECT_EQ(first_column(kEvidencePage, "## faults.jsonl"),
            names_in(evidence::names_of_fault_events()));
}

TEST(Reference, lists_every_effect_of_a_disk) {
  const auto rows = rows_after(read_page(kEvidencePage), "## faults.jsonl");
  EXPECT_THAT(quoted_in(rows.at("`disk`")),
              testing::IsSupersetOf(names_in(words_of(node::DiskEffect{}))));
}

template <class Fault>
std::string with_fields(std::string fields) {
  const Fault fault{};
  squall::for_each_parameter(fault, [&](const auto& parameter, const auto&) {
    fields += (fields.empty() ? "" : " ") + squall::json_key(parameter);
  });
  return fields;
}

// The faults that have fields, by their names.
template <class... Faults>
std::map<std::string, std::string> fields_by_fault(const std::variant<Faults...>&, auto first) {
  return {{std::string(Faults::kName), with_fields<Faults>(first(Faults{}))}...};
}

Names logged_faults() {
  Names names;
  for (const auto& [map, group] : all_words().shared) {
    if (map.starts_with("fault: ")) names.insert(map.substr(7));
  }
  names.erase("swizzle");  // its phases are logged as other faults
  return names;
}

std::string fault_rows() {
  auto fields = fields_by_fault(proxy::Fault{}, [](const auto&) { return "SOME"; });
  fields.merge(fields_by_fault(node::MachineFault{}, [](const auto& fault) {
    return node::disk_order_of(fault) ? "may_not_match" : "";
  }));
  std::string rows;
  std::vector<std::string> others;
  for (const std::string& name : logged_faults()) {
    if (fields[name].empty()) {
      others.push_back(name);
    } else {
      rows += fmt::format("| `{}` | `{}` |\n", name, fields[name]);
    }
  }
  return rows + fmt::format("| `{}` | |\n| `SOME` means | `{}` |\n", fmt::join(others, "` `"),
                            with_fields<proxy::Selection>("may_not_match src dst messages links"));
}

TEST(Reference, lists_every_fault_of_the_evidence_with_its_fields) {
  constexpr std::string_view kHead = "| `fault` | fields |\n|---|---|";
  std::string page = read_page(kEvidencePage);
  ASSERT_THAT(page, HasSubstr(kHead));
  const std::size_t begin = page.find(kHead) + kHead.size();
  page.replace(begin, page.find("\n\n", begin) + 1 - begin, '\n' + fault_rows());
  expect_up_to_date(kEvidencePage, page);
}

// ---- squall explain ----

void expect_explained(const std::string& word, const std::string& heading) {
  EXPECT_THAT(explained(""), testing::ContainsRegex(" " + word + "[ \n]"));
  std::istringstream lines(explained(word));
  EXPECT_THAT(lines.str(), HasSubstr(heading));
  for (std::string line; std::getline(lines, line);)
    EXPECT_LE(line.size(), 80U) << line;
}

// Tier: all.
TEST(Explain, knows_every_check_and_every_key_of_a_kind_file) {
  for (const auto& [name, text] : described_checks())
    expect_explained(name, fmt::format("check: {}\n", name));
  for (const Word& word : kind_words().words)
    expect_explained(word.key, fmt::format("in the file of {}\n\n  {}: ", word.map, word.key));
  EXPECT_THAT(explained("stop_timeout"), HasSubstr("default 30s"));
  EXPECT_THAT(explained("livenes", 4), HasSubstr("did you mean 'liveness'?"));
  EXPECT_THAT(explained("lockstp", 4), HasSubstr("did you mean 'lockstep'?"));
}

TEST(Reference, explain_knows_each_point_and_the_keys_below_a_map) {
  for (const checks::Situation& situation : checks::all_situations()) {
    EXPECT_THAT(explained(std::string(situation.id)),
                HasSubstr(fmt::format("points: [{}]", situation.id)));
    EXPECT_THAT(explained("points"), HasSubstr(situation.id));
  }
  EXPECT_THAT(explained("wire"), HasSubstr("log_files: "));
  EXPECT_THAT(explained("client"), HasSubstr("refused: "));
}

TEST(Reference, the_page_on_coverage_points_has_each_situation) {
  const std::string page = read_page("docs/reference/points.md");
  for (const checks::Situation& situation : checks::all_situations())
    EXPECT_THAT(page, HasSubstr(fmt::format("`{}` | {} |", situation.id, situation.text)));
}

}  // namespace
}  // namespace scenario::tables
