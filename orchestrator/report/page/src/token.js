// SPDX-License-Identifier: Apache-2.0
// The token of `squall serve` and `squall play`. It is no cookie, because a browser would send that
// to the servers of other users on this machine too.

export const token = () => new URLSearchParams(location.hash.slice(1)).get("token") ?? new URLSearchParams(location.search).get("token") ?? "";

/** @param {string} path @param {RequestInit} [options] */
export const ask = (path, options = {}) => fetch(path, {...options, headers: {Authorization: `Bearer ${token()}`}});
