// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/history_files.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <iostream>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/history/formats/foreign.h"

namespace linearizability {
namespace {

namespace fs = std::filesystem;
using squall::Error;
using squall::Result;

constexpr const char* kOfEtcdClient = "operations.json";

// `left` is what remains of the limit `most`.
Result<HistoryFile> read_stream(std::istream& in, HistoryFile file, std::uint64_t left,
                                std::uint64_t most) {
  std::string block(std::size_t{1} << 16, '\0');
  while (in) {
    in.read(block.data(), static_cast<std::streamsize>(block.size()));
    const std::string_view bytes(block.data(), static_cast<std::size_t>(in.gcount()));
    if (file.text.size() + bytes.size() > left) return too_large(file.name, most);
    const bool is_first = file.text.empty();
    file.text += bytes;
    if (const std::string reason = is_first ? foreign_file(bytes) : ""; !reason.empty())
      return Error{fmt::format("{}: {}", file.name, reason)};
  }
  if (in.bad()) return Error{file.name + ": cannot read the whole file"};
  return file;
}

Result<HistoryFile> read_file(const fs::path& path, std::uint64_t left, std::uint64_t most) {
  std::ifstream in(path, std::ios::binary);
  if (!in) return Error{fmt::format("{}: {}", path.string(), std::strerror(errno))};
  HistoryFile file{path.string(), {}};
  std::error_code none;
  if (const std::uintmax_t size = fs::file_size(path, none); !none) {
    if (size > left) return too_large(file.name, most);
    file.text.reserve(size);
  }
  return read_stream(in, std::move(file), left, most);
}

// The files client-N/operations.json in the folder of a robustness test of etcd.
std::vector<fs::path> etcd_clients_in(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    const fs::path file = entry->path() / kOfEtcdClient;
    std::error_code none;
    if (entry->path().filename().string().starts_with("client-") && fs::exists(file, none))
      files.push_back(file);
  }
  std::sort(files.begin(), files.end());
  return files;
}

std::vector<fs::path> histories_in(const fs::path& folder) {
  for (const char* name : {"history.jsonl", "history.edn", "history.txt"}) {
    if (std::error_code none; fs::exists(folder / name, none)) return {folder / name};
  }
  return etcd_clients_in(folder);
}

}  // namespace

Error too_large(const std::string& name, std::uint64_t most) {
  return Error{
      fmt::format("{}: the history is larger than the limit of {} MiB; a --memory of "
                  "twice its size raises the limit",
                  name, most >> 20)};
}

Result<std::vector<HistoryFile>> open_history(const fs::path& path, std::uint64_t most) {
  std::vector<HistoryFile> files;
  if (path == "-") {
    Result<HistoryFile> read = read_stream(std::cin, {"stdin", {}}, most, most);
    if (!read) return Error{read.error()};
    files.push_back(std::move(*read));
    return files;
  }
  std::vector<fs::path> paths = {path};
  if (std::error_code none; fs::is_directory(path, none)) paths = histories_in(path);
  if (paths.empty()) {
    return Error{
        fmt::format("{}: this folder has no history.jsonl, history.edn, history.txt or "
                    "client-*/{}",
                    path.string(), kOfEtcdClient)};
  }
  if (paths.front() == path && path.filename() == kOfEtcdClient) {
    const fs::path test = fs::absolute(path).parent_path().parent_path();
    if (const std::size_t clients = etcd_clients_in(test).size(); clients > 1) {
      return Error{
          fmt::format("{}: this is one of {} clients, which saw each other's writes; give "
                      "the folder {} instead",
                      path.string(), clients, test.string())};
    }
  }
  std::uint64_t left = most;
  for (const fs::path& file : paths) {
    Result<HistoryFile> read = read_file(file, left, most);
    if (!read) return Error{read.error()};
    left -= read->text.size();
    files.push_back(std::move(*read));
  }
  return files;
}

}  // namespace linearizability
