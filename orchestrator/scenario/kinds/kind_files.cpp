// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <fstream>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/packages.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/kinds/thresholds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/start_date.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/values.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/wire/strings.h"

namespace scenario {
namespace {

constexpr std::size_t kLongestKindText = 4096;
constexpr std::uintmax_t kLargestCachedKind = 65536;
constexpr std::size_t kMaxCachedKinds = 64;

bool is_present(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

Value some_of(NodeKind::Words& field, const std::vector<std::string_view>& words) {
  return list<std::string>(field, "words", [words](std::string& one) { return word(one, words); });
}

std::string advice_to_install(const NodeKind& kind) {
  return kind.packages.empty() ? "" : fmt::format(": install {}", fmt::join(kind.packages, " "));
}

// The package may be installed already, in a version that the kind's library does not build with.
std::string advice_to_build(const NodeKind& kind) {
  if (kind.packages.empty()) return ", which does not exist";
  const std::string advice = advice_to_install(kind) + " and build again";
  if (kind.description.empty()) return advice;
  return fmt::format("{}. If it is installed, check its version: the kind is for {}", advice,
                     kind.description);
}

// Every kind takes the key, so that the error can say who may use it.
void names_field(Form& f, NodeKind& k) {
  unsigned names_from = 1;
  f.optional("names_from", number(names_from, 0, 1));
  auto* program = std::get_if<ProgramKind>(&k.type);
  auto* server = std::get_if<ServerKind>(&k.type);
  if (program != nullptr) program->names_from = names_from;
  if (server != nullptr) server->spec.layout.first_number = names_from;
  f.check(names_from == 1 || program != nullptr || server != nullptr, {"names_from"},
          "only the nodes of a program or a server can have other names");
}

// Scenarios are stretched by whole factors, and more time never fails a server.
Value time_scale_value(unsigned& field) {
  const auto stated = std::make_shared<double>(field);
  const Value plain = decimal(*stated, 0.01, kMaxTimeScale);
  return followed_by(plain, [&field, stated](const YamlNode&, Reading&) {
    field = static_cast<unsigned>(std::ceil(*stated));
  });
}

void start_fields(Form& f, NodeKind& k) {
  std::vector<std::string_view> names(node::kWaysIn.size());
  std::ranges::transform(node::kWaysIn, names.begin(), &node::WayIn::name);
  std::string speaks;
  f.required("speaks", word(speaks, names));
  if (const node::WayIn* way = node::find_way_in(speaks)) k.speaks = *way;
  k.type = type_for(k.speaks);
  std::string library;
  f.optional("library", text(library, kLongestKindText));
  f.optional("command", command_value(k.command));
  const bool is_library = k.speaks.is_library();
  const bool has_command = f.has("command") || (k.speaks.is_binary() && f.has("processes"));
  f.check(speaks.empty() || (f.has("library") == is_library && has_command != is_library),
          {"speaks", "library", "command", "processes"},
          fmt::format("speaks: {} needs {}", speaks,
                      is_library ? "'library' and no 'command'" : "'command' and no 'library'"));
  names_field(f, k);
  f.optional("package", one_or_more_texts(k.packages));
  if (auto* loaded = std::get_if<LibraryKind>(&k.type)) {
    loaded->path = library;
  } else if (auto* program = std::get_if<ProgramKind>(&k.type)) {
    f.optional("texts", flag(k.speaks.has_texts));
    program_fields(f, *program);
    environment_fields(f, program->process);
  } else if (auto* server = std::get_if<ServerKind>(&k.type)) {
    server_fields(f, k);
    environment_fields(f, server->process);
  }
  caveat_fields(f, k);
}

bool describes(const NodeKind& kind, std::string_view request) {
  return std::ranges::count(kind.server().client_requests, request) > 0;
}

void evidence_fields(Form& f, NodeKind& k) {
  if (k.speaks.is_polled) {
    if (describes(k, "status")) k.evidence = {"leader"};
    f.optional("evidence", some_of(k.evidence, {"leader", "terms", "replicas"}));
    node::ServerSpec& server = k.as_server().spec;
    server.tells_leader = std::ranges::count(k.evidence, "leader") > 0;
    server.tells_terms = std::ranges::count(k.evidence, "terms") > 0;
    f.check(server.tells_leader || !server.tells_terms, {"evidence"}, "'terms' needs 'leader'");
    // A `client` that changes members has an error of its own if it lacks `status`.
    const bool needs_leader = !k.serves.empty() && k.serves != NodeKind::Words{"few_voters"} &&
                              !std::ranges::contains(k.server().client_requests, "add_member");
    f.check(server.tells_leader || !needs_leader, {"serves"},
            "changes of members and transfers go to the leader: add 'evidence: [leader]'");
    return;
  }
  if (k.has_store()) k.evidence = {"roles", "applied"};
  std::vector<std::string_view> words{"roles", "applied", "commits", "causes"};
  if (k.speaks.is_program()) words.emplace_back("sizes");
  f.optional("evidence", some_of(k.evidence, words));
  const auto has = [&](const char* one) { return std::ranges::count(k.evidence, one) > 0; };
  // The header demands the reports, and the host sees terms and votes in the writes.
  if (k.has_store() && !has("roles")) k.evidence.insert(k.evidence.begin(), "roles");
  f.check(!k.has_store() || has("applied"), {"evidence"}, "a log kind always offers 'applied'");
  f.check(k.has_store() || !has("commits"), {"evidence"}, "only a log kind can offer 'commits'");
  f.check(has("roles") || !has("commits"), {"evidence"}, "'commits' needs 'roles'");
  f.check(has("roles") || !has("applied"), {"evidence"}, "'applied' needs 'roles'");
  f.check(has("commits") || !has("causes"), {"evidence"}, "'causes' needs 'commits'");
}

// The parser reports a list that it cannot finish at its first line, and the mistake may be in one
// of the indented lines after that.
void add_advice_on_placeholders(Error& error) {
  std::ifstream file(error.file);
  std::string line;
  for (int number = 1; std::getline(file, line); ++number) {
    if (number < error.at.line) continue;
    if (number > error.at.line && !line.starts_with(' ')) return;
    const std::string advice = advice_on_placeholders(line);
    error.message += advice;
    if (!advice.empty()) return;
  }
}

// YAML reads a placeholder without quotes, such as {port}, as a map whose key has no value.
bool has_bare_placeholder_at(Position at, const YamlNode& node) {
  const bool is_placeholder = node.kind == YamlNode::Kind::map && node.children.size() == 1 &&
                              node.children.front().kind == YamlNode::Kind::nothing;
  if (is_placeholder && node.at == at) return true;
  return std::ranges::any_of(
      node.children, [at](const YamlNode& child) { return has_bare_placeholder_at(at, child); });
}

std::variant<NodeKind, Errors> read_kind(Document document, const std::string& source,
                                         const std::filesystem::path& path) {
  Reading reading{.file = path.string(), .errors = std::move(document.errors)};
  NodeKind kind{.source = source, .file = path.string(), .folder = path.parent_path().string()};
  if (document.complete) {
    map("the kind", [&](Form& f) { kind_fields(f, kind); }).read(document.root, reading);
  }
  // `speaks` decides which keys and words exist, so a wrong one makes right ones look wrong.
  if (const YamlNode* speaks = document.root.find("speaks");
      speaks != nullptr && kind.speaks.name.empty()) {
    const auto is_elsewhere = [&](const Error& error) { return error.at != speaks->at; };
    if (!std::ranges::all_of(reading.errors, is_elsewhere))
      std::erase_if(reading.errors, is_elsewhere);
  }
  reading.errors.resize(std::min(reading.errors.size(), kMaxErrors));
  for (Error& error : reading.errors) {
    // The position 1:1 also stands for a file that cannot be read, such as a pipe.
    const bool is_of_syntax = !document.complete && error.at != Position{1, 1};
    if (is_of_syntax || has_bare_placeholder_at(error.at, document.root))
      add_advice_on_placeholders(error);
  }
  if (!reading.errors.empty()) return std::move(reading.errors);
  expand_tildes(kind);
  if (auto* library = std::get_if<LibraryKind>(&kind.type);
      library != nullptr && !library->path.empty() && library->path != "builtin")
    library->path = path.parent_path() / library->path;
  return kind;
}

// What follows the colon after a kind, as far as it changes the keys of the file.
struct AfterColon {
  std::string argument{};
  NodeKind::Words assignments{};
};

// A mistake in an option shows at once, and not only when somebody chooses it.
std::variant<NodeKind, Errors> read_with_options(const Document& document, const NodeKind& plain,
                                                 const std::filesystem::path& path,
                                                 const NodeKind::Words& chosen) {
  const auto read_with = [&](const NodeKind::Words& assignments) {
    return read_kind({with_options(document.root, assignments), true}, plain.source, path);
  };
  std::vector<ServerKind> each_chosen;
  YamlNode base = document.root;
  std::erase_if(base.children, [](const YamlNode& entry) { return entry.key == "options"; });
  for (const YamlNode& keys : document.root.find("options")->children) {
    const std::string& option = keys.key;
    YamlNode varied = base;
    replace_keys(varied, keys);
    auto found = is_chosen(option, chosen)
                     ? read_with({option})
                     : read_kind({std::move(varied), true}, plain.source, path);
    auto* errors = std::get_if<Errors>(&found);
    if (errors == nullptr) {
      if (is_chosen(option, chosen)) each_chosen.push_back(std::get<NodeKind>(found).server());
      continue;
    }
    for (Error& error : *errors)
      error.message += fmt::format(" (with the option {})", shown(option));
    return found;
  }
  auto found = read_with(chosen);
  if (auto* kind = std::get_if<NodeKind>(&found); kind != nullptr && each_chosen.size() > 1) {
    if (const auto combined = combine_promises(kind->as_server(), plain.server(), each_chosen);
        !combined)
      return Errors{{{}, {}, combined.error()}};
  }
  return found;
}

std::variant<NodeKind, Errors> read_and_build(const std::string& source,
                                              const std::filesystem::path& path,
                                              const AfterColon& changes) {
  Document document = parse_yaml_file(path.string());
  auto found = read_kind(document, source, path);
  const auto* kind = std::get_if<NodeKind>(&found);
  if (kind == nullptr) return found;
  if (!kind->server().options.empty())
    return read_with_options(document, *kind, path, changes.assignments);
  const squall::Result<std::string> keys = built_keys(*kind, changes.argument);
  if (!keys) return Errors{{{}, {}, keys.error()}};
  if (keys->empty()) return found;
  Document built = parse_yaml(*keys, "the output of its build");
  if (!built.errors.empty()) return std::move(built.errors);
  replace_keys(document.root, built.root);
  return read_kind(std::move(document), source, path);
}

// Checking a grammar reads its kind thousands of times. Only a server's kind is cached, because
// that of a program depends on what its build prints.
std::variant<NodeKind, Errors> read_cached(const std::string& source,
                                           const std::filesystem::path& path,
                                           const AfterColon& changes) {
  std::error_code ignored;
  // The size of a pipe is the largest number, so it is not read twice.
  if (std::filesystem::file_size(path, ignored) > kLargestCachedKind)
    return read_and_build(source, path, changes);
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  NodeKind::Words key{source, path.string(), text.str(), with_home("~/")};
  key.insert(key.end(), changes.assignments.begin(), changes.assignments.end());
  thread_local std::map<NodeKind::Words, NodeKind> cache;
  if (const auto known = cache.find(key); known != cache.end()) return known->second;
  auto found = read_and_build(source, path, changes);
  if (cache.size() >= kMaxCachedKinds) cache.clear();
  if (const auto* kind = std::get_if<NodeKind>(&found); kind != nullptr && kind->speaks.is_binary())
    cache.emplace(std::move(key), *kind);
  return found;
}

bool is_name_of_kind(const std::string& source) {
  return source.find_first_of("/.") == source.npos;
}

std::filesystem::path path_of_kind(const std::string& source, const std::filesystem::path& beside) {
  if (is_name_of_kind(source)) return shipped_folder() / (source + ".yaml");
  return is_present(beside / source) ? beside / source : std::filesystem::path(source);
}

std::variant<NodeKind, Errors> find_kind_file(const std::string& source,
                                              const std::filesystem::path& beside,
                                              const AfterColon& changes = {}) {
  if (source == default_kind().name) return default_kind();
  const bool is_name = is_name_of_kind(source);
  std::filesystem::path path = path_of_kind(source, beside);
  if (const std::string plain = with_plain_spaces(source); !is_present(path) && plain != source)
    return find_kind_file(plain, beside, changes);
  if (is_present(path)) {
    path = std::filesystem::absolute(path).lexically_normal();
    proxy::diagnostics::info(fmt::format("reads the kind {:?}", path.string()));
    return read_cached(is_name ? source : path.string(), path, changes);
  }
  const std::vector<std::string> names = shipped_kinds();
  std::string hint = did_you_mean(source, {names.begin(), names.end()});
  if (hint.empty()) hint = fmt::format("; use a YAML file or one of {}", fmt::join(names, ", "));
  const bool has_controls = std::ranges::any_of(source, [](unsigned char c) { return c < ' '; });
  const std::string name = has_controls ? fmt::format("{:?}", source) : "'" + source + "'";
  return Errors{{{}, {}, fmt::format("there is no kind {}{}", name, hint)}};
}

// The path after the colon in `lab:PATH`, made absolute: seen from `beside`, or else from the
// working directory.
std::string absolute_argument(const std::string& text, const std::filesystem::path& beside) {
  if (const std::string plain = with_plain_spaces(text);
      plain != text && !is_present(beside / text) && !is_present(text))
    return absolute_argument(plain, beside);
  if (const std::string expanded = with_home(text); expanded != text) return expanded;
  const auto path = is_present(beside / text) ? beside / text : std::filesystem::path(text);
  return std::filesystem::absolute(path).lexically_normal();
}

std::variant<NodeKind, Errors> find_varied_kind(const std::string& source, std::size_t colon,
                                                const std::filesystem::path& beside) {
  auto found = find_kind_file(source.substr(0, colon), beside,
                              {.assignments = assignments_in(source.substr(colon + 1))});
  auto* kind = std::get_if<NodeKind>(&found);
  if (kind == nullptr) return found;
  if (!kind->program().argument.empty()) {
    if (colon + 1 == source.size()) return found;
    const std::string argument = absolute_argument(source.substr(colon + 1), beside);
    found = find_kind_file(source.substr(0, colon), beside, {.argument = argument});
    if (auto* built = std::get_if<NodeKind>(&found)) {
      built->source += ':' + argument;
      if (auto* program = std::get_if<ProgramKind>(&built->type)) program->argument.clear();
    }
    return found;
  }
  if (!kind->can_be_varied())
    return Errors{{{}, {}, fmt::format("the kind {} takes nothing after a colon", kind->name)}};
  const auto changes =
      vary_server(*kind, source.substr(colon + 1), std::filesystem::absolute(beside / "."));
  if (!changes) return Errors{{{}, {}, fmt::format("'{}': {}", source, changes.error())}};
  kind->source += ':' + *changes;
  return found;
}

// The colon that ends the kind's name or file. The path of a file may have colons itself.
std::size_t colon_after_kind(const std::string& source, const std::filesystem::path& beside) {
  const auto is_file = [&](const std::string& path) {
    std::error_code ignored;
    return std::filesystem::is_regular_file(beside / path, ignored) ||
           std::filesystem::is_regular_file(path, ignored);
  };
  if (is_file(source) || is_file(with_plain_spaces(source))) return std::string::npos;
  for (auto at = source.find(':'); at != std::string::npos; at = source.find(':', at + 1)) {
    if (is_file(source.substr(0, at)) || is_file(with_plain_spaces(source.substr(0, at))))
      return at;
  }
  return source.find(':');
}

// The first one that a process of the kind needs; empty if all are there.
std::string missing_program(const NodeKind& kind) {
  if (!kind.speaks.is_installed) return {};
  const auto is_missing = [&kind](const std::string& name) {
    const bool is_in_state = !name.starts_with('/') && name.find('/') != std::string::npos;
    const bool setup_may_create_it = is_in_state && !kind.server().spec.setup.empty();
    return !setup_may_create_it && !is_program(name);
  };
  if (is_missing(kind.command.front())) return kind.command.front();
  for (const node::ServerProcess& process : kind.server().spec.processes) {
    if (!process.command.empty() && is_missing(process.command.front()))
      return process.command.front();
  }
  return {};
}

void fixed_settings_field(Form& f, NodeKind& k) {
  FixedSettings& fixed = k.as_server().fixed;
  f.optional(
      "fixed", map("fixed", [&fixed](Form& inside) {
        inside.optional("snapshot_threshold", nonzero_number(fixed.snapshot_threshold, 1,
                                                             FixedSettings::kMaxSnapshotThreshold));
        inside.optional("pre_vote", flag(fixed.pre_vote));
        inside.optional("election_tick",
                        without_default(duration(fixed.election_tick, std::chrono::milliseconds(1),
                                                 std::chrono::minutes(1))));
        inside.optional("nodes", nonzero_number(fixed.nodes, 1, kMaxNodes));
        // A value begins with the name of its write.
        inside.optional("max_value_size",
                        nonzero_number(fixed.max_value_size, 32, node::kMaxValueOfServer));
      }));
  for (const auto& [key, is_fixed] : {std::pair("snapshot_threshold", fixed.snapshot_threshold > 0),
                                      {"pre_vote", fixed.pre_vote}}) {
    f.check(!is_fixed || !can::lists(k.settings, key), {"fixed"},
            fmt::format("'{}' is fixed, so 'settings' cannot list it", key));
  }
}

}  // namespace

Value followed_by(Value value, ReadNode next) {
  value.read = [read = value.read, next = std::move(next)](const YamlNode& node, Reading& reading) {
    read(node, reading);
    next(node, reading);
  };
  return value;
}

Value without_default(Value value) {
  value.write = [] { return std::nullopt; };
  return value;
}

Value entries_value(const std::string& expected, const ReadNode& read_entry,
                    const std::vector<std::string_view>& keys) {
  const auto read = [=](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::map) return reading.refuse(node, expected);
    for (const YamlNode& entry : node.children) {
      if (keys.empty() || std::ranges::count(keys, entry.key) > 0) {
        read_entry(entry, reading);
        continue;
      }
      std::string hint = did_you_mean(entry.key, keys);
      if (hint.empty()) hint = fmt::format("; use {}", fmt::join(keys, ", "));
      reading.fail(entry.key_at, fmt::format("unknown key '{}'{}", shown(entry.key), hint));
    }
  };
  return {expected, read};
}

Value one_or_more_texts(NodeKind::Words& field) {
  Value value = command_value(field);
  value.expected = "a text, or a list of texts";
  value.read = [&field, read_list = value.read](const YamlNode& node, Reading& reading) {
    if (node.kind == YamlNode::Kind::sequence) return read_list(node, reading);
    text(field.emplace_back(), kLongestKindText).read(node, reading);
    std::erase(field, "");
  };
  return value;
}

void kind_fields(Form& f, NodeKind& k) {
  f.required("name", text(k.name, 100));
  f.optional("description", text(k.description, kLongestKindText));
  start_fields(f, k);
  k.messages = k.name;
  f.optional("messages", text(k.messages, 100));
  const std::vector<std::string> keys = kind_settings();
  std::vector<std::string_view> settings(keys.begin(), keys.end());
  settings.emplace_back("all");
  f.optional("settings", some_of(k.settings, settings));
  if (k.speaks.is_binary()) fixed_settings_field(f, k);
  // Nobody who writes a first, minimal kind has squall's own Raft settings in mind.
  if (!k.takes_requests() || k.server().spec.has_client) k.ignores = {"all"};
  f.optional("ignores", some_of(k.ignores, settings));
  k.operations = {"read", "put", "cas"};
  if (k.speaks.has_texts) k.operations.emplace_back("append");
  NodeKind::Words possible = k.operations;
  if (k.speaks.has_driver) possible.insert(possible.end(), {"append", "delete"});
  if (k.server().spec.has_client && !describes(k, "cas")) k.operations = {"read", "put"};
  if (describes(k, "delete")) k.operations.emplace_back("delete");
  if (k.server().spec.has_client) possible = k.operations;
  f.optional("operations", some_of(k.operations, {possible.begin(), possible.end()}));
  const bool is_broker = k.server().workloads == NodeKind::Words{"queue"};
  for (const std::string_view needed : {"read", "put"}) {
    if (is_broker && needed == "read") continue;
    f.check(std::count(k.operations.begin(), k.operations.end(), needed) > 0, {"operations"},
            fmt::format("every kind needs '{}': a run ends with it", needed));
  }
  if (!k.takes_requests()) k.operations.clear();
  k.sessions = k.has_store();
  f.optional("sessions", flag(k.speaks.is_binary() ? k.as_server().spec.deduplicates : k.sessions));
  f.check(
      !k.server().spec.deduplicates || !k.server().spec.has_client || k.server().writes_have_ids,
      {"sessions"}, "'sessions' needs the placeholder {id} in each request that writes");
  f.optional("persists", flag(k.persists));
  // Its own logs and the like need no fsync.
  if (!k.persists && k.speaks.is_binary()) k.as_server().promises.survives_power_loss = false;
  f.optional("time_scale", maybe<unsigned>(k.time_scale, time_scale_value));
  f.optional("start_date", start_date_value(k.start_date));
  std::vector<std::string_view> servable{"message_types", "log_indexes", "terms",
                                         "elect",         "duplicates",  "slowly"};
  if (k.speaks.sends_packets) servable.clear();
  if (k.speaks.takes_controls) servable.insert(servable.end(), {"members", "transfer"});
  if (k.speaks.sends_packets) servable.insert(servable.end(), {"learners", "few_voters"});
  if (describes(k, "add_member")) k.serves = {"members"};
  f.optional("serves", some_of(k.serves, servable));
  evidence_fields(f, k);
  if (k.speaks.is_binary()) settle_layout(f, k);
}

std::string source_with(const std::string& source, const std::string& word) {
  return source + (colon_after_kind(source, {}) == std::string::npos ? ':' : ' ') + word;
}

std::vector<std::string> kind_settings() {
  ClusterSpec any;
  Listing listing;
  cluster_value(any).list(listing);
  const std::set<std::string_view> of_every_kind{"nodes", "profile", "kind", "node_settings"};
  std::vector<std::string> keys;
  for (const Word& one : listing.words) {
    if (one.map == "cluster" && !of_every_kind.contains(one.key)) keys.push_back(one.key);
  }
  return keys;
}

const NodeKind& default_kind() {
  static constexpr unsigned char kFile[] = {
#embed "../../../node/adapters/squall/squall-node.yaml"
  };
  static const NodeKind kind = std::get<NodeKind>(
      read_kind(parse_yaml(std::string(squall::embedded_text(kFile)), ""), "squall-node", {}));
  return kind;
}

std::filesystem::path shipped_folder() {
  static const std::filesystem::path kFolder =
      std::filesystem::read_symlink("/proc/self/exe").parent_path().parent_path() /
      "lib/squall/kinds";
  return kFolder;
}

// The script `squall` unpacks servers beside the build's programs, so that no service starts.
std::vector<std::filesystem::path> extra_program_folders() {
  const std::filesystem::path own = (shipped_folder() / "../../../programs/usr").lexically_normal();
  return {own / "bin", own / "sbin", "/usr/sbin"};
}

std::vector<std::string> shipped_kinds() {
  std::set<std::string> names{default_kind().name};
  std::error_code ignored;
  for (const auto& file : std::filesystem::directory_iterator(shipped_folder(), ignored)) {
    if (file.path().extension() == ".yaml") names.insert(file.path().stem());
  }
  return {names.begin(), names.end()};
}

std::filesystem::path file_of_kind(const std::string& source, const std::filesystem::path& beside) {
  const std::string expanded = with_home(source);
  const std::string name = expanded.substr(0, colon_after_kind(expanded, beside));
  const std::filesystem::path path = path_of_kind(name, beside);
  return is_present(path) ? path : path_of_kind(with_plain_spaces(name), beside);
}

std::variant<NodeKind, Errors> find_kind(const std::string& source,
                                         const std::filesystem::path& beside) {
  const std::string expanded = with_home(source);
  const std::size_t colon = colon_after_kind(expanded, beside);
  auto found = colon == std::string::npos ? find_kind_file(expanded, beside)
                                          : find_varied_kind(expanded, colon, beside);
  if (auto* kind = std::get_if<NodeKind>(&found)) fill_thresholds(*kind);
  return found;
}

bool runs_in_simulator(const NodeKind& kind) {
  return !kind.library().path.empty() || kind.has_own_processes() || kind == default_kind();
}

bool is_scheduled(const NodeKind& kind) {
  return kind.has_own_processes() && !kind.program().lockstep;
}

bool is_program(const std::string& name) {
  if (name.find('{') != std::string::npos) return true;  // the host fills in placeholders
  if (name.find('/') != std::string::npos) return is_present(name);
  const char* path = std::getenv("PATH");
  std::vector<std::filesystem::path> folders = extra_program_folders();
  std::istringstream listed(path != nullptr ? path : "");
  for (std::string folder; std::getline(listed, folder, ':');)
    folders.emplace_back(folder);
  return std::ranges::any_of(folders, [&](const auto& one) { return is_present(one / name); });
}

std::string why_unavailable(const NodeKind& kind, bool simulated) {
  if (!kind.program().argument.empty())
    return fmt::format("the kind {0} needs {1}: --kind {0}:PATH", kind.name,
                       kind.program().argument);
  if (simulated && !runs_in_simulator(kind)) {
    return fmt::format("the kind {} has sockets of its own to the proxy, which the simulator lacks",
                       kind.name);
  }
  if (const std::string program = missing_program(kind); !program.empty()) {
    return fmt::format("the kind {} needs the program {}, which is not there{}{}", kind.name,
                       program, advice_to_install(kind), advice_on_relative_paths(kind));
  }
  if (kind.library().path.empty() || kind.library().path == "builtin" ||
      is_present(kind.library().path))
    return {};
  return fmt::format("the kind {} needs {}{}", kind.name, kind.library().path,
                     advice_to_build(kind));
}

Value kind_value(OptionalKind& field) {
  Value value{.expected = "the name or the file of a kind"};
  value.read = [&field, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar) return reading.refuse(node, expected);
    auto found = find_kind(node.text, std::filesystem::path(reading.file).parent_path());
    if (const NodeKind* kind = std::get_if<NodeKind>(&found)) {
      field.reset();
      if (*kind != default_kind()) field = *kind;
      return;
    }
    for (const Error& error : std::get<Errors>(found))
      reading.errors.push_back(error.file.empty() ? Error{reading.file, node.at, error.message}
                                                  : error);
  };
  value.write = [&field] {
    return YamlNode{.kind = YamlNode::Kind::scalar,
                    .text = field ? field->source : "squall-node",
                    .quoted = true};
  };
  value.sample = [](Sampler& sampler) {
    const std::string schema =
        fmt::format(R"({{"anyOf": [{{"enum": ["{}"]}}, {{"type": "string"}}]}})",
                    fmt::join(shipped_kinds(), R"(", ")"));
    return sampler.edited(schema, [](Sampler& s) { return s.word({"squall-node"}); });
  };
  return value;
}

}  // namespace scenario
