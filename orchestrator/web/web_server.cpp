// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/web/web_server.h"

#include <csignal>
#include <future>
#include <random>

#include <fcntl.h>
#include <fmt/format.h>
#include <httplib.h>

#include "orchestrator/engine/output/report_pages.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/report/html/page.h"
#include "orchestrator/web/limited_server.h"
#include "orchestrator/web/run_list.h"
#include "proxy/edge/blocked_signals.h"

namespace web {
namespace {

namespace fs = std::filesystem;
using httplib::Request;
using httplib::Response;

constexpr const char* kHtml = "text/html; charset=utf-8";
constexpr const char* kJson = "application/json";

// httplib compresses a body with Brotli, which takes seconds for a report and gains nothing on
// loopback. It sends the bytes of a provider as they are.
void answer(Response& response, std::string body, const char* type) {
  const auto bytes = std::make_shared<std::string>(std::move(body));
  response.set_content_provider(bytes->size(), type,
                                [bytes](std::size_t at, std::size_t size, httplib::DataSink& sink) {
                                  return at <= bytes->size() && size <= bytes->size() - at &&
                                         sink.write(bytes->data() + at, size);
                                });
}

void refuse(Response& response, int status, const std::string& reason) {
  response.status = status;
  response.set_content(reason, "text/plain; charset=utf-8");
}

// The port may differ from the server's: `ssh -L` forwards from any.
bool is_from_own_page(const Request& request) {
  const std::string host = request.get_header_value("Host");
  const std::string name = host.substr(0, host.rfind(':'));
  if (name != "127.0.0.1" && name != "localhost") return false;
  return !request.has_header("Origin") || request.get_header_value("Origin") == "http://" + host;
}

// Takes the same time wherever the first difference is.
bool has_token(const Request& request, const std::string& token) {
  // A link cannot set a header.
  const std::string given = request.has_param("token")
                                ? "Bearer " + request.get_param_value("token")
                                : request.get_header_value("Authorization");
  const std::string wanted = "Bearer " + token;
  if (given.size() != wanted.size()) return false;
  int difference = 0;
  for (std::size_t i = 0; i < given.size(); ++i)
    difference |= given[i] ^ wanted[i];
  return difference == 0;
}

// A name is only compared with the names of the runs, so no request can make a path.
void answer_report(const fs::path& runs, const Request& request, Response& response) {
  const std::size_t count = request.get_param_value_count("run");
  if (count < 1 || count > 2) return refuse(response, 400, "name one run, or two to compare");
  const std::vector<fs::path> all = engine::run_folders(runs);
  std::vector<fs::path> chosen;
  for (std::size_t i = 0; i < count; ++i) {
    const std::string name = request.get_param_value("run", i);
    for (const fs::path& folder : all)
      if (folder.lexically_relative(runs).string() == name) chosen.push_back(folder);
  }
  if (chosen.size() != count) return refuse(response, 404, "no such run");
  try {
    answer(response, engine::report_page(chosen), kHtml);
  } catch (const std::exception& error) {
    refuse(response, 500, error.what());
  }
}

void protect(httplib::Server& server) {
  // The default, SO_REUSEPORT, would let two servers share a port.
  server.set_socket_options([](int socket) {
    const int yes = 1;
    ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    ::fcntl(socket, F_SETFD, FD_CLOEXEC);
  });
  // On a connection that stays open, the unread body of a refused request would be the next
  // request.
  server.set_keep_alive_max_count(1);
  server.set_payload_max_length(kMaxBodyBytes);
  // Newer versions of the library refuse a long chunked body themselves, with an empty answer.
  server.set_error_handler(httplib::Server::Handler([](const Request&, Response& response) {
    if (response.status == 413) refuse(response, 413, kBodyTooLarge);
  }));
  server.set_default_headers({{"Cache-Control", "no-store"},
                              {"Referrer-Policy", "same-origin"},
                              {"X-Content-Type-Options", "nosniff"},
                              {"X-Frame-Options", "DENY"}});
  server.set_pre_routing_handler([](const Request& request, Response& response) {
    if (!is_from_own_page(request)) {
      refuse(response, 403, "squall answers only its own pages, at 127.0.0.1 or localhost");
    } else if (std::strtoull(request.get_header_value("Content-Length").c_str(), nullptr, 10) >
               kMaxBodyBytes) {
      refuse(response, 413, kBodyTooLarge);
    } else if (request.has_header("Content-Encoding")) {  // it could unpack to any size
      refuse(response, 415, "the body of a request must not be compressed");
    } else {
      return httplib::Server::HandlerResponse::Unhandled;
    }
    return httplib::Server::HandlerResponse::Handled;
  });
}

std::string new_token() {
  std::random_device random;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", random(), random(), random(), random());
}

// Every user of the machine can reach the port.
httplib::Server::Handler behind(const std::string& token, httplib::Server::Handler handler) {
  return [token, handler = std::move(handler)](const Request& request, Response& response) {
    if (has_token(request, token)) return handler(request, response);
    refuse(response, 401, "wrong token: open the address that squall printed");
  };
}

void add_live_routes(httplib::Server& server, const LiveCluster& live, const std::string& token) {
  server.Get("/play\\.json", behind(token, [live](const Request&, Response& response) {
               answer(response, live.state(), kJson);
             }));
  server.Post("/play/([a-z]{1,10})",
              behind(token, [live](const Request& request, Response& response) {
                if (request.body.size() > kMaxBodyBytes)
                  return refuse(response, 413, kBodyTooLarge);
                const squall::Result<void> done = live.act(request.matches[1], request.body);
                answer(response, done ? "ok" : done.error(), "text/plain; charset=utf-8");
                response.status = done ? 200 : 422;
              }));
}

}  // namespace

struct WebServer::Listener {
  LimitedServer server;
  std::future<bool> listening;
};

WebServer::WebServer(const fs::path& runs, std::uint16_t port, const LiveCluster& live)
    : listener_(std::make_unique<Listener>()) {
  httplib::Server& server = listener_->server;
  protect(server);
  const std::string token = new_token();
  server.Get(live.state ? "/|/play" : "/", [](const Request&, Response& response) {
    answer(response, report::html_page({}), kHtml);
  });
  server.Get("/runs\\.json", behind(token, [list = std::make_shared<RunList>(runs)](
                                               const Request&, Response& response) {
               answer(response, list->json(), kJson);
             }));
  server.Get("/report", behind(token, [runs](const Request& request, Response& response) {
               answer_report(runs, request, response);
             }));
  if (live.state) add_live_routes(server, live, token);
  const int bound = port == 0                                ? server.bind_to_any_port("127.0.0.1")
                    : server.bind_to_port("127.0.0.1", port) ? port
                                                             : -1;
  if (bound < 0) {
    throw std::runtime_error(fmt::format("cannot listen on port {}; try another --port", port));
  }
  url_ = fmt::format("http://127.0.0.1:{}/{}#token={}", bound, live.state ? "play" : "", token);
  const proxy::BlockedSignals blocked;
  listener_->listening =
      std::async(std::launch::async, [&server] { return server.listen_after_bind(); });
}

// stop() has no effect before the thread listens.
WebServer::~WebServer() {
  while (!listener_->server.is_running()) {
    const auto status = listener_->listening.wait_for(std::chrono::milliseconds(1));
    if (status == std::future_status::ready) return;
  }
  listener_->server.stop();
}

}  // namespace web
