// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/explain.h"

#include <algorithm>
#include <cctype>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/points.h"
#include "orchestrator/catalog/rule.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/reference.h"
#include "orchestrator/scenario/suggest.h"

namespace commands {
namespace {

using scenario::Section;

// The sections whose keys are words of their own.
bool lists_words(const Section& section) {
  return section.title == "step actions" || section.title == "conditions";
}

// "fault: delay" and "elapsed, outage, gap" are about `delay`, and about each of those three.
std::vector<std::string> subjects_of(const Section& section) {
  std::string title = section.title.substr(section.title.starts_with("fault: ") ? 7 : 0);
  if (!title.empty()) title[0] = static_cast<char>(std::tolower(title[0]));
  std::vector<std::string> subjects;
  std::istringstream parts(title);
  for (std::string part; std::getline(parts >> std::ws, part, ',');)
    subjects.push_back(part);
  return subjects;
}

// The end of a link to the section, from any page of the reference.
std::string anchor_of(std::string title) {
  std::replace(title.begin(), title.end(), ' ', '-');
  return fmt::format("#{})", title);
}

std::string example_line(const std::string& line) {
  if (line.size() + 4 <= report::kPageWidth) return fmt::format("    {}\n", line);
  const std::size_t indent = line.find_first_not_of(' ');
  return std::string(indent + 4, ' ') + report::hanging(line.substr(indent), indent + 8) + '\n';
}

// Markdown for a terminal: paragraphs are wrapped anew, and examples indented.
std::string prose_of(const std::string& markdown) {
  std::string text;
  std::string paragraph;
  bool in_example = false;
  std::istringstream lines(markdown + '\n');
  for (std::string line; std::getline(lines, line);) {
    const bool is_fence = line.starts_with("```");
    if (!paragraph.empty() && (line.empty() || is_fence || line[0] == '-' || line[0] == '|')) {
      text += "  " + report::hanging(scenario::plain_text(paragraph), paragraph[0] == '-' ? 4 : 2) +
              '\n';
      paragraph.clear();
    }
    if (is_fence) {
      in_example = !in_example;
    } else if (line.empty()) {
      if (!text.empty() && !text.ends_with("\n\n")) text += '\n';
    } else if (in_example) {
      text += example_line(line);
    } else if (line.starts_with("| ")) {
      paragraph = "- " + line.replace(line.find(" |"), 2, ":").substr(2);
      paragraph.erase(paragraph.find_last_not_of(" |") + 1);
    } else if (!line.starts_with("|-")) {
      paragraph += (paragraph.empty() ? "" : " ") + line.erase(0, line.find_first_not_of(' '));
    }
  }
  return text;
}

std::string key_text(const scenario::Key& key) {
  const scenario::Word& word = key.word;
  std::string head = fmt::format("{}: {}", word.key, word.expected);
  if (!word.fallback.empty()) {
    head += word.fallback == "required" ? "; required" : "; default " + word.fallback;
  }
  const std::string meaning = scenario::plain_text(key.meaning);
  return fmt::format("  {}\n{}", report::hanging(head, 4),
                     meaning.empty() ? "" : report::indented(meaning, 6));
}

std::string section_text(const Section& section) {
  std::string text = section.title + "\n\n" + prose_of(section.before);
  for (const scenario::Key& key : section.keys)
    text += key_text(key);
  text += (section.keys.empty() ? "" : "\n") + prose_of(section.after);
  for (const std::string& more : section.shared)
    text += fmt::format("  More keys: squall explain '{}'\n\n", more);
  return text;
}

// The first steps of the page's examples that use the key.
std::string examples_of(const std::string& key) {
  std::string text;
  int found = 0;
  std::istringstream lines{std::string(scenario::built_in_page())};
  for (std::string line; found < 3 && std::getline(lines, line);) {
    const std::size_t at = line.find(key + ": ");
    const bool is_step = line.starts_with("- ") && line.find('`') == line.npos;
    if (!is_step || at == line.npos || (line[at - 1] != ' ' && line[at - 1] != '{')) continue;
    text += example_line(line);
    ++found;
  }
  return text.empty() ? text : text + '\n';
}

// The keys of this name, in the sections that list words or in the others.
std::vector<scenario::Key> keys_named(const std::string& word, bool as_word,
                                      const scenario::Reference& reference) {
  std::vector<scenario::Key> keys;
  for (const Section& section : reference) {
    for (const scenario::Key& key : section.keys) {
      if (key.word.key == word && lists_words(section) == as_word) keys.push_back(key);
    }
  }
  return keys;
}

std::string explanation_of(const std::string& word, const scenario::Reference& reference) {
  std::vector<scenario::Key> keys = keys_named(word, true, reference);
  std::string sections;
  for (const Section& section : reference) {
    const std::vector<std::string> subjects = subjects_of(section);
    const bool is_linked = std::any_of(keys.begin(), keys.end(), [&](const scenario::Key& key) {
      return !lists_words(section) &&
             key.meaning.find(anchor_of(section.title)) != std::string::npos;
    });
    if (is_linked || std::count(subjects.begin(), subjects.end(), word) > 0) {
      sections += section_text(section);
    }
  }
  if (keys.empty() && sections.empty()) keys = keys_named(word, false, reference);
  std::string text;
  for (const scenario::Key& key : keys)
    text += fmt::format("in {}\n\n{}\n", key.word.map, key_text(key));
  if (!keys.empty() && sections.find("\n    - ") == sections.npos) text += examples_of(word);
  return text + sections;
}

// A word of one of the other pages, with its whole explanation.
struct Article {
  std::string word;
  std::string text;
};
using Articles = std::vector<Article>;

Articles checks_explained() {
  constexpr std::string_view kPrefix = "check: ";
  Articles articles;
  for (const Section& section : scenario::as_written(scenario::built_in_checks_page())) {
    if (section.title.starts_with(kPrefix))
      articles.push_back({section.title.substr(kPrefix.size()), section_text(section)});
  }
  return articles;
}

Articles kind_keys_explained() {
  Articles articles;
  for (const Section& section : scenario::as_written(scenario::built_in_kinds_page())) {
    for (const scenario::Key& key : section.keys) {
      articles.push_back(
          {key.word.key, fmt::format("in the file of {}\n\n{}\n", section.title, key_text(key))});
    }
  }
  return articles;
}

// The keys below a key such as `wire` follow that key's own article.
Articles kind_maps_explained() {
  constexpr std::string_view kUnder = ", under ";
  Articles articles;
  for (const Section& section : scenario::as_written(scenario::built_in_kinds_page())) {
    if (const std::size_t at = section.title.find(kUnder); at != std::string::npos)
      articles.push_back({section.title.substr(at + kUnder.size()), section_text(section)});
  }
  return articles;
}

// A point is explained under its id, and listed under "points".
Articles points_explained() {
  Articles articles;
  for (const checks::RaftRule& rule : checks::raft_rules()) {
    const std::string statement =
        fmt::format("{} ({}): {}", rule.title, rule.source, rule.statement);
    for (const checks::Situation& one : rule.situations) {
      const std::string entry = fmt::format("  {}\n{}", one.id, report::indented(one.text, 6));
      articles.push_back(
          {std::string(one.id), fmt::format("a coverage point\n\n{}\n{}\n    points: [{}]\n", entry,
                                            report::indented(statement, 2), one.id)});
      articles.push_back({"points", entry});
    }
  }
  for (const checks::Situation& cell :
       checks::situations_and_cells().subspan(checks::kPointCount)) {
    articles.push_back({std::string(cell.id),
                        fmt::format("a coverage point from Figure 2's table of handlers\n\n{}\n"
                                    "    points: [{}]\n",
                                    report::indented(cell.text, 2), cell.id)});
  }
  return articles;
}

// A rule is explained under its id, and listed under its check and under "rules".
Articles rules_explained() {
  Articles articles;
  for (const checks::Rule* rule : checks::all_rules()) {
    const std::string check(rule->check());
    const std::string entry =
        fmt::format("  {}\n{}", rule->id, report::indented(rule->with_source(), 6));
    articles.push_back(
        {std::string(rule->id), fmt::format("a rule of the check {}\n\n{}", check, entry)});
    articles.push_back({check, entry});
    articles.push_back({"rules", entry});
  }
  return articles;
}

Articles terms_explained() {
  constexpr std::string_view kBar = " | ";
  Articles articles;
  const std::string_view table = scenario::built_in_glossary();
  std::istringstream rows{std::string(table.substr(table.find("\n|-")))};
  for (std::string row; std::getline(rows, row);) {
    const std::size_t bar = row.find(kBar);
    if (!row.starts_with("| ") || bar == std::string::npos) continue;
    const std::string term = row.substr(2, bar - 2);
    const std::size_t from = bar + kBar.size();
    const std::string meaning = scenario::plain_text(row.substr(from, row.rfind(" |") - from));
    articles.push_back({term, fmt::format("{}\n\n{}\n", term, report::indented(meaning, 2))});
  }
  return articles;
}

// A word such as `evidence` has a meaning on several pages.
std::string text_about(const std::string& word, const Articles& articles) {
  std::string text;
  for (const Article& article : articles) {
    if (article.word == word) text += article.text;
  }
  return text;
}

std::vector<std::string> words_of(const Articles& articles) {
  std::vector<std::string> words;
  for (const Article& article : articles)
    words.push_back(article.word);
  return words;
}

std::string word_group(std::string_view title, const std::vector<std::string>& words,
                       std::string_view separator = " ") {
  return fmt::format("{}\n{}\n", title,
                     report::indented(fmt::format("{}", fmt::join(words, separator)), 2));
}

std::string list_of_words(const scenario::Reference& reference) {
  std::string text;
  std::vector<std::string> faults;
  for (const Section& section : reference) {
    if (section.title.starts_with("fault: ")) faults.push_back(subjects_of(section).front());
    if (!lists_words(section) && section.title != "the scenario" && section.title != "a step") {
      continue;
    }
    std::vector<std::string> keys;
    for (const scenario::Key& key : section.keys) {
      if (std::count(keys.begin(), keys.end(), key.word.key) == 0) keys.push_back(key.word.key);
    }
    text += word_group(section.title, keys);
  }
  return text + word_group("faults", faults) + word_group("checks", words_of(checks_explained())) +
         word_group("a kind file", words_of(kind_keys_explained())) +
         word_group("terms", words_of(terms_explained()), ", ") +
         "'squall explain WORD' explains one of these, 'targets' or 'values'.\n"
         "'squall explain rules' and 'squall explain points' list their ids.\n";
}

std::string everything_about(const std::string& word, const scenario::Reference& reference) {
  const Articles terms = terms_explained();
  std::string term = text_about(word, terms);
  if (term.empty() && word.ends_with('s'))
    term = text_about(word.substr(0, word.size() - 1), terms);
  return term + explanation_of(word, reference) + text_about(word, checks_explained()) +
         text_about(word, rules_explained()) + text_about(word, kind_keys_explained()) +
         text_about(word, kind_maps_explained()) + text_about(word, points_explained());
}

std::vector<std::string> known_words(const scenario::Reference& reference) {
  std::vector<std::string> known;
  for (const Section& section : reference) {
    for (const std::string& subject : subjects_of(section))
      known.push_back(subject);
    for (const scenario::Key& key : section.keys)
      known.push_back(key.word.key);
  }
  for (const Articles& articles : {checks_explained(), kind_keys_explained(), rules_explained(),
                                   points_explained(), terms_explained()}) {
    for (const Article& article : articles)
      known.push_back(article.word);
  }
  return known;
}

}  // namespace

std::vector<std::string> explained_words() {
  return known_words(scenario::reference_of(scenario::built_in_page()));
}

int explain(const ExplainOptions& options, std::ostream& out, std::ostream& errors) {
  const scenario::Reference reference = scenario::reference_of(scenario::built_in_page());
  std::string text = options.schema         ? scenario::schema_of(reference)
                     : options.word.empty() ? list_of_words(reference)
                                            : everything_about(options.word, reference);
  if (text.ends_with("\n\n")) text.pop_back();
  out << text;
  if (!text.empty()) return engine::kPass;
  const std::vector<std::string> known = known_words(reference);
  errors << fmt::format("squall has no word '{}'{}\n'squall explain' lists the words.\n",
                        report::printable(options.word),
                        scenario::did_you_mean(options.word, {known.begin(), known.end()}));
  return engine::kUsage;
}

}  // namespace commands
