// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Consumers, routing, decoding, queries and node details.

import assert from "node:assert/strict";
import {
  accessible,
  button,
  captureDialog,
  closeDialog,
  DESKTOP,
  dialog,
  fill,
  follow,
  gone,
  link,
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

/** Checks a page, and saves it in both themes and two widths. */
async function capture(name) {
  await accessible();
  for (const width of [800, DESKTOP.width]) {
    await page.setViewportSize({ ...DESKTOP, width });
    for (const colorScheme of ["dark", "light"]) {
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: `operator-${name}-${width}-${colorScheme}.png` });
    }
  }
}

export async function stalledConsumer(queue, stalled, healthy) {
  await open(`queues/${queue}`);
  await see("stalled for", row(stalled));
  assert.deepEqual(await row(stalled).locator(".number").allInnerTexts(), ["3", "3"]);
  await see("ready", row(healthy));
  await capture("consumers");
  await link(stalled).click();
  await see("AMQP", row(stalled));
  await capture("clients");
}

async function addPair(noun, name, value) {
  await press(`Add ${noun}`, dialog);
  await fill({ [`Name of ${noun} 1`]: name, [`Value of ${noun} 1`]: value });
}

async function openQueue(queue) {
  await open("queues");
  await link(queue).click();
  await main.getByRole("heading", { name: queue, exact: true }).waitFor();
}

export async function declareAndBind(queue) {
  await open("exchanges");
  await press("Create exchange");
  await fill({ Name: "work", Type: "headers" });
  await submit("Create", "Created exchange work");
  await open("queues");
  await press("Create queue");
  await fill({ Name: queue });
  await submit("Create", `Created queue ${queue}`);
  await openQueue(queue);
  await press("Bind");
  await fill({ "From exchange": "work" });
  await addPair("argument", "size", "7");
  await submit("Create", "Created binding");
  await open("exchanges");
  for (const size of ["7", '"7"', "7"]) {
    await press("Publish to work");
    await fill({ Value: "confidential" });
    await addPair("header", "size", size);
    await submit("Publish", size === "7" ? "Published to work" : "has not routed it");
  }
  await capture("exchanges");
}

export async function removeRouting() {
  await open("policies");
  await press("Create policy");
  await fill({ Name: "short", Pattern: "jobs", "Name of setting 1": "max-length", "Value of setting 1": "5" });
  await press("Create", dialog);
  await see("can lose messages", dialog);
  const repeated = page.waitForResponse(/\/topology\/policies$/);
  await press("Create", dialog);
  assert.equal((await repeated).request().postDataJSON().preview, true);
  await captureDialog("policy");
  await submit("Accept the loss", "Created policy short");
  await press("Delete short");
  await submit("Delete policy", "Deleted policy short");
  await open("bindings");
  await row("work").getByRole("button").click();
  await capture("bindings");
  await submit("Delete binding", "Deleted binding");
  await see("No bindings");
  await open("exchanges");
  await press("Delete work");
  await submit("Delete exchange", "Deleted exchange work");
  await gone(row("work"));
}

export async function deleteQueue(queue) {
  await openQueue(queue);
  await press("Delete");
  await see("1 message will be lost", dialog);
  assert.ok(await button("Delete queue", dialog).isDisabled());
  await fill({ "Type the queue's name to confirm": queue });
  await captureDialog("delete-queue");
  await submit("Delete queue", `Deleted queue ${queue}`);
}

export async function readAvro() {
  await open("topics/trips");
  await press("Decode");
  const fields = [
    { name: "city", type: "string" },
    { name: "id", type: "long" },
  ];
  await fill({ Schema: JSON.stringify({ type: "record", name: "Trip", fields }) });
  await submit("Apply", "decoded as avro");
  await see('{"city":"Oslo","id":9007199254740993}');
  await see("not decoded");
  await capture("avro");
  await row("Oslo").getByRole("button").click();
  await see("9007199254740993", dialog);
  await closeDialog();
  for (const [start, Fields, found, other] of [
    ["", "id > 9007199254740992", "Oslo", "Rome"],
    ["oldest", 'city ~ "om" and id != 1', "Rome", "Oslo"],
  ]) {
    await fill({ "Start at": start, Fields }, main);
    await press("Show");
    await gone(row(other));
    await see(found);
    await see("1 message,");
  }
  await fill({ Fields: "city == Oslo" }, main);
  await press("Show");
  await see("is not a condition");
}

export async function readWithRegistry(url, password) {
  await open("topics/cities");
  await press("Decode");
  await fill({ "Schema from": "registry", "Registry URL": url, "Registry user": "ann", "Registry password": password });
  await capture("registry");
  await submit("Apply", "decoded as avro");
  await see('"Oslo"');
  assert.ok(!(await page.evaluate(() => JSON.stringify(localStorage))).includes(password));
}

export async function readProtobuf(Descriptors) {
  await open("topics/stops");
  await press("Decode");
  await fill({ Format: "protobuf", Descriptors, "Message type": "M", "Unknown fields": "ignore" });
  const sent = page.waitForRequest(/protobuf\/decode/);
  await submit("Apply", "decoded as protobuf");
  assert.equal((await sent).postDataJSON().settings["unknown.fields"], "ignore");
  const [first, last] = [
    await main.getByLabel("Start at").boundingBox(),
    await main.getByText("Decoded as protobuf").boundingBox(),
  ];
  assert.ok(Math.abs(first.y - last.y) < 10, "one row");
  await see('{"city":"Oslo"}');
}

export async function queryFromTheMenu() {
  const sql = "SELECT * FROM input WHERE payload > 3";
  await link("SQL queries", page.getByRole("group", { name: "Pipelines" })).click();
  await press("Create query");
  await fill({ Name: "filter", Topics: "numbers", sql, "output.topic": "large" }, main);
  await press("Create");
  await told("Created connector filter");
  await see(/^3$/, main.locator(".tile", { hasText: "Read" }));
  await see(/^1$/, main.locator(".tile", { hasText: "Emitted" }));
  await see(sql);
  await capture("query");
  await open("queries");
  await capture("queries");
  await follow("large");
  await open("new-connector");
  await capture("kinds");
  await press("connector-file");
  await told("Installed connector-file");
}

export async function installDriver(empty, jars) {
  await open("new-connector");
  await press("Install mariadb-driver");
  await see("LGPL-2.1-or-later", dialog);
  await accessible();
  await fill({ Repository: empty });
  await refused(async () => {
    await press("Install", dialog);
    await see("nothing was installed", dialog);
  });
  await fill({ Repository: jars });
  await submit("Install", "Installed mariadb-driver");
  await press("Uninstall mariadb-driver");
  await submit("Uninstall", "Uninstalled mariadb-driver");
  await button("Install mariadb-driver").waitFor();
}

export async function nodeAndQuota() {
  await open("nodes");
  await see("Cluster ID");
  await see(/^ready$/);
  await main.getByText("Last backup").scrollIntoViewIfNeeded();
  await row("mqtt").first().waitFor();
  await capture("node");
  await open("tenants/team");
  await press("Change quotas");
  await fill({ "Stored bytes": "1GB" });
  await submit("Save", "Changed the quotas");
  await see("1 GiB", row("Stored bytes"));
  await capture("quota");
}

export async function natsSubjects(topic, wildcard) {
  await open(`topics/${topic}/protocols`);
  await main.getByText(wildcard).scrollIntoViewIfNeeded();
  await capture("nats");
}
