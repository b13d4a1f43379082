// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Sorted lists, histories and the flow of a topic.

import assert from "node:assert/strict";
import { accessible, DESKTOP, follow, main, open, page, press, row, see } from "./browser.mjs";

/** Checks a page, and saves it in both themes and two widths. */
export async function capture(name) {
  await accessible();
  for (const colorScheme of ["dark", "light"]) {
    await page.emulateMedia({ colorScheme });
    for (const width of [800, DESKTOP.width]) {
      await page.setViewportSize({ ...DESKTOP, width });
      await page.screenshot({ path: `load-${name}-${colorScheme}-${width}.png` });
    }
  }
}

export async function firstAfterOneClick(list, column, name) {
  await open(list);
  await press(column);
  await see(name, main.locator("tbody tr").first());
  await capture(list);
  const hiddenPixels = await main.locator("table").evaluate((it) => it.offsetWidth - it.parentElement.clientWidth);
  assert.ok(hiddenPixels <= 1, `${hiddenPixels} pixels of the ${list} are cut off`);
}

export async function noProgress(list, name) {
  await open(list);
  await row(name).getByText("no progress").waitFor({ timeout: 120_000 });
  await follow(name);
  await main.getByRole("img", { name: /^Messages per second/ }).waitFor();
  await capture(`${list}-one`);
}

export async function flow(topic, writers, readers) {
  await open(`topics/${topic}/flow`);
  for (const [name, texts] of Object.entries({ Writers: writers, Readers: readers })) {
    for (const text of texts.split(",")) await see(text, main.getByRole("list", { name }));
  }
  await capture("flow");
}
