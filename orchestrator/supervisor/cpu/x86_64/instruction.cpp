// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/cpu/x86_64/instruction.h"

#include <array>
#include <span>

#include <Zydis/Zydis.h>

namespace supervisor {
namespace {

Instruction::Kind kind_of(const ZydisDecodedInstruction& decoded) {
  using Kind = Instruction::Kind;
  const ZydisMnemonic name = decoded.mnemonic;
  const ZydisInstructionCategory category = decoded.meta.category;
  if (name == ZYDIS_MNEMONIC_RDTSC) return Kind::rdtsc;
  if (name == ZYDIS_MNEMONIC_RDTSCP) return Kind::rdtscp;
  if (name == ZYDIS_MNEMONIC_PUSHF || name == ZYDIS_MNEMONIC_PUSHFQ) return Kind::pushf;
  if (category == ZYDIS_CATEGORY_RET) return Kind::ret;
  if (category == ZYDIS_CATEGORY_SYSCALL || category == ZYDIS_CATEGORY_INTERRUPT)
    return Kind::syscall;
  const bool branches =
      decoded.meta.branch_type != ZYDIS_BRANCH_TYPE_NONE || decoded.raw.imm[0].is_relative != 0;
  return branches ? Kind::branch : Kind::plain;
}

int number_of(ZydisRegister name) {
  const ZydisRegisterClass group = ZydisRegisterGetClass(name);
  if (group == ZYDIS_REGCLASS_IP) return Instruction::kNextInstruction;
  const bool is_general = group == ZYDIS_REGCLASS_GPR64 || group == ZYDIS_REGCLASS_GPR32;
  return is_general ? ZydisRegisterGetId(name) : Instruction::kNoRegister;
}

}  // namespace

std::optional<Instruction> decode_instruction(std::string_view code) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  ZydisDecodedInstruction decoded;
  std::array<ZydisDecodedOperand, ZYDIS_MAX_OPERAND_COUNT> operands{};
  if (ZYAN_FAILED(
          ZydisDecoderDecodeFull(&decoder, code.data(), code.size(), &decoded, operands.data())))
    return std::nullopt;
  Instruction instruction{decoded.length, kind_of(decoded)};
  if (decoded.raw.imm[0].is_relative != 0) instruction.target = decoded.raw.imm[0].value.s;
  for (const ZydisDecodedOperand& operand : std::span(operands).first(decoded.operand_count)) {
    if (operand.type != ZYDIS_OPERAND_TYPE_MEMORY ||
        operand.encoding != ZYDIS_OPERAND_ENCODING_MODRM_RM)
      continue;
    const ZydisDecodedOperandMem& memory = operand.mem;
    instruction.memory = {0,
                          number_of(memory.base),
                          number_of(memory.index),
                          memory.scale,
                          static_cast<std::int32_t>(memory.disp.value),
                          decoded.raw.disp.offset};
    if (memory.segment == ZYDIS_REGISTER_FS) instruction.memory->segment = 0x64;
    if (memory.segment == ZYDIS_REGISTER_GS) instruction.memory->segment = 0x65;
  }
  return instruction;
}

}  // namespace supervisor
