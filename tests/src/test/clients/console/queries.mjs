// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The editor of SQL queries.

import assert from "node:assert/strict";
import { accessible, field, fill, follow, gone, main, open, page, press, row, see, told } from "./browser.mjs";

export async function tryQuery() {
  await open("new-connector");
  await follow("connector-sql query");
  const select = "SELECT payload.celsius, '<b>' AS mark\nFROM input WHERE key <> '😀' AND ";
  await fill({ Topics: "factory", sql: select + "degrees > 30" }, main);
  await press("Try query");
  await see("line 2, column 33: unknown column degrees");
  assert.equal(await field("sql").evaluate((it) => it.value.slice(it.selectionStart, it.selectionEnd)), "degrees");

  await page.keyboard.type("celsius");
  await page.keyboard.press("Control+Enter");
  await see("3 read, 1 emitted, 1 rejected");
  await see('{"celsius":34.5,"mark":"<b>"}', row("key line2/temp"));
  await see("not JSON", row("rejected"));
  await accessible();
  await page.screenshot({ path: "console-query.png" });
}

export async function createAndEditQuery() {
  await fill({ Name: "hot", "output.topic": "hot", "errors.tolerance": "all" }, main);
  await gone(row("rejected"));
  await press("Create");
  await told("Created connector hot");
  await follow("Settings");
  await fill({ sql: "SELECT avg(payload.celsius) FROM input", "window.size.ms": "1m", "window.time": "0" }, main);
  await press("Try query");
  await see('{"avg":28.0}');
}

export async function saveWindowedQuery() {
  await press("Save");
  await see("Late records");
  await see("Failed groups");
}
