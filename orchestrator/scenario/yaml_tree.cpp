// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/yaml_tree.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <sstream>

#include <fmt/format.h>
#include <sys/stat.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "orchestrator/scenario/encodings.h"
#include "orchestrator/scenario/text_check.h"
#include "proxy/wire/utf8.h"

namespace scenario {
namespace {

// Ends the parser after an error that would cause misleading further errors.
struct Stop {};

// Builds the tree from the parser's events. yaml-cpp's own tree silently keeps duplicate keys,
// shares aliased nodes, even in cycles, and lacks some positions.
class Builder : public YAML::EventHandler {
 public:
  Builder(const SourceText& source, std::string_view file, Document& document)
      : source_(source), file_(file), document_(document) {}

  void OnDocumentStart(const YAML::Mark& mark) override {
    if (++documents_ == 1) return;
    const bool marked = source_.rest(offset(mark)).starts_with("---");
    fail(mark, marked
                   ? "a second document: a file holds one scenario"
                   : "this line does not continue the map or list above it: check the indentation");
    throw Stop{};
  }
  void OnDocumentEnd() override {}

  void OnNull(const YAML::Mark& mark, YAML::anchor_t) override {
    add(mark, YamlNode{.at = at(mark)});
  }

  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
    fail(mark, "aliases ('*') are not supported: write the value out");
    add(mark, YamlNode{.at = at(mark)});
  }

  void OnAnchor(const YAML::Mark& mark, const std::string& name) override {
    fail(mark, fmt::format("anchors ('&{}') are not supported", name));
  }

  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t,
                const std::string& value) override {
    const std::string_view rest = source_.rest(offset(mark));
    const char first = rest.empty() ? '\0' : rest.front();
    // yaml-cpp reports the tag "!" for quoted texts and blocks, as if the file contained one.
    const bool quoted = tag == "!" && first != '!';
    if (!quoted) reject_tag(mark, tag);
    if (quoted && (first == '"' || first == '\'') && !closes_on_its_line(rest)) {
      fail(mark, "the closing quote is missing on this line");
      throw Stop{};
    }
    add(mark,
        YamlNode{.kind = YamlNode::Kind::scalar, .at = at(mark), .text = value, .quoted = quoted});
  }

  void OnSequenceStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t,
                       YAML::EmitterStyle::value style) override {
    open(mark, tag, style, YamlNode::Kind::sequence);
  }
  void OnSequenceEnd() override { close(); }

  void OnMapStart(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t,
                  YAML::EmitterStyle::value style) override {
    open(mark, tag, style, YamlNode::Kind::map);
  }
  void OnMapEnd() override { close(); }

  // Reports an error of the parser in squall's words.
  void on_parser_error(const YAML::Exception& error) {
    const std::string_view detail = error.msg;
    const bool unclosed = detail.ends_with("flow not found");
    if (unclosed && !open_.empty() && open_.back().flow) {
      const bool list = open_.back().node.kind == YamlNode::Kind::sequence;
      document_.errors.push_back(
          {std::string(file_), open_.back().node.at,
           fmt::format("the {0} that opens here is not closed: a ',' or '{1}' is missing",
                       list ? "list" : "map", list ? ']' : '}')});
      return;
    }
    if (source_.line(at(error.mark).line).starts_with("```"))
      return fail(error.mark, "this line is a code fence of Markdown: remove it");
    if (name_missing_space(at(error.mark).line)) return;
    fail(error.mark, translated(detail));
  }

  std::size_t documents() const { return documents_; }

 private:
  // An unfinished map or list, and the current key of a map.
  struct Level {
    YamlNode node;
    bool flow = false;
    bool is_key = false;
    std::map<std::string, int> keys = {};  // with their lines
    bool has_key = false;
    bool is_new = false;
    std::string key = {};
    Position key_at = {};
  };

  // YAML reads "sleep:5s" as a text, and the parser complains about that line or the next one.
  // Returns whether there is such a line.
  bool name_missing_space(int line) {
    for (const int number : {line, line - 1}) {
      std::string_view text = source_.line(number);
      const std::size_t start = std::min(text.find_first_not_of(" -"), text.size());
      const std::string_view key = key_without_space(text.substr(start));
      if (key.empty()) continue;
      const std::uint32_t next = squall::first_character(text.substr(start + key.size())).code;
      const std::string instead = next >= 0x80 && squall::is_invisible(next)
                                      ? fmt::format(": U+{:04X} only looks like one", next)
                                      : "";
      document_.errors.push_back({std::string(file_),
                                  {number, static_cast<int>(start) + 1},
                                  fmt::format("a space is missing after '{}'{}", key, instead)});
      return true;
    }
    return false;
  }

  static std::string translated(std::string_view detail) {
    struct Words {
      std::string_view theirs, ours;
    };
    static constexpr Words kWords[] = {
        {"illegal map value", "unexpected ':': put a text that contains one in quotes"},
        {"end of map not found",
         "this line does not fit into the map around it: check the indentation"},
        {"end of sequence not found",
         "this line does not fit into the list around it: check the indentation"},
        {"illegal block entry", "unexpected '-': start the list on a new line"},
        {"illegal flow end", "this bracket does not match the one that is open"},
        {"unknown token", "a text cannot start with this character: put it in quotes"},
        {"the referenced anchor is not defined", "aliases ('*') are not supported"},
    };
    for (const Words& words : kWords) {
      if (detail.starts_with(words.theirs)) return std::string(words.ours);
    }
    return fmt::format("invalid YAML: {}", detail);
  }

  std::size_t offset(const YAML::Mark& mark) const {
    return mark.pos < 0 ? 0 : static_cast<std::size_t>(mark.pos);
  }
  Position at(const YAML::Mark& mark) const { return source_.position(offset(mark)); }

  void fail(const YAML::Mark& mark, std::string message) {
    document_.errors.push_back({std::string(file_), at(mark), std::move(message)});
  }

  void reject_tag(const YAML::Mark& mark, const std::string& tag) {
    if (tag.empty() || tag == "?") return;
    fail(mark, "tags ('!') are not supported");
  }

  void open(const YAML::Mark& mark, const std::string& tag, YAML::EmitterStyle::value style,
            YamlNode::Kind kind) {
    reject_tag(mark, tag);
    if (open_.size() == kMaxDepth) {
      fail(mark, fmt::format("maps and lists are nested more than {} levels deep", kMaxDepth));
      throw Stop{};
    }
    open_.push_back({.node = {.kind = kind, .at = at(mark)},
                     .flow = style == YAML::EmitterStyle::Flow,
                     .is_key = expects_key()});
  }

  void close() {
    YamlNode node = std::move(open_.back().node);
    // yaml-cpp also reports an unclosed '{' as such a key, so this error must wait for the closing
    // bracket.
    if (open_.back().is_key) {
      document_.errors.push_back({std::string(file_), node.at, "a key must be a word"});
      throw Stop{};
    }
    open_.pop_back();
    put(std::move(node));
  }

  bool expects_key() const {
    return !open_.empty() && open_.back().node.kind == YamlNode::Kind::map && !open_.back().has_key;
  }

  void add(const YAML::Mark& mark, YamlNode node) {
    if (!expects_key()) return put(std::move(node));
    Level& level = open_.back();
    if (node.kind != YamlNode::Kind::scalar) fail(mark, "a key must be a word");
    if (node.text == "<<" && !node.quoted) fail(mark, "merge keys ('<<') are not supported");
    remove_invisible(node);
    const auto [first, is_new] = level.keys.emplace(node.text, node.at.line);
    if (!is_new) {
      fail(mark, fmt::format("key '{}' is a duplicate; the first is in line {}", shown(node.text),
                             first->second));
    }
    level.has_key = true;
    level.is_new = is_new;
    level.key = std::move(node.text);
    level.key_at = node.at;
  }

  // An editor or a web page may have put such a character into the key. Without it the key is most
  // likely the intended one, so no further error follows.
  void remove_invisible(YamlNode& key) {
    std::string visible;
    std::string_view rest = key.text;
    std::string found;
    for (squall::Character c; (c = squall::first_character(rest)).bytes > 0;
         rest.remove_prefix(c.bytes)) {
      if (c.code < 0x80 || !squall::is_invisible(c.code)) {
        visible += rest.substr(0, c.bytes);
      } else if (found.empty()) {
        found = fmt::format("U+{:04X}", c.code);
      }
    }
    if (found.empty()) return;
    key.text = std::move(visible);
    document_.errors.push_back(
        {std::string(file_), key.at,
         fmt::format("the key '{}' contains an invisible character ({}): type the key again",
                     shown(key.text), found)});
  }

  void put(YamlNode node) {
    if (open_.empty()) {
      document_.root = std::move(node);
      return;
    }
    Level& level = open_.back();
    if (level.node.kind == YamlNode::Kind::sequence) {
      level.node.children.push_back(std::move(node));
      return;
    }
    level.has_key = false;
    if (level.is_new) {
      node.key = std::move(level.key);
      node.key_at = level.key_at;
      if (node.kind == YamlNode::Kind::nothing) node.at = node.key_at;
      level.node.children.push_back(std::move(node));
    }
  }

  const SourceText& source_;
  std::string_view file_;
  Document& document_;
  std::size_t documents_ = 0;
  std::vector<Level> open_;
};

Document failed(std::string_view file, std::string message) {
  return {.errors = {{std::string(file), {1, 1}, std::move(message)}}};
}

Document parse_within(std::size_t growth, std::string_view text, std::string_view file) {
  if (text.size() > growth * kMaxFileBytes) {
    return failed(file,
                  fmt::format("the file is larger than {} MiB", growth * kMaxFileBytes >> 20));
  }
  const SourceText source(text);
  Document document;
  if (const auto problem = source.problem(growth * kMaxBrackets)) {
    document.errors.push_back({std::string(file), problem->at, problem->message});
    return document;
  }
  Builder builder(source, file, document);
  try {
    // The extra line end makes yaml-cpp report an unclosed quote as a scalar, with its position.
    std::istringstream stream{std::string(source.rest(0)) + '\n'};
    YAML::Parser parser(stream);
    while (parser.HandleNextDocument(builder)) {
    }
    if (builder.documents() == 0) return failed(file, "the file contains no scenario");
    document.complete = true;
  } catch (const Stop&) {
  } catch (const YAML::Exception& error) {
    builder.on_parser_error(error);
  }
  std::sort(document.errors.begin(), document.errors.end());
  return document;
}

// A suite reads its includes, its kind and its files with parts hundreds of times. Only errors name
// the file.
Document parse_once(std::size_t growth, const std::string& text, std::string_view file) {
  constexpr std::size_t kMaxKept = 1024;
  constexpr std::size_t kMaxKeptBytes = 16 << 10;
  thread_local std::map<std::string, Document> parsed;
  if (const auto known = parsed.find(text); known != parsed.end()) return known->second;
  Document document = parse_within(growth, text, file);
  if (parsed.size() == kMaxKept) parsed.clear();
  if (document.errors.empty() && text.size() <= kMaxKeptBytes) parsed.emplace(text, document);
  return document;
}

// For each private file that was read, the innermost part of its path that keeps other users out.
struct Barriers {
  std::mutex mutex;
  std::set<std::filesystem::path> paths;
};

Barriers& barriers() {
  static Barriers all;
  return all;
}

void note_barrier_of(const std::filesystem::path& file) {
  using std::filesystem::perms;
  thread_local std::set<std::string> noted;  // a suite reads some files hundreds of times
  if (file.is_absolute() && !noted.insert(file).second) return;
  std::error_code gone;
  perms needed = perms::group_read | perms::others_read;
  for (std::filesystem::path part = std::filesystem::canonical(file, gone);
       part.has_relative_path(); part = part.parent_path()) {
    if ((std::filesystem::status(part, gone).permissions() & needed) != needed) {
      const std::lock_guard lock(barriers().mutex);
      barriers().paths.insert(part);
      return;
    }
    needed = perms::group_exec | perms::others_exec;
  }
}

bool is_in_folder_of_run(const std::filesystem::path& path) {
  std::error_code unreadable;
  return std::filesystem::exists(path.parent_path() / "faults.jsonl", unreadable);
}

}  // namespace

std::string Error::text() const {
  return fmt::format("{}:{}:{}: {}", file, at.line, at.column, message);
}

const YamlNode* YamlNode::find(std::string_view child) const {
  const auto at_child = std::find_if(children.begin(), children.end(),
                                     [&](const YamlNode& node) { return node.key == child; });
  return at_child == children.end() ? nullptr : &*at_child;
}

Document parse_yaml(std::string_view text, std::string_view file) {
  return parse_within(1, text, file);
}

Document parse_stored_yaml(std::string_view text, std::string_view file) {
  return parse_within(kStoredGrowth, text, file);
}

bool has_read_file_more_private_than(const std::string& place) {
  std::error_code unreadable;
  const std::filesystem::path real =
      std::filesystem::weakly_canonical(std::filesystem::absolute(place, unreadable), unreadable);
  const std::lock_guard lock(barriers().mutex);
  return std::ranges::any_of(barriers().paths, [&real](const std::filesystem::path& barrier) {
    return !(real.native() + '/').starts_with(barrier.native() + '/');
  });
}

Document parse_yaml_file(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) {
    return failed(path, fmt::format("cannot read the file: {}", std::strerror(errno)));
  }
  if (!S_ISREG(status.st_mode)) return failed(path, "not a regular file");
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rb"),
                                                             std::fclose);
  if (!file) return failed(path, fmt::format("cannot read the file: {}", std::strerror(errno)));
  note_barrier_of(path);
  const std::size_t growth = is_in_folder_of_run(path) ? kStoredGrowth : 1;
  const std::size_t most = growth * kMaxFileBytes;
  // One byte more than is allowed shows that the file is too large, however large it is.
  const auto size = std::clamp(static_cast<std::size_t>(status.st_size), kMaxFileBytes, most);
  std::string text;
  text.resize_and_overwrite(size + 1, [&file](char* bytes, std::size_t room) {
    return std::fread(bytes, 1, room, file.get());
  });
  if (std::ferror(file.get()) != 0) {
    return failed(path, fmt::format("cannot read the file: {}", std::strerror(errno)));
  }
  if (text.size() > most) return parse_within(growth, text, path);
  const squall::Result<std::string> lines = as_utf8_lines(std::move(text));
  return lines ? parse_once(growth, *lines, path) : failed(path, lines.error());
}

}  // namespace scenario
