// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The pages of a cluster, also while it has no active node.

import assert from "node:assert/strict";
import {
  accessible,
  button,
  closeDialog,
  dialog,
  fill,
  gone,
  main,
  open,
  page,
  press,
  refused,
  row,
  see,
  submit,
} from "./browser.mjs";

const screenshot = (name) => page.screenshot({ path: `console-${name}.png` });

export async function aClusterInSync(active) {
  await open("nodes");
  await see(/^active$/, row(`node ${active}`));
  for (const id of [0, 1, 2]) await see("in sync", row(`node ${id}`));
  for (const id of [0, 1, 2]) await see(/^voter$/, row(`node ${id}`));
  await see("There is no warning");
  await accessible();
}

export async function seeStandby(id) {
  await open("nodes");
  await see(/^standby$/, row(`node ${id}`));
  await see(/^\d\.\d s$/, row(`node ${id}`));
  await see(/^yes$/, row(`node ${id}`));
  await accessible();
  await screenshot("standby");
}

export async function aBrokerNode() {
  await open("nodes");
  await see(/^ready$/, row("broker 1000"));
  assert.equal(await main.getByText("Connector pool").count(), 0);
  await accessible();
  await screenshot("broker-nodes");
}

const tasks = () => main.getByRole("group", { name: "Tasks" });

export async function aTaskRunsInThePool() {
  await open("connectors/sink");
  await see(/^node 1000$/, tasks());
  await accessible();
  await open("nodes");
  await see("sink (1)", row("node 1000"));
  await accessible();
  await screenshot("connector-pool");
}

export async function aConnectorWaitsForThePool() {
  await open("nodes");
  await see("No node of the pool is connected");
  await see("connector 'sink' waits, because no node");
  await accessible();
  await screenshot("connector-waiting");
}

export async function aTaskFallsBack() {
  await see("The active node runs the tasks that no node of the pool can run");
  await open("connectors/sink");
  await see(/^active node$/, tasks());
}

/** A producer writes through group 1 meanwhile. */
export async function theLayersShowTheirTraffic() {
  const layer = (name) => page.getByRole("group", { name });
  await open("nodes");
  await see(/^ready$/, row("group 1"));
  await see(/^3 of 3$/, row("group 1"));
  await see(/^Packs to groups [\d.]+ kB\/s$/);
  await see(/^Stubs and small batches [1-9].*B\/s$/);
  await see(/group 1 [\d.]+ kB\/s/, layer("Journal layer"));
  await see(/broker 1000 [\d.]+ kB\/s/, layer("Broker layer"));
  await see(/ active$/, layer("Meta layer"));
  await accessible();
  await screenshot("layers");
}

export async function aNodeIsDown(id) {
  await see(/^unreachable$/, row(`node ${id}`));
  await see(/^behind$/, row(`node ${id}`));
  await see("the cluster tolerates no further failure");
  await screenshot("nodes");
  await open("plugins");
  await see(`node ${id} unknown it is unreachable`, row("protocol-mqtt"));
  await open("storage");
  await see("member-down", row(`node ${id} is unreachable`));
  await see(/^unreachable$/, row(`node ${id}`));
}

export async function pagesNameTheirNode(active) {
  await open("audit");
  await see(`This is the audit log of node ${active}`);

  await open("plugins");
  for (const id of ["0", "1", "2"]) {
    await see(`node ${id} ${id === active ? "active" : "installed"}`, row("protocol-mqtt"));
    await see(`node ${id} active`, row("storage-segment"));
  }
  await accessible();
  await screenshot("cluster-plugins");

  await open("storage");
  await see(`Directories of node ${active}`);
  for (const id of [0, 1, 2]) {
    const disk = row(`node ${id}`).filter({ hasText: `node-${id}/data` });
    await see("in service", disk);
    await see(/\d.*B$/, disk);
  }
  await accessible();
  await screenshot("cluster-disks");
  await open("nodes");
}

export async function anEngineIsRemovedButNotStopped() {
  await open("plugins");
  await button("Stop protocol-mqtt").waitFor();
  assert.equal(await button(/^(Stop|Start) storage-(memory|segment|rocksdb)/).count(), 0);
  await press("Remove storage-memory");
  await see("on all nodes", dialog);
  assert.equal(await dialog.getByRole("checkbox").count(), 0);
  await submit("Remove plugin", "Removed storage-memory");
  await gone(button("Remove storage-memory"));
  await open("nodes");
}

/** The removal of a running node would leave no majority, and that of the dead one succeeds. */
export async function aMemberIsRemoved(running, dead) {
  await open("nodes");
  await press(`Remove node ${running}`);
  await refused(async () => {
    await press("Remove node", dialog);
    await see("in sync", dialog.getByRole("alert"));
  });
  await closeDialog();

  await press(`Remove node ${dead}`);
  await see("only with an empty data directory", dialog);
  await accessible();
  await press("Cancel", dialog);
  await see(/^voter$/, row(`node ${dead}`));
  await press(`Remove node ${dead}`);
  await submit("Remove node", `Removed node ${dead}`);
  await gone(row(`node ${dead}`));
}

async function showMembers(user, secret) {
  await fill({ "User name": user, "Password or admin token": secret }, main);
  await press("Show the members");
}

async function seeOnly(survivor) {
  await see(`This is the cluster as node ${survivor} sees it`);
  await see(/^passive$/, row(`node ${survivor}`));
  await see(/^unreachable$/, row("node"));
  assert.equal(await button(/^Remove/).count(), 0);
}

/** Kills the active node while the page is open, and looks at the cluster in each state of the login. */
export async function theActiveNodeDies(processId, survivor, adminToken, user, password) {
  await open("nodes");
  await refused(async () => {
    process.kill(Number(processId), "SIGKILL");
    await see("no node of the cluster is active");
    await showMembers(user, "wrong");
    await main.locator("form [role=alert]").waitFor();
    assert.equal(await row("node").count(), 0);
    await showMembers(user, password);
    await seeOnly(survivor);

    await page.reload();
    await showMembers("", adminToken);
    await seeOnly(survivor);
    await accessible();
    await screenshot("no-active-node");

    await page.evaluate(() => [localStorage, sessionStorage].forEach((it) => it.clear()));
    await page.reload();
    await fill({ User: user, Password: password }, main);
    await press("Log in");
    await showMembers(user, password);
    await seeOnly(survivor);
  });
}
