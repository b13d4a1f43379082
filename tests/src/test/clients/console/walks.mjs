// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Steps that go through many pages.

import assert from "node:assert/strict";
import fs from "node:fs";
import http from "node:http";
import {
  accessible,
  BASE,
  browser,
  button,
  closeDialog,
  DESKTOP,
  dialog,
  fill,
  follow,
  gone,
  link,
  loaded,
  main,
  open,
  page,
  press,
  refused,
  row,
  see,
  submit,
  until,
} from "./browser.mjs";

const PAGES = [
  "overview",
  "topics",
  "topics/orders",
  "topics/orders/protocols",
  "topics/orders/partitions",
  "topics/orders/settings",
  "clients",
  "events",
  "bans",
  "traces",
  "sessions",
  "sessions/gateway-north",
  "groups",
  "groups/billing",
  "queues",
  "queues/invoices.dead",
  "topics/orders/consumers",
  "exchanges",
  "bindings",
  "retained",
  "tenants",
  "nodes",
  "storage",
  "connectors",
  "plugins",
  "users",
  "charts",
  "profile",
  "audit",
];

export const visit = open;

export async function emptyPages() {
  await see("mosquitto_pub -h");
  for (const [address, text] of [
    ["topics", "No topics yet"],
    ["clients", "No client is connected"],
    ["sessions", "No sessions are kept"],
    ["groups", "No consumer groups"],
    ["queues", "No queues"],
    ["retained", "No retained messages"],
    ["delayed", "No message is delayed"],
    ["schemas", "The schema registry is not installed"],
    ["transactions", "No transaction is open"],
    ["bindings", "No bindings"],
    ["nodes", "This broker is not replicated"],
    ["nodes", "No object store is configured"],
    ["queries", "No queries"],
    ["storage", "No alarm is active"],
    ["connectors", "No connectors"],
    ["users", "No users"],
    ["rules", "No rules"],
    ["nowhere", "There is no such page"],
    ["topics/nothing", "there is no topic 'nothing'"],
  ]) {
    await open(address);
    await see(text);
  }
}

export async function everyPageIsAccessible() {
  for (const address of PAGES) {
    await open(address);
    assert.equal(await main.getByRole("alert").count(), 0, address);
    await accessible();
  }
  await open("clients");
  await follow("dashboard");
  await accessible();
}

export async function everyPageFitsAPhone() {
  await page.setViewportSize({ width: 360, height: 740 });
  try {
    for (const address of [...PAGES, "rules", "new-connector"]) {
      await open(address);
      assert.ok(
        await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
        `${address} is too wide`,
      );
    }
    assert.ok(await link("Queues", page).isHidden());
    await press("Menu", page);
    await accessible();
    await link("Queues", page).click();
    await see("invoices.dead");
    await link("Topics", page).waitFor({ state: "hidden" });
  } finally {
    await page.setViewportSize(DESKTOP);
  }
}

export async function liveRates() {
  await open("overview");
  for (const protocol of ["MQTT", "Kafka", "AMQP"]) {
    await until(
      `messages by ${protocol}`,
      async () => Number(await row(protocol).last().locator("td").nth(3).innerText()) > 0,
    );
  }
  await open("charts");
  await press("5 min");
  await main.getByRole("img", { name: /^Connections, now:.* MQTT [1-9]/ }).waitFor();
}

export async function keyboardAndDarkMode() {
  const focused = () => page.evaluate(() => document.activeElement.textContent);
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  await open("topics");
  await page.keyboard.press("Tab");
  assert.equal(await focused(), "Publish message");
  await page.keyboard.press("Enter");
  await page.keyboard.type("a/b");
  assert.equal(await dialog.locator("input").first().inputValue(), "a/b");
  await closeDialog();
  assert.equal(await focused(), "Publish message");

  const light = await background();
  await page.emulateMedia({ colorScheme: "dark" });
  await until("dark colours", async () => (await background()) !== light);
  await press("Dark mode", page);
  await page.reload();
  await loaded();
  assert.equal(await background(), light);
  await page.emulateMedia({ colorScheme: "light" });
}

export async function pagedTopics() {
  await open("topics?search=page-");
  await see("page-49");
  await press("Next");
  await see("page-50");
  assert.ok(await button("Next").isDisabled());
  await fill({ "Search topics": "page-07" }, main);
  await see("page-07");
  await gone(button("Next"));
}

export async function anotherTenant() {
  const show = async (from, to) => {
    await press(`Tenant: ${from}`, page);
    await fill({ Tenant: to });
    await submit("Show", `Showing tenant ${to}`);
  };
  await open("topics");
  await press("Tenant: default", page);
  await fill({ Tenant: "acmee" });
  await refused(async () => {
    await press("Show", dialog);
    await see("no tenant 'acmee'", dialog);
  });
  await closeDialog();
  await show("default", "acme");
  await see("first-of-acme");
  await press("Create topic");
  await fill({ Name: "made-in-acme" });
  await submit("Create", "Created topic");
  await open("topics");
  await see("made-in-acme");
  await show("acme", "default");
  await see("orders");
  assert.equal(await row("made-in-acme").count(), 0);
}

/** Behind a reverse proxy that serves the broker below /broker/. */
export async function belowAPath(token) {
  const proxy = http.createServer((request, response) => {
    if (!request.url.startsWith("/broker/")) return response.writeHead(404).end();
    const { method, headers } = request;
    const forwarded = http.request(BASE + request.url.slice("/broker/".length), { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
    );
    request.pipe(forwarded.on("error", () => response.destroy()));
    response.on("close", () => forwarded.destroy());
  });
  await new Promise((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  const tab = await browser.newPage();
  try {
    await tab.goto(`http://127.0.0.1:${proxy.address().port}/broker/#token=${token}`);
    await see("Newest messages", tab);
    await see("Messages in", tab);
  } finally {
    await tab.close();
    proxy.close();
  }
}

export async function screenshots(folder, jar) {
  fs.mkdirSync(folder, { recursive: true });
  const take = (name) => page.screenshot({ path: `${folder}/console-${name}.png` });
  await page.mouse.move(0, 0);
  for (const [name, address] of [
    ["overview", "overview"],
    ["messages", "topics/factory"],
    ["clients", "clients"],
    ["queue", "queues/invoices.dead"],
  ]) {
    await page.emulateMedia({ colorScheme: name === "queue" ? "dark" : "light" });
    await open(address);
    if (name === "overview") await see("{", row("orders"));
    await take(name);
  }
  await page.emulateMedia({ colorScheme: "light" });
  await open("plugins");
  await main.locator("input[type=file]").setInputFiles(jar);
  await dialog.waitFor();
  await take("plugins");
  await closeDialog();
}

/** Prints how long each page takes, from the address in a tab that has nothing loaded to its data on show. */
export async function timePages(...addresses) {
  for (const address of addresses) {
    await page.goto("about:blank");
    await page.goto(`${BASE}#/${address}`, { waitUntil: "commit" });
    const millis = await page.waitForFunction(
      () => document.querySelector("h1") && !document.querySelector("[aria-busy]") && performance.now(),
    );
    assert.equal(await main.getByRole("alert").count(), 0, address);
    console.log(`${String(Math.round(await millis.jsonValue())).padStart(6)} ms  ${address}`);
  }
}
