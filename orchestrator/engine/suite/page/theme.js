// SPDX-License-Identifier: Apache-2.0
// The theme that the reader chose, here or in the page of a run, or else that of the system.
{
  const kKey = "squall-theme";
  const system = matchMedia("(prefers-color-scheme: dark)");
  const {dataset} = document.documentElement;
  /** @type {string | null} */
  let chosen = null;

  const show = () => {
    try {
      chosen = localStorage.getItem(kKey) ?? chosen;
    } catch {
      // Without storage, a choice lasts as long as the page.
    }
    const isDark = chosen === "dark" || (chosen !== "light" && system.matches);
    dataset.theme = isDark ? "dark" : "light";
  };
  const toggle = () => {
    dataset.theme = chosen = dataset.theme === "dark" ? "light" : "dark";
    try {
      localStorage.setItem(kKey, chosen);
    } catch {
      // As above.
    }
  };

  show();
  system.addEventListener("change", show);
  addEventListener("pageshow", show);  // the page of a run may have changed it
  addEventListener("DOMContentLoaded", () => {
    const button = document.querySelector("#theme");
    button?.addEventListener("click", toggle);
    button?.removeAttribute("hidden");
  });
}
