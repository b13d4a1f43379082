// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// What the pages say where the broker does not know a figure, and the remedy for a stuck partition.

import assert from "node:assert/strict";
import {
  accessible,
  captureDialog,
  DESKTOP,
  dialog,
  field,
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

export async function replayIntoBoundedQueue(letters, target, fitting) {
  await open(`queues/${target}`);
  await see("drops the oldest messages");
  await see("short");
  await capturePage("queue-limits");
  await open(`queues/${letters}`);
  await press("Replay dead letters");
  await press("Preview", dialog);
  await see(`${fitting} messages would be replayed`, dialog);
  await see(/would stay/, dialog);
  await submit(`Replay ${fitting} messages`, `Replayed ${fitting} messages; `);
}

export async function previewPurge(queue, count) {
  await open(`queues/${queue}`);
  await press("Purge");
  await see(`now ${count},`, dialog);
}

export const confirmPurge = (count) => submit("Purge queue", `Purged ${count} messages`);

export async function previewResetToLatest(group, end) {
  await open(`groups/${group}`);
  await press("Reset offsets");
  await fill({ "Reset to": "latest" });
  await press("Preview", dialog);
  await see(`skips ${end} messages`, dialog);
}

export const confirmReset = (offset, lag) => submit("Reset offsets", `at ${offset}, with a lag of ${lag}`);

export async function formsShowWhatIsRequired() {
  await open("topics");
  await press("Create topic");
  await fill({ Name: "week", "Keep messages for": "7" });
  await press("Create", dialog);
  await see("a unit, as in 7d", dialog);
  await captureDialog("retention-unit");
  await fill({ "Keep messages for": "7d" });
  await submit("Create", "Created topic week");
  for (const [kind, setting] of [
    ["connector-kafka&type=link", "source.topics"],
    ["connector-jdbc&type=sink", "pk.fields"],
  ]) {
    await open(`new-connector?plugin=${kind}`);
    await field(setting).waitFor({ state: "visible" });
    await capturePage(`form-${setting}`);
  }
}

export async function listsKeepTheirChoices(blankQueue) {
  await open("queues?sort=backlog");
  await follow(blankQueue);
  await press("Delete");
  await submit("Delete queue", "Deleted");
  await page.waitForURL(/#\/queues\?sort=backlog$/);
  await open("audit");
  await field("Only this user").fill("ann");
  await page.waitForURL(/#\/audit\?user=ann$/);
}

export async function remediesAndAuditFitAPhone() {
  for (const name of ["attention", "audit"]) {
    await open(name);
    await capturePage(name);
    await page.setViewportSize({ ...DESKTOP, width: 390 });
    assert.ok(await main.locator(".table").evaluate((it) => it.scrollWidth <= it.clientWidth), name);
    await page.setViewportSize(DESKTOP);
  }
}

export async function testQuery(name, outcome) {
  await open(`connectors/${name}`);
  await press("Test connection");
  await told(outcome);
}
