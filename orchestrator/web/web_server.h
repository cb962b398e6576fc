// SPDX-License-Identifier: Apache-2.0
// The HTTP server of `squall serve` and `squall play`. It listens on 127.0.0.1 and writes no file.
//
//   GET  /  /play               the page
//   GET  /runs.json             the runs in the folder
//   GET  /report?run=A[&run=B]  the report of a run that runs.json names, or a comparison
//   GET  /play.json             the interactive cluster
//   POST /play/VERB             acts on it
//
// All but the page, which has no data, need the header "Authorization: Bearer TOKEN" or the
// parameter token=TOKEN.
//
// Any site that the user visits can send requests to 127.0.0.1, also under a name of its own (DNS
// rebinding). So the server refuses every request whose Host is not loopback, or whose Origin is
// not that host.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "proxy/wire/result.h"

namespace web {

// The server calls both functions from several threads.
struct LiveCluster {
  std::function<std::string()> state;  // as JSON
  std::function<squall::Result<void>(const std::string& verb, const std::string& argument)> act;
};

class WebServer {
 public:
  // Serves in threads of its own until it is destroyed. Port 0 means any free port. Throws
  // std::runtime_error if the port is in use.
  WebServer(const std::filesystem::path& runs, std::uint16_t port, const LiveCluster& live = {});
  ~WebServer();

  // The address for the user. It contains the token.
  const std::string& url() const { return url_; }

 private:
  struct Listener;
  std::unique_ptr<Listener> listener_;
  std::string url_;
};

}  // namespace web
