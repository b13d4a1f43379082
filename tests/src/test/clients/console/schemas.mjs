// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The subjects of the schema registry.

import assert from "node:assert/strict";
import { accessible, field, fill, follow, gone, main, open, page, refused, row, see } from "./browser.mjs";

export async function compareVersions(name) {
  await open("schemas");
  await see("Protobuf", row("lines"));
  await fill({ "Search subjects": "orders" }, main);
  await gone(row("lines"));
  await see("backward", row(name));
  await accessible();

  await follow(name);
  await see("Backward compatible: readers of version 2 can read the values of version 1");
  await see("Not forward compatible");
  await see("reader type: INT not compatible with writer type: LONG");
  assert.match(await main.locator("del").innerText(), /^- +"type": "int"$/);
  assert.match(await main.locator("ins").innerText(), /^\+ +"type": "long"$/);
  await see("<b>bold</b>");
  await accessible();
  await page.screenshot({ path: "console-schemas.png" });
}

export async function tryDrafts() {
  await field("To version").selectOption("draft");
  await see("The subject's level accepts the draft");
  const draft = await field("Draft").inputValue();
  await fill({ Draft: draft.replace('"count"', '"amount"') }, main);
  await see("The subject's level refuses the draft");
  await see("the new schema cannot read version 2: READER_FIELD_MISSING_DEFAULT_VALUE");
  await accessible();
  await refused(async () => {
    await fill({ Draft: "{" }, main);
    await see("Invalid schema");
  });

  await open("schemas/lines");
  await see("message Line");
}
