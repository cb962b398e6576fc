// SPDX-License-Identifier: Apache-2.0
// The search, the filter, and what is unfolded. The URL's hash holds all of it, so that going back,
// a reload and a shared link show the same: #search=vote&status=failed&open=scenario-3

/** @type {(selector: string, within?: ParentNode) => HTMLElement[]} */
const all = (selector, within = document) =>
  /** @type {HTMLElement[]} */ ([...within.querySelectorAll(selector)]);

/** @param {HTMLElement} element */
function searchedText(element) {
  const copy = /** @type {HTMLElement} */ (element.cloneNode(true));
  for (const part of all(".unsearched", copy)) part.remove();
  return `${copy.textContent} ${element.dataset.words ?? ""}`.toLowerCase();
}

export function startSuiteView() {
  const search = /** @type {HTMLInputElement} */ (all("#filter input")[0]);
  const buttons = /** @type {HTMLButtonElement[]} */ (all("#filter button"));
  const rows = all("#scenarios [data-status]");
  const [scroller] = all("#scenarios .scroll");
  const folds = [...document.querySelectorAll("details")].map(
    (details) => ({details, id: details.closest("[id]")?.id ?? "", wasOpen: details.open}));
  const texts = new Map(all("[data-status], [data-words]").map((one) => [one, searchedText(one)]));
  let outcome = "";

  function filter() {
    const words = search.value.toLowerCase().split(/\s+/);
    for (const [one, text] of texts) {
      const hasOutcome = outcome === "" || (one.dataset.status ?? outcome) === outcome;
      one.hidden = !hasOutcome || !words.every((word) => text.includes(word));
    }
    for (const button of buttons) button.setAttribute("aria-pressed", `${button.value === outcome}`);
    for (const column of all("[data-row]"))
      column.classList.toggle("faded", !!document.getElementById(column.dataset.row ?? "")?.hidden);
    for (const section of all("#failures, #rules"))
      section.hidden = all("[data-words]:not([hidden])", section).length === 0;
    const shown = rows.filter((row) => !row.hidden).length;
    all("#nothing")[0].hidden = shown > 0;
    all("#filter output")[0].textContent = shown < rows.length ? `${shown} of ${rows.length}` : "";
  }

  // A browser restores the scroll of the page, but not always that of the list.
  function save() {
    const state = new URLSearchParams();
    if (search.value) state.set("search", search.value);
    if (outcome) state.set("status", outcome);
    for (const {details, id, wasOpen} of folds)
      if (details.open !== wasOpen) state.append(details.open ? "open" : "shut", id);
    const url = new URL(location.href);
    url.hash = `${state}`;  // drops an empty one, since a bare "#" would scroll to the top
    history.replaceState({scroll: scroller.scrollTop}, "", url);
  }

  function restore() {
    const state = new URLSearchParams(location.hash.slice(1));
    search.value = state.get("search") ?? "";
    outcome = buttons.find((button) => button.value === state.get("status"))?.value ?? "";
    for (const {details, id, wasOpen} of folds)
      details.open = state.getAll(wasOpen ? "shut" : "open").includes(id) !== wasOpen;
    filter();
    scroller.scrollTop = history.state?.scroll ?? 0;
  }

  /**
   * A link to a row or a section keeps the filter, unless that hides its target.
   * @param {HTMLElement} target
   */
  function reveal(target) {
    if (target.hidden) [search.value, outcome] = ["", ""];
    filter();
    if (rows.includes(target)) target.querySelector("details")?.setAttribute("open", "");
    target.scrollIntoView({block: rows.includes(target) ? "center" : "start"});
    save();
  }

  function follow() {
    const target = document.getElementById(location.hash.slice(1));
    if (target) reveal(target);
    else restore();
  }

  search.addEventListener("input", () => {
    filter();
    save();
  });
  for (const button of buttons) {
    button.addEventListener("click", () => {
      outcome = button.value;
      filter();
      save();
    });
  }
  for (const {details} of folds) details.addEventListener("toggle", save);
  for (const link of all("a")) {
    link.addEventListener("click", (event) => {
      const row = link.closest("tr");
      // The row is in sight already, so the page must not jump.
      if (row && link.getAttribute("href") === `#${row.id}`) {
        event.preventDefault();
        row.querySelector("details")?.toggleAttribute("open");
      }
      save();
    });
  }
  addEventListener("hashchange", follow);
  follow();
}
