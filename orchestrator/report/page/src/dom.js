// SPDX-License-Identifier: Apache-2.0
// Builds elements. A text of a run becomes a text node, never markup.

import {clock} from "./view.js";

// These characters would reverse the text that follows them.
const withoutOverrides = (child) => typeof child !== "string" ? child
  : child.replace(/[\u202a-\u202e\u2066-\u2069]/g, (one) => `\\u${one.charCodeAt(0).toString(16)}`);

// element("p.note", {title: "..."}, "text", child, [children]); null and false are left out.
export function element(spec, ...children) {
  const [tag, ...classes] = spec.split(".");
  const made = document.createElement(tag);
  if (classes.length) made.className = classes.join(" ");
  if (children[0]?.constructor === Object) {
    for (const [name, value] of Object.entries(children.shift())) {
      if (name.startsWith("on")) made[name] = value;
      else made.setAttribute(name, value);
    }
  }
  return fill(made, children);
}
export function fill(box, ...children) {
  box.replaceChildren(...children.flat(Infinity).filter((child) => child || child === 0).map(withoutOverrides));
  return box;
}

export const button = (text, onclick, attributes = {}) => element("button", {type: "button", onclick, ...attributes}, text);
export const badge = (verdict) => element("span", {class: `badge ${verdict}`}, verdict.replaceAll("_", " "));
export const grouped = (number) => number.toLocaleString("en-US");
// The keyboard can scroll it.
export const scrolling = (label, ...children) => element("div.scroll", {tabindex: 0, role: "group", "aria-label": label}, children);

export function copyButton(text, textToCopy) {
  const made = button(text, async () => {
    try {
      await navigator.clipboard.writeText(textToCopy());
      made.style.minWidth = `${made.offsetWidth}px`;
      made.textContent = "Copied";
    } catch {
      prompt("Copy this:", textToCopy());
    }
  }, {onblur: () => made.textContent = text});
  return made;
}

// A line of a list that selects the item.
export function itemLine(run, one, select, current = false) {
  const text = one.clue ? element("span", one.clue.text) : element("span", element("b", run.subjectOf(one)), " ", run.textOf(one));
  const harms = one.table === "messages" ? run.isLost(one.row)
    : one.table === "marks" && ["fault_started", "node_killed"].includes(run.marks[one.row].event);
  return element(`li.${one.table}${harms ? ".harm" : ""}`,
    button([text, element("time", clock(run.timeOf(one)))], () => select(one), {title: run.placeOf(one), "aria-current": current}));
}

// Returns a function that calls `action` once before the next frame, however often it is called.
export function oncePerFrame(action) {
  let waiting = 0;
  return () => waiting ||= requestAnimationFrame(() => {
    waiting = 0;
    action();
  });
}
// Returns a function that calls `action` once the calls have paused.
export function whenQuiet(action, ms = 150) {
  let timer;
  return () => {
    clearTimeout(timer);
    timer = setTimeout(action, ms);
  };
}
