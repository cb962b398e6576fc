// SPDX-License-Identifier: Apache-2.0
// squall-client: the driver for a kind that describes its client. Its arguments are a Config.
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include <malloc.h>

#include "node/client/client_loop.h"
#include "proxy/edge/arguments.h"

int main(int argc, char** argv) try {
  // Each copy of a large value would get new pages from the kernel, and give them back.
  constexpr int kKeptBytes = 32 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kKeptBytes);
  ::mallopt(M_TRIM_THRESHOLD, 4 * kKeptBytes);
  const std::vector<std::string> words = proxy::joined_arguments({argv + 1, argv + argc});
  proxy::erase_arguments({argv + 1, argv + argc});  // they have the headers
  node::client::serve(node::client::Config::of_words(words));
  return EXIT_SUCCESS;
} catch (const std::exception& error) {
  std::fprintf(stderr, "squall-client: %s\n", error.what());
  return EXIT_FAILURE;
}
