// SPDX-License-Identifier: Apache-2.0
// The reference of the language. Keys, values and defaults come from the reader's own tables
// (language.h). Meanings and examples come from the pages that built_in_page.cpp embeds.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/form.h"

namespace scenario {

struct Key {
  Word word;
  std::string meaning{};  // Markdown
};

// The text under one heading of the page.
struct Section {
  std::string heading{};  // the whole line
  std::string title{};
  std::string before{};  // Markdown before the table of keys, and after it
  std::vector<Key> keys{};
  std::string after{};
  std::vector<std::string> shared{};  // the titles of sections with more keys of the same map
};
using Reference = std::vector<Section>;

std::string_view built_in_page();  // of scenarios
std::string_view built_in_checks_page();
std::string_view built_in_kinds_page();
std::string_view built_in_grammars_page();
std::string_view built_in_glossary();  // a Markdown table of terms and their meanings

// The sections with the keys, values and defaults that the page itself states.
Reference as_written(std::string_view page);
// A key that the page lacks has no meaning, and a map that it lacks gets a section at the end.
Reference reference_of(std::string_view page, const Listing& listing);
Reference reference_of(std::string_view page);  // with the words of scenarios
std::string page_of(const Reference& reference);
// A JSON Schema (draft 7). It accepts every valid scenario, kind file and grammar. It knows no rule
// between two keys.
std::string schema_of(const Reference& reference);
// Without the marks of links, code and emphasis.
std::string plain_text(std::string_view markdown);

}  // namespace scenario
