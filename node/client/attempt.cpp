// SPDX-License-Identifier: Apache-2.0
#include "node/client/attempt.h"

#include <cerrno>
#include <cstring>
#include <ranges>
#include <system_error>

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/process/spawn.h"

namespace node::client {
namespace {

using proxy::Descriptor;

// Appends what can be read now. Returns false at the end of the stream, and after a reset, which
// leaves errno set.
bool read_available(int fd, std::string& bytes) {
  std::array<char, 65536> part;  // NOLINT(*-member-init): to clear it takes longer than to read
  errno = 0;
  const ssize_t size = ::read(fd, part.data(), part.size());
  if (size > 0) decoders::append_bounded(bytes, {part.data(), static_cast<std::size_t>(size)});
  return size > 0 || (size < 0 && (errno == EAGAIN || errno == EINTR));
}

class SocketAttempt final : public Attempt {
 public:
  SocketAttempt(const RequestTemplates& client, Sockets& sockets, const Request& request,
                std::optional<std::uint16_t> reply_port)
      : sockets_(sockets),
        protocol_(request.protocol),
        socket_(sockets.open()),
        exchange_(exchange_for(request.protocol, client)),
        port_(request.port) {
    const int yes = 1;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    const auto* general = reinterpret_cast<const sockaddr*>(&address);
    if (reply_port) {
      listener_ = sockets.open();
      address.sin_port = htons(*reply_port);
      ::setsockopt(listener_.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
      const bool is_bound = ::bind(listener_.get(), general, sizeof address) == 0;
      if (const int error = is_bound ? sockets.listen(listener_.get()) : errno; error != 0)
        throw Unsent(std::string("cannot listen for the reply: ") + std::strerror(error));
    }
    address.sin_port = htons(port_);
    const std::string host = client.host() == "localhost" ? "127.0.0.1" : client.host();
    if (::inet_pton(AF_INET, host.c_str(), &address.sin_addr) != 1)
      throw Unsent("`host` is no IPv4 address");
    ::setsockopt(socket_.get(), IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    const int error = sockets.connect(socket_.get(), address);
    if (error != 0 && error != EINPROGRESS) fail(error);
    exchange_->begin(request);
    send_output();
  }

  std::array<pollfd, 2> waits() const override {
    const auto events = static_cast<std::int16_t>(unsent_.empty() ? POLLIN : POLLOUT | POLLIN);
    if (listener_.get() < 0) return {{{socket_.get(), events, 0}, {-1, 0, 0}}};
    return {{{unsent_.empty() ? -1 : socket_.get(), POLLOUT, 0}, {listener_.get(), POLLIN, 0}}};
  }

  std::optional<Reply> advance() override {
    send_output();
    if (listener_.get() >= 0) {
      Descriptor caller = sockets_.accept(listener_.get());
      if (caller.get() < 0) return std::nullopt;
      socket_ = std::move(caller);
      listener_ = {};
    }
    std::string bytes;
    if (!has_sent_) return std::nullopt;
    if (!read_available(socket_.get(), bytes)) {
      if (errno != 0) fail(errno);  // the reply may be cut short
      if (std::optional<Reply> reply = exchange_->on_close()) return reply;
      throw std::runtime_error("the server closed the connection without a reply");
    }
    std::optional<Reply> reply = bytes.empty() ? std::nullopt : exchange_->on_bytes(bytes);
    if (!reply) send_output();
    return reply;
  }

  bool has_surplus() const override {
    char byte = 0;
    return exchange_->has_surplus() || ::recv(socket_.get(), &byte, sizeof byte, MSG_PEEK) > 0;
  }

  bool is_reusable() const override { return unsent_.empty() && exchange_->is_reusable(); }

  bool can_take(const Request& request) const override {
    return request.protocol == protocol_ && request.port == port_ && is_reusable();
  }

  void reuse_for(const Request& request) override {
    has_sent_ = false;
    exchange_->begin(request);
    send_output();
  }

 private:
  [[noreturn]] void fail(int error) const {
    const std::string why = std::strerror(error);
    if (has_sent_) throw std::runtime_error(why);
    throw Unsent("port " + std::to_string(port_) + ": " + why);
  }

  void send_output() {
    unsent_ += exchange_->take_output();
    if (unsent_.empty()) return;
    const ssize_t size = ::send(socket_.get(), unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
    if (size < 0 && errno != EAGAIN && errno != EINTR) fail(errno);
    if (size <= 0) return;
    has_sent_ = true;
    unsent_.erase(0, static_cast<std::size_t>(size));
  }

  Sockets& sockets_;
  const Request::Protocol protocol_;
  Descriptor socket_;
  Descriptor listener_;
  std::unique_ptr<Exchange> exchange_;
  const std::uint16_t port_;
  std::string unsent_;
  bool has_sent_ = false;
};

class CommandAttempt final : public Attempt {
 public:
  explicit CommandAttempt(const Request& request) {
    const Descriptor nothing(::open("/dev/null", O_RDONLY | O_CLOEXEC), "open /dev/null");
    std::array<Pipe, 2> pipes;
    try {
      pid_ = spawn(Executable(request.command),
                   {.stdio = {nothing.get(), pipes[0].writer.get(), pipes[1].writer.get()},
                    .before_exec = [] { return ::setpgid(0, 0) == 0; }});
    } catch (const std::system_error& error) {
      throw Unsent("cannot run " + request.command.front() + ": " + error.code().message());
    }
    for (auto&& [stream, pipe] : std::views::zip(streams_, pipes)) {
      stream = std::move(pipe.reader);
      ::fcntl(stream.get(), F_SETFL, O_NONBLOCK);
    }
  }
  ~CommandAttempt() override {
    if (pid_ <= 0) return;
    ::kill(-pid_, SIGKILL);
    await_exit(pid_);
  }
  CommandAttempt(const CommandAttempt&) = delete;
  CommandAttempt& operator=(const CommandAttempt&) = delete;

  std::array<pollfd, 2> waits() const override {
    return {{{streams_[0].get(), POLLIN, 0}, {streams_[1].get(), POLLIN, 0}}};
  }

  std::optional<Reply> advance() override {
    for (auto&& [stream, text] : std::views::zip(streams_, texts_))
      if (stream.get() >= 0 && !read_available(stream.get(), text)) stream = {};
    if (streams_[0].get() >= 0 || streams_[1].get() >= 0) return std::nullopt;
    const int status = await_exit(std::exchange(pid_, 0));
    if (!WIFEXITED(status)) throw std::runtime_error("the command was killed by a signal");
    const std::string text = status == 0 ? texts_[0] : texts_[0] + texts_[1];
    return Reply::of_output(status == 0, Tree::of_number(WEXITSTATUS(status)), text);
  }

 private:
  pid_t pid_ = 0;
  std::array<Descriptor, 2> streams_;  // stdout and stderr
  std::array<std::string, 2> texts_;
};

}  // namespace

std::unique_ptr<Attempt> begin_attempt(const RequestTemplates& client, Sockets& sockets,
                                       const Request& request,
                                       std::optional<std::uint16_t> reply_port) {
  if (!request.command.empty()) return std::make_unique<CommandAttempt>(request);
  return std::make_unique<SocketAttempt>(client, sockets, request, reply_port);
}

}  // namespace node::client
