// SPDX-License-Identifier: Apache-2.0
// usage: server OWN_ADDRESS MEMBER_ADDRESS...
// A replicated key-value store, as small as it gets: it is no Raft, but keeps each key on a
// majority, by the algorithm of Attiya, Bar-Noy and Dolev. The first member that answers leads.
// Keys and values have no spaces.
#include <compare>
#include <cstdint>
#include <cstdlib>
#include <format>
#include <fstream>
#include <map>
#include <mutex>
#include <optional>
#include <sstream>
#include <thread>
#include <vector>

#include <fcntl.h>
#include <netinet/in.h>

#include "client.h"

namespace {

constexpr timeval kPeerPatience{.tv_sec = 0, .tv_usec = 100'000};

struct Version {
  long number = 0;  // 0: the key is missing
  std::string value = "-";
  auto operator<=>(const Version&) const = default;
};

class Store {
 public:
  Store(std::string self, std::vector<std::string> members)
      : self_(std::move(self)), members_(std::move(members)) {
    std::ifstream file("log");
    std::string key;
    std::string end;
    // A power loss may have torn any record that was not synced, so each has an end mark.
    for (std::string line; std::getline(file, line);) {
      Version one;
      if (std::istringstream(line) >> key >> one.number >> one.value >> end && end == ".")
        keys_[key] = std::max(keys_[key], one);
    }
    ::fsync(log_);
    ::fsync(::open(".", O_RDONLY));
  }

  std::string answer(const std::string& request) {
    std::string verb;
    std::string key;
    Version given;
    std::istringstream(request) >> verb >> key >> given.value >> given.number;
    if (verb == "ping") return "pong";
    if (verb == "status") return std::format(R"({{"leader": "{}"}})", leader());
    if (verb == "keep") {
      const Version kept = keep(key, given);
      return std::format("{} {}", kept.number, kept.value);
    }
    if (leader() != self_) return R"({"status": "not_leader"})";
    std::optional<Version> latest = keep_on_majority(key, {});
    if (latest && verb == "put") latest = {.number = latest->number + 1, .value = given.value};
    // A read also writes what it returns, or a later one could miss that.
    if (!latest || !keep_on_majority(key, *latest)) return R"({"status": "no_quorum"})";
    if (latest->number == 0) return R"({"status": "missing"})";
    return std::format(R"({{"status": "ok", "value": "{}"}})", latest->value);
  }

 private:
  std::string leader() const {
    for (const std::string& member : members_)
      if (member == self_ || ask(member, "ping", kPeerPatience)) return member;
    return self_;
  }

  // These return the newest version that they have seen.
  Version keep(const std::string& key, const Version& version) {
    const std::scoped_lock lock(mutex_);
    if (version > keys_[key]) {
      write_record(std::format("\n{} {} {} .\n", key, version.number, version.value));
      keys_[key] = version;
    }
    return keys_[key];
  }

  std::optional<Version> keep_on_majority(const std::string& key, const Version& version) {
#ifdef LOSE_WRITES
    return keep(key, version);
#endif
    const std::string request = std::format("keep {} {} {}", key, version.value, version.number);
    Version newest;
    std::size_t answers = 0;
    for (const std::string& member : members_) {
      const std::optional<std::string> reply = ask(member, request, kPeerPatience);
      Version theirs;
      if (!reply || !(std::istringstream(*reply) >> theirs.number >> theirs.value)) continue;
      newest = std::max(newest, theirs);
      if (2 * ++answers > members_.size()) return newest;
    }
    return std::nullopt;
  }

  void write_record(const std::string& record) const {
    if (::write(log_, record.data(), record.size()) != std::ssize(record) || ::fsync(log_) != 0)
      std::_Exit(EXIT_FAILURE);
  }

  const std::string self_;
  const std::vector<std::string> members_;
  const int log_ = ::open("log", O_WRONLY | O_APPEND | O_CREAT, 0600);
  std::mutex mutex_;
  std::map<std::string, Version> keys_;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc < 3) return EXIT_FAILURE;
  Store store(argv[1], {argv + 2, argv + argc});
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  const int on = 1;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(kPort)));
  if (::bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener, SOMAXCONN) != 0)
    return EXIT_FAILURE;
  for (;;) {
    std::thread([&store, socket = ::accept(listener, nullptr, nullptr)] {
      while (const std::optional<std::string> request = read_line(socket))
        write_line(socket, store.answer(*request));
      ::close(socket);
    }).detach();
  }
}
