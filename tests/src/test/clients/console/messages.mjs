// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Topics and their messages.

import assert from "node:assert/strict";
import {
  accessible,
  closeDialog,
  dialog,
  fill,
  follow,
  gone,
  main,
  open,
  page,
  pending,
  press,
  refused,
  row,
  saved,
  see,
  submit,
  until,
} from "./browser.mjs";

const values = () =>
  main
    .locator("tbody td.wide")
    .allInnerTexts()
    .then((texts) => texts.map((it) => it.trim()));
const streams = () => [...pending].filter((it) => it.headers().accept === "text/event-stream").length;
const shown = () => dialog.locator(".payload").innerText();

async function select(choices) {
  await fill(choices, main);
  await press("Show");
}

const listed = (expected) => until(`the values ${expected}`, async () => String(await values()) === String(expected));

export async function messagesOfEveryProtocol() {
  await open("overview");
  await see("by AMQP", row("greetings"));
  await follow("greetings");
  await listed(["by AMQP", "by Kafka", "by MQTT"]);
  await follow("Protocols");
  for (const name of ["greetings/#", "kcat -b", "amq.topic", "greetings.#"]) await see(name);
}

export async function manageTopic() {
  await open("topics");
  await press("Create topic");
  await refused(async () => {
    await fill({ Name: "no blanks" });
    await press("Create", dialog);
    await see("no blanks", dialog.getByRole("alert"));
  });
  await accessible();
  await fill({ Name: "scratch", Partitions: "1", "Keep messages for": "2d" });
  await submit("Create", "Created topic scratch");
  await see("No messages yet");
  await follow("Partitions");
  await press("Add partitions");
  await submit("Add", "scratch has 2 partitions");
  await see("2 partitions");
  await follow("Settings");
  await see("172800000", row("retention.ms").first());
  await see("2 d", row("retention.ms").first());
  await see("9223372036854775807", row("max.compaction.lag.ms"));
  await press("Change retention.ms");
  await fill({ "retention.ms": "" });
  await submit("Save", "Changed retention.ms");
  await gone(main.getByText("172800000"));
  await press("Delete");
  await see("This cannot be undone", dialog);
  await page.keyboard.press("Enter"); // the focus is on Cancel
  await gone(dialog);
  await press("Delete");
  await submit("Delete topic", "Deleted topic scratch");
  await see("greetings");
  await gone(row("scratch"));
}

export async function publish() {
  const json = '{"id":23958446825181076828,"price":1.10,"id":"\\u00e9","none":[]}';
  await open("topics/greetings");
  await press("Publish message");
  await press("Add header", dialog);
  await fill({
    Key: "console",
    Value: json,
    QoS: "2",
    "Name of header 1": "unit",
    "Value of header 1": "€",
    "Retain it for MQTT clients that subscribe later": true,
  });
  await accessible();
  await submit("Publish", "Published to greetings");
  await row("23958446825181076828").getByRole("button").click();
  assert.equal(
    await shown(),
    '{\n  "id": 23958446825181076828,\n  "price": 1.10,\n  "id": "\\u00e9",\n  "none": []\n}',
  );
  await see("2, retained", dialog);
  await see("€", row("unit", dialog));
  await accessible();
  await press("Text", dialog);
  assert.equal(await shown(), json);
  await closeDialog();

  await press("Publish message");
  await fill({ Value: "0x00, ff 4g", "The value is": "hex" });
  await press("Publish", dialog);
  await see("'4g' is not hex", dialog);
  await fill({ Value: "0x00, ff 41" });
  await submit("Publish", "Published to greetings");
  await row("00 ff 41").getByRole("button").click();
  assert.match(await shown(), /^00000000 {2}00 ff 41 +\.\.A$/);
  assert.deepEqual([...(await saved("Download", dialog))], [0, 255, 65]);
  await closeDialog();
}

/** The topic `numbers` has the values n0 to n119, a minute apart from midnight UTC on, with the keys k0/v to k9/v in turn. */
export async function findMessages(day) {
  const numbers = (from, to, step = 1) =>
    Array.from({ length: (to - from) / step + 1 }, (_, index) => `n${from + index * step}`);
  await open("topics/numbers");
  await listed(numbers(70, 119).reverse());
  await select({ "Start at": "oldest" });
  await listed(numbers(0, 49));
  await press("Next");
  await listed(numbers(50, 99));
  await press("Previous");
  await listed(numbers(0, 49));
  await select({ Key: "k3/v" });
  await listed(numbers(3, 113, 10));
  await select({ Key: "k4/+", Contains: "n11" });
  await listed(["n114"]);
  await select({ "Start at": "offset", Offset: "117", Key: "", Contains: "" });
  await listed(numbers(117, 119));
  const local = await page.evaluate(
    (time) => new Date(time).toLocaleString("sv").replace(" ", "T").slice(0, 16),
    `${day}T01:55:00Z`,
  );
  await select({ "Start at": "time", Time: local });
  await listed(numbers(115, 119));
  await page.reload();
  await listed(numbers(115, 119));
}

export async function aLargeMessageIsCutOnShowAndWholeInExports() {
  await open("topics/large");
  await row("xxx").getByRole("button").click();
  await see("This is the beginning", dialog);
  await closeDialog();
  assert.equal(JSON.parse(await saved("Export JSON lines")).value, "x".repeat(900_000) + "end");
}

export async function startTail() {
  await open("topics/numbers");
  await select({ Contains: "live" });
  await see("No message matches");
}

export async function tailShows(newest) {
  await until(`${newest} on top`, async () => (await values())[0] === newest);
  const all = await values();
  assert.ok(all.length <= 200 && all.every((it) => it.startsWith("live")), String(all));
}

/** Headless Chromium has no tabs that it could hide. */
export async function setTab(state) {
  await until("the stream", () => streams() === (state === "hidden" ? 1 : 0));
  await page.evaluate((hidden) => {
    Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, state === "hidden");
  await until("the stream", () => streams() === (state === "hidden" ? 0 : 1));
}

export async function pauseTail() {
  await press("Live");
  await until("the end of the stream", () => streams() === 0);
  assert.notDeepEqual(await values(), []);
}

export async function packedTopic(topic, value) {
  await open(`topics/${topic}`);
  await see(new RegExp(value));
  await follow("Partitions");
  await see(/^[1-9].*B$/, row("serving").getByRole("cell").nth(7));
}

export async function coldTopic(topic, value) {
  await open(`topics/${topic}`);
  await see(value);
  await follow("Partitions");
  await see(/^0 B$/, row("serving").getByRole("cell").nth(5));
  await see(/^[1-9].*B$/, row("serving").getByRole("cell").nth(6));
}
