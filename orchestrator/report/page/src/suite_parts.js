// SPDX-License-Identifier: Apache-2.0
// The elements that the sections of suite.html share. engine/suite/suite_page.cpp writes its data.

import {element, grouped} from "./dom.js";

/** @typedef {Record<string, any>} Data */

export const kOutcomes = ["failed", "unknown", "not reached", "passed", "skipped"];

/** @type {(style: string, text: string) => HTMLElement} */
export const badge = (style, text) => element("span", {class: `badge ${style}`}, text);
/** @type {(...children: unknown[]) => HTMLElement} */
export const soft = (...children) => element("span.soft", children);
/** @type {(text: string) => HTMLElement} */
export const code = (text) => element("code", text);
/** @type {(text: string) => (string | HTMLElement)[]} What stands between backticks is code. */
export const prose = (text) => text.split(/`([^`]*)`/).map((part, i) => i % 2 ? code(part) : part);
/** @type {(texts: string[]) => HTMLElement[]} */
export const remarks = (texts) => texts.map((text) => element("p.soft", prose(text)));
/** @type {(number: number, noun: string) => string} */
export const count = (number, noun) => `${grouped(number)} ${noun}${number === 1 ? "" : "s"}`;
/** @type {(failed: number, of: number) => unknown} */
export const failures = (failed, of) =>
  failed > 0 && [" ", element("small", `${failed} of ${of} failed`)];
/** @type {(seconds: number) => HTMLElement} */
export const timeTaken = (seconds) => element("time", seconds < 60 ? `${seconds.toFixed(1)} s`
  : `${Math.floor(seconds / 60)} min ${Math.floor(seconds % 60)} s`);
/** @type {(...cells: unknown[]) => HTMLElement} */
export const row = (...cells) => element("tr", cells.map((cell) => element("td", [cell, " "])));
/** @type {(headings: string[], rows: HTMLElement[]) => HTMLElement | false} */
export const table = (headings, rows) => rows.length > 0 &&
  element("div.card.scroll", {tabindex: 0}, element("table.list",
    element("thead", element("tr", headings.map((text) => element("th", text)))),
    element("tbody", rows)));

/** @type {(kept: Data) => string} */
export const folderUrl = (kept) => `./${kept.folder.split("/").map(encodeURIComponent).join("/")}/`;
/** @type {(kept: Data | null) => string} */
export const pageUrl = (kept) => kept?.has_page ? `${folderUrl(kept)}report.html` : "";
/** @type {(one: Data) => string} */
export const caseUrl = (one) => pageUrl(one.kept) || `#${one.id}`;
