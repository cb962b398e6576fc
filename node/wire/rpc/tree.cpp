// SPDX-License-Identifier: Apache-2.0
#include "node/wire/rpc/tree.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace node::rpc {

Tree Tree::of_real(double value) {
  constexpr double kLargestExact = 9e15;
  if (std::abs(value) < kLargestExact && value == std::floor(value))
    return of_number(static_cast<std::int64_t>(value));
  return of_text(fmt::format("{}", value));
}

bool Tree::is_zero() const {
  if (kind == Kind::list) return children.empty();
  const auto is_unset = [](const Tree& child) { return child.key == kTypeKey || child.is_zero(); };
  return number == 0 && text.empty() && std::ranges::all_of(children, is_unset);
}

std::optional<std::int64_t> Tree::integer() const {
  if (kind == Kind::number) return number;
  return kind == Kind::text ? squall::parse_number<std::int64_t>(text) : std::nullopt;
}

std::string Tree::shown() const {
  return kind == Kind::text ? text : json_of(*this);
}

const Tree* Tree::find(std::string_view path) const {
  const std::string_view first = path.substr(0, path.find('.'));
  const Tree* child = nullptr;
  if (kind == Kind::list) {
    const std::int64_t position = squall::parse_number<std::int64_t>(first).value_or(-1);
    if (position >= 0 && position < std::ssize(children))
      child = &children[static_cast<std::size_t>(position)];
  } else if (const auto found = std::ranges::find(children, first, &Tree::key);
             found != children.end()) {
    child = &*found;
  }
  if (child == nullptr || first.size() == path.size()) return child;
  return child->find(path.substr(first.size() + 1));
}

std::string Tree::text_at(std::string_view path) const {
  const Tree* found = find(path);
  return found == nullptr || found->kind == Kind::null ? "" : found->shown();
}

Tree& Tree::add(std::string_view its_key, Tree child) {
  child.key = its_key;
  return children.emplace_back(std::move(child));
}

void Budget::spend(std::size_t depth, std::size_t text_bytes) {
  text_bytes_ += text_bytes;
  if (depth > decoders::kMaxNesting) throw Undecodable("a message is nested too deeply");
  if (++values_ > kMaxValues || text_bytes_ > kMaxTextBytes)
    throw Undecodable("a message has more than 500,000 values, or 128 MiB of text");
}

std::string percent_decoded(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view digits = text.substr(at + 1, 2);
    const auto byte = squall::parse_number<unsigned char>(digits, squall::kHexadecimal);
    const bool is_escape = text[at] == '%' && digits.size() == 2 && byte;
    bytes += is_escape ? static_cast<char>(*byte) : text[at];
    if (is_escape) at += digits.size();
  }
  return bytes;
}

// Each part between two stars matches as early as it can, which leaves the most for the others.
bool matches(std::string_view pattern, std::string_view text) {
  const std::size_t first = pattern.find('*');
  if (first == std::string_view::npos) return pattern == text;
  if (!text.starts_with(pattern.substr(0, first))) return false;
  text.remove_prefix(first);
  pattern.remove_prefix(first + 1);
  for (std::size_t star = 0; (star = pattern.find('*')) != std::string_view::npos;) {
    const std::size_t found = text.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    text.remove_prefix(found + star);
    pattern.remove_prefix(star + 1);
  }
  return text.ends_with(pattern);
}

}  // namespace node::rpc
