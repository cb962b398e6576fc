// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/project_paths.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "proxy/wire/strings.h"

namespace scenario {
namespace {

constexpr std::string_view kProjectPlaceholder = "{project}";
constexpr std::string_view kAroundPath = " :=\"'";

// Those that can name files. The keys and values of clients are data.
void collect_texts_with_paths(YamlNode& node, bool has_paths, std::vector<YamlNode*>& texts) {
  has_paths = has_paths || node.key == "kind" || node.key == "tests" || node.key == "run";
  if (has_paths && node.kind == YamlNode::Kind::scalar) texts.push_back(&node);
  for (YamlNode& child : node.children)
    collect_texts_with_paths(child, has_paths, texts);
}

bool has_git(const std::filesystem::path& folder) {
  std::error_code none;
  return std::filesystem::exists(folder / ".git", none);
}

// The top of its Git work tree, or else the folder itself.
std::string project_around(const std::filesystem::path& folder) {
  for (auto above = folder; above.has_relative_path(); above = above.parent_path()) {
    if (has_git(above)) return above;
  }
  return folder;
}

}  // namespace

void name_project_by_placeholder(YamlNode& scenario) {
  const std::string project = project_around(std::filesystem::current_path());
  if (project == "/") return;
  std::vector<YamlNode*> texts;
  collect_texts_with_paths(scenario, false, texts);
  for (YamlNode* node : texts) {
    std::string& text = node->text;
    for (auto at = text.find(project); at != std::string::npos; at = text.find(project, at + 1)) {
      const std::size_t end = at + project.size();
      const bool begins_path = at == 0 || kAroundPath.contains(text[at - 1]);
      const bool ends_name =
          end == text.size() || text[end] == '/' || kAroundPath.contains(text[end]);
      if (!begins_path || !ends_name) continue;
      text.replace(at, project.size(), kProjectPlaceholder);
      node->quoted = true;
    }
  }
}

void fill_project(YamlNode& scenario, const std::filesystem::path& file) {
  std::vector<YamlNode*> texts;
  collect_texts_with_paths(scenario, false, texts);
  std::erase_if(texts,
                [](const YamlNode* node) { return !node->text.contains(kProjectPlaceholder); });
  if (texts.empty()) return;
  std::string first = texts.front()->text;
  first.erase(0, first.find(kProjectPlaceholder) + kProjectPlaceholder.size());
  first.erase(std::min(first.find_first_of(":\"'"), first.size()));
  const auto has_first = [&first](const std::string& folder) {
    std::error_code none;
    return std::filesystem::exists(folder + first, none) ||
           std::filesystem::exists(folder + first.substr(0, first.find(' ')), none);
  };
  const std::string around =
      project_around(std::filesystem::absolute(file).lexically_normal().parent_path());
  const bool is_in_work_tree = has_git(around);
  const bool is_beside = !first.empty() && has_first(around);
  const std::string project =
      is_in_work_tree || is_beside ? around : project_around(std::filesystem::current_path());
  for (YamlNode* node : texts)
    node->text = squall::replaced(node->text, kProjectPlaceholder, project);
}

}  // namespace scenario
