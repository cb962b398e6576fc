// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/help_formatter.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/report/wrap.h"

namespace {

class HelpFormatter : public CLI::Formatter {
 public:
  HelpFormatter() {
    column_width(kDescriptionColumn);
    label("Positionals", "Arguments");
    label("SUBCOMMAND", "COMMAND");
  }

  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    std::string head = "  " + make_option_name(option, is_positional);
    if (!is_positional && option->get_type_size() != 0) head += ' ' + option->get_type_name();
    std::string text = option->get_description();
    if (!option->get_default_str().empty()) {
      text += " (default: " + option->get_default_str() + ")";
    }
    if (head.size() + 2 > kDescriptionColumn) head += '\n' + std::string(kDescriptionColumn, ' ');
    head.resize(std::max(head.size(), kDescriptionColumn), ' ');
    return head + report::hanging(text, kDescriptionColumn) + '\n';
  }

 private:
  static constexpr std::size_t kDescriptionColumn = 25;
};

}  // namespace

std::shared_ptr<CLI::FormatterBase> help_formatter() {
  return std::make_shared<HelpFormatter>();
}
