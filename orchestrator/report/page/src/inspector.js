// SPDX-License-Identifier: Apache-2.0
// The column beside the timeline: the selected item with its causes, effects and log lines. Without a
// selection it lists the matches of the filter, or the turning points of the run.

import {effectsOf} from "./causes.js";
import {button, copyButton, element, itemLine} from "./dom.js";
import {item, kLeader, same} from "./model.js";
import {mermaid, story, svg} from "./snippet.js";
import {lowerBound} from "./table.js";
import {clock} from "./view.js";

const kMost = 200;  // lines of a list
const kOutputLines = 6;

const enabledIf = (target, made) => Object.assign(made, {disabled: !target});

function turningPoints(run) {
  const isOne = (row) => run.kindOf(row) === "role_changed" ? run.events.role[row] === kLeader
    : ["timed_out", "vote_denied", "log_truncated", "snapshot_installed"].includes(run.kindOf(row));
  const marks = [...run.marks.keys()].filter((row) => run.marks[row].event.startsWith("fault_"));
  return [...marks.map((row) => item("marks", row)), ...run.notable.filter(isOne).map((row) => item("events", row))]
    .sort((a, b) => run.timeOf(a) - run.timeOf(b));
}

// The item and its neighbours in its log; for a message, those of its link.
function linesAround(run, {table, row}) {
  const near = (count) => Array.from({length: 400}, (_, i) => row - 200 + i).filter((other) => other >= 0 && other < count);
  const {src, dst} = run.messages;
  const rows = table === "events" ? run.byNode[run.events.node[row]] : table === "operations" ? run.byClient[run.operations.client[row]]
    : table === "marks" ? near(run.marks.length) : near(src.length).filter((other) => src[other] === src[row] && dst[other] === dst[row]);
  const at = lowerBound(rows, row);
  return Array.from(rows.slice(Math.max(0, at - 4), at + 4), (other) => item(table, other));
}

// What a program had printed until this item: the node that the item names, or else every node.
export function outputBefore(run, one) {
  const {table, row} = one;
  if (table === "events" || table === "messages") return {nodes: [], lines: []};
  const node = table === "marks" ? run.marks[row].node : run.operations.node[row] || run.operations.sent_to[row];
  const nodes = node ? [node] : run.nodes;
  const lines = nodes.flatMap((each) => run.outputOf(each, run.timeOf(one), Math.ceil(kOutputLines / nodes.length)));
  return {nodes, lines: lines.sort((a, b) => a.row - b.row)};
}

// It stops a replay just before the item. For a message, that is on its receiver.
export function debugCommand(run, one) {
  const moment = one.table === "messages" ? `${clock(run.timeOf(one))} --node n${run.messages.dst[one.row]}` : run.placeOf(one);
  return `squall debug RUN --at ${moment}`;
}

export function inspector(panel) {
  const {run, selected, chain, filter} = panel;
  // A live panel has a newer run by the time of the click, in which rows have moved.
  const now = (one) => panel.run === run ? one : panel.run.itemAt(run.placeOf(one));
  const list = (name, title, items, select = (one) => panel.select(one)) => [element("h3", title),
    element(`ol.items.${name}`, items.map((one) => itemLine(run, one, () => select(now(one)), same(one, selected))))];
  if (!selected) {
    const found = filter.text ? filter.first(kMost + 1) : turningPoints(run);
    if (panel.live) found.reverse();
    const title = filter.text ? `Matches: ${found.length > kMost ? "many" : found.length}` : "Elections and faults";
    return [list("found", title, found.slice(0, kMost)),
      element("p.soft", found.length > kMost ? `The list ends after ${kMost}. Try a filter: term:40.` : "Select anything to see why it happened.")];
  }
  const effects = effectsOf(run, selected);
  const output = outputBefore(run, selected);
  const steps = story(run, chain);
  const {clues} = panel;
  const earlier = clues.slice(0, clues.findLastIndex((one) => same(one, selected)) + 1).reverse();
  const place = selected.table === "messages" ? `${clock(run.timeOf(selected))} --messages` : run.placeOf(selected);
  return [
    element("p.tools", enabledIf(panel.cause, button("← Cause", () => panel.back(), {title: "b"})),
      enabledIf(panel.effect, button("Effect →", () => panel.forth(), {title: "f"})),
      button("Zoom in", () => panel.closeUp(), {title: "z"}), button("Close", () => panel.select(null), {title: "Escape"})),
    earlier.length > 0 ? list("chain", "Why: what led here, the latest first", earlier)
      : list("chain", "Why: each line happened because of the next", chain, (one) => panel.walkTo(one)),
    output.lines.length > 0 && list("output", `The last output of ${output.nodes.map((node) => `n${node}`).join(" ")}`, output.lines),
    effects.length > 0 && list("effects", "Its effects", effects),
    list("lines", `Log lines around ${run.placeOf(selected)}`, linesAround(run, selected)),
    element("p", element("code", `squall logs RUN --around ${place}`)),
    run.result.cluster === "simulated" && !panel.live && element("p", element("code", debugCommand(run, selected))),
    element("h3", "The last messages as a diagram"),
    element("p.tools", copyButton("Copy Mermaid", () => "```mermaid\n" + mermaid(run, steps) + "```\n"),
      element("a.button", {download: "messages.svg", href: `data:image/svg+xml,${encodeURIComponent(svg(run, steps))}`}, "Save SVG")),
  ];
}
