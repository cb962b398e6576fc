// SPDX-License-Identifier: Apache-2.0
// squall-client: the driver for a kind that describes its client. The host starts it with that key
// in JSON, with the schema of its .proto files, and with the replies that the survey has confirmed.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "node/client/client_loop.h"

int main(int argc, char** argv) try {
  if (argc < 2) throw std::runtime_error("squall starts this program itself");
  node::client::serve({argv[1], argc > 2 ? argv[2] : ""}, {argv + std::min(argc, 3), argv + argc});
  return EXIT_SUCCESS;
} catch (const std::exception& error) {
  std::fprintf(stderr, "squall-client: %s\n", error.what());
  return EXIT_FAILURE;
}
