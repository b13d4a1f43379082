// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import assert from "node:assert/strict";
import { BASE, link, page, row } from "./browser.mjs";

export async function openManual(token) {
  await page.goto(`${BASE}#token=${token}`);
  await page.goto(await link("Manual", page).evaluate((it) => it.href));
  await page.waitForFunction(() => document.querySelector("#app").__vue_app__);
  const sections = await page.locator(".VPSidebar h2").allTextContents();
  assert.deepEqual(sections, ["Start", "Protocols", "Connectors", "Operate", "Reference"]);
}

export async function findAmongFirstHits(words, title) {
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill(words);
  await page.locator("li:nth-child(-n+4) > a.result", { hasText: title }).first().waitFor();
  await page.keyboard.press("Escape");
}

export async function searchManual(setting, title) {
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill(setting);
  await page.locator("a.result", { hasText: title }).click();
  await row(setting).waitFor();
  await page.reload();
  await row(setting).waitFor();
  await page.screenshot({ path: "manual.png" });
}
