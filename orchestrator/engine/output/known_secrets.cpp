// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/known_secrets.h"

#include <cstdlib>
#include <vector>

#include "node/hosts/program/environment.h"
#include "node/output/crash_identity.h"
#include "node/protocol/server_spec.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/evidence/provenance.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace engine {
namespace {

void add_word_of_command(std::string_view word, report::Secrets& secrets) {
  if (!node::is_assignment(word)) return secrets.add_credentials_in(word);
  secrets.add_variable(word.substr(0, word.find('=')), word.substr(word.find('=') + 1));
}

void add_words_of_command(const std::vector<std::string>& words, report::Secrets& secrets) {
  for (std::size_t i = 0; i < words.size(); ++i) {
    add_word_of_command(words[i], secrets);
    const bool is_value_of_flag = i > 0 && words[i - 1].starts_with('-') &&
                                  !words[i - 1].contains('=') && !words[i].starts_with('-');
    if (is_value_of_flag) secrets.add_credentials_in(words[i - 1] + '=' + words[i]);
  }
}

// Any list may be a command.
void add_values_after_flags(const scenario::YamlNode& node, report::Secrets& secrets) {
  for (std::size_t i = 1; i < node.children.size(); ++i) {
    const std::string& flag = node.children[i - 1].text;
    if (node.kind == scenario::YamlNode::Kind::sequence && flag.starts_with('-'))
      add_words_of_command({flag, node.children[i].text}, secrets);
  }
}

void add_fields_of_body(const scenario::YamlNode& node, report::Secrets& secrets) {
  for (const scenario::YamlNode& field : node.children) {
    add_fields_of_body(field, secrets);
    if (field.key != "key") secrets.add_credentials_in(field.key + '=' + field.text);
  }
}

std::vector<std::string> words_of_line(std::string_view line) {
  const auto words = scenario::words_in(line);
  return words ? *words : std::vector{std::string(line)};
}

bool is_standard_header(std::string_view name) {
  return node::matches_variable({"[Cc]ontent-*", "[Aa]ccept*"}, std::string(name));
}

void add_secrets_in_keys(const scenario::YamlNode& node, report::Secrets& secrets) {
  const bool has_variables = node.key == "environment" || node.key == "headers";
  for (const scenario::YamlNode& child : node.children) {
    if (!has_variables) add_secrets_in_keys(child, secrets);
    if (has_variables && !is_standard_header(child.key))
      secrets.add_variable(child.key, child.text);
  }
  add_values_after_flags(node, secrets);
  if (node.key == "body" || node.key == "line" || node.key == "frame")
    add_fields_of_body(node, secrets);
  // A script may begin with an assignment, and is then no variable as a whole.
  if (!node.text.contains(' ')) return add_word_of_command(node.text, secrets);
  if (node.key != "description") secrets.add_credentials_in(node.text);
}

// A stored scenario may need files that this machine lacks, so only its YAML is read.
void add_secrets_of_stored_commands(const scenario::YamlNode& node, bool is_command,
                                    report::Secrets& secrets) {
  is_command = is_command || node.key == "tests" || node.key == "command" || node.key == "run";
  for (const scenario::YamlNode& child : node.children)
    add_secrets_of_stored_commands(child, is_command, secrets);
  if (!is_command) return;
  add_values_after_flags(node, secrets);
  add_words_of_command(words_of_line(node.text), secrets);
}

// The identity of a crash quotes the server, with N in place of each number.
report::Secrets also_in_crashes(const report::Secrets& secrets) {
  return secrets.with_spelling(node::without_values);
}

std::vector<report::Secrets>& secrets_of_console() {
  static std::vector<report::Secrets> secrets;
  return secrets;
}

}  // namespace

void add_secrets_of_kind(const std::string& source, std::string_view text,
                         report::Secrets& secrets) {
  const scenario::YamlNode file = scenario::parse_yaml(text, "").root;
  const bool is_shipped = !source.starts_with('/');
  if (!is_shipped) add_secrets_in_keys(file, secrets);
  const scenario::YamlNode* options = file.find("options");
  // The path may have colons too.
  for (std::size_t colon = 0; (colon = source.find(':', colon)) != std::string::npos;) {
    std::vector<std::string> words = words_of_line(source.substr(++colon));
    std::erase_if(words, [options](const std::string& word) {
      return options != nullptr && options->find(word) != nullptr;
    });
    add_words_of_command(words, secrets);
  }
}

void add_secrets_of_commands(const scenario::Scenario& scenario, report::Secrets& secrets) {
  if (scenario.tests) {
    for (const scenario::TestCommand& test : scenario.tests->commands)
      add_words_of_command(test.words, secrets);
  }
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    if (const auto* run = std::get_if<scenario::RunStep>(&step->action))
      add_words_of_command(run->command, secrets);
  }
}

report::Secrets secrets_of_run(const std::filesystem::path& folder) {
  const evidence::RunFolder run{folder};
  report::Secrets secrets;
  const auto provenance = evidence::decode_provenance(text_of_file(run.provenance()).value_or(""));
  if (!provenance) return secrets;
  for (const auto& [name, kind] : provenance->kinds)
    add_secrets_of_kind(kind.source, kind.text, secrets);
  for (const std::string& name : provenance->variables) {
    if (const char* value = std::getenv(name.c_str())) secrets.add_variable(name, value);
  }
  add_secrets_of_stored_commands(scenario::parse_yaml_file(run.scenario()).root, false, secrets);
  return also_in_crashes(secrets);
}

report::Secrets& secrets_of_command() {
  static report::Secrets secrets;
  return secrets;
}

std::string for_sharing(std::string_view text) {
  return also_in_crashes(secrets_of_command()).masked(text);
}

void mask_on_console(const std::filesystem::path& run) {
  if (!report::is_in_ci()) return;
  if (report::Secrets secrets = secrets_of_run(run); !secrets.empty())
    secrets_of_console().push_back(std::move(secrets));
}

void mask_console(const std::vector<std::string>& arguments) {
  // Reading a private run makes this command's output private, so only its readers may do that.
  for (const std::string_view reader : {"check", "report", "shrink", "debug"}) {
    if (!arguments.empty() && arguments.front() == reader) mask_on_console("runs/latest");
  }
  report::Secrets of_arguments;
  for (const std::string& argument : arguments) {
    of_arguments.add_credentials_in(argument);
    mask_on_console(argument);
    mask_on_console(std::filesystem::path(argument).parent_path());
  }
  secrets_of_console().push_back(std::move(of_arguments));
  const auto masked = [](std::string_view plain) {
    std::string text = for_sharing(plain);
    for (const report::Secrets& secrets : secrets_of_console())
      text = secrets.masked(text);
    return text;
  };
  for (report::Stream* stream : {&report::standard_output(), &report::standard_error()})
    stream->mask_with(masked);
}

bool needs_private_copies(const std::filesystem::path& out) {
  return !secrets_of_command().empty() || scenario::has_read_file_more_private_than(out);
}

}  // namespace engine
