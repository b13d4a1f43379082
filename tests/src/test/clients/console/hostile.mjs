// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Text stays text.

import assert from "node:assert/strict";
import {
  closeDialog,
  dialog,
  fill,
  follow,
  gone,
  main,
  open,
  page,
  press,
  row,
  saved,
  see,
  submit,
} from "./browser.mjs";

/** As the console must show it. */
const written = (text) =>
  text
    .replaceAll("\u202e", "\\u202e")
    .replaceAll("\x1b", "\\u001b")
    .replaceAll("\0", "\\u0000")
    .replaceAll("\n", "\\n");

/** The text is there, letter by letter, and nothing of it is obeyed. */
export async function asText(text, within = main) {
  await see(written(text), within);
  assert.ok((await within.textContent()).includes(written(text)));
  assert.doesNotMatch((await page.locator("body").textContent()) + (await page.title()), /[\0\x1b\u202e]/);
  assert.equal(await page.locator("img[src=x]").count(), 0);
}

async function openItem(list, name) {
  await open(`${list}?search=${encodeURIComponent(name.slice(0, 12))}`);
  await asText(name);
  await main
    .locator("tbody a")
    .filter({ hasText: written(name) })
    .first()
    .click();
  await asText(name, main.locator("h1"));
}

export async function hostileMessages(name, payload) {
  await open("overview");
  await open("topics/hostile");
  await asText(name);
  await row("-1.5").waitFor();
  await row("HYPERLINK").getByRole("button").click();
  await asText(name, dialog.getByRole("group", { name: "Headers" }));
  assert.equal(await dialog.locator(".payload").textContent(), written(payload).replace("\\n", "\n"));
  await closeDialog();

  const lines = String(await saved("Export JSON lines"));
  assert.doesNotMatch(lines, /[\0\x1b\u202e]/);
  const exported = JSON.parse(lines.trim().split("\n")[0]);
  assert.deepEqual([exported.key, exported.value, exported.headers], [name, payload, [{ name, value: name }]]);
  const [, formula, number, end] = String(await saved("Export CSV")).split("\r\n");
  const quoted = (text) => `"'${written(text).replaceAll('"', '""')}"`;
  assert.ok(formula.includes(`,${quoted(name)},,${quoted(payload)},`), formula);
  assert.ok(number.includes(',"-1.5",'), number);
  assert.equal(end, "");
}

export async function hostileClient(name, topic) {
  await openItem("sessions", name);
  await asText(`${topic}/filter`);
  await asText(`${topic}/will`);
  await openItem("clients", name);
  await asText(`${topic}/filter`);
  await asText(name, main.locator(".payload"));
  await open(`sessions/${encodeURIComponent(name)}`);
  await press("Delete session");
  await asText(name, dialog);
  await submit("Delete session", written(name));
}

export async function hostileGroup(name) {
  await openItem("groups", name);
  await press("Delete");
  await submit("Delete group", written(name));
}

export async function hostileQueues(...names) {
  for (const name of names) {
    await open("queues");
    await main.locator("tbody a").getByText(written(name), { exact: true }).click();
    await asText(`in ${name}`);
    await press("Purge");
    await submit("Purge queue", "Purged 1 message");
  }
}

export async function hostileSettings(name) {
  await open("new-connector?plugin=connector-file&type=sink");
  await fill({ Name: "hostile", Topics: "hostile", path: `/${name}` }, main);
  await press("Test connection");
  await asText(name, main.getByRole("alert"));
  await open("plugins");
  await main
    .locator("input[type=file]")
    .setInputFiles({ name: "<img src=x>.jar", mimeType: "text/plain", buffer: Buffer.from("no jar") });
  await asText("<img src=x>.jar", dialog);
  await closeDialog();
}

export async function hostileUser(name) {
  await open("users");
  await press("Create user");
  await fill({ Name: name, Password: "a password" });
  await submit("Create", written(name));
  await asText(name);
  await follow("Rules");
  await press("Add rule");
  await fill({ User: name, Resource: "queue", Pattern: name });
  await submit("Add", "Added the rule");
  await fill({ "Search rules": "<img" }, main);
  await asText(name);
  await follow("Users");
  await press(`Delete ${written(name)}`);
  await submit("Delete user", written(name));
  await gone(row("<img"));
  await open("audit");
  await asText(`/users/${name}`);
  assert.doesNotMatch(String(await saved("Export CSV")), /\u202e|,"[=+@-]/);
  const events = String(await saved("Export JSON lines"))
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  assert.ok(events.some((it) => it.details?.pattern === name));
}
