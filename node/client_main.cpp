// SPDX-License-Identifier: Apache-2.0
// squall-client: the driver for a kind that describes its client. The host starts it with that key
// in JSON, with the schema of its .proto files, and with the replies that the survey has confirmed.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "node/client/client_loop.h"
#include "proxy/edge/arguments.h"

int main(int argc, char** argv) try {
  if (argc < 2) throw std::runtime_error("squall starts this program itself");
  const std::vector<std::string> words(argv + 1, argv + argc);
  proxy::erase_arguments({argv + 1, argv + argc});  // they have the headers
  node::client::serve({words[0], argc > 2 ? words[1] : ""},
                      {words.begin() + std::min(argc - 1, 2), words.end()});
  return EXIT_SUCCESS;
} catch (const std::exception& error) {
  std::fprintf(stderr, "squall-client: %s\n", error.what());
  return EXIT_FAILURE;
}
