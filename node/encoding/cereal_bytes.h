// SPDX-License-Identifier: Apache-2.0
// Cereal archives over a string of bytes: the form of messages between nodes and of commands in
// the log. An encoding starts with the byte 1, as Cereal's portable archives mark little-endian;
// then follow the members:
//
//   number, enum   little-endian, as wide as its type
//   bool           1 byte, 0 or 1
//   string         length (4 bytes), bytes
//   vector         number of elements (4 bytes), elements
//
// Decoding is safe for bytes from an untrusted sender: it allocates memory in proportion to the
// bytes present, whatever lengths they claim, and accepts one encoding per value. A codec checks
// the range of its enums itself.
//
// Include this header in .cpp files only: Cereal is slow to compile.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

#include <cereal/cereal.hpp>

#include "node/encoding/little_endian.h"
#include "raft/assert.h"

namespace node {

class ByteOutput : public cereal::OutputArchive<ByteOutput, cereal::AllowEmptyClassElision> {
 public:
  ByteOutput() : OutputArchive(this) {}

  void clear() { size_ = 0; }
  // Always inlined, so that a number takes one store.
  [[gnu::always_inline]] void append(std::string_view bytes) {
    if (buffer_.size() - size_ < bytes.size()) buffer_.resize(size_ + bytes.size() + kSpare);
    std::memcpy(buffer_.data() + size_, bytes.data(), bytes.size());
    size_ += bytes.size();
  }
  std::string_view bytes() const { return {buffer_.data(), size_}; }

 private:
  static constexpr std::size_t kSpare = 128;  // enough for the fixed fields of any message

  std::string buffer_;
  std::size_t size_ = 0;  // the used bytes of buffer_
};

// After a failed read every further value is 0 or empty, and in().ok() is false.
class ByteInput : public cereal::InputArchive<ByteInput, cereal::AllowEmptyClassElision> {
 public:
  ByteInput() : InputArchive(this) {}

  ByteReader& in() { return in_; }

 private:
  ByteReader in_{std::string_view()};
};

// Cereal finds the following functions through the archive's namespace.

template <class Number, std::enable_if_t<std::is_arithmetic_v<Number>, int> = 0>
void save(ByteOutput& archive, const Number& number) {
  archive.append(LittleEndian(number));
}
template <class Number, std::enable_if_t<std::is_arithmetic_v<Number>, int> = 0>
void load(ByteInput& archive, Number& number) {
  if constexpr (std::is_same_v<Number, bool>) {
    const std::uint8_t byte = archive.in().u8();
    if (byte > 1) archive.in().fail();
    number = byte == 1;
  } else {
    number = archive.in().number<Number>();
  }
}

inline void save(ByteOutput& archive, const std::string& text) {
  RAFT_ASSERT(text.size() <= UINT32_MAX);
  archive(static_cast<std::uint32_t>(text.size()));
  archive.append(text);
}
inline void load(ByteInput& archive, std::string& text) {
  text = archive.in().bytes(archive.in().u32());
}

template <class Element>
void save(ByteOutput& archive, const std::vector<Element>& elements) {
  RAFT_ASSERT(elements.size() <= UINT32_MAX);
  archive(static_cast<std::uint32_t>(elements.size()));
  for (const Element& element : elements)
    archive(element);
}
template <class Element>
void load(ByteInput& archive, std::vector<Element>& elements) {
  elements.clear();
  for (std::uint32_t left = archive.in().u32(); left > 0 && archive.in().ok(); --left)
    archive(elements.emplace_back());
}

constexpr std::uint8_t kLittleEndian = 1;

// The result is a view into the archive.
template <class Value>
std::string_view to_bytes(ByteOutput& archive, const Value& value) {
  archive.clear();
  archive(kLittleEndian, value);
  return archive.bytes();
}

// Whether `bytes` are exactly one encoded value. If so, `value` holds it.
template <class Value>
bool from_bytes(ByteInput& archive, std::string_view bytes, Value& value) {
  archive.in() = ByteReader(bytes);
  if (archive.in().u8() != kLittleEndian) return false;
  archive(value);
  return archive.in().ok() && archive.in().remaining() == 0;
}

}  // namespace node

CEREAL_SETUP_ARCHIVE_TRAITS(node::ByteInput, node::ByteOutput)
