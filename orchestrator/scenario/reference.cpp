// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/reference.h"

#include <algorithm>
#include <sstream>

#include <fmt/format.h>

#include "orchestrator/scenario/language.h"

namespace scenario {
namespace {

constexpr std::string_view kTableHead = "| key | value | default | |";

// "| `key` | value | `default` | meaning |", as page_of() writes it.
Key key_in(const std::string& map, const std::string& row) {
  std::istringstream rest(row.substr(1));
  const auto next_cell = [&rest] {
    std::string cell;
    std::getline(rest >> std::ws, cell, '|');
    return cell.erase(cell.find_last_not_of(' ') + 1);
  };
  Word word{map, next_cell(), next_cell(), next_cell()};
  std::erase(word.key, '`');
  std::erase(word.fallback, '`');
  if (word.fallback == "-") word.fallback.clear();
  return {word, next_cell()};
}

Section& section_of(Reference& reference, const std::string& title) {
  for (Section& section : reference) {
    if (section.title == title) return section;
  }
  return reference.emplace_back(Section{fmt::format("\n### {}\n", title), title, "\n"});
}

}  // namespace

Reference as_written(std::string_view page) {
  Reference sections(1);
  bool in_table = false;
  std::istringstream lines{std::string(page)};
  for (std::string line; std::getline(lines, line);) {
    in_table = line == kTableHead || (in_table && line.starts_with('|'));
    Section& last = sections.back();
    if (line.starts_with("##")) {
      sections.push_back({line + '\n', line.substr(line.find(' ') + 1)});
    } else if (!in_table) {
      (last.keys.empty() ? last.before : last.after) += line + '\n';
    } else if (line.starts_with("| `")) {
      last.keys.push_back(key_in(last.title, line));
    }
  }
  return sections;
}

Reference reference_of(std::string_view page) {
  return reference_of(page, all_words());
}

Reference reference_of(std::string_view page, const Listing& listing) {
  Reference written = as_written(page);
  Reference reference = written;
  for (Section& section : reference)
    section.keys.clear();
  for (const Word& word : listing.words) {
    // A key that a table has twice, such as `term`, gets its meanings in order.
    std::vector<Key>& rows = section_of(written, word.map).keys;
    const auto row = std::find_if(rows.begin(), rows.end(),
                                  [&](const Key& key) { return key.word.key == word.key; });
    section_of(reference, word.map).keys.push_back({word, row == rows.end() ? "" : row->meaning});
    if (row != rows.end()) rows.erase(row);
  }
  for (Section& section : reference) {
    for (const auto& [map, group] : listing.shared) {
      if (map == section.title) section.shared.push_back(group);
    }
  }
  return reference;
}

// Without the limits that no file is likely to meet. `squall explain` and the schema have them.
static std::string_view short_form_of(std::string_view expected) {
  for (const std::string_view limit : {" to 1000000000000", " to 1000000000"})
    if (expected.ends_with(limit)) expected.remove_suffix(limit.size());
  if (expected.starts_with("a text of at most ") && expected.ends_with(" characters"))
    return "a text";
  return expected == "a percentage from 0 to 100" ? "a percentage" : expected;
}

std::string page_of(const Reference& reference) {
  std::string page;
  for (const Section& section : reference) {
    page += section.heading + section.before;
    if (!section.keys.empty()) page += fmt::format("{}\n|---|---|---|---|\n", kTableHead);
    for (const auto& [word, meaning] : section.keys) {
      const std::string fallback = word.fallback.empty() ? "-"
                                   : word.fallback == "required"
                                       ? word.fallback
                                       : fmt::format("`{}`", word.fallback);
      page += fmt::format("| `{}` | {} | {} | {}{}|\n", word.key, short_form_of(word.expected),
                          fallback, meaning, meaning.empty() ? "" : " ");
    }
    page += section.after;
  }
  return page;
}

std::string plain_text(std::string_view markdown) {
  std::string text;
  for (std::size_t i = 0; i < markdown.size(); ++i) {
    if (markdown.substr(i).starts_with("](") && text.rfind('[') != text.npos) {
      text.erase(text.rfind('['), 1);
      i = std::min(markdown.find(')', i), markdown.size());
    } else if (markdown.substr(i).starts_with("**")) {
      ++i;
    } else {
      text += markdown[i] == '`' ? '\'' : markdown[i];
    }
  }
  return text;
}

}  // namespace scenario
