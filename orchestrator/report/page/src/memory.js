// SPDX-License-Identifier: Apache-2.0
// What a page remembers in the browser. Users can turn storage off, and any access then throws.

/** @param {() => Storage} storage @param {string} key */
function place(storage, key) {
  return {
    read() {
      try {
        return storage().getItem(key);
      } catch {
        return null;
      }
    },
    /** @param {string} value */
    write(value) {
      try {
        storage().setItem(key, value);
      } catch {
        // The choice lasts until the page is left.
      }
    },
  };
}

export const chosenTheme = place(() => localStorage, "squall-theme");
export const listOfRuns = place(() => sessionStorage, "squall-runs");
