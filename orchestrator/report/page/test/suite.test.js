// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import {test} from "node:test";

import {endOfAxis} from "../src/suite_figures.js";
import {pageUrl} from "../src/suite_parts.js";

test("an axis ends at the next round number", () => {
  assert.deepEqual([0, 0.031, 200, 801].map(endOfAxis), [1, 0.04, 200, 1000]);
});

test("the name of a folder stays a path", () => {
  assert.equal(pageUrl({folder: "javascript:a/\"b\" #", has_page: true}),
    "./javascript%3Aa/%22b%22%20%23/report.html");
  assert.equal(pageUrl({folder: "a", has_page: false}), "");
});
