// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/test_keys.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <unistd.h>

#include "node/protocol/test_command.h"
#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/test_runners.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

namespace fs = std::filesystem;
using TestWords = std::vector<std::string>;

constexpr std::size_t kMaxTestCommandLength = 8192;
constexpr std::string_view kShellSigns = "|&;<>$`";

bool is_test_folder(const std::string& word) {
  std::error_code unreadable;
  return word.starts_with('/') && fs::is_directory(word, unreadable);
}

// Passed on as an argument, the second half of `load && check` would never run.
squall::Result<void> refuse_shell_syntax(std::string_view text) {
  char quote = 0;
  for (const char sign : text) {
    if (quote == 0 && kShellSigns.contains(sign)) {
      return squall::Error{fmt::format(
          "no shell reads a test command: quote the {}, or write sh -c '...' or a script", sign)};
    }
    if (quote == 0 ? sign == '\'' || sign == '"' : sign == quote) quote = quote == 0 ? sign : '\0';
  }
  return {};
}

fs::path absolute_test_path(const std::string& word, const fs::path& beside) {
  const fs::path path = fs::absolute(beside / with_home(word)).lexically_normal();
  return path.has_filename() ? path : path.parent_path();
}

// Gives the variables of a command the absolute path of its project. Returns whether it has one.
squall::Result<bool> name_project(TestWords& variables, const TestWords& command,
                                  const fs::path& beside) {
  auto stated = std::ranges::find_if(
      variables, [](const std::string& word) { return word.starts_with(node::kProjectWord); });
  if (stated == variables.end() && !needs_project(command, beside)) return false;
  if (stated == variables.end()) stated = variables.emplace(variables.begin(), node::kProjectWord);
  const std::string folder = absolute_test_path(stated->substr(node::kProjectWord.size()), beside);
  if (!is_test_folder(folder))
    return squall::Error{fmt::format("the project {} is no folder", folder)};
  *stated = std::string(node::kProjectWord) + folder;
  return true;
}

// A command runs in a folder of its own, so each word that names a file becomes absolute. A plain
// word such as `put` could match a file by chance.
squall::Result<TestWords> test_words(const std::string& text, const fs::path& beside) {
  squall::Result<TestWords> words = words_in(text);
  if (!words) return words;
  if (const auto plain = refuse_shell_syntax(text); !plain) return squall::Error{plain.error()};
  auto program = std::ranges::find_if_not(*words, node::is_assignment);
  if (program == words->end()) return squall::Error{"expected a program or a folder"};
  TestWords command(program, words->end());
  words->erase(program, words->end());
  join_words_of_binary(command, beside);
  const std::optional<std::size_t> script = TestCommand{command}.script();
  const squall::Result<bool> has_project = name_project(*words, command, beside);
  if (!has_project) return squall::Error{has_project.error()};
  for (std::size_t place = 0; place < command.size(); ++place) {
    std::string word = command[place];
    const bool may_move = !*has_project || place == 0 || word.starts_with("../");
    const bool is_path = (may_move && word.find_first_of("./") != std::string::npos) ||
                         place == script || (place == 0 && !is_program(word));
    const std::size_t length = word.find("::");  // as in pytest's FILE::NAME
    const fs::path path = absolute_test_path(word.substr(0, length), beside);
    std::error_code unreadable;
    if (is_path && !word.empty() && length > 0 && fs::exists(path, unreadable))
      word.replace(0, length, path);
    words->push_back(word);
  }
  return words;
}

std::string text_of_test(const TestWords& words) {
  std::string text;
  for (const std::string& word : words)
    text += (text.empty() ? "" : " ") + quoted_word(word, kShellSigns);
  return text;
}

// As a list, a command is taken as it is. So no word of it comes to name a file beside another copy
// of the scenario, such as the history.jsonl in the folder of a run.
YamlNode list_of_test(const TestWords& words) {
  YamlNode list{.kind = YamlNode::Kind::sequence};
  for (const std::string& word : words)
    list.children.push_back({.kind = YamlNode::Kind::scalar, .text = word, .quoted = true});
  return list;
}

squall::Result<TestWords> read_test(const YamlNode& node, const fs::path& beside) {
  const auto is_text = [](const YamlNode& one) {
    return one.kind == YamlNode::Kind::scalar && one.text.size() <= kMaxTestCommandLength;
  };
  if (is_text(node)) return test_words(node.text, beside);
  if (node.kind != YamlNode::Kind::sequence || !std::ranges::all_of(node.children, is_text))
    return squall::Error{"expected a command on one line, or a list of its words"};
  TestWords words;
  for (const YamlNode& word : node.children)
    words.push_back(word.text);
  if (std::ranges::all_of(words, node::is_assignment))
    return squall::Error{"expected a program or a folder"};
  return words;
}

squall::Result<void> check_program_of_test(const std::string& program, bool states_path) {
  const bool is_path = program.contains('/');
  if (program.contains('{') || (states_path && !is_path)) return {};
  if (is_path ? !program.starts_with('/') || !is_program(program) : !is_program(program))
    return squall::Error{
        fmt::format("the test '{}' is no file, no folder, and not in PATH", program)};
  if (is_path && ::access(program.c_str(), X_OK) != 0)
    return squall::Error{fmt::format("the test {0} is not executable: chmod +x {0}", program)};
  // The kernel would look for an interpreter whose name ends in a carriage return.
  std::string first;
  if (is_path) std::getline(std::ifstream(program), first);
  if (first.starts_with("#!") && first.ends_with('\r'))
    return squall::Error{
        fmt::format("the test {0} has Windows line ends (CRLF): dos2unix {0}", program)};
  std::string interpreter;
  if (first.starts_with("#!")) std::istringstream(first.substr(2)) >> interpreter;
  if (interpreter.starts_with('/') && !is_program(interpreter))
    return squall::Error{
        fmt::format("the interpreter of the test {} does not exist: {}", program, interpreter)};
  return {};
}

// One command, or those of a folder. Antithesis ignores the other files there, such as helper_*.
squall::Result<std::vector<TestCommand>> commands_of_test(TestWords words) {
  const auto program = std::ranges::find_if_not(words, node::is_assignment);
  const bool states_path = std::any_of(
      words.begin(), program, [](const std::string& word) { return word.starts_with("PATH="); });
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): *program changes below
  const std::string named = *program;
  std::error_code unreadable;
  if (const auto script = TestCommand{words}.script()) {
    const std::string& file = words[*script];
    if (!file.contains('{') && !(file.starts_with('/') && fs::exists(file, unreadable)))
      return squall::Error{fmt::format("the test script '{}' does not exist", file)};
  }
  std::set<std::string> programs;
  if (!is_test_folder(named)) programs.insert(named);
  for (fs::directory_iterator file(named, unreadable), end; is_test_folder(named) && file != end;
       file.increment(unreadable)) {
    const bool is_backup = file->path().native().ends_with('~');
    if (TestCommand{{file->path()}}.role() != TestRole::plain && !is_backup &&
        !is_test_folder(file->path()))
      programs.insert(file->path());
  }
  if (programs.empty()) {
    return squall::Error{fmt::format(
        "no file in {} begins with first_, parallel_driver_, serial_driver_, singleton_driver_, "
        "anytime_, eventually_ or finally_; name a single template, or a file",
        named)};
  }
  std::vector<TestCommand> commands;
  for (const std::string& one : programs) {
    if (const auto runs = check_program_of_test(one, states_path); !runs)
      return squall::Error{runs.error()};
    *program = one;
    TestWords own = words;
    if (one != named)
      own.insert(own.begin(),
                 std::string(node::kTemplateWord) + fs::path(named).filename().string());
    commands.push_back({own});
  }
  return commands;
}

// The scenario of a run lists the commands of a folder, so a file that is added there later does
// not change it.
Value test_commands_value(std::vector<TestCommand>& field) {
  Value value{.expected = "a list of commands, files or folders"};
  value.read = [&field, expected = value.expected](const YamlNode& all, Reading& reading) {
    if (all.kind != YamlNode::Kind::sequence || all.children.empty())
      return reading.refuse(all, expected);
    for (const YamlNode& one : all.children) {
      const auto words = read_test(one, fs::path(reading.file).parent_path() / ".");
      const auto commands = words ? commands_of_test(*words) : squall::Error{words.error()};
      if (!commands) return reading.fail(one.at, commands.error());
      field.append_range(*commands);
    }
  };
  value.write = [&field] {
    YamlNode all{.kind = YamlNode::Kind::sequence};
    for (const TestCommand& command : field)
      all.children.push_back(list_of_test(command.words));
    return all;
  };
  value.sample = [](Sampler& sampler) {
    return sampler.edited(
        R"({"type": "array", "minItems": 1, "items": {"type": ["string", "array"]}})",
        [](Sampler& s) {
          return YamlNode{.kind = YamlNode::Kind::sequence, .children = {s.word({"true"})}};
        });
  };
  return value;
}

bool is_host_alias(const std::string& name) {
  return !name.empty() && name.find_first_not_of(kHostLetters) == std::string::npos &&
         !node::host_from_name(name) && name != "localhost";
}

Value aliases_value(std::map<std::string, std::string>& field) {
  const auto read_alias = [&field](const YamlNode& one, Reading& reading) {
    if (!is_host_alias(one.key))
      reading.fail(one.key_at,
                   fmt::format("'{}' cannot be an alias; write ALIAS: NODE", shown(one.key)));
    raft::NodeId named;
    node(named).read(one, reading);
    field[one.key] = node::node_name(named);
  };
  Value value = entries_value("a map from host names to nodes", read_alias);
  value.write = [&field]() -> std::optional<YamlNode> {
    if (field.empty()) return std::nullopt;
    YamlNode all{.kind = YamlNode::Kind::map};
    for (const auto& [alias, name] : field)
      all.children.push_back({.kind = YamlNode::Kind::scalar, .text = name, .key = alias});
    return all;
  };
  value.sample = [](Sampler& sampler) {
    return sampler.edited(R"({"type": "object", "additionalProperties": {"type": "string"}})",
                          [](Sampler&) { return YamlNode{.kind = YamlNode::Kind::map}; });
  };
  return value;
}

// The time scale of a kind says nothing about the length of a test.
Value test_timeout_value(Duration& field) {
  Value value = duration(field, std::chrono::milliseconds(1), kLongestTestTimeout);
  value.read = [read = value.read](const YamlNode& node, Reading& reading) {
    const unsigned scale = std::exchange(reading.time_scale, 1);
    read(node, reading);
    reading.time_scale = scale;
  };
  return value;
}

}  // namespace

void tests_field(Form& f, Scenario& scenario) {
  f.optional("tests", as_criterion(maybe<TestsSpec>(scenario.tests, [](TestsSpec& tests) {
               return map("tests", [&tests](Form& inside) {
                 inside.required("commands", test_commands_value(tests.commands));
                 inside.optional("aliases", aliases_value(tests.aliases));
                 inside.optional("timeout", test_timeout_value(tests.timeout));
               });
             })));
  check_own_network(f, "tests", "tests");
  f.check(!scenario.tests || scenario.finish.converge, {"tests"},
          "the tests end after the cluster has been healed, so 'finish' needs 'converge: true'");
}

std::string test_with_paths_beside(const std::string& text, const fs::path& folder) {
  const auto words = test_words(text, folder);
  return words ? text_of_test(*words) : text;
}

squall::Result<void> TestOptions::add_command(const std::string& text) {
  const auto words = test_words(text, ".");
  if (!words) return squall::Error{words.error()};
  if (const auto runs = commands_of_test(*words); !runs) return squall::Error{runs.error()};
  commands.push_back(text_of_test(*words));
  return {};
}

YamlNode TestOptions::tree() const {
  YamlNode list{.kind = YamlNode::Kind::sequence, .key = "commands"};
  for (const std::string& command : commands)
    list.children.push_back(list_of_test(*words_in(command)));
  YamlNode tests{.kind = YamlNode::Kind::map, .children = {list}};
  YamlNode names{.kind = YamlNode::Kind::map, .key = "aliases"};
  for (const std::string& alias : aliases) {
    const std::size_t sign = alias.find('=');
    names.children.push_back({.kind = YamlNode::Kind::scalar,
                              .text = alias.substr(sign + 1),
                              .key = alias.substr(0, sign)});
  }
  if (!aliases.empty()) tests.children.push_back(std::move(names));
  if (timeout)
    tests.children.push_back(
        {.kind = YamlNode::Kind::scalar, .text = duration_text(*timeout), .key = "timeout"});
  return tests;
}

}  // namespace scenario
