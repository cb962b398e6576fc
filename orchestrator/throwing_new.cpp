// SPDX-License-Identifier: Apache-2.0
// Linked with mimalloc, whose own `new` aborts when memory runs out. squall reports that instead.
#include <cstdlib>
#include <new>

// NOLINTBEGIN(misc-new-delete-overloads,cert-dcl54-cpp): mimalloc's `delete` calls free().
void* operator new(std::size_t bytes) {
  for (;;) {
    // NOLINTNEXTLINE(cppcoreguidelines-no-malloc)
    if (void* memory = std::malloc(bytes)) return memory;
    const std::new_handler handler = std::get_new_handler();
    if (handler == nullptr) throw std::bad_alloc();
    handler();
  }
}

void* operator new[](std::size_t bytes) {
  return operator new(bytes);
}
// NOLINTEND(misc-new-delete-overloads,cert-dcl54-cpp)
