// SPDX-License-Identifier: Apache-2.0
// The token of `squall serve` and `squall play`. It is no cookie, because a browser would send that
// to the servers of other users on this machine too.

export const token = () => new URLSearchParams(location.hash.slice(1)).get("token") ?? new URLSearchParams(location.search).get("token") ?? "";

// The address of a restarted squall differs only in its hash, for which a browser loads nothing.
export function followToken() {
  const first = token();
  addEventListener("hashchange", () => token() !== first && location.reload());
}

/**
 * Unless it is `ok`, the text is an error for the user.
 * @param {string} path @param {RequestInit} [options] @returns {Promise<{ok: boolean, text: string}>}
 */
export async function ask(path, options = {}) {
  try {
    const response = await fetch(path, {...options, headers: {Authorization: `Bearer ${token()}`}});
    return {ok: response.ok, text: await response.text()};
  } catch {
    return {ok: false, text: "squall has ended."};
  }
}
