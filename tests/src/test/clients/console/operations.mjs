// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Disks and alarms, retained and delayed messages, routing, transactions and tenants.

import {
  accessible,
  captureDialog,
  closeDialog,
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
import { asText } from "./hostile.mjs";

const screenshot = (name) => page.screenshot({ path: `console-${name}.png` });

export async function anOpenTransaction() {
  await open("topics/ledger");
  await see("An open transaction hides 1 message");
  await see("No message is visible");
  await screenshot("hidden");
  await follow("Show the transactions");
  await see(/^slow$/, row("ledger"));
  await see("till-7 (127.0.0.1)", row("ledger"));
  await accessible();
  await open("overview");
  await see(/a transaction has been open .* in topic 'ledger'/, row("old-transaction"));
  await see("degraded");
  await open("storage");
  await see("old-transaction", row("ledger"));
  await see("in service");
  await screenshot("storage");
}

/** The topic has one message and its commit marker. */
export async function aCommittedTransaction() {
  await open("overview");
  await see(/^open$/, row("ledger"));
  await see(/^1$/, row("ledger"));
}

export async function aStream() {
  await open("queues");
  await see(/^12$/, row("journal"));
  await follow("journal");
  await see(/^12$/);
  await follow("Show the messages");
  await see("entry 11");
}

/** The broker's answers are altered, because this one must stay usable. AlarmsTest raises the real alarms. */
export async function aBrokerInTrouble(name) {
  const alarms = ["disk-full", "write-failed", "memory-pressure", "plugin-failed"].map((it) => ({
    name: it,
    message: `cause of ${it} ${name}`,
  }));
  const alter = (resource, change) =>
    page.route(`**/api/v1/${resource}`, async (route) => {
      const json = await (await route.fetch()).json();
      await route.fulfill({ json: { ...json, ...change(json) } });
    });
  try {
    await open("tenants");
    await alter("health", () => ({ alarms }));
    await alter("storage", ({ directories }) => ({ directories: directories.map((it) => ({ ...it, full: true })) }));
    await open("storage");
    for (const alarm of alarms) await asText(alarm.message, row(alarm.name));
    await see(/^full$/);
    await open("overview");
    await see("degraded");
    for (const alarm of alarms) await see(`${alarm.name}: cause of ${alarm.name}`);
    await page.route("**/api/v1/health", (route) => route.abort());
    await see("no answer");
  } finally {
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }
}

export async function routing(name) {
  await open("exchanges");
  await asText(name);
  await screenshot("exchanges");
  await row("onerror").getByRole("link").click();
  await see("Bindings of the exchange");
  await asText(name, row("routed"));
  await follow("routed");
  await see("Definition");
  await open("policies");
  await see("No policies");
}

export async function consumersAndForcedDeletion() {
  await open("topics/needed/consumers");
  await see("queue", row("routed"));
  await screenshot("consumers");
  await open("topics/needed/settings");
  await press("Change retention.ms");
  await fill({ "retention.ms": "1h" });
  await press("Save", dialog);
  await see("discards none at once", dialog);
  await captureDialog("retention");
  await submit("Accept the loss", "Changed retention.ms");
  await press("Delete");
  await see("queue 'routed' (1 pending)", dialog);
  await captureDialog("delete-topic");
  // The broker gets the confirmation of a preview that has shown nothing.
  await page.route(/\/delete/, (route) => route.continue({ postData: '{"bounds": []}' }), { times: 1 });
  await refused(async () => {
    await press("Delete topic", dialog);
    await see("The topic is still in use", dialog);
    await see("queue 'routed' (1 pending)", dialog);
  });
  await screenshot("needed");
  await submit("Delete anyway", "Deleted topic needed");
}

export async function assignments() {
  await open("groups/assigned");
  await see("numbers: 0", row("assigned-1"));
}

export async function retainedMessages(level) {
  await open("retained");
  await fill({ "Topic filter, such as plant/#": "kept/#" }, main);
  await gone(row("greetings"));
  await asText(`kept/${level}`);
  await screenshot("retained");
  await row("onerror").getByRole("button").click();
  await asText(level, dialog.locator(".payload"));
  await accessible();
  await closeDialog();
  await press("Delete by filter");
  await press("Count", dialog);
  await see("2 messages will be lost", dialog);
  await captureDialog("delete-retained");
  await submit("Delete", "Deleted 2 retained messages");
  await see("Nothing matches");
}

export async function delayedMessages(name) {
  await open("delayed");
  await follow("later");
  await asText(name);
  await accessible();
  await screenshot("delayed");
  await row("onerror").getByRole("button").click();
  await submit("Discard message", "Discarded 1 delayed message");
  await gone(row("onerror"));
  await press("Discard all");
  await see("has 1 delayed messages", dialog);
  await captureDialog("discard-delayed");
  await submit("Discard all", "Discarded 1 delayed message");
  await see("No message is delayed");
}

export async function tenants() {
  await open("tenants");
  await press("Show acme");
  await told("Showing tenant acme");
  await see("shown", row("acme"));
  await press("Show default");
  await told("Showing tenant default");
  await press("Create tenant");
  await fill({ Name: "team" });
  await submit("Create", "Created tenant team");
  await see("yes", row("team"));
  await open("tenants/team");
  await see("none", row("Partitions"));
  await press("Change quotas");
  await fill({ Partitions: "12", "Stored bytes": "2000000" });
  await submit("Save", "Changed the quotas of team");
  await see("12", row("Partitions"));
  await see("2 MB", row("Stored bytes"));
  await open("tenants");
  await press("Delete team");
  await submit("Delete tenant", "Deleted tenant team");
}
