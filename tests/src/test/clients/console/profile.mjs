// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The page Profile.

import assert from "node:assert/strict";
import { accessible, button, DESKTOP, fill, main, open, page, press, saved, see, until } from "./browser.mjs";

const graph = main.getByRole("img", { name: "Flame graph" });
const status = main.locator(".flame-status");
const drawn = () =>
  until("the graph", () => graph.evaluate((it) => Math.abs(it.width - it.parentElement.clientWidth) < 2));

export async function recordProfile(title, token) {
  await open("profile");
  await fill({ Duration: "5", ...(token && { "Password or admin token": token }) }, main);
  await press("Record");
  await see(title);
  assert.equal((await saved("Download .jfr")).toString("latin1", 0, 4), "FLR\0");
}

export async function captureProfile() {
  await press("Allocation");
  await accessible();
  for (const width of [800, DESKTOP.width]) {
    await page.setViewportSize({ ...DESKTOP, width });
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      await page.waitForTimeout(500);
      await drawn();
      await page.screenshot({ path: `profile-${width}-${colorScheme}.png` });
    }
  }
}

export async function zoomAndSearch() {
  const markup = "<img src=x onerror=alert(1)>";
  const frame = (name, value, ...children) => ({ name, value, children });
  const root = frame("all", 100, frame("A.run", 75, frame("A.run", 50)), frame(markup, 25, frame("B.leaf", 5)));
  const cpu = { root, hottest: [{ name: markup, value: 20 }] };
  const json = { node: { id: 9, role: "single" }, durationMillis: 1000, cpu };
  await page.route("**/api/v1/profile", (route) => route.fulfill({ json }), { times: 1 });
  await press("Record");
  await see("Node 9");
  await drawn();
  await graph.click({ position: { x: (await graph.boundingBox()).width - 20, y: 28 } });
  await see(`${markup}: 25 samples, 25 %`, status);
  await until("the callee at the left edge", async () => {
    await graph.hover({ position: { x: 20, y: 47 } });
    return (await status.innerText()).includes("B.leaf");
  });
  assert.equal(await main.locator("img").count(), 0);
  await press("Reset zoom");
  assert.ok(await button("Reset zoom").isDisabled());
  await fill({ "Search methods": "a.RUN" }, main);
  await see("75 % match");
}

export async function startLongProfile() {
  await fill({ Duration: "300" }, main);
  await press("Record");
}

export const leaveProfile = () => open("nodes");
