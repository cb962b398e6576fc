// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/environment.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fnmatch.h>

#include "proxy/edge/diagnostics.h"
#include "proxy/wire/strings.h"

namespace node {

bool matches_variable(const std::vector<std::string>& patterns, const std::string& name) {
  return std::ranges::any_of(patterns, [&name](const std::string& pattern) {
    return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
  });
}

bool is_proxy_variable(std::string_view name) {
  constexpr std::array kEndings{"http_proxy", "https_proxy", "all_proxy",   "no_proxy",
                                "ftp_proxy",  "grpc_proxy",  "socks_proxy", "socks5_proxy",
                                "ws_proxy",   "wss_proxy"};
  // npm_config_https_proxy counts, and windows_proxy does not.
  const std::string lower = '_' + squall::lower_case(name);
  return std::ranges::any_of(
      kEndings, [&lower](const char* one) { return lower.ends_with(std::string("_") + one); });
}

std::string cache_folder(const Variables& exported) {
  if (exported.contains("XDG_CACHE_HOME") && exported.at("XDG_CACHE_HOME").starts_with('/'))
    return exported.at("XDG_CACHE_HOME") + "/squall";
  return exported.contains("HOME") ? exported.at("HOME") + "/.cache/squall" : "";
}

Variables inherited_from(Variables exported, const Inherits& inherits) {
  exported.erase(proxy::diagnostics::kLevelVariable);
  std::erase_if(exported, [&](const auto& variable) {
    const std::string& name = variable.first;
    return !matches_variable(inherits, name) || is_proxy_variable(name);
  });
  return exported;
}

std::vector<std::string> environment_of(Variables stated, Variables inherited,
                                        const std::string& home) {
  stated.merge(inherited);
  stated.merge(Variables{{"PATH", kFixedPath}, {"HOME", home}, {"LANG", "C.UTF-8"}, {"TZ", "UTC"}});
  std::vector<std::string> entries;
  entries.reserve(stated.size());
  for (const auto& [name, value] : stated)
    entries.push_back(fmt::format("{}={}", name, value));
  return entries;
}

}  // namespace node
