// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "orchestrator/scenario/reference.h"

#define SQUALL_EMBED(symbol, file)                                                         \
  asm("/* " SQUALL_REFERENCE_HASH " */\n.pushsection .rodata\n.global " symbol "\n" symbol \
      ": .incbin \"" SQUALL_DOCS "/" file "\"\n.byte 0\n.popsection")

SQUALL_EMBED("squall_keys_page", "scenario-keys.md");
SQUALL_EMBED("squall_steps_page", "steps.md");
SQUALL_EMBED("squall_conditions_page", "conditions.md");
SQUALL_EMBED("squall_faults_page", "faults.md");
SQUALL_EMBED("squall_checks_page", "checks.md");
SQUALL_EMBED("squall_kinds_page", "kinds.md");
SQUALL_EMBED("squall_concepts_page", "../concepts.md");
extern "C" const char squall_concepts_page[];
extern "C" const char squall_keys_page[];
extern "C" const char squall_steps_page[];
extern "C" const char squall_conditions_page[];
extern "C" const char squall_faults_page[];
extern "C" const char squall_checks_page[];
extern "C" const char squall_kinds_page[];

namespace scenario {
namespace {

// Without the title and the introduction, which are about the page and not about a word.
std::string sections_of(std::string_view page) {
  return std::string(page.substr(std::min(page.find("\n## "), page.size())));
}

std::string with_before(std::string page, std::string_view heading, const std::string& more) {
  return page.insert(std::min(page.find(heading), page.size()), more);
}

}  // namespace

// `squall explain` lists keys, and picks examples, in the order of this text. So the pages are
// nested as in a scenario: conditions and faults within the steps, and those before the finish.
std::string_view built_in_page() {
  static const std::string page = with_before(
      sections_of(squall_keys_page), "\n## The end of a run\n",
      with_before(sections_of(squall_steps_page), "\n## Steps\n",
                  sections_of(squall_conditions_page) + sections_of(squall_faults_page)));
  return page;
}

std::string_view built_in_checks_page() {
  return squall_checks_page;
}

std::string_view built_in_kinds_page() {
  return squall_kinds_page;
}

std::string_view built_in_glossary() {
  const std::string_view page = squall_concepts_page;
  return page.substr(page.find("\n## Glossary\n"));
}

}  // namespace scenario
