// SPDX-License-Identifier: Apache-2.0
// What suite.html tells of the survey of a server.

import {element} from "./dom.js";
import {badge, code, remarks, row, table} from "./suite_parts.js";
/** @import {Data} from "./suite_parts.js" */

/** @type {Record<string, [style: string, word: string, because: string]>} */
const kMeanings = {
  "done read": ["pass", "done", "It had the written value."],
  "done write": ["pass", "done", "A read returned the write."],
  done: ["pass", "done", "The key was as the request expected."],
  missing: ["", "missing", "Nobody had written the key."],
  unmatched: ["", "unmatched", "The key was not as the request expected."],
  without_value: ["unknown", "failed", "The key had a value, and the read lacked it."],
  refuted: ["unknown", "not done", "No read confirmed it, or the node had no quorum."],
};

/** @param {Data} reply */
function replyRow({request, reply, meaning, decisive, least}) {
  const [style, word, because] = kMeanings[`${meaning} ${request}`] ?? kMeanings[meaning];
  return row(request, code(reply), badge(style, word), [because, decisive && (least === 0
    ? [" Only ", code(decisive), " tells success from failure."]
    : [" ", code(decisive), ` may count copies, so it must be at least ${least}.`])]);
}

/** @param {Data} survey */
export function surveyFindings(survey) {
  const parts = [
    table(["request", "reply", "means", "because"], survey.replies.map(replyRow)),
    table(["broken without any fault", "experiment", "because"], [
      ...survey.harmless.map((/** @type {string} */ rule) => row(code(rule), badge("pass", "harmless"),
        "A power loss just after the reply lost nothing, so the runs do not check this rule.")),
      ...survey.undecided.map((/** @type {string} */ rule) => row(code(rule),
        badge("unknown", "undecided"), "No experiment could tell whether that does harm.")),
      ...survey.has_harmful_syncs ? [row("a rule on fsyncs", badge("fail", "harmful"),
        "A power loss just after the reply showed the harm, so the runs check it.")] : []]),
    survey.mapping && element("div.card.mapping",
      element("p", "The peers' messages are read with this mapping. To pin or change it, paste it " +
        "into the kind file."),
      element("pre", survey.mapping),
      survey.denials.length > 0 &&
        element("p", "In the control run, replies said no with ", code(survey.denials.join(", ")), "."),
      remarks(survey.notes))];
  return parts.some(Boolean) && [element("p.soft", "What squall learned about ", element("b", survey.kind),
    " before the runs, from a run without faults and from requests whose right answers are known."), parts];
}
