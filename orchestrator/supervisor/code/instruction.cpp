// SPDX-License-Identifier: Apache-2.0
// The encodings are those of the Intel SDM, volume 2, chapter 2 and appendix A.
#include "orchestrator/supervisor/code/instruction.h"

namespace cluster::supervision {
namespace {

using Kind = Instruction::Kind;

// What follows each opcode, 16 to a row:
//   . nothing     m ModRM          b imm8       B ModRM and imm8   w imm16    e imm16 and imm8
//   z imm16/32    Z ModRM and z    v imm16..64  o an address       j rel8     J rel32
//   t ModRM, and imm8 for TEST     T the same with z               x invalid, or a prefix
constexpr std::string_view kOneByteOperands =
    "mmmmbzxxmmmmbzxx"
    "mmmmbzxxmmmmbzxx"
    "mmmmbzxxmmmmbzxx"
    "mmmmbzxxmmmmbzxx"
    "xxxxxxxxxxxxxxxx"
    "................"
    "xxxmxxxxzZbB...."
    "jjjjjjjjjjjjjjjj"
    "BZxBmmmmmmmmmmmm"
    "..........x....."
    "oooo....bz......"
    "bbbbbbbbvvvvvvvv"
    "BBw.xxBZe.w..bx."
    "mmmmxxx.mmmmmmmm"
    "jjjjbbbbJJxj...."
    "x.xx..tT......mm";
constexpr std::string_view kTwoByteOperands =
    "mmmmx.....x.xm.B"
    "mmmmmmmmmmmmmmmm"
    "mmmmxxxxmmmmmmmm"
    "......x.xxxxxxxx"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "BBBBmmm.mmmmmmmm"
    "JJJJJJJJJJJJJJJJ"
    "mmmmmmmmmmmmmmmm"
    "...mBmmm...mBmmm"
    "mmmmmmmmmmBmmmmm"
    "mmBmBBBm........"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm"
    "mmmmmmmmmmmmmmmm";
static_assert(kOneByteOperands.size() == 256 && kTwoByteOperands.size() == 256);

constexpr unsigned kRexBase = 1;
constexpr unsigned kRexIndex = 2;
constexpr unsigned kRexWide = 8;

class Decoder {
 public:
  explicit Decoder(std::string_view code) : code_(code.substr(0, Instruction::kMaxBytes)) {}

  std::optional<Instruction> decode() {
    read_prefixes();
    read_opcode();
    const char operands = operands_of_opcode();
    if (operands == 'x') return std::nullopt;
    if (std::string_view("mBZtTd").find(operands) != std::string_view::npos) read_modrm();
    const std::int64_t immediate = read_signed(immediate_bytes(operands));
    if (operands == 'j' || operands == 'J') decoded_.target = immediate;
    decoded_.kind = kind();
    decoded_.size = at_;
    return at_ <= code_.size() ? std::optional(decoded_) : std::nullopt;
  }

 private:
  unsigned peek() const { return at_ < code_.size() ? static_cast<unsigned char>(code_[at_]) : 0; }

  unsigned next() {
    const unsigned byte = peek();
    ++at_;
    return byte;
  }

  std::int64_t read_signed(std::size_t bytes) {
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < bytes; ++i)
      value |= std::uint64_t{next()} << 8 * i;
    const std::size_t unused = bytes == 0 ? 0 : 64 - 8 * bytes;
    return static_cast<std::int64_t>(value << unused) >> unused;
  }

  void read_prefixes() {
    constexpr std::string_view kLegacy = "\x26\x2e\x36\x3e\x64\x65\x66\x67\xf0\xf2\xf3";
    while (true) {
      const unsigned byte = peek();
      const bool is_rex = (byte & 0xf0) == 0x40;
      if (!is_rex && kLegacy.find(static_cast<char>(byte)) == std::string_view::npos) return;
      rex_ = is_rex ? byte : 0;
      has_short_operand_ = has_short_operand_ || byte == 0x66;
      has_short_address_ = has_short_address_ || byte == 0x67;
      if (byte == 0x64 || byte == 0x65) segment_ = static_cast<std::uint8_t>(byte);
      ++at_;
    }
  }

  void read_opcode() {
    opcode_ = next();
    const bool is_xop = opcode_ == 0x8f && (peek() & 0x38) != 0;
    if (opcode_ == 0x0f) {
      map_ = peek() == 0x38 ? 2 : peek() == 0x3a ? 3 : 1;
      if (map_ > 1) ++at_;
    } else if (opcode_ == 0xc5) {  // the short VEX
      map_ = 1;
      ++at_;
    } else if (opcode_ == 0xc4 || opcode_ == 0x62 || is_xop) {  // the long VEX, EVEX and XOP
      const unsigned first = next();
      rex_ = ~first >> 5 & (kRexBase | kRexIndex);
      map_ = first & (opcode_ == 0x62 ? 0x07 : 0x1f);
      at_ += opcode_ == 0x62 ? 2 : 1;
    } else {
      return;
    }
    opcode_ = next();
  }

  // As in the tables, and d for ModRM and imm32.
  char operands_of_opcode() const {
    if (map_ <= 1) return (map_ == 0 ? kOneByteOperands : kTwoByteOperands)[opcode_];
    if (map_ == 3 || map_ == 8) return 'B';
    return map_ == 10 ? 'd' : 'm';
  }

  void read_modrm() {
    modrm_ = next();
    const unsigned mode = modrm_ >> 6;
    if (mode == 3) return;
    Instruction::Memory memory{segment_};
    unsigned base = modrm_ & 7;
    const bool has_sib = base == 4;
    if (has_sib) {
      const unsigned sib = next();
      const unsigned index = (sib >> 3 & 7) + ((rex_ & kRexIndex) != 0 ? 8 : 0);
      if (index != 4) memory.index = static_cast<int>(index);
      memory.scale = 1U << (sib >> 6);
      base = sib & 7;
    }
    const bool lacks_base = mode == 0 && base == 5;
    memory.base = static_cast<int>(base + ((rex_ & kRexBase) != 0 ? 8 : 0));
    if (lacks_base)
      memory.base = has_sib ? Instruction::kNoRegister : Instruction::kNextInstruction;
    memory.displacement_at = at_;
    memory.displacement =
        static_cast<std::int32_t>(read_signed(mode == 2 || lacks_base ? 4 : mode));
    decoded_.memory = memory;
  }

  unsigned extension() const { return modrm_ >> 3 & 7; }

  std::size_t immediate_bytes(char operands) const {
    const bool is_wide = (rex_ & kRexWide) != 0;
    const std::size_t sized = has_short_operand_ && !is_wide ? 2 : 4;
    const bool is_test = extension() < 2;
    switch (operands) {
      case 'b':
      case 'B':
      case 'j':
        return 1;
      case 'w':
        return 2;
      case 'e':
        return 3;
      case 'J':
      case 'd':
        return 4;
      case 'z':
      case 'Z':
        return sized;
      case 'v':
        return is_wide ? 8 : sized;
      case 'o':
        return has_short_address_ ? 4 : 8;
      case 't':
        return is_test ? 1 : 0;
      case 'T':
        return is_test ? sized : 0;
      default:
        return 0;
    }
  }

  Kind kind() const {
    if (decoded_.target) return Kind::branch;
    if (map_ == 1 && opcode_ == 0x31) return Kind::rdtsc;
    if (map_ == 1 && opcode_ == 0x01 && modrm_ == 0xf9) return Kind::rdtscp;
    if (map_ == 1 && (opcode_ == 0x05 || opcode_ == 0x34)) return Kind::syscall;
    if (map_ != 0) return Kind::plain;
    if (opcode_ == 0xff && extension() >= 2 && extension() <= 5) return Kind::branch;
    if (opcode_ == 0xc2 || opcode_ == 0xc3) return Kind::ret;
    if (opcode_ == 0xcc || opcode_ == 0xcd) return Kind::syscall;
    return opcode_ == 0x9c ? Kind::pushf : Kind::plain;
  }

  std::string_view code_;
  std::size_t at_ = 0;
  unsigned rex_ = 0;
  bool has_short_operand_ = false;
  bool has_short_address_ = false;
  std::uint8_t segment_ = 0;
  unsigned map_ = 0;
  unsigned opcode_ = 0;
  unsigned modrm_ = 0;
  Instruction decoded_;
};

}  // namespace

std::optional<Instruction> decode_instruction(std::string_view code) {
  return Decoder(code).decode();
}

}  // namespace cluster::supervision
