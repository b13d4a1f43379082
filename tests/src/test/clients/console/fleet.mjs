// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Client events, bans, packet traces, and deleting sessions by filter.

import {
  accessible,
  button,
  captureDialog,
  dialog,
  fill,
  follow,
  gone,
  open,
  page,
  press,
  row,
  see,
  submit,
} from "./browser.mjs";
import { asText } from "./hostile.mjs";

export async function startTrace(clientId) {
  await open("clients");
  await follow("Traces");
  await press("Start trace");
  await fill({ "Client id": clientId });
  await submit("Start", "Started the trace");
  await see("No packets");
}

export async function readTrace(topic, payload) {
  await see(/^out$/, row("CONNACK"));
  await asText(topic, row("PUBLISH"));
  await asText(payload, row("PUBLISH"));
  await accessible();
  await page.screenshot({ path: "console-trace.png" });
  await press("Stop");
  await see(/^ended$/);
  await press("Delete trace");
  await submit("Delete trace", "Deleted the trace");
  await see("No traces");
}

export async function ban(clientId) {
  await open("bans");
  await see("flapping clients is off");
  await press("Add ban");
  await fill({ Name: clientId, Minutes: "60", Reason: clientId });
  await accessible();
  await submit("Ban", "Banned");
  await asText(clientId, row("client"));
  await accessible();
  await page.screenshot({ path: "console-bans.png" });
}

export async function removeBan() {
  await press("Remove");
  await submit("Remove ban", "Removed the ban");
  await see("No bans");
}

export async function clientEvents() {
  await open("events");
  await see(/^on$/);
  await follow("mortise-client-events");
  await see('"event":"disconnected"');
}

export async function deleteSessionsByFilter(clientId) {
  await open("sessions");
  await press("Delete by filter");
  await fill({ "Client id": "fleet*" });
  await press("Count", dialog);
  await asText(clientId, dialog);
  await captureDialog("delete-sessions");
  await fill({ "Client id": "fleet-*" });
  await gone(button("Delete", dialog));
  await press("Count", dialog);
  await submit("Delete", "Deleted 1 session");
}
