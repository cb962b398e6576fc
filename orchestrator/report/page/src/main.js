// SPDX-License-Identifier: Apache-2.0
// One bundle makes four pages: a report or a suite if the file has data, else the list of runs or the live cluster.

import {element} from "./dom.js";
import {Run} from "./model.js";
import {showPlay} from "./play.js";
import {showReport} from "./report.js";
import {showRuns} from "./runs.js";
import {showSuite} from "./suite.js";
import {startTheme} from "./theme.js";
import {followToken, token} from "./token.js";

// A seed has 64 bits, more than a number holds.
const parse = (text) => JSON.parse(text.replace(/"seed":(\d+)/, '"seed":"$1"'));

async function start(main) {
  startTheme(document.querySelector("#theme"));
  if (["/play", "/report"].includes(location.pathname)) document.querySelector("h1").after(element("a", {href: `/#token=${token()}`}, "Runs"));
  const data = [...document.querySelectorAll("script[type='application/json']")].map(({textContent}) => parse(textContent));
  if (!data.length) followToken();
  const panels = await (data[0]?.suite ? showSuite(data[0].suite, main) : data.length ? showReport(data.map((one) => new Run(one)), main)
    : location.pathname === "/play" ? showPlay(main) : showRuns(main));
  requestAnimationFrame(() => window.squall = {panels, shownAfter: performance.now()});  // for the browser's console, and for tests
}
start(document.querySelector("main"));
