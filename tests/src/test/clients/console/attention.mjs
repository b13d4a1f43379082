// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The list of what needs attention, and the remedies.

import { button, dialog, field, fill, follow, main, open, press, row, see, submit } from "./browser.mjs";
import { capture } from "./load.mjs";

export async function overviewNeedsAttention() {
  await open("overview");
  await see("queue growing");
  await capture("attention-overview");
  await open("attention");
  await see("group stuck");
  await capture("attention");
}

/** One click on an entry leads to a page with this text. */
export async function causeOf(name, text) {
  await open("attention");
  await main.getByRole("link", { name, exact: true }).first().click();
  await main.getByRole("heading", { name: "Needs attention" }).waitFor({ state: "detached" });
  await see(text);
}

export async function moveMessages(from, to, limit) {
  await open(`queues/${from}`);
  await press("Move");
  await fill({ "To queue": to, "At most": limit });
  await press("Preview", dialog);
  await see(`${limit} messages would be moved`, dialog);
  await capture("move");
  await submit(`Move ${limit} messages`, `Moved ${limit} messages`);
}

export async function discardMessages(queue, limit) {
  await open(`queues/${queue}`);
  await press("Discard some");
  await fill({ "At most": limit });
  await press("Preview", dialog);
  await submit(`Discard ${limit} messages`, `Discarded ${limit} messages`);
}

export async function forgetTopic(group) {
  await open("groups");
  await follow(group);
  await capture("stuck-group");
  await press("Forget a topic");
  await press("Preview", dialog);
  await see("1 position will be lost", dialog);
  await capture("forget-topic");
  await submit("Delete offsets", "Deleted the offsets");
}

export async function createGroupAtStart(name, topic) {
  await open("groups");
  await press("Create group");
  await fill({ Name: name, Topic: topic });
  await press("Preview", dialog);
  await row(topic, dialog).first().waitFor();
  await capture("create-group");
  await submit("Create group", `Created group ${name}`);
}

export async function raiseLimitOfPolicy(name, value) {
  await open("policies");
  await button(`Edit ${name}`).click();
  await field("Pattern", dialog).waitFor();
  await dialog
    .getByLabel(/^Value/)
    .first()
    .fill(value);
  await capture("edit-policy");
  await submit("Save", `Saved policy ${name}`);
}
