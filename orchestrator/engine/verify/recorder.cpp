// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/verify/recorder.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/hosts/server/lifecycle/private_dirs.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/report/wrap.h"

namespace engine {
namespace {

void keep_among_last(std::vector<std::string>& lines, const std::string& line) {
  constexpr std::size_t kMaxLines = 6;
  std::erase(lines, line);
  if (lines.size() == kMaxLines) lines.erase(lines.begin());
  lines.push_back(line);
}

}  // namespace

void Recorder::on_operation(const evidence::Operation& event) {
  if (event.phase != evidence::Operation::Phase::invoke)
    keep_among_last(answers_, report::sentence(event));
}

void Recorder::on_node(const evidence::NodeEvent& event) {
  const std::string name = node::node_name(event.node);
  const auto* printed = std::get_if<evidence::Printed>(&event.detail);
  if (printed != nullptr && printed->facts.is_of_driver())
    keep_among_last(of_drivers_, name + ": " + printed->text);
  if (std::holds_alternative<evidence::RoleChanged>(event.detail))
    keep_among_last(of_drivers_, name + " " + report::sentence(event));
}

void Recorder::on_fault(const evidence::FaultEvent& event) {
  if (const auto* step = std::get_if<evidence::Expectation>(&event.detail); step && !step->met)
    has_wrong_answer_ = step->about == evidence::Expectation::About::safety;
  if (std::holds_alternative<evidence::NodeReady>(event.detail)) ++ready_;
  if (std::holds_alternative<evidence::StepFired>(event.detail)) has_begun_steps_ = true;
  const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail);
  if (disk == nullptr) return;
  const node::DiskEffect effect = disk->report.effect;
  if (effect == node::DiskEffect::unseen || effect == node::DiskEffect::unsynced)
    hides_writes_ = true;
  if (effect == node::DiskEffect::outside) on_write_outside(disk->report.file);
}

// Python's cache of compiled modules is the same on all nodes.
void Recorder::on_write_outside(const std::filesystem::path& file) {
  const auto is_harmless = [this](const std::filesystem::path& name) {
    return name == out_ || name == "__pycache__";
  };
  if (std::any_of(file.begin(), file.end(), is_harmless)) return;
  if (file.native().starts_with(node::kMachineRoot)) {
    linked_ = file.native().substr(node::kMachineRoot.size());
    return;
  }
  std::string folder = file.parent_path();
  for (const std::string temporary : {"/tmp", "/var/tmp"}) {
    if (file.native().starts_with(temporary + '/')) folder = temporary;
  }
  const auto holds_it = [&file](const auto& known) {
    return file.native().starts_with(known.first + '/');
  };
  if (std::ranges::none_of(shared_, holds_it)) shared_.emplace(folder, file);
}

std::string Recorder::quotes(std::size_t indent) const {
  std::string text;
  if (!answers_.empty()) text += report::indented("The last answers:", indent);
  for (const std::string& answer : answers_)
    text += report::indented(answer, indent + 2);
  if (!of_drivers_.empty()) text += report::indented("The drivers' last reports:", indent);
  for (const std::string& line : of_drivers_)
    text += report::indented(line, indent + 2);
  return text;
}

std::string Recorder::advice_on_shared_files(const scenario::NodeKind& kind) const {
  if (shared_.empty() && !linked_.empty()) {
    return fmt::format(
        "The nodes write {} on this machine. It is not private, since it lies with the kind or "
        "with a program. Give the server a path in {{state}}.",
        linked_);
  }
  if (shared_.empty()) return {};
  std::vector<std::string> folders;
  std::vector<std::string> files;
  for (const auto& [folder, file] : shared_) {
    folders.push_back(folder);
    files.push_back(file);
  }
  return fmt::format(
      "The nodes write {}. They share that with each other and with this machine, and no disk "
      "fault reaches it. Give the server a path in {{state}}, or add {}.",
      fmt::join(files, " and "), scenario::advice::private_dirs(kind, folders).text());
}

}  // namespace engine
