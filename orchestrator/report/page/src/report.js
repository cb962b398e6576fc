// SPDX-License-Identifier: Apache-2.0
// The report of one run, or of two side by side.

import {firstDifference} from "./compare.js";
import {addControls} from "./controls.js";
import {badge, button, element, whenQuiet} from "./dom.js";
import {Panel} from "./panel.js";
import {clock} from "./view.js";

// Moves both views together, with the two times at the same place.
function align(panels, times) {
  const before = Math.max(...times);
  const after = Math.max(...panels.map(({run}, i) => run.duration - times[i]));
  let following = false;
  panels.forEach(({view}, i) => {
    Object.assign(view, {first: times[i] - before, last: times[i] + after});
    view.onChange(() => {
      if (following) return;
      following = true;
      panels[1 - i].view.centre(view.middle - times[i] + times[1 - i], view.span);
      following = false;
    });
  });
}

// Returns the function that shows the difference.
function compare(panels, main) {
  const items = firstDifference(panels.map(({run}) => run));
  const times = panels.map(({run}, i) => !items ? 0 : items[i] ? run.timeOf(items[i]) : run.duration);
  align(panels, times);
  if (!items) {
    main.prepend(element("p.card.difference", "Both runs have the same elections and restarts."));
    return () => {};
  }
  panels.forEach((panel, i) => panel.difference = times[i]);
  function show() {
    panels[0].view.centre(times[0], 8e5);
    panels.forEach((panel, i) => panel.select(items[i]));
  }
  main.prepend(element("div.card.difference", element("p.tools", element("b", "The runs are aligned at their first difference"), button("Show it", () => {
    show();
    panels[0].reveal();
  })),
    element("div.halves", panels.map(({run}, i) => element("div", element("div", badge(run.result.verdict), " ", element("code", run.data.folder), " ",
      element("b", run.data.settings.join(", "))),
      element("p", element("time", clock(times[i])), " ", items[i] ? run.sentenceOf(items[i]) : "Nothing follows here."))))));
  return show;
}

export function showReport(runs, main) {
  document.title = `${runs.map(({result}) => `${result.verdict.toUpperCase()} ${result.scenario}`).join(" | ")} · squall`;
  const box = main.appendChild(element(runs.length > 1 ? "div.two" : "div"));
  const panels = runs.map((run) => new Panel(run, box));
  const [{view}] = panels;
  const begin = runs.length > 1 ? compare(panels, main) : () => panels[0].showViolation();

  // The address is a link to this view: #from=0.7&to=0.9&at=nodes/n2.jsonl:723&check=liveness&filter=vote
  const [kPlaces, kChecks] = [["at", "other"], ["check", "other_check"]];
  const remember = whenQuiet(() => {
    const parts = [`from=${clock(view.from)}`, `to=${clock(view.to)}`,
      ...panels.map(({run, selected}, i) => selected && `${kPlaces[i]}=${run.placeOf(selected)}`),
      ...panels.map(({run, violation}, i) => violation !== run.violations[0] && `${kChecks[i]}=${violation.name}`),
      panels[0].filter.text && `filter=${encodeURIComponent(panels[0].filter.text)}`];
    history.replaceState(null, "", `#${parts.filter(Boolean).join("&")}`);
  });
  const setFilter = addControls(panels, remember);
  function recall() {
    const link = new URLSearchParams(location.hash.slice(1));
    setFilter(link.get("filter") ?? "");
    view.fit();
    panels.forEach((panel, i) => panel.chooseViolation(panel.run.violations.find(({name}) => name === link.get(kChecks[i]))));
    if (!location.hash) return begin();
    panels.forEach((panel, i) => panel.select(panel.run.itemAt(link.get(kPlaces[i]) ?? "")));
    const [from, to] = ["from", "to"].map((name) => parseFloat(link.get(name)) * 1e6);
    if (from < to && Number.isFinite(to - from)) view.set(from, to);
  }
  view.onChange(remember);
  for (const panel of panels) panel.onSelect = remember;
  addEventListener("hashchange", recall);
  recall();
  return panels;
}
