// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/grammar.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/protocol/machine_faults.h"
#include "orchestrator/scenario/guesses.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/test_keys.h"
#include "orchestrator/scenario/writer.h"

namespace search {
namespace {

void require_keys_among(const Tree& map, std::string_view name,
                        const std::vector<std::string_view>& keys) {
  if (!is_map(map))
    throw GrammarError(
        map.at, fmt::format("{} must be a map with keys such as {}", name, fmt::join(keys, ", ")));
  for (const Tree& child : map.children) {
    if (std::find(keys.begin(), keys.end(), child.key) != keys.end()) continue;
    throw GrammarError(child.key_at, fmt::format("unknown key '{}' in {}{}", child.key, name,
                                                 scenario::hint_on_key(name, child.key, keys)));
  }
}

Tree optional_part(const Tree& map, std::string_view key) {
  const Tree* part = map.find(key);
  return part ? *part : Tree{};
}

Tree optional_map(const Tree& map, std::string_view key) {
  const Tree* part = map.find(key);
  if (part && !is_map(*part))
    throw GrammarError(part->at,
                       fmt::format("{0} must be a map, as in `{0}: {{NAME: VALUE}}`", key));
  return part ? *part : Tree{.kind = Tree::Kind::map};
}

Tree with_base(const Tree& root) {
  const Tree* extends = root.find("extends");
  if (!extends) return root;
  const std::string_view text = built_in_grammar_text(extends->text);
  if (text.empty()) {
    throw GrammarError(
        extends->at,
        "expected 'extends: default', or gentle, brutal, programs, services, blackbox or servers");
  }
  Tree base = with_base(scenario::parse_yaml(text, extends->text).root);
  walk(base, [](Tree& tree) { tree.at = tree.key_at = {}; });  // they are not the user's lines
  // A focus uses its motifs equally often, which would defeat the weights in the user's file.
  if (root.find("motifs")) drop(base, "focus");
  lay_over(base, root);
  return base;
}

void find_files_beside(Tree& tree, const std::filesystem::path& folder, bool is_kind = false) {
  is_kind = is_kind || tree.key == "kind";
  for (Tree& child : tree.children)
    find_files_beside(child, folder, is_kind);
  if (tree.key == "commands") {
    for (Tree& test : tree.children) {
      if (!test.text.empty()) test.text = scenario::test_with_paths_beside(test.text, folder);
    }
  }
  if (!is_kind || tree.text.empty()) return;
  const auto beside = scenario::find_kind(tree.text, folder);
  if (const auto* kind = std::get_if<scenario::NodeKind>(&beside)) tree.text = kind->source;
}

Motif read_motif(const Tree& tree) {
  require_keys_among(tree, "a motif", {"weight", "let", "steps", "only_for"});
  if (!tree.find("steps")) {
    throw GrammarError(tree.key_at, fmt::format("the motif '{}' needs 'steps'", tree.key));
  }
  Motif motif{tree.key, 1, optional_map(tree, "let"), optional_part(tree, "steps")};
  if (const Tree* weight = tree.find("weight")) {
    motif.weight = number_from(weight->text).value_or(UINT64_MAX);
    if (motif.weight > 1000) throw GrammarError(weight->at, "expected a weight from 0 to 1000");
  }
  if (const Tree* condition = tree.find("only_for")) {
    std::vector<std::string_view> words(workloads::names_with_registers());
    words.insert(words.end(), {"data_files", "processes", "members", "clerks", "clock_jump",
                               "clock_rate", "actions", "through_proxy", "learners", "new_address",
                               "swapped_addresses", "dns"});
    if (std::ranges::count(words, condition->text) == 0)
      throw GrammarError(condition->at, fmt::format("expected one of {}", fmt::join(words, ", ")));
    motif.only_for = condition->text;
  }
  return motif;
}

void add_fault_words(const Tree& tree, std::set<std::string>& words, bool is_name) {
  is_name = (is_name || tree.key == "fault") && tree.key != "weight";
  if (is_name && !tree.text.empty() && !tree.text.starts_with('$')) words.insert(tree.text);
  if (changes_members(tree.key)) words.insert("membership");
  if (tree.key == "elect") words.emplace(node::FreezeTimers::kName);
  if (tree.key == "transfer") words.insert("transfer");
  if (tree.key == "run") words.insert("maintenance");
  for (const Tree& child : tree.children)
    add_fault_words(child, words, is_name);
}

std::vector<std::string> faults_of(const Grammar& grammar) {
  std::set<std::string> words;
  for (const Tree* part : {&grammar.let, &grammar.rules})
    collect_faults(*part, words);
  for (const Motif& motif : grammar.motifs) {
    collect_faults(motif.let, words);
    collect_faults(motif.steps, words);
  }
  return {words.begin(), words.end()};
}

}  // namespace

bool changes_members(const std::string& key) {
  return key == "add" || key == "remove" || key == "promote" || key == "demote";
}

void collect_faults(const Tree& tree, std::set<std::string>& words) {
  add_fault_words(tree, words, false);
}

std::string GrammarError::text(const std::string& file) const {
  if (at_.line == 0) return fmt::format("{}: {}", file, what());
  return scenario::Error{file, at_, what()}.text();
}

Grammar read_grammar(const scenario::Document& document, const std::filesystem::path& folder) {
  if (!document.errors.empty()) {
    throw GrammarError(document.errors.front().at, document.errors.front().message);
  }
  if (text_at(document.root, "grammar").empty()) {
    throw GrammarError(
        {1, 1},
        "a grammar begins with 'grammar: NAME'. 'squall run --until-fail' repeats a scenario");
  }
  require_keys_among(
      document.root, "the grammar",
      {"grammar", "description", "extends", "most_down", "let", "rules", "scenario", "motif_count",
       "swarm", "first", "between", "last", "motifs", "workloads", "focus", "upgrade"});
  Tree own = document.root;
  if (!folder.empty()) find_files_beside(own, folder);
  const Tree root = with_base(own);
  Grammar grammar;
  grammar.name = text_at(root, "grammar");
  grammar.text = scenario::write_inline(root);
  if (const Tree* down = root.find("most_down")) {
    if (down->text != "minority" && down->text != "all") {
      throw GrammarError(down->at, "expected minority or all");
    }
    grammar.majority_may_be_down = down->text == "all";
  }
  grammar.let = optional_map(root, "let");
  grammar.rules = optional_map(root, "rules");
  grammar.settings = optional_map(root, "scenario");
  if (own.find("extends")) grammar.own = own;
  grammar.workloads = optional_map(root, "workloads");
  require_keys_among(grammar.workloads, "workloads", workloads::names());
  for (const Tree& workload : grammar.workloads.children)
    optional_map(grammar.workloads, workload.key);
  grammar.count = root.find("motif_count") ? *root.find("motif_count") : scalar("3..6");
  grammar.swarm = optional_part(root, "swarm");
  grammar.focus = optional_part(root, "focus");
  grammar.upgrade = optional_map(root, "upgrade");
  require_keys_among(grammar.upgrade, "upgrade", {"before", "node", "after"});
  grammar.first = optional_part(root, "first");
  grammar.between = optional_part(root, "between");
  grammar.last = optional_part(root, "last");
  const Tree motifs = optional_map(root, "motifs");
  for (const Tree& tree : motifs.children) {
    if (Motif motif = read_motif(tree); motif.weight > 0)
      grammar.motifs.push_back(std::move(motif));
  }
  if (grammar.motifs.empty())
    throw GrammarError(motifs.at, "a grammar needs a motif with a weight above 0");
  grammar.faults = faults_of(grammar);
  return grammar;
}

const Grammar& built_in_grammar(std::string_view name) {
  static std::map<std::string, Grammar, std::less<>> read;
  if (const auto found = read.find(name); found != read.end()) return found->second;
  const auto document = scenario::parse_yaml(built_in_grammar_text(name), std::string(name));
  Grammar& grammar = read.emplace(name, read_grammar(document)).first->second;
  grammar.is_built_in = true;
  grammar.own = {};  // it may extend another, but the user has fixed nothing
  return grammar;
}

}  // namespace search
