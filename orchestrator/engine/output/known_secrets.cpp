// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/known_secrets.h"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <optional>
#include <set>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/hosts/program/environment.h"
#include "node/output/crash_identity.h"
#include "node/protocol/server_spec.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/catalog/rule.h"
#include "orchestrator/engine/output/masked_json.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/provenance.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/yaml_tree.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/strings.h"

namespace engine {
namespace {

void add_words_of_command(const std::vector<std::string>& words, report::Secrets& secrets) {
  secrets.add_command(words);
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i];
    if (node::is_assignment(word) && !report::is_script(words, i))
      secrets.add_variable(word.substr(0, word.find('=')), word.substr(word.find('=') + 1));
  }
}

// Any list may be a command.
void add_list_as_command(const scenario::YamlNode& node, report::Secrets& secrets) {
  if (node.kind != scenario::YamlNode::Kind::sequence) return;
  std::vector<std::string> words;
  for (const scenario::YamlNode& word : node.children)
    words.push_back(word.text);
  add_words_of_command(words, secrets);
}

void add_fields_of_body(const scenario::YamlNode& node, report::Secrets& secrets) {
  for (const scenario::YamlNode& field : node.children) {
    add_fields_of_body(field, secrets);
    if (field.key != "key") secrets.add_option(field.key, field.text);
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
  add_list_as_command(node, secrets);
  if (node.key == "body" || node.key == "line" || node.key == "frame")
    add_fields_of_body(node, secrets);
  if (!node.text.contains(' ')) return add_words_of_command({node.text}, secrets);
  if (node.key != "description") secrets.add_credentials_in(node.text);
}

// A stored scenario may need files that this machine lacks, so only its YAML is read.
void add_secrets_of_stored_commands(const scenario::YamlNode& node, bool is_command,
                                    report::Secrets& secrets) {
  is_command = is_command || node.key == "tests" || node.key == "command" || node.key == "run";
  for (const scenario::YamlNode& child : node.children)
    add_secrets_of_stored_commands(child, is_command, secrets);
  if (!is_command) return;
  add_list_as_command(node, secrets);
  add_words_of_command(words_of_line(node.text), secrets);
  secrets.add_credentials_in(node.text);
}

report::Secrets secrets_of_step(std::string_view step) {
  report::Secrets secrets;
  if (!step.contains("run")) return secrets;
  add_secrets_of_stored_commands(scenario::parse_yaml(step, "").root, false, secrets);
  // The refusal of a step that is no YAML quotes it too.
  secrets.add_credentials_in(step);
  return secrets;
}

void add_secrets_of_stored_steps(const std::filesystem::path& folder, report::Secrets& secrets) {
  evidence::each_event<evidence::FaultEvent>(
      folder, evidence::Where::kFaults, [&secrets](const evidence::FaultEvent& event) {
        const auto* test = std::get_if<evidence::TestEvent>(&event.detail);
        if (test != nullptr && test->report.what == node::TestNews::step)
          secrets.add(secrets_of_step(test->report.text));
        return true;
      });
}

void keep_path_whole(const std::filesystem::path& path, report::Secrets& secrets) {
  std::error_code missing;
  if (!std::filesystem::exists(path, missing)) return;
  if (path.native().contains('/')) secrets.keep_whole(path);
  secrets.keep_whole(std::filesystem::absolute(path, missing).lexically_normal());
}

// A mask in leader_completeness would even tell the reader that the password is "leader".
void keep_ids_whole(report::Secrets& secrets) {
  for (const checks::CheckTraits& check : checks::kCheckTraits)
    secrets.keep_whole(std::string(check.name));
  for (const checks::Rule* rule : checks::all_rules())
    secrets.keep_whole(std::string(rule->id));
}

// The identity of a crash quotes the server, with N in place of each number.
report::Secrets also_in_crashes(const report::Secrets& secrets) {
  return secrets.with_spelling(node::without_values);
}

struct SecretsOfProcess {
  report::Secrets of_command;
  report::Secrets of_console;  // those of the command too
  // A test takes its steps in a worker, but the parent writes the reports. So all processes of the
  // command share this file of the steps that have a secret. A null byte ends each.
  std::optional<proxy::Descriptor> steps;
  std::set<std::string, std::less<>> learned_steps;
  off_t read_until = 0;
};

SecretsOfProcess& secrets_of_process() {
  static SecretsOfProcess secrets;
  return secrets;
}

void learn_steps_of_other_processes() {
  SecretsOfProcess& known = secrets_of_process();
  struct stat file{};
  if (!known.steps || ::fstat(known.steps->get(), &file) != 0 || file.st_size == known.read_until)
    return;
  std::string steps(static_cast<std::size_t>(file.st_size - known.read_until), '\0');
  if (::pread(known.steps->get(), steps.data(), steps.size(), known.read_until) < 0) return;
  steps.erase(steps.rfind('\0') + 1);
  known.read_until += std::ssize(steps);
  for (const std::string_view step : squall::split_at_any(steps, std::string_view("\0", 1)))
    if (known.learned_steps.emplace(step).second) learn_secrets(secrets_of_step(step));
}

const report::Secrets& secrets_of_console() {
  learn_steps_of_other_processes();
  return secrets_of_process().of_console;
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

report::Secrets secrets_of_run(const std::filesystem::path& folder) {
  const evidence::RunFolder run{folder};
  report::Secrets secrets;
  const auto provenance = evidence::decode_provenance(text_of_file(run.provenance()).value_or(""));
  if (!provenance) return secrets;
  for (const auto& [name, kind] : provenance->kinds) {
    add_secrets_of_kind(kind.source, kind.text, secrets);
    keep_path_whole(kind.path, secrets);
  }
  for (const std::string& name : provenance->variables) {
    if (const char* value = std::getenv(name.c_str())) secrets.add_variable(name, value);
  }
  const scenario::YamlNode scenario = scenario::parse_yaml_file(run.scenario()).root;
  add_secrets_of_stored_commands(scenario, false, secrets);
  if (scenario.find("tests") != nullptr) add_secrets_of_stored_steps(folder, secrets);
  keep_path_whole(folder, secrets);
  secrets = also_in_crashes(secrets);
  secrets.add(secrets_of_command());
  return secrets;
}

const report::Secrets& secrets_of_command() {
  learn_steps_of_other_processes();
  return secrets_of_process().of_command;
}

void learn_secrets(const report::Secrets& more) {
  const report::Secrets spelled = also_in_crashes(more);
  secrets_of_process().of_command.add(spelled);
  secrets_of_process().of_console.add(spelled);
}

void learn_secrets_of_commands(const scenario::Scenario& scenario) {
  report::Secrets secrets;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    if (const auto* run = std::get_if<scenario::RunStep>(&step->action))
      add_words_of_command(run->command, secrets);
  }
  if (scenario.tests) {
    for (const scenario::TestCommand& test : scenario.tests->commands)
      add_words_of_command(test.words, secrets);
    if (std::optional<proxy::Descriptor>& steps = secrets_of_process().steps; !steps) {
      steps.emplace(::memfd_create("steps", MFD_CLOEXEC), "memfd_create");
      ::fcntl(steps->get(), F_SETFL, O_APPEND);
    }
  }
  learn_secrets(secrets);
}

bool learn_secrets_of_step(std::string_view step) {
  const report::Secrets secrets = secrets_of_step(step);
  if (secrets.empty()) return false;
  SecretsOfProcess& known = secrets_of_process();
  const auto [text, is_new] = known.learned_steps.emplace(step);
  if (!is_new) return true;
  learn_secrets(secrets);
  if (known.steps && ::write(known.steps->get(), text->c_str(), text->size() + 1) < 0)
    throw std::system_error(errno, std::generic_category(), "sharing a step with the parent");
  return true;
}

std::string for_sharing(std::string_view value) {
  return secrets_of_command().masked(value);
}

std::string json_for_sharing(std::string_view json) {
  return masked_json(json, secrets_of_command());
}

void mask_on_console(const std::filesystem::path& run) {
  if (report::is_in_ci()) secrets_of_process().of_console.add(secrets_of_run(run));
}

void prepare_masking(const std::vector<std::string>& arguments) {
  report::Secrets paths;
  std::error_code deleted;
  keep_path_whole(std::filesystem::current_path(deleted), paths);
  for (const std::string& argument : arguments) {
    const std::string value =
        argument.substr(argument.starts_with("--") ? argument.find('=') + 1 : 0);
    keep_path_whole(value.substr(0, value.find(':')), paths);
  }
  keep_ids_whole(paths);
  learn_secrets(paths);
  if (!report::is_in_ci()) return;
  // Reading a private run makes this command's output private, so only its readers may do that.
  for (const std::string_view reader : {"check", "report", "shrink", "debug"}) {
    if (!arguments.empty() && arguments.front() == reader) mask_on_console("runs/latest");
  }
  secrets_of_process().of_console.add_command(arguments);
  for (const std::string& argument : arguments) {
    mask_on_console(argument);
    mask_on_console(std::filesystem::path(argument).parent_path());
  }
  const auto in_prose = +[](std::string_view text) { return secrets_of_console().masked(text); };
  const auto in_json =
      +[](std::string_view text) { return masked_json(text, secrets_of_console()); };
  report::standard_error().mask_with(in_prose);
  report::standard_output().mask_with(std::ranges::contains(arguments, "--json") ? in_json
                                                                                 : in_prose);
}

bool needs_private_copies(const std::filesystem::path& out) {
  return !secrets_of_command().empty() || scenario::has_read_file_more_private_than(out);
}

}  // namespace engine
