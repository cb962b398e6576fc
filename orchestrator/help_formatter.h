// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

namespace CLI {
class FormatterBase;
}

// Help texts of 80 columns, with wrapped descriptions that end with the default.
std::shared_ptr<CLI::FormatterBase> help_formatter();
