// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Logins, users, rules and roles.

import assert from "node:assert/strict";
import {
  accessible,
  BASE,
  button,
  closeDialog,
  dialog,
  fill,
  gone,
  link,
  loaded,
  main,
  open,
  page,
  press,
  refused,
  requested,
  row,
  see,
  submit,
} from "./browser.mjs";

const PASSWORD = "correct horse ✓";

async function logOut() {
  await press("Log out", page);
  await see("Log in to Mortise");
}

async function logIn(user, password = PASSWORD) {
  await fill({ User: user, Password: password }, main);
  await page.keyboard.press("Enter");
  await see(user, page.locator(".account"));
}

export async function firstVisit() {
  const response = await page.goto(BASE);
  assert.match(
    response.headers()["content-security-policy"],
    /^default-src 'none'; script-src 'self'; style-src 'self';/,
  );
  await see("Log in to Mortise");
  assert.deepEqual(
    requested.filter((it) => it.includes("/api/")),
    [],
  );
  await accessible();
}

export async function logInByLink(token) {
  await page.goto(`${BASE}#token=${token}`);
  await page.getByRole("heading", { name: "Overview" }).waitFor();
  await loaded();
  assert.equal(page.url(), `${BASE}#/overview`);
}

export async function aLinkWorksOnce(token) {
  await page.reload();
  await page.getByRole("heading", { name: "Overview" }).waitFor();
  await logOut();
  await refused(async () => {
    await page.goto(`${BASE}#token=${token}`);
    await see("the link was used already");
  });
}

export async function createUsers() {
  const keep = { "Add rules that let clients without a password go on": true };
  for (const [list, button, action, fields, cause] of [
    ["rules", "Add rule", "Add", { User: "ann", Pattern: "a/#/b" }, "a/#/b"],
    ["users", "Create user", "Create", { Name: "two words", Password: PASSWORD }, "without spaces"],
  ]) {
    await open(list);
    await press(button);
    await fill({ ...fields, ...keep });
    await refused(async () => {
      await press(action, dialog);
      await see(cause, dialog.getByRole("alert"));
    });
    await closeDialog();
  }
  await open("rules");
  await see("Access is open");
  await open("users");
  await see("Access is open");
  await press("Create user");
  await see("This ends open access", dialog);
  await accessible();
  await fill(keep);
  for (const [Name, Role] of [
    ["ada", "administrator"],
    ["otto", "reader"],
    ["rita", "reader"],
  ]) {
    if (Name !== "ada") await press("Create user");
    await fill({ Name, Password: PASSWORD, Role });
    await submit("Create", `Created user ${Name}`);
    await see(Role, row(Name));
  }
  await gone(main.getByText("Access is open"));
  await press("Change otto");
  await fill({ Role: "operator" });
  await submit("Save", "Changed user otto");
  await see("operator", row("otto"));

  await press("Create user");
  await fill({ Name: "ada", "Generate a password, as for a device": true });
  await press("Create", dialog);
  await see("exists already", dialog);
  await fill({ Name: "sensor" });
  await press("Create", dialog);
  assert.match(await dialog.locator("code").innerText(), /^\S{16,}$/);
  await closeDialog();
  await press("Delete sensor");
  await submit("Delete user", "Deleted user sensor");
  await gone(row("sensor"));
}

export async function rules() {
  const check = async (verdict) => {
    await press("Check");
    await see(verdict);
  };
  await open("rules");
  await fill({ User: "rita", Operation: "write", Name: "factory/line1/temp" }, main);
  await check("Refused: no rule allows it");
  await press("Add rule");
  await fill({ User: "rita", Operation: "write", Pattern: "factory/+/temp" });
  await submit("Add", "Added the rule");
  await check("Allowed:");
  await see("factory/+/temp", main.getByRole("group", { name: "Rules that decide" }));
  await accessible();
  await fill({ "Search rules": "factory/+" }, main);
  await press("Delete", row("factory/+/temp"));
  await submit("Delete rule", "Deleted the rule");
  await check("Refused:");

  await press("Add rule");
  await fill({ "Applies to": "Group", Group: "night shift", Operation: "write", Pattern: "factory/line1/#" });
  await submit("Add", "Added the rule");
  await check("Refused:");
  for (const [Groups, verdict] of [
    ["night shift\nguests", "Group:night shift"],
    ["", "Refused:"],
  ]) {
    await open("users");
    await press("Change rita");
    await fill({ Groups });
    await submit("Save", "Changed user rita");
    await open("rules");
    await fill({ User: "rita", Operation: "write", Name: "factory/line1/temp" }, main);
    await press("Check");
    await see(verdict, Groups ? main.getByRole("group", { name: "Rules that decide" }) : main);
  }
}

export async function roles() {
  const offered = async (address, name) => {
    await open(address);
    assert.equal(await main.getByRole("alert").count(), 0, address);
    return (await button(name).or(link(name)).count()) > 0;
  };
  const ofOperators = [
    ["topics", "Create topic"],
    ["topics/orders", "Publish message"],
    ["groups/billing", "Reset offsets"],
    ["queues/invoices", "Purge"],
    ["queues", "Create queue"],
    ["exchanges", "Create exchange"],
    ["sessions/gateway-north", "Delete session"],
    ["connectors", "Create connector"],
  ];
  const ofAdministrators = [
    ["plugins", "Choose a file"],
    ["users", "Create user"],
    ["rules", "Add rule"],
  ];
  await logOut();
  await refused(async () => {
    await fill({ User: "rita", Password: "wrong" }, main);
    await press("Log in");
    await see("name or password is wrong");
  });
  for (const [user, operates, administers] of [
    ["rita", false, false],
    ["otto", true, false],
    ["ada", true, true],
  ]) {
    await logIn(user);
    for (const action of ofOperators) assert.equal(await offered(...action), operates, `${user}: ${action}`);
    for (const action of ofAdministrators) assert.equal(await offered(...action), administers, `${user}: ${action}`);
    if (user === "otto") {
      await open("topics");
      await press("Create topic");
      await fill({ Name: "made-by-otto" });
      await submit("Create", "Created topic");
    }
    if (user !== "ada") await logOut();
  }
  await open("audit");
  await fill({ "Only this user": "otto" }, main);
  await gone(row("ada"));
  await see("otto", row('"name":"made-by-otto"'));
}

export async function theSessionEnds() {
  await refused(async () => {
    await page.evaluate(() => (location.hash = "#/topics"));
    await see("Your session has ended");
    await logIn("otto");
  });
  await page.getByRole("heading", { name: "Topics" }).waitFor();
}

/** The browser complains of every request that the broker refuses. */
export async function aTenantsAdministrator(user, password) {
  await logOut();
  await logIn(user, password);
  const pages = await page.locator("nav[aria-label=Pages] a").evaluateAll((all) => all.map((it) => it.hash.slice(2)));
  assert.deepEqual(pages.slice(0, 2), ["topics", "queues"]);
  for (const address of pages) await open(address);
  await see("shown", row("team"));
  assert.equal(await row("default").or(button("Create tenant")).count(), 0);
}
