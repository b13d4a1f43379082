// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// What the pages say where the broker does not know a figure, and the remedy for a stuck partition.

import assert from "node:assert/strict";
import {
  accessible,
  captureDialog,
  DESKTOP,
  dialog,
  fill,
  follow,
  gone,
  main,
  open,
  page,
  press,
  refused,
  row,
  see,
  submit,
  told,
} from "./browser.mjs";

async function capturePage(name) {
  await accessible();
  for (const width of [390, DESKTOP.width]) {
    await page.setViewportSize({ ...DESKTOP, width });
    await page.screenshot({ path: `status-${name}-${width}.png`, fullPage: true });
  }
}

const lagTile = (value) => see(new RegExp(`^${value}$`), main.locator(".tile", { hasText: "Lag" }));

export async function skipFirstRecord(group, partition, value, lag) {
  await open("attention");
  await see(`at offset 0 of ${partition}, with a lag of ${lag}`);
  await follow(group);
  await lagTile(lag);
  await see("none", row("no progress"));
  await capturePage("stuck-group");
  await press(`Skip one record of ${partition}`);
  await see(value, dialog);
  await captureDialog("skip-record");
  await submit("Skip record", `Skipped offset 0 of ${partition}`);
  await lagTile(lag - 1);
}

export async function attentionUnavailable() {
  const address = (url) => url.pathname.endsWith("/attention");
  await open("topics");
  await refused(async () => {
    await page.route(address, (it) =>
      it.fulfill({ status: 503, json: { reason: "NOT_READY", message: "still loading" } }),
    );
    await open("overview");
    await see("What needs attention is unknown: still loading");
    await see("state unknown");
    assert.equal(await main.getByText("healthy").count(), 0);
    await capturePage("overview");
    await open("attention");
    await see("What needs attention is unknown: still loading");
    assert.equal(await main.getByText("Nothing needs attention").count(), 0);
    await capturePage("attention");
    await page.unroute(address);
    await gone(main.getByText("What needs attention is unknown"));
  });
}

export async function linkWithoutSource(name, group) {
  await open(`connectors/${name}`);
  await lagTile("unknown");
  await see("unknown", row(group));
  assert.equal(await main.getByText("has the source's offsets").count(), 0);
  await capturePage("link-without-source");
}

export async function pausedLink(name) {
  await open(`connectors/${name}`);
  await see("The groups are unknown");
  await lagTile("unknown");
  await capturePage("paused-link");
}

export async function testWithMissingTopic(topic) {
  await open("new-connector?plugin=connector-file&type=sink");
  await fill({ Name: "tested", Topics: topic, path: "tested" }, main);
  await press("Test connection");
  await see(`topic ${topic} does not exist`);
  await capturePage("missing-topic");
}

export async function testQuery(name, outcome) {
  await open(`connectors/${name}`);
  await press("Test connection");
  await told(outcome);
}
