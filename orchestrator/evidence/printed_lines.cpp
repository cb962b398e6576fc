// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/printed_lines.h"

#include "orchestrator/evidence/fields.h"
#include "proxy/wire/parameters.h"

namespace evidence {
namespace {

node::LineFacts read_line_facts(Fields& line) {
  Fields fields = line.nested("facts");
  node::LineFacts facts;
  squall::read_value(fields, "type", facts.type);
  if (fields.has("subject")) facts.subject = fields.text("subject");
  if (fields.has("detail")) facts.detail = fields.text("detail");
  if (fields.has("peer")) facts.peer = fields.node("peer");
  if (fields.has("number")) facts.number = fields.number("number");
  return facts;
}

}  // namespace

Printed read_printed(Fields& line) {
  Printed printed{.text = line.text("text")};
  if (line.has("full_text")) printed.full_text = line.text("full_text");
  if (line.has("facts")) printed.facts = read_line_facts(line);
  printed.is_last = line.has("fills_log") && line.flag("fills_log");
  return printed;
}

MessageSent read_message_sent(Fields& line) {
  return {.to = line.text("to"),
          .number = line.number("number"),
          .type = line.text("type"),
          .body = line.text("body"),
          .is_last = line.has("fills_log") && line.flag("fills_log")};
}

}  // namespace evidence
