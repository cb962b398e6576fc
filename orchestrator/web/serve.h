// SPDX-License-Identifier: Apache-2.0
// `squall serve [DIR]`: shows a folder of runs in the browser.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace web {

struct ServeOptions {
  std::filesystem::path runs = "runs";
  std::uint16_t port = 0;  // 0: any free one
};

// Serves until a signal comes, and returns 128 plus the signal; 4 if there is no such folder.
// Throws std::runtime_error if the port is in use.
int serve(const ServeOptions& options);

// Prints `text`, waits for a signal, and returns 128 plus the signal.
int announce_and_wait(const std::string& text);

}  // namespace web
