// SPDX-License-Identifier: Apache-2.0
// A server whose state shows the time: it counts ten ticks a second, keeps the count in the file
// `ticks`, and tells it to each client of ADDRESS:7000.
// Its sleeps are the behavior under test, and cost no real time in the simulator.
//   ticker ADDRESS [spin]
#include <atomic>
#include <cstdlib>
#include <fstream>
#include <string>
#include <thread>

#include <arpa/inet.h>
#include <unistd.h>

std::atomic<int> ticks = 0;
volatile bool is_released = false;

void on_tick(int count) {
  ticks = count;
  std::ofstream("ticks") << count << '\n';
}

void answer_client(int client) {
  const std::string text = "ticks " + std::to_string(ticks) + '\n';
  if (::write(client, text.data(), text.size()) < 0) std::abort();
  ::close(client);
}

void serve_clients(const char* ip) {
  const sockaddr_in address{AF_INET, htons(7000), {::inet_addr(ip)}, {}};
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  if (::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener, 8) != 0)
    std::abort();
  while (true)
    answer_client(::accept(listener, nullptr, nullptr));
}

void spin_forever() {
  ::usleep(1000);
  while (!is_released) {
  }
}

int main(int argc, char** argv) {
  if (argc < 2) return 1;
  const std::string habit = argc > 2 ? argv[2] : "";
  std::thread(serve_clients, argv[1]).detach();
  if (habit == "spin") std::thread(spin_forever).detach();
  for (int count = 1;; ++count) {
    ::usleep(100'000);
    on_tick(count);
  }
}
