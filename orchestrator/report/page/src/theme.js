// SPDX-License-Identifier: Apache-2.0
// The colours of style.css, for the canvases. They follow the palette of Okabe and Ito, and shapes or
// words repeat whatever they mean.

import {chosenTheme} from "./memory.js";

export const kFont = "Inter, system-ui, sans-serif";
export const colours = {};
const kNames = ["ink", "soft", "line", "card", "lane", "candidate", "leader", "bad", "late", "good"];
const listeners = [];

function setTheme(dark) {
  document.documentElement.dataset.theme = dark ? "dark" : "light";
  const style = getComputedStyle(document.documentElement);
  for (const name of kNames) colours[name] = style.getPropertyValue(`--${name}`).trim();
  for (const listener of listeners) listener();
}
export const onTheme = (listener) => listeners.push(listener);

export function startTheme(toggle) {
  const system = matchMedia("(prefers-color-scheme: dark)");
  const follow = () => setTheme((chosenTheme.read() ?? (system.matches ? "dark" : "light")) === "dark");
  system.addEventListener("change", follow);
  addEventListener("pageshow", (event) => event.persisted && follow());  // another page may have changed it
  toggle.addEventListener("click", () => {
    setTheme(document.documentElement.dataset.theme !== "dark");
    chosenTheme.write(document.documentElement.dataset.theme);
  });
  follow();
}
