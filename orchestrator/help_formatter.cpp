// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/help_formatter.h"

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/commands/help_layout.h"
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

  // Since version 2.5, CLI11 would reflow the examples, and leave out "Usage:".
  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    if (mode == CLI::AppFormatMode::Sub) return Formatter::make_help(app, name, mode);
    const std::string usage = CLI::detail::trim_copy(make_usage(app, ""));
    const std::string footer = app->get_footer();
    return make_description(app) +
           fmt::format("Usage: {}{}\n", name, usage.substr(usage.find(':') + 1)) +
           make_positionals(app) + make_groups(app, mode) + make_subcommands(app, mode) + '\n' +
           (footer.empty() ? "" : footer + '\n');
  }

  std::string make_description(const CLI::App* app) const override {
    return Formatter::make_description(app) + commands::examples_of(app->get_name());
  }

  std::string make_group(std::string title, bool is_positional,
                         std::vector<const CLI::Option*> options) const override {
    if (options.size() <= kMaxOptionsInOneList)
      return Formatter::make_group(title, is_positional, options);
    std::string text;
    for (const commands::OptionGroup& group : commands::option_groups()) {
      std::vector<const CLI::Option*> own = options;
      std::erase_if(own, [&group](const CLI::Option* one) {
        return &commands::group_of_option(one->get_single_name()) != &group;
      });
      if (!own.empty()) text += Formatter::make_group(std::string(group.title), false, own);
    }
    return text;
  }

  // CLI11 writes "RUN(0x)" for an argument that takes up to two words.
  std::string make_option_usage(const CLI::Option* option) const override {
    const std::string name = option->get_name(true) + (option->get_expected_max() > 1 ? "..." : "");
    return option->get_required() ? name : '[' + name + ']';
  }

 private:
  static constexpr std::size_t kMaxOptionsInOneList = 15;
  static constexpr std::size_t kDescriptionColumn = 25;
};

}  // namespace

std::shared_ptr<CLI::FormatterBase> help_formatter() {
  return std::make_shared<HelpFormatter>();
}
