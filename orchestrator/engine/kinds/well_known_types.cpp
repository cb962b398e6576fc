// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/well_known_types.h"

#include <fstream>
#include <set>
#include <sstream>

namespace engine {
namespace {

constexpr unsigned kBitsInVarint = 7;
constexpr unsigned kMoreOfVarint = 1U << kBitsInVarint;

// Nothing marks the end of a FileDescriptorProto, but its fields come in the order of their
// numbers.
std::string_view descriptor_at(std::string_view bytes) {
  // name, package, dependency, message_type, enum_type, options, syntax
  constexpr std::string_view kTags = "\x0a\x12\x1a\x22\x2a\x42\x62";
  constexpr unsigned kMaxShift = 21;
  std::size_t end = 0;
  for (std::size_t field = 0; end < bytes.size() && field + 1 < kTags.size();) {
    field = kTags.find(bytes[end], field);
    if (field == std::string_view::npos) break;
    ++end;
    std::size_t size = 0;
    for (unsigned shift = 0; end < bytes.size() && shift < kMaxShift; shift += kBitsInVarint) {
      const auto byte = static_cast<unsigned char>(bytes[end++]);
      size |= std::size_t{byte % kMoreOfVarint} << shift;
      if (byte < kMoreOfVarint) break;
    }
    end += size;
  }
  return bytes.substr(0, end);
}

}  // namespace

std::string well_known_types_in(const std::string& binary) {
  constexpr std::string_view kAfterName = ".proto\x12\x0fgoogle.protobuf";
  std::ostringstream read;
  read << std::ifstream(binary, std::ios::binary).rdbuf();
  const std::string bytes = read.str();
  std::set<std::string> names;
  std::string set;
  for (std::size_t at = 0; (at = bytes.find(kAfterName, at + 1)) != std::string::npos;) {
    const std::size_t name = bytes.rfind(kWellKnownFolder, at);
    if (name == std::string::npos || name < 2 || bytes[name - 2] != '\n') continue;
    if (!names.insert(bytes.substr(name, at - name)).second) continue;
    const std::string_view file = descriptor_at(std::string_view(bytes).substr(name - 2));
    set += '\n';
    std::size_t size = file.size();
    for (; size >= kMoreOfVarint; size >>= kBitsInVarint)
      set += static_cast<char>(size | kMoreOfVarint);
    set.append(1, static_cast<char>(size)).append(file);
  }
  return set;
}

}  // namespace engine
