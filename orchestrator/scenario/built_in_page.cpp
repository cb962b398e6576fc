// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/reference.h"

asm("/* " SQUALL_REFERENCE_HASH
    " */\n"
    ".pushsection .rodata\n"
    "squall_reference: .incbin \"" SQUALL_REFERENCE
    "\"\n"
    ".byte 0\n"
    ".global squall_reference\n"
    ".popsection");
extern "C" const char squall_reference[];

namespace scenario {

std::string_view built_in_page() {
  return squall_reference;
}

}  // namespace scenario
