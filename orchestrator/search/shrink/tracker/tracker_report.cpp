// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/tracker/tracker_report.h"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/hosts/server/lifecycle/placeholders.h"
#include "node/hosts/server/packets/packet.h"
#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/markdown.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/text/secrets.h"
#include "proxy/wire/strings.h"
#include "raft/assert.h"

namespace search {
namespace {

constexpr std::size_t kMaxBlockBytes = 20'000;

std::string expected_by(const checks::Rule& rule) {
  std::string sentence(rule.statement);
  sentence.front() = static_cast<char>(std::toupper(sentence.front()));
  if (&rule != &checks::kUnmet) return sentence;
  return sentence + " Check that: with steps removed, a correct system may fail too.";
}

std::string command_line(const node::Placeholders& values,
                         const node::ServerSpec::Command& command) {
  constexpr std::size_t kWidth = 90;
  std::string text;
  std::size_t line_start = 0;
  for (const std::string& word : command) {
    const std::string quoted = engine::shell_quoted(values.fill(word));
    if (!text.empty() && text.size() - line_start + quoted.size() > kWidth) {
      text += " \\\n ";
      line_start = text.size();
    }
    text += (text.empty() ? "" : " ") + quoted;
  }
  return text + '\n';
}

// As the host runs them at the node's first start, with short paths.
std::string commands_of_node(const scenario::Scenario& scenario, raft::NodeId node) {
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(scenario.cluster, node));
  const std::string name = node::node_name(node);
  const node::Placeholders values = values_for_reader(scenario, node);
  const bool is_first = node.value == 1;
  const node::ServerSpec& server = kind.server().spec;
  std::string text = fmt::format("# {}, at {}\n", name, node::address_of(node));
  for (const auto& [variable, value] : server.environment)
    text += fmt::format("export {}={}\n", variable, engine::shell_quoted(values.fill(value)));
  for (const auto& [file, content] : server.files) {
    const std::string filled = values.fill(content);
    std::string end = "EOF";
    while (filled.contains(end))
      end += '_';
    text += fmt::format("cat >{0} <<'{1}'\n{2}{3}{1}\n",
                        engine::shell_quoted(values.config + '/' + file), end, filled,
                        content.ends_with('\n') ? "" : "\n");
  }
  for (const auto& command :
       is_first && !server.setup_of_first.empty() ? server.setup_of_first : server.setup)
    text += command_line(values, command);
  for (const node::ServerProcess& process : server.processes) {
    const auto* command = &process == server.processes.data() ? &kind.command : &process.command;
    if (is_first && !process.command_of_first.empty()) command = &process.command_of_first;
    text +=
        command_line(values, is_first && !process.bootstrap.empty() ? process.bootstrap : *command);
  }
  if (is_first && !server.initiate.empty()) text += "# Only on n1, once all nodes have started:\n";
  for (const auto& command : server.initiate)
    text += is_first ? command_line(values, command) : "";
  return text;
}

// Only the comments of a kind file say what its variables do.
std::string comments_on(const std::vector<std::string>& assignments, const std::string& kind_file) {
  std::string comments;
  std::istringstream lines(kind_file);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find_first_not_of(' ');
    comments += begin != std::string::npos && line[begin] == '#' && !line.contains("SPDX-")
                    ? line.substr(begin + 1)
                    : ". ";
  }
  std::string chosen;
  for (std::size_t begin = 0, end = 0; begin < comments.size(); begin = end + 2) {
    end = std::min(comments.find(". ", begin), comments.size());
    const std::string sentence = comments.substr(begin, end - begin);
    const auto is_in_it = [&sentence](const std::string& one) { return sentence.contains(one); };
    if (std::ranges::any_of(assignments, is_in_it))
      chosen += ' ' + sentence.substr(sentence.find_first_not_of(' ')) +
                (sentence.ends_with('.') ? "" : ".");
  }
  return chosen;
}

std::string setup_section(const scenario::Scenario& scenario) {
  const scenario::NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
  std::string commands = commands_of_node(scenario, raft::NodeId{1});
  const bool is_first_special =
      !kind.server().spec.setup_of_first.empty() ||
      std::ranges::any_of(kind.server().spec.processes, [](const auto& one) {
        return !one.bootstrap.empty() || !one.command_of_first.empty();
      });
  const bool is_mixed = !scenario.cluster.node_settings.empty();
  for (raft::NodeId node{2}; node.value <= scenario.cluster.nodes; ++node) {
    if (is_mixed || (is_first_special && node.value == 2))
      commands += commands_of_node(scenario, node);
  }
  commands.pop_back();
  std::string text = fmt::format(
      "\n## Setup\n\n{} on {}.{}\n{}", engine::without_markup(engine::system_of(scenario)),
      engine::without_markup(engine::provenance_of(scenario, false).value().kernel),
      is_mixed ? "" : " The other nodes differ only in their names and addresses.",
      engine::fenced_block(commands, kMaxBlockBytes));
  std::vector<std::string> variables;
  for (const auto& [name, value] : kind.server().spec.environment)
    variables.push_back(fmt::format("{}={}", name, values_for_reader(scenario, {1}).fill(value)));
  if (variables.empty()) return text;
  const std::string listed =
      fmt::format("{}.{}", fmt::join(variables, " "),
                  comments_on(variables, engine::text_of_file(kind.file).value_or("")));
  return text + fmt::format("\nThe servers and the test client have these variables: {}\n",
                            engine::without_markup(listed, 1000));
}

// Nobody else has a kind that squall does not ship.
std::string own_files_section(const scenario::Scenario& scenario) {
  std::set<std::string> seen;
  std::string text;
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    if (!kind->source.starts_with('/') || !seen.insert(kind->file).second) continue;
    text += fmt::format(
        "\nIt needs the kind file {} in the same folder, with the {}files that "
        "it names. The reporter should attach them.\n",
        engine::without_markup(std::filesystem::path(kind->file).filename().string()),
        kind->takes_requests() ? "driver and the other " : "");
  }
  if (scenario.tests)
    text += "\nIt needs the test commands under `tests` too. The reporter should attach them.\n";
  return text;
}

// The reader runs the commands in the folder that has the kind's files.
std::string without_local_paths(std::string text, const scenario::Scenario& scenario,
                                const std::filesystem::path& run) {
  std::vector<std::string> folders{std::filesystem::absolute(run)};
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario))
    folders.push_back(kind->folder);
  folders.push_back(std::filesystem::current_path());
  for (const auto& [word, file] : engine::files_of_tests(scenario)) {
    if (word == file.path) folders.push_back(std::filesystem::path(word).parent_path());
  }
  for (const std::string& folder : folders) {
    if (std::ranges::count(folder, '/') < 2) continue;  // such as /data, which the setup uses
    for (const std::string& written : {folder + '/', engine::without_markup(folder + '/', 1000)})
      text = squall::replaced(std::move(text), written, "./");
  }
  return text;
}

}  // namespace

node::Placeholders values_for_reader(const scenario::Scenario& scenario, raft::NodeId node) {
  const std::string name = node::node_name(node);
  return {.settings = cluster::server_settings(scenario, node, 1),
          .nodes = scenario.cluster.nodes,
          .members = scenario::first_configuration(scenario.cluster).members(),
          .state = "/data/" + name,
          .config = "/config/" + name,
          .here = ".",
          .shared = [] { return "/shared"; }};
}

bool TrackerReport::is_of_server() const {
  return scenario::kind_of(shrunk_.best().cluster.settings).speaks.is_binary();
}

void TrackerReport::write() const {
  if (!is_of_server()) return;
  evidence::write_file(file(), text());
  inquiry_.print(
      fmt::format("for the server's tracker: {}\n", engine::shell_quoted_path(file().string())));
}

void TrackerReport::add_real_time(const Rate& rate) {
  if (!is_of_server() || rate.runs == 0) return;
  in_real_time_ = rate;
  evidence::write_file(file(), text());
}

void TrackerReport::add_single_versions(std::string sentences) {
  if (!is_of_server() || sentences.empty()) return;
  of_single_versions_ = std::move(sentences);
  evidence::write_file(file(), text());
}

std::string TrackerReport::text() const {
  const scenario::Scenario& scenario = shrunk_.best();
  const checks::BrokenRule& broken = inquiry_.failure().broken.at(0);
  const checks::Rule* rule = checks::find_rule(broken.rule);
  RAFT_ASSERT(rule != nullptr);
  const std::string title = fmt::format(
      "{}: {}", engine::system_of(scenario),
      broken.detail.empty() ? fmt::format("broken guarantee: {}", rule->statement) : broken.detail);
  std::string shared =
      fmt::format("# {}\n{}\n## Steps\n\n{}\n## Expected\n\n{}\n{}{}",
                  engine::without_markup(title, 160), setup_section(scenario),
                  plain_steps(scenario), expected_by(*rule), results(), how_to_repeat());
  if (shared.contains(report::Secrets::kMask))
    shared += fmt::format("\n`{}` stands for a value that may be secret. Use one of your own.\n",
                          report::Secrets::kMask);
  return without_local_paths(shared, scenario, inquiry_.folder());
}

// Without a run of the shrunk scenario, the original one is all the evidence there is.
std::string TrackerReport::results() const {
  const Trial& run = runs_.own ? *runs_.own : inquiry_.failure();
  std::string text = "\n## Observed\n";
  if (!runs_.own) text += "\nThis is from the longer run that first showed the failure.\n";
  const checks::Result result = checks::judge(run.folder);
  const auto failed =
      std::ranges::find(result.checks, inquiry_.check(), &checks::CheckResult::name);
  if (failed == result.checks.end()) return text + engine::fenced_block(run.message);
  text += fmt::format("\n{}\n", engine::without_markup(
                                    failed->message.substr(0, failed->message.find('\n')), 1000));
  const DecisiveLines lines = decisive_lines(run.folder, *failed);
  if (!lines.events.empty()) {
    text +=
        "\nThe last faults, and with `>` the events that prove it. `c2/7` is request 7 of client "
        "2.\n" +
        engine::fenced_block(lines.events);
  }
  if (!lines.output.empty())
    text += fmt::format("\nThe log of {} at that time:\n{}", node::node_name(lines.node),
                        engine::fenced_block(lines.output, kMaxBlockBytes));
  for (const std::string& caveat : scenario::caveats_for(shrunk_.best()))
    text += fmt::format("\n{}\n", engine::without_markup(caveat, 1000));
  return text;
}

std::string TrackerReport::how_to_repeat() const {
  const Rate& rate = runs_.rate;
  std::string text = fmt::format(
      "\n## How to repeat it\n\nThe test tool squall (commit {}) runs these steps against the "
      "unmodified binary{}.",
      engine::without_markup(inquiry_.options().commit),
      rate.simulated ? ", in simulated time" : "");
  if (rate.runs > 0)
    text += fmt::format(" With other random seeds, the scenario {}.", rate_text(rate));
  text += of_single_versions_;
  if (in_real_time_)
    text += fmt::format(" In real time, it failed in {} of {} runs.", in_real_time_->failed,
                        in_real_time_->runs);
  std::string yaml = scenario::write_yaml(shrunk_.tree());
  yaml.pop_back();
  text += " Save it as `shrunk.yaml`:\n" + engine::fenced_block(yaml, 3 * kMaxBlockBytes);
  const char* flags = engine::cluster_flags(rate.simulated, false);
  std::string commands = fmt::format("squall run {}--until-fail shrunk.yaml", flags);
  if (rate.failed > 0)
    commands += fmt::format("\nsquall confirm {}--failed {}/{} --binary FIXED_BINARY shrunk.yaml",
                            flags, rate.failed, rate.runs);
  return text + own_files_section(shrunk_.best()) + engine::fenced_block(commands);
}

}  // namespace search
