// SPDX-License-Identifier: Apache-2.0
// The framings that only separate messages: lines, a prefix, or the encoding's own ends.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "node/wire/rpc/framings/framing.h"
#include "node/wire/rpc/mapping/vocabulary.h"

namespace node::rpc {
namespace {

constexpr std::size_t kMaxFrameName = 100;

// By the magic number of its format; empty if the bytes are not compressed.
std::string_view compression_of(std::string_view bytes) {
  if (bytes.starts_with("\x1f\x8b")) return "gzip";
  if (bytes.starts_with("\x78\x9c") || bytes.starts_with("\x78\x01")) return "zlib";
  if (bytes.starts_with("\x28\xb5\x2f\xfd")) return "zstd";
  return bytes.starts_with("\x04\x22\x4d\x18") ? "lz4" : "";
}

// A line is a JSON value, perhaps after the name of its call. The call counts from the value's last
// byte, since a receiver need not wait for the line break, and a sender may leave it out.
class Lines final : public Framing {
 public:
  explicit Lines(Encodings encodings) : encodings_(std::move(encodings)) {}

  void feed(Side from, std::string_view bytes, Frames& out) override {
    Line& line = lines_.at(from);
    while (!bytes.empty()) {
      const std::size_t end = std::min(bytes.find('\n'), bytes.size() - 1) + 1;
      std::string_view part = bytes.substr(0, end);
      bytes.remove_prefix(end);
      const bool ends_line = part.ends_with('\n');
      while (!part.empty() && !line.is_spoiled)
        line.is_in_value ? read_value(from, part, out) : read_name(line, part);
      if (ends_line) end_line(from, out);
    }
  }

 private:
  struct Line {
    std::string name;
    bool is_in_value = false;
    bool is_spoiled = false;  // its value is no JSON, so the rest of it is skipped
  };

  static void read_name(Line& line, std::string_view& part) {
    const std::string_view text = part.substr(0, part.find_first_of("{["));
    line.name += text.substr(0, kMaxFrameName - line.name.size());
    part.remove_prefix(text.size());
    line.is_in_value = !part.empty();
    const auto is_binary = [](char c) { return c < '\t' || c > '~'; };
    if (line.is_in_value && std::ranges::any_of(line.name, is_binary))
      throw Undecodable("it is not lines of text");
  }

  void read_value(Side from, std::string_view& part, Frames& out) try {
    std::optional<Tree> value = encodings_.at(from)->take(part);
    if (value) end_call(lines_.at(from), out).body = *std::move(value);
  } catch (const Undecodable& error) {
    end_call(lines_.at(from), out).problem = error.what();
    lines_.at(from).is_spoiled = true;
  }

  // A line without a value is a greeting or a ping, unless it is named like a call of Raft.
  void end_line(Side from, Frames& out) {
    Line& line = lines_.at(from);
    const Family family = family_of(line.name.substr(0, line.name.find(' ')));
    if (line.is_in_value) {
      end_call(line, out).problem = "a body ends within a value";
    } else if (family != Family::none && family != Family::heartbeat) {
      end_call(line, out).problem = "a line has no JSON value";
    }
    encodings_.at(from)->drop_unfinished();
    line = {};
  }

  static Frame& end_call(Line& line, Frames& out) {
    const std::string name = std::exchange(line, {}).name;
    return out.emplace_back(Frame{.name = name.substr(0, name.find_last_not_of(" \t\r\n:|") + 1)});
  }

  Encodings encodings_;
  std::array<Line, 2> lines_;
};

// A value that is only a text or a number names the next one.
class ValueStream final : public Framing {
 public:
  explicit ValueStream(Encodings encodings) : encodings_(std::move(encodings)) {}

  void feed(Side from, std::string_view bytes, Frames& out) override {
    while (std::optional<Tree> value = encodings_.at(from)->take(bytes)) {
      std::string& name = names_.at(from);
      if (value->is_scalar()) {
        name = value->shown().substr(0, kMaxFrameName);
      } else {
        out.push_back({.name = std::exchange(name, {}), .body = *std::move(value)});
      }
    }
  }

 private:
  Encodings encodings_;
  std::array<std::string, 2> names_;
};

class LengthPrefix final : public Framing {
 public:
  LengthPrefix(Encodings encodings, const std::vector<std::string>& prefix,
               std::string_view length_counts)
      : encodings_(std::move(encodings)),
        prefix_(prefix.empty() ? std::vector<std::string>{"length32"} : prefix),
        length_counts_(length_counts) {}

  void feed(Side from, std::string_view bytes, Frames& out) override {
    std::string& buffer = buffers_.at(from);
    decoders::append_bounded(buffer, bytes);
    std::string_view rest = buffer;
    while (const std::optional<Head> head = head_of(rest)) {
      if (rest.size() < head->size + head->body_size) break;
      Frame& frame = out.emplace_back(Frame{.name = head->type});
      read_body(frame, *encodings_.at(from), rest.substr(head->size, head->body_size),
                {frame.name});
      rest.remove_prefix(head->size + head->body_size);
    }
    buffer.erase(0, buffer.size() - rest.size());
  }

 private:
  struct Head {
    std::size_t size = 0;
    std::uint64_t body_size = 0;
    std::string type{};
  };

  // Reads the number that a word of `prefix` describes, such as length32le, and advances `at`.
  static std::optional<std::uint64_t> number_at(std::string_view bytes, std::size_t& at,
                                                const std::string& word) {
    std::uint64_t number = 0;
    for (unsigned shift = 0; word == "varint"; shift += 7) {
      if (at == bytes.size()) return std::nullopt;
      if (shift > 56) throw Undecodable("a length is no varint");
      const auto byte = static_cast<unsigned char>(bytes[at++]);
      number |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return number;
    }
    const std::size_t size = std::stoul(word.substr(word.find_first_of("12345678"))) / 8;
    if (bytes.size() < at + size) return std::nullopt;
    for (std::size_t i = 0; i < size; ++i) {
      const char byte = bytes[at + (word.ends_with("le") ? size - 1 - i : i)];
      number = number << 8U | static_cast<unsigned char>(byte);
    }
    at += size;
    return number;
  }

  std::optional<Head> head_of(std::string_view bytes) const {
    Head head;
    std::size_t after_length = 0;
    for (const std::string& word : prefix_) {
      const std::optional<std::uint64_t> number = number_at(bytes, head.size, word);
      if (!number) return std::nullopt;
      if (word.starts_with("type")) head.type = std::to_string(*number);
      if (word != "varint" && !word.starts_with("length")) continue;
      head.body_size = *number;
      after_length = head.size;
    }
    if (length_counts_ == "all") head.body_size -= head.size;
    if (length_counts_ == "rest") head.body_size -= head.size - after_length;
    if (head.body_size > decoders::kMaxMessageBytes)
      throw Undecodable("a length prefix exceeds 64 MiB, so it may have another format");
    return head;
  }

  Encodings encodings_;
  const std::vector<std::string> prefix_;
  const std::string length_counts_;
  std::array<std::string, 2> buffers_;
};

}  // namespace

void read_body(Frame& frame, Encoding& encoding, std::string_view bytes, BodyOf of) try {
  frame.body = encoding.read(bytes, of);
} catch (const Undecodable& error) {
  constexpr std::size_t kMaxUnread = 4096;
  frame.unread = bytes.substr(0, kMaxUnread);
  frame.problem = error.what();
  if (const std::string_view method = compression_of(bytes); !method.empty())
    mark_compressed(frame, method);
}

void mark_compressed(Frame& frame, std::string_view method) {
  frame.is_compressed = true;
  frame.problem = fmt::format(
      "a message is compressed ({:.20}). Turn compression off between the peers", method);
}

std::unique_ptr<Framing> lines_framing(Encodings encodings) {
  return std::make_unique<Lines>(std::move(encodings));
}

std::unique_ptr<Framing> stream_framing(Encodings encodings) {
  return std::make_unique<ValueStream>(std::move(encodings));
}

std::unique_ptr<Framing> length_prefix_framing(Encodings encodings,
                                               const std::vector<std::string>& prefix,
                                               std::string_view length_counts) {
  return std::make_unique<LengthPrefix>(std::move(encodings), prefix, length_counts);
}

}  // namespace node::rpc
