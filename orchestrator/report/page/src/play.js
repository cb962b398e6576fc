// SPDX-License-Identifier: Apache-2.0
// The page of `squall play`. Each button sends one step of the scenario language.

import {addControls} from "./controls.js";
import {badge, button, copyButton, element, fill, scrolling} from "./dom.js";
import {kRoles, Run} from "./model.js";
import {Panel} from "./panel.js";
import {reportLink} from "./runs.js";
import {ask} from "./token.js";
import {clock} from "./view.js";

const kWindow = 2.5e6;  // microseconds on the timeline at normal speed
const fault = (words) => `{fault: ${words}, may_not_match: true}`;
const kClusterSteps = {
  "Split in halves": fault("partition, shape: halves"), "Lose 30%": fault("loss, percent: 30"),
  "Delay 40 ms": fault("delay, latency: 40ms, jitter: 20ms"), "Duplicate": fault("duplicate, percent: 50, latency: 30ms"), "Heal all": "heal: all",
};
const setText = (box, text) => box.textContent === text || fill(box, text);

// Steps run one after the other, and the run finishes after the last.
function queueText({running, waiting, finishing, verdict}) {
  if (verdict || !running) return finishing && !verdict ? "Finishing." : "";
  const next = [...waiting, finishing && "the finish"].filter(Boolean);
  return `Running: ${running}${next.length ? `. Waiting for it: ${next.join("; ")}` : ""}`;
}

// After the first click of a double click, another button may have taken the place of this one.
const stepButton = (text, act, step, attributes = {}) => button(text, ({detail}) => detail > 1 || act("do", step), {title: step, ...attributes});

// Returns the card, and the function that updates it.
function nodeCard(node, act) {
  const name = `n${node}`;
  const action = (text, step) => stepButton(text, act, step, {"aria-label": `${text} ${name}`});
  const ofRunning = [action("Kill", fault(`kill, target: ${name}`)), action("Isolate", fault(`partition, isolate: ${name}`)),
    action("Pause", fault(`pause, target: ${name}, duration: 1s`)), action("Lead", `transfer: {to: ${name}, timeout: 1s, may_fail: true}`)];
  const [restart, state] = [action("Restart", `restart: ${name}`), element("span")];
  const box = element("div.card.node", element("p", element("b", name), " ", state), element("p.tools", ofRunning, restart));
  return {box, update(run) {
    const {life, role, term} = run.stateOf(node, run.ended);
    const doing = life ? kRoles[role] ?? "up" : "down";
    box.dataset.role = doing;
    setText(state, role !== undefined && (term > 0 || run.hasEntries) ? `${doing}, term ${term}` : doing);
    for (const one of ofRunning) one.hidden = !life;
    restart.hidden = Boolean(life);
  }};
}

class Play {
  #last = "";

  constructor(main, state) {
    const run = new Run(state.data);
    const act = (verb, argument) => this.#act(verb, argument);
    this.time = element("time.now");
    this.error = element("p.note", {role: "alert"});
    this.end = element("div.end");
    this.queue = element("p.soft.queue", {role: "status"});
    this.faults = element("p.tools.faults");
    this.script = element("pre");
    this.cards = run.nodes.map((node) => nodeCard(node, act));
    const speed = element("select", {"aria-label": "Speed", onchange: () => {
      this.#follow(kWindow * speed.value);
      if (this.state.speed) act("speed", speed.value);
    }}, [0.001, 0.01, 0.1, 1, 10].map((value) => element("option", {value}, `${value}×`)));
    speed.value = state.speed || 1;
    this.toggle = button("Pause", () => act("speed", this.state.speed ? 0 : speed.value), {class: "toggle"});
    const input = element("input", {placeholder: "Any step: {fault: clock, target: leader, rate: 0.5}", "aria-label": "A step of a scenario"});
    const onsubmit = async (event) => {
      event.preventDefault();
      if (await act("do", input.value)) input.value = "";
    };
    this.controls = element("fieldset", {"aria-label": "Cluster"},
      element("div.title", element("h2", `${run.nodes.length} nodes, ${state.simulated ? "simulated" : "on real processes"}`), this.time,
        state.simulated && element("span.tools", this.toggle, button("Step", () => act("step"), {title: "Go on until the next event"}), speed),
        button("Finish and judge", () => act("finish"))),
      element("div.nodes", this.cards.map(({box}) => box)),
      element("form.tools", {onsubmit}, Object.entries(kClusterSteps).map(([text, step]) => stepButton(text, act, step)),
        input, element("button", "Do it")), this.queue, this.faults);
    main.append(this.controls, this.error, this.end);
    this.panel = new Panel(run, main, true);
    main.append(element("div.card.script", element("p.tools", element("b", "Your steps as a scenario"), element("code", state.file),
      copyButton("Copy", () => this.state.scenario)), scrolling("Scenario", this.script)));
    addControls([this.panel]);
    this.#follow(kWindow);
    this.#show(state);
    this.#poll();
  }

  async #act(verb, argument = "") {
    const {ok, text} = await ask(`/play/${verb}`, {method: "POST", body: String(argument)});
    fill(this.error, !ok && text);
    return ok;
  }

  async #poll() {
    const {ok, text} = await ask("/play.json");
    if (!ok) {
      this.controls.disabled = true;
      return fill(this.error, text);
    }
    if (text !== this.#last) this.#show(JSON.parse(text));
    this.#last = text;
    if (!this.state.verdict) setTimeout(() => this.#poll(), document.hidden ? 1000 : 80);
  }

  #follow(span) {
    const {view, run} = this.panel;
    view.last = Math.max(span, run.duration);
    const to = Math.max(span, run.duration + span / 40);
    view.set(to - span, to);
  }

  #show(state) {
    const {panel} = this;
    const run = new Run(state.data);
    const moved = run.duration !== panel.run.duration;
    this.state = state;
    panel.load(run);
    if (moved && !panel.selected) this.#follow(panel.view.span);
    for (const card of this.cards) card.update(run);
    setText(this.time, `${clock(run.duration, state.speed < 1 ? 6 : 1)} s`);
    setText(this.toggle, state.speed ? "Pause" : "Play");
    setText(this.script, state.scenario);
    setText(this.queue, queueText(state));
    const lasting = run.faults.filter(({to}) => to === Infinity);
    const heals = element("span.tools", lasting.length ? lasting.map(({id, text}) => stepButton(`Heal ${text}`, this.#act.bind(this), `heal: ${id}`))
      : element("span.soft", "No fault is in force."));
    if (!heals.isEqualNode(this.faults.firstChild)) fill(this.faults, heals);
    if (!state.verdict) return;
    this.controls.disabled = true;
    fill(this.end, element("p.tools", badge(state.verdict), state.rule && element("code", state.rule),
      element("a", {href: reportLink(state.run)}, "Open the report")), element("p.finding", state.reason.split("\n\n")[0]));
  }
}

export async function showPlay(main) {
  document.title = "Play · squall";
  for (;;) {
    const {ok, text} = await ask("/play.json");
    if (!ok) {
      main.append(element("p.note", {role: "alert"}, text));
      return [];
    }
    const state = JSON.parse(text);
    if (state.data.nodes) return [new Play(main, state).panel];
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}
