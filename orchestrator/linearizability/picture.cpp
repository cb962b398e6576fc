// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/picture.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"
#include "proxy/wire/utf8.h"

namespace linearizability {
namespace {

constexpr std::size_t kMostOfName = 12;

std::string padded(std::string text, std::size_t width) {
  text.append(width - std::min(width, report::columns_of(text)), ' ');
  return text;
}

// A drawn row: the text of each column. The second column of a wide character is empty.
using Row = std::vector<std::string>;

Row columns_of(std::string_view text) {
  Row row;
  while (!text.empty()) {
    const std::size_t length = std::max<std::size_t>(squall::first_character(text).bytes, 1);
    const std::string_view character = text.substr(0, length);
    const std::size_t width = report::columns_of(character);
    if (width == 0 && !row.empty()) {
      row.back() += character;
    } else {
      row.emplace_back(character);
      if (width == 2) row.emplace_back();
    }
    text.remove_prefix(length);
  }
  return row;
}

// One operation in the drawing.
struct Box {
  const Operation* operation;
  std::string label;
  std::size_t lane = 0;
  std::size_t begin = 0;
  std::size_t end = 0;  // one past the last column

  // the width of "|--label--|", or of "|--label--..."
  std::size_t least_width() const {
    return report::columns_of(label) + (operation->completed() ? 6 : 8);
  }
};

struct Lane {
  std::uint32_t client;
  Timestamp free_from;  // operations called after this time fit into the lane
  std::size_t end = 0;
};

// Assigns a column to each call and each return, in the order of time. Calls come before returns
// with the same timestamp, because those operations are concurrent.
class Layout {
 public:
  Layout(const History& history, std::span<const OpIndex> operations) {
    for (const OpIndex index : operations)
      boxes_.push_back({&history.operations[index], describe(history, history.operations[index])});
    std::stable_sort(boxes_.begin(), boxes_.end(), [](const Box& a, const Box& b) {
      return a.operation->call < b.operation->call;
    });
    for (Box& box : boxes_)
      box.lane = lane_for(*box.operation);
    group_lanes();
    place_columns();
  }

  const std::vector<Box>& boxes() const { return boxes_; }
  const std::vector<Lane>& lanes() const { return lanes_; }
  std::size_t width() const {
    std::size_t widest = 0;
    for (const Box& box : boxes_)
      widest = std::max(widest, box.end);
    return widest;
  }

 private:
  // The client's lane, or a further one if the client has another operation pending.
  std::size_t lane_for(const Operation& operation) {
    const Timestamp free_from = operation.completed() ? operation.ret : operation.call;
    for (std::size_t i = 0; i < lanes_.size(); ++i) {
      if (lanes_[i].client != operation.client || lanes_[i].free_from >= operation.call) continue;
      lanes_[i].free_from = free_from;
      return i;
    }
    lanes_.push_back({operation.client, free_from});
    return lanes_.size() - 1;
  }

  // Moves the lanes of one client next to each other.
  void group_lanes() {
    std::vector<std::size_t> order(lanes_.size());
    for (std::size_t i = 0; i < order.size(); ++i)
      order[i] = i;
    const auto first_of = [&](std::size_t lane) {
      return std::find_if(lanes_.begin(), lanes_.end(),
                          [&](const Lane& other) { return other.client == lanes_[lane].client; });
    };
    std::stable_sort(order.begin(), order.end(),
                     [&](std::size_t a, std::size_t b) { return first_of(a) < first_of(b); });
    std::vector<Lane> grouped;
    std::vector<std::size_t> now_at(lanes_.size());
    for (std::size_t i = 0; i < order.size(); ++i) {
      grouped.push_back(lanes_[order[i]]);
      now_at[order[i]] = i;
    }
    lanes_ = std::move(grouped);
    for (Box& box : boxes_)
      box.lane = now_at[box.lane];
  }

  void place_columns() {
    std::map<std::pair<Timestamp, bool>, std::vector<Box*>> events;  // sorted by time, calls first
    for (Box& box : boxes_) {
      events[{box.operation->call, false}].push_back(&box);
      if (box.operation->completed()) events[{box.operation->ret, true}].push_back(&box);
    }
    std::size_t column = 0;
    for (const auto& [event, boxes] : events) {
      const bool returns = event.second;
      for (const Box* box : boxes) {
        const std::size_t end = lanes_[box->lane].end;
        const std::size_t free_from = end == 0 ? 0 : end + 1;
        column = std::max(column, returns ? box->begin + box->least_width() - 1 : free_from);
      }
      for (Box* box : boxes) {
        if (!returns) box->begin = column;
        if (!returns && box->operation->completed()) continue;
        box->end = returns ? column + 1 : column + box->least_width();
        lanes_[box->lane].end = box->end;
      }
      ++column;
    }
  }

  std::vector<Box> boxes_;
  std::vector<Lane> lanes_;
};

Row drawn(const Box& box) {
  Row row = columns_of("|--" + box.label + (box.operation->completed() ? "" : "--..."));
  if (!box.operation->completed()) return row;
  row.resize(box.end - box.begin - 1, "-");
  row.emplace_back("|");
  return row;
}

// The end of the band that starts at `begin`. Prefers a column that does not cut through a label.
std::size_t end_of_band(const std::vector<Box>& boxes, std::size_t begin, std::size_t width) {
  const auto cuts_label = [&](std::size_t column) {
    return std::any_of(boxes.begin(), boxes.end(), [&](const Box& box) {
      return box.begin < column && column < box.begin + box.least_width() - 1;
    });
  };
  std::size_t end = begin + width;
  while (end > begin + width / 2 && cuts_label(end))
    --end;
  return end > begin + width / 2 ? end : begin + width;
}

std::string name_of_client(const History& history, std::uint32_t client) {
  return report::brief(history.clients[client], kMostOfName);
}

void draw_band(const History& history, const Layout& layout, std::size_t begin, std::size_t end,
               std::size_t name_width, std::string& picture) {
  std::vector<Row> rows(layout.lanes().size());
  for (const Box& box : layout.boxes()) {
    Row& row = rows[box.lane];
    row.resize(std::max(row.size(), box.end), " ");
    const Row operation = drawn(box);
    std::copy(operation.begin(), operation.end(),
              row.begin() + static_cast<std::ptrdiff_t>(box.begin));
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::string part;
    for (std::size_t column = begin; column < std::min(end, rows[i].size()); ++column)
      part += rows[i][column];
    part.erase(part.find_last_not_of(' ') + 1);
    if (part.empty()) continue;
    const std::string name = name_of_client(history, layout.lanes()[i].client);
    picture += padded(name, name_width) + "  " + part + '\n';
  }
}

}  // namespace

std::string describe(const History& history, const Operation& operation, std::size_t most) {
  const auto value = [&](Value which) {
    std::string_view text = history.values.at(which);
    if (history.verbatim && text.empty()) return std::string("nil");
    if (history.verbatim && !text.starts_with('"')) return report::brief(text, most);
    if (history.verbatim) text = text.substr(1, text.size() - 2);
    return '"' + report::brief(text, most) + '"';
  };
  switch (operation.kind) {
    case Kind::read:
      return operation.completed() ? "read " + value(operation.output) : "read";
    case Kind::write:
      return operation.deletes ? "delete" : "write " + value(operation.argument);
    case Kind::append:
      return (history.counts ? "add " : "append ") + value(operation.argument);
    case Kind::cas:
      break;
  }
  std::string text = "cas " + value(operation.expected) + "->" + value(operation.argument);
  if (operation.outcome == Outcome::cas_failed) text += " saw " + value(operation.output);
  if (operation.outcome == Outcome::cas_failed_without_output) text += " refused";
  return text;
}

std::string draw(const History& history, std::span<const OpIndex> operations, std::size_t columns) {
  const Layout layout(history, operations);
  std::size_t name_width = 0;
  std::size_t line_width = 0;
  for (const Box& box : layout.boxes()) {
    name_width =
        std::max(name_width, report::columns_of(name_of_client(history, box.operation->client)));
    line_width = std::max(line_width, std::to_string(box.operation->line).size());
  }
  std::string picture;
  const std::size_t width = columns - name_width - 2;
  for (std::size_t begin = 0; begin < layout.width();) {
    const std::size_t end = layout.width() - begin <= width
                                ? layout.width()
                                : end_of_band(layout.boxes(), begin, width);
    if (begin > 0) picture += '\n';
    draw_band(history, layout, begin, end, name_width, picture);
    begin = end;
  }
  picture += '\n';
  for (const Box& box : layout.boxes()) {
    const Operation& operation = *box.operation;
    const std::string line =
        fmt::format("line {:>{}}  {}  {}{}", operation.line, line_width,
                    padded(name_of_client(history, operation.client), name_width),
                    describe(history, operation, operation.kind == Kind::cas ? 12 : 32),
                    operation.completed() ? "" : ": outcome unknown");
    picture += report::brief(line, columns) + '\n';
  }
  return picture;
}

}  // namespace linearizability
