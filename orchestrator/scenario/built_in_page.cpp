// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "orchestrator/scenario/reference.h"
#include "proxy/wire/strings.h"

namespace scenario {
namespace {

using squall::embedded_text;

constexpr unsigned char kKeysPage[] = {
#embed "../../docs/reference/scenario-keys.md"
};
constexpr unsigned char kStepsPage[] = {
#embed "../../docs/reference/steps.md"
};
constexpr unsigned char kConditionsPage[] = {
#embed "../../docs/reference/conditions.md"
};
constexpr unsigned char kFaultsPage[] = {
#embed "../../docs/reference/faults.md"
};
constexpr unsigned char kChecksPage[] = {
#embed "../../docs/reference/checks.md"
};
constexpr unsigned char kKindsPage[] = {
#embed "../../docs/reference/kinds.md"
};
constexpr unsigned char kGrammarsPage[] = {
#embed "../../docs/reference/grammars.md"
};
constexpr unsigned char kConceptsPage[] = {
#embed "../../docs/concepts.md"
};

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
  static const std::string page =
      with_before(sections_of(embedded_text(kKeysPage)), "\n## The end of a run\n",
                  with_before(sections_of(embedded_text(kStepsPage)), "\n## Steps\n",
                              sections_of(embedded_text(kConditionsPage)) +
                                  sections_of(embedded_text(kFaultsPage))));
  return page;
}

std::string_view built_in_checks_page() {
  return embedded_text(kChecksPage);
}

std::string_view built_in_kinds_page() {
  return embedded_text(kKindsPage);
}

std::string_view built_in_grammars_page() {
  return embedded_text(kGrammarsPage);
}

std::string_view built_in_glossary() {
  const std::string_view page = embedded_text(kConceptsPage);
  return page.substr(page.find("\n## Glossary\n"));
}

}  // namespace scenario
