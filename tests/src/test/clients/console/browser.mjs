// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Chromium with one tab, and what a user does in it.

import assert from "node:assert/strict";
import fs from "node:fs";
import axe from "axe-core";
import { chromium } from "playwright-core";

export const BASE = process.env.URL;
export const DESKTOP = { width: 1280, height: 800 };
const PATIENCE_MILLIS = 30_000;

export const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM,
  args: [
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
  ],
});
// Not UTC, so that a confusion of zones shows.
const context = await browser.newContext({ viewport: DESKTOP, timezoneId: "Europe/Berlin", colorScheme: "light" });
context.setDefaultTimeout(PATIENCE_MILLIS);
// A toast goes by itself, on a busy machine before it was seen.
await context.addInitScript(() => {
  const note = () => (window.lastToast = document.querySelector(".toast")?.textContent ?? window.lastToast);
  new MutationObserver(note).observe(document, { childList: true, characterData: true, subtree: true });
});
export const page = await context.newPage();
export const main = page.locator("main");
export const dialog = page.locator("dialog");

/** Errors of scripts, violations of the CSP, failed requests, alerts, and requests to anybody else. */
export const complaints = [];
/** The addresses of all requests, and those that are under way. */
export const requested = [];
export const pending = new Set();
let refusalExpected = false;

page.on("pageerror", (error) => complaints.push(error.stack));
page.on("dialog", (alert) => complaints.push(`alert: ${alert.message()}`) && alert.dismiss());
page.on("console", (message) => {
  const ofRequest = message.text().startsWith("Failed to load resource");
  if (message.type() === "error" && !ofRequest) complaints.push(message.text());
});
page.on("request", (request) => {
  requested.push(request.url());
  pending.add(request);
  if (!request.url().startsWith(BASE) && !/^(blob|data):/.test(request.url()))
    complaints.push(`asked ${request.url()}`);
});
page.on("requestfinished", (request) => pending.delete(request));
page.on("requestfailed", (request) => pending.delete(request));
page.on("response", (response) => {
  // A page that refreshes may ask for what was deleted that moment.
  const gone = response.status() === 404 && response.request().method() === "GET" && response.url().includes("/api/");
  if (response.status() >= 400 && !gone && !refusalExpected)
    complaints.push(`${response.status()} of ${response.url()}`);
});

/** Accepts refusals from now until the next `refused` has ended. */
export function expectRefusals() {
  refusalExpected = true;
}

/** Runs steps in which the broker refuses something. */
export async function refused(steps) {
  expectRefusals();
  await steps().finally(() => (refusalExpected = false));
}

export const loaded = () =>
  page.waitForFunction(() => document.querySelector("h1") && !document.querySelector("[aria-busy]"));

/** Goes to a page, such as `topics/orders`, and waits until it has its data. */
export async function open(address) {
  await page.evaluate(async (hash) => {
    if (location.hash === hash) return;
    await new Promise((resolve) => {
      addEventListener("hashchange", () => setTimeout(resolve), { once: true });
      location.hash = hash;
    });
  }, `#/${address}`);
  await loaded();
}

export const button = (name, within = main) => within.getByRole("button", { name, exact: true });
export const link = (name, within = main) => within.getByRole("link", { name, exact: true });
export const field = (label, within = main) => within.getByLabel(label, { exact: true });
export const row = (text, within = main) => within.locator("tbody tr", { hasText: text });
export const press = (name, within) => button(name, within).click();
export const see = (text, within = main) => within.getByText(text).first().waitFor();
export const gone = (locator) => locator.first().waitFor({ state: "detached" });

export async function follow(name) {
  const address = await link(name).first().getAttribute("href");
  await link(name).first().click();
  await page.waitForFunction((hash) => location.hash === new URL(hash, location).hash, address);
  await link(name).and(main.locator(":not([aria-current])")).first().waitFor({ state: "detached" });
  await loaded();
}

/** Fills fields by their labels: text, the value of an option, or whether a box is checked. */
export async function fill(values, within = dialog) {
  for (const [label, value] of Object.entries(values)) {
    const input = field(label, within);
    await input.evaluate((it) => it.closest("details:not([open])")?.querySelector("summary").click());
    if (typeof value === "boolean") await input.setChecked(value);
    else if (await input.evaluate((it) => it.tagName === "SELECT")) await input.selectOption(value);
    else await input.fill(value);
  }
}

/** Waits for what the console says was done, and dismisses it. */
export async function told(text) {
  await page.waitForFunction((text) => window.lastToast?.includes(text), text);
  await page.evaluate(() => {
    window.lastToast = null;
    document.querySelector(".toast button")?.click();
  });
}

/** Sends the open dialog, which must then close. */
export async function submit(action, outcome) {
  await press(action, dialog);
  await told(outcome);
  await gone(dialog);
}

export async function closeDialog() {
  await page.keyboard.press("Escape");
  await gone(dialog);
}

/** The bytes of the file that a button saves. */
export async function saved(name, within) {
  const [download] = await Promise.all([page.waitForEvent("download"), press(name, within)]);
  return fs.readFileSync(await download.path());
}

export async function until(what, condition) {
  const deadline = Date.now() + PATIENCE_MILLIS;
  while (!(await condition())) {
    assert.ok(Date.now() < deadline, `waited in vain for: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 25));
  }
}

/** Has axe check what is on show: all its rules in light colours, and the contrast in dark ones. */
export async function accessible() {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const violations = await page.evaluate(async () => {
    const found = [];
    for (const [theme, options] of [
      ["dark", { runOnly: ["color-contrast"] }],
      ["light", {}],
    ]) {
      document.documentElement.dataset.theme = theme;
      const { violations } = await window.axe.run({ ...options, resultTypes: ["violations"], preload: false });
      found.push(...violations.map((it) => `${theme}: ${it.id}: ${it.nodes[0].html} ${it.nodes[0].failureSummary}`));
    }
    return found;
  });
  assert.deepEqual(violations, [], page.url());
}

/** Checks an open dialog, and saves it in the widths of a phone and a desktop. */
export async function captureDialog(name) {
  await accessible();
  for (const width of [390, DESKTOP.width]) {
    await page.setViewportSize({ ...DESKTOP, width });
    await page.screenshot({ path: `dialog-${name}-${width}.png` });
  }
}
