// SPDX-License-Identifier: Apache-2.0
// A lack of memory or threads is the machine's trouble, and no crash of the program.
#pragma once

namespace proxy {

// From now on, the process ends with `exit_code` where such a lack would abort it: in a
// destructor, another thread or a library. Any other cause still aborts it.
void exit_when_exhausted(int exit_code);

}  // namespace proxy
