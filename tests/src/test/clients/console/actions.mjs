// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// What operators do with clients, groups, queues, connectors and plugins.

import assert from "node:assert/strict";
import fs from "node:fs";
import {
  accessible,
  button,
  captureDialog,
  closeDialog,
  dialog,
  field,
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
  until,
} from "./browser.mjs";

const tile = (label) => main.locator(".tile", { has: page.getByText(label, { exact: true }) }).locator("strong");
const tileShows = (label, value) => until(`${label} ${value}`, async () => (await tile(label).innerText()) === value);

async function search(address, label, text) {
  await open(address);
  await page.keyboard.press("/");
  await page.keyboard.insertText(text);
  assert.equal(await field(label).inputValue(), text);
  await until("one row", async () => (await main.locator("tbody tr").count()) === 1);
}

export async function clientsOfEveryProtocol() {
  await open("clients");
  await press("AMQP");
  await gone(row("MQTT"));
  await follow("invoice-worker");
  await see("shipments");
  await open("clients?protocol=kafka");
  await see("order-service");
  await press("RocketMQ");
  await gone(row("order-service"));
  await press("Kafka");
  await search("clients", "Search clients", "DASHBOARD");
  await follow("dashboard");
  await see("factory/#");
  await see("status/dashboard");
}

export async function closeClient(name) {
  await search("clients", "Search clients", name);
  await follow(name);
  await press("Close connection");
  await submit("Close connection", "Closed the connection");
}

export async function deleteSession(name) {
  await search("sessions", "Search sessions", name);
  await follow(name);
  await see("alarms/#");
  await see("sent", row("alarms, partition"));
  await press("Delete session");
  await see("1 session will be lost", dialog);
  await captureDialog("delete-session");
  await submit("Delete session", "Deleted the session");
  await see("gateway-north");
  await gone(row(name));
}

export async function resetGroup() {
  await open("groups");
  await see("20", row("counting"));
  await follow("counting");
  await press("Reset offsets");
  assert.equal(await field("Reset to", dialog).inputValue(), "");
  await fill({ "Reset to": "earliest" });
  await press("Preview", dialog);
  await see("120", row("numbers", dialog));
  await accessible();
  await fill({ "Reset to": "offset", Offset: "42" });
  assert.ok(await field("Partition", dialog).evaluate((it) => it.validity.valueMissing));
  await captureDialog("reset-offsets");
  await fill({ Partition: "0" });
  assert.equal(await button("Reset offsets", dialog).count(), 0);
  await press("Preview", dialog);
  await see("78", row("numbers", dialog));
  await tileShows("Lag", "20");
  await submit("Reset offsets", "Reset the offsets of counting at 42, with a lag of 78");
  await tileShows("Lag", "78");
}

export async function deleteGroup() {
  await press("Delete");
  await submit("Delete group", "Deleted group counting");
  await see("billing");
  await gone(row("counting"));
}

export async function replayAndPurge(deadLetters) {
  await open("queues");
  await follow("invoices.dead");
  await tileShows("Ready", deadLetters);
  await see("rejected");
  await press("Replay dead letters");
  await fill({ "At most": "2" });
  await press("Preview", dialog);
  await see("2 messages would be replayed", dialog);
  await captureDialog("replay");
  await submit("Replay 2 messages", "Replayed 2 messages");
  await press("Discard some");
  await page.keyboard.press("Enter");
  const discard = button(`Discard ${deadLetters - 2} messages`, dialog);
  await discard.waitFor();
  const repeated = page.waitForResponse(/\/discard/);
  await page.keyboard.press("Enter");
  assert.equal((await repeated).request().postDataJSON().preview, true);
  await fill({ "At most": "1" });
  await press("Preview", dialog);
  await button("Discard 1 message", dialog).waitFor();
  await accessible();
  // The broker acts, but its answer is lost.
  await page.route(/\/discard/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await press("Discard 1 message", dialog);
  await see("does not answer", dialog);
  await submit("Discard 1 message", "Discarded 0 messages; 1 had left the queue already");
  await press("Purge");
  await submit("Purge queue", `Purged ${deadLetters - 3} messages`);
  await see("No message is ready");
  await open("queues/invoices");
  await tileShows("Ready", "2");
}

export async function connector() {
  await open("plugins");
  await press("Install connector-file");
  await submit("Install", "connector-file");
  await open("connectors");
  await follow("Create connector");
  await accessible();
  await follow("connector-file sink");
  assert.equal(await field("csv.columns").count(), 0);
  await fill({ format: "csv" }, main);
  await field("csv.columns").evaluate((input) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text", "two\nlines");
    input.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }));
  });
  assert.equal(await main.locator("textarea").inputValue(), "two\nlines");
  await fill({ Name: "archive", Topics: "numbers", path: "archive", format: "text", "roll.bytes": "much" }, main);
  await press("Test connection");
  await main.locator("[aria-invalid=true]").and(field("roll.bytes")).waitFor();
  await accessible();
  await fill({ "roll.bytes": "16MB" }, main);
  await press("Test connection");
  await see("it reaches the other system");
  await press("Trial run");
  await press("Preview", dialog);
  await see("numbers-0 offset 119", dialog);
  await see("no preview of its own", dialog);
  await accessible();
  await closeDialog();
  await press("Create");
  await told("Created connector archive");
  await see("running", main.getByRole("group", { name: "Tasks" }));
  assert.equal(await main.getByRole("columnheader", { name: "Node" }).count(), 0);
  await tileShows("Written", "120");
  await accessible();
  for (const [action, outcome] of [
    ["Test connection", "it reaches the other system"],
    ["Restart task 0", "Restarted task 0"],
    ["Restart", "Restarted archive"],
    ["Pause", "Paused archive"],
  ]) {
    await press(action);
    await told(outcome);
  }
  await press("Trial run");
  await fill({ "Sample value": "<b>21.5</b>" });
  await press("Preview", dialog);
  assert.equal(await dialog.locator(".payload").textContent(), "<b>21.5</b>");
  await closeDialog();
  await follow("Positions");
  await press("Change numbers-0");
  await fill({ "numbers-0": "100" });
  await submit("Save", "Changed the position");
  await see("100", row("numbers-0"));
  await press("Reset positions");
  await submit("Reset positions", "Reset the positions");
  await follow("Settings");
  await fill({ "roll.bytes": "", path: "elsewhere" }, main);
  await press("Save");
  await told("Changed connector archive");
  await press("Resume");
  await told("Resumed archive");
  await tileShows("Written", "120");
}

export async function deleteConnector() {
  await open("plugins");
  await press("Remove connector-file");
  await refused(async () => {
    await press("Remove plugin", dialog);
    await see("archive", dialog.getByRole("alert"));
  });
  await closeDialog();
  await open("connectors/archive");
  await press("Delete");
  await submit("Delete connector", "Deleted connector archive");
  await link("Create connector").waitFor();
  await gone(row("archive"));
}

async function drop(name, bytes) {
  await page.evaluate(
    ([name, base64]) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([Uint8Array.from(atob(base64), (it) => it.charCodeAt(0))], name));
      document
        .querySelector("h1")
        .dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
    },
    [name, bytes.toString("base64")],
  );
}

export async function plugin(jar, nextJar) {
  await open("plugins");
  await main
    .locator("input[type=file]")
    .setInputFiles({ name: "notes.jar", mimeType: "text/plain", buffer: Buffer.from("no jar") });
  await see("notes.jar", dialog.getByRole("alert"));
  assert.ok(await button("Install", dialog).isDisabled());
  await closeDialog();
  await drop("my-files.jar", fs.readFileSync(jar));
  await see("my-files (connector)", dialog);
  assert.equal(await row("my-files").count(), 0);
  await accessible();
  await submit("Install", "my-files 1.0.0 is active");
  await drop("my files+2.jar", fs.readFileSync(nextJar));
  await see("1.0.0 → 1.1.0", dialog);
  await submit("Upgrade", "my-files 1.1.0 is active");
  await press("Stop my-files");
  await submit("Stop plugin", "Stopped my-files");
  await press("Start my-files");
  await told("Started my-files");
  await press("Remove my-files");
  await submit("Remove plugin", "Removed my-files");
  await gone(row("my-files"));
}
