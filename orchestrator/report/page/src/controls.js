// SPDX-License-Identifier: Apache-2.0
// The filter, the buttons and the keys of a page with timelines.

import {button, element, fill, whenQuiet} from "./dom.js";

const kHelp = [["← →", "move, or drag"], ["+ -", "zoom, or scroll"], ["0", "whole run"], ["n p", "next, previous event"],
  ["b f", "cause, effect"], ["z", "zoom to the selection"], ["w", "first wrong step"], ["/", "filter"]];

// Keys act on the panel that had the focus last. Returns a function that sets the filter.
export function addControls(panels, onFilter = () => {}) {
  let panel = panels[0];
  for (const one of panels) one.box.addEventListener("focusin", () => panel = one);
  const input = element("input", {type: "search", placeholder: "Filter: n2 term:3 vote", "aria-label": "Filter by node, term, type or word"});
  function setFilter(text = input.value) {
    input.value = text;
    for (const one of panels) if (one.filter.text !== text.trim()) one.load(one.run, text);
    onFilter();
  }
  input.oninput = whenQuiet(() => {
    setFilter();
    if (input.value) panel.revealMatches();
  });
  input.onkeydown = (event) => {
    if (event.key !== "Enter" && event.key !== "Escape") return;
    event.preventDefault();  // Escape would clear the filter
    setFilter();
    if (event.key === "Enter") panel.step(1);
    panel.timeline.canvas.focus({preventScroll: true});
    if (panel.selected) panel.reveal();
    else panel.revealMatches();
  };
  const failing = () => [panel, ...panels].find(({violation}) => violation);
  function showWrongStep() {
    failing()?.showViolation();
    failing()?.reveal();
  }
  const keys = {
    ArrowLeft: () => panel.view.pan(-0.2), ArrowRight: () => panel.view.pan(0.2), "+": () => panel.view.zoom(0.5), "=": () => panel.view.zoom(0.5),
    "-": () => panel.view.zoom(2), 0: () => panel.view.fit(), n: () => panel.step(1), p: () => panel.step(-1), b: () => panel.back(),
    f: () => panel.forth(), z: () => panel.closeUp(), w: showWrongStep, "/": () => input.focus(), Escape: () => panel.select(null),
  };
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select, .scroll") || !keys[event.key]) return;
    event.preventDefault();
    keys[event.key]();
  });
  fill(document.querySelector("#controls"), input, failing() && button("First wrong step", keys.w), button("Whole run", keys[0]),
    button("+", keys["+"], {"aria-label": "Zoom in"}), button("−", keys["-"], {"aria-label": "Zoom out"}));
  fill(document.querySelector("footer"), kHelp.map(([names, text]) => element("span", names.split(" ").map((name) => element("kbd", name)), text)));
  return setFilter;
}
