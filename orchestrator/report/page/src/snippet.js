// SPDX-License-Identifier: Apache-2.0
// The last messages before an item as a sequence diagram, to paste into an issue: Mermaid or SVG.

import {item, same} from "./model.js";
import {lowerBound} from "./table.js";
import {clock} from "./view.js";

// The chain of causes, filled up with the last messages, the oldest first.
export function story(run, chain, messages = 8) {
  const items = chain.slice(0, 16).reverse();
  for (let row = lowerBound(run.messages.at, run.timeOf(chain[0])) - 1; row >= 0; row--) {
    if (items.filter(({table}) => table === "messages").length >= messages) break;
    if (!items.some((one) => same(one, item("messages", row)))) items.push(item("messages", row));
  }
  return items.sort((a, b) => run.timeOf(a) - run.timeOf(b)).map((one) => {
    const [{table, row}, at] = [one, run.timeOf(one)];
    if (table === "messages") return {at, text: run.textOf(one), src: run.messages.src[row], dst: run.messages.dst[row], lost: run.isLost(row)};
    return {at, text: run.sentenceOf(one), node: table === "marks" ? run.marks[row].node : run[table].node[row], last: same(one, chain[0])};
  });
}

export function mermaid(run, steps) {
  const plain = (text) => text.replace(/[#;<>%]/g, (sign) => `#${sign.charCodeAt(0)};`);
  const lines = steps.map(({at, node, src, dst, text, lost}) => {
    const head = src ? `n${src}${lost ? "-x" : "->>"}n${dst}` : `Note over ${node ? `n${node}` : `n1,n${run.nodes.length}`}`;
    return `${head}: ${clock(at)} ${plain(text)}`;
  });
  return ["sequenceDiagram", ...run.nodes.map((node) => `participant n${node}`), ...lines].join("\n  ") + "\n";
}

export function svg(run, steps) {
  const escaped = (text) => text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  const x = (node) => 50 + 56 * node;
  const left = x(run.nodes.length) + 28;
  const [width, height] = [left + 7 * Math.max(...steps.map(({text}) => text.length)), 44 + steps.length * 22];
  const lanes = run.nodes.map((node) =>
    `<text x="${x(node)}" y="20" text-anchor="middle" font-weight="bold">n${node}</text><path d="M${x(node)} 28V${height - 6}" stroke="#ccc"/>`);
  const rows = steps.map(({at, node, src, dst, text, lost, last}, i) => {
    const [y, side] = [44 + i * 22, Math.sign(dst - src)];
    const colour = lost || last ? "#b63f00" : src ? "#57606a" : "#1a1d21";
    const end = lost ? `H${x(dst) - 22 * side}m-4 -4l8 8m0 -8l-8 8` : `H${x(dst)}m${-7 * side} -4l${7 * side} 4l${-7 * side} 4`;
    const shape = src ? `<path d="M${x(src)} ${y}${end}" fill="none" stroke="${colour}"/>` : node ? `<circle cx="${x(node)}" cy="${y}" r="4"/>`
      : `<rect x="${x(1) - 8}" y="${y - 2}" width="${left - x(1) - 12}" height="4"/>`;
    return `<g fill="${colour}"><text x="12" y="${y + 4}">${clock(at)}</text>${shape}<text x="${left}" y="${y + 4}">${escaped(text)}</text></g>`;
  });
  return [`<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" font-family="Inter,sans-serif" font-size="12">`,
    `<rect width="100%" height="100%" fill="white"/>`, ...lanes, ...rows, "</svg>\n"].join("\n");
}
