// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/proto_files.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>

#include <fmt/format.h>
#include <google/protobuf/compiler/importer.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl.h>

#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/survey/proto_imports.h"
#include "proxy/wire/base64.h"

namespace engine {
namespace {

namespace pb = google::protobuf;

struct FirstProtoError final : pb::compiler::MultiFileErrorCollector {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  void AddError(const std::string& file, int line, int column, const std::string& what) override {
#else
  void RecordError(absl::string_view file, int line, int column, absl::string_view what) override {
#endif
    if (!text.empty()) return;
    const std::string place = line < 0 ? "" : fmt::format(":{}:{}", line + 1, column + 1);
    text = fmt::format("{}{}: {}", std::string(file), place, std::string(what));
  }

  std::string text;
};

void add_after_imports(const pb::FileDescriptor& file, std::set<const pb::FileDescriptor*>& added,
                       pb::FileDescriptorSet& set) {
  if (!added.insert(&file).second) return;
  for (int i = 0; i < file.dependency_count(); ++i)
    add_after_imports(*file.dependency(i), added, set);
  file.CopyTo(set.add_file());
}

#if GOOGLE_PROTOBUF_VERSION < 4022000
bool has_edition(const std::filesystem::path& file) {
  struct Silent final : pb::io::ErrorCollector {
    void AddError(int, int, const std::string&) override {}
  } errors;
  std::ifstream text(file);
  pb::io::IstreamInputStream stream(&text);
  pb::io::Tokenizer words(&stream, &errors);
  return words.Next() && words.current().text == "edition";
}
#else
bool has_edition(const std::filesystem::path&) {
  return false;  // the library's own error names it
}
#endif

squall::Result<std::string> compile_sources(const ProtoSources& sources) {
  if (!sources.missing.empty())
    return squall::Error{fmt::format(
        "the import \"{}\" was not found. If it is outside the project, list it under `proto` too",
        sources.missing)};
  pb::compiler::DiskSourceTree tree;
  for (const auto& [name, file] : sources.files) {
    if (has_edition(file))
      return squall::Error{fmt::format(
          "{} has an edition, which this machine's protobuf library is too old to read. Name a "
          "copy "
          "under `proto` that begins with `syntax = \"proto3\";` and sets no `features`. Its "
          "messages have the same bytes, unless their `message_encoding` was DELIMITED",
          name)};
    tree.MapPath(name, file.string());
  }
  pb::DescriptorPoolDatabase well_known(*pb::DescriptorPool::generated_pool());
  pb::compiler::SourceTreeDescriptorDatabase parsed(&tree, &well_known);
  FirstProtoError error;
  parsed.RecordErrorsTo(&error);
  const pb::DescriptorPool pool(&parsed, parsed.GetValidationErrorCollector());
  std::set<const pb::FileDescriptor*> added;
  pb::FileDescriptorSet set;
  for (const std::string& name : sources.listed) {
    const pb::FileDescriptor* file = pool.FindFileByName(name);
    if (file == nullptr) return squall::Error{error.text};
    add_after_imports(*file, added, set);
  }
  return squall::base64_of(set.SerializeAsString());
}

}  // namespace

squall::Result<std::string> schema_of(const std::vector<std::string>& files,
                                      const scenario::NodeKind& kind) {
  if (files.empty()) return std::string();
  std::vector<std::filesystem::path> paths;
  for (const std::string& file : files) {
    const std::filesystem::path named = scenario::with_home(scenario::with_here(file, kind));
    paths.push_back((kind.folder / named).lexically_normal());
    if (std::error_code none; !std::filesystem::is_regular_file(paths.back(), none))
      return squall::Error{
          fmt::format("`proto` names {}, which is no file", paths.back().string())};
  }
  return compile_sources(with_imports(paths, kind.folder));
}

std::vector<std::string> proto_files_near(const scenario::NodeKind& kind) {
  constexpr std::size_t kMaxVisited = 5000;
  constexpr std::size_t kMaxFound = 10;
  std::vector<std::string> found;
  std::error_code error;
  std::size_t visited = 0;
  for (std::filesystem::recursive_directory_iterator entry(kind.folder, error), end;
       !error && entry != end && ++visited < kMaxVisited; entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (name.starts_with('.') || name == "vendor" || name == "node_modules" || name == "runs")
      entry.disable_recursion_pending();
    if (name.ends_with(".proto")) found.push_back(entry->path().lexically_relative(kind.folder));
  }
  std::ranges::sort(found);
  found.resize(std::min(found.size(), kMaxFound));
  return found;
}

}  // namespace engine
