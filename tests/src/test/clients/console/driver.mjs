// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Reads lines of a step's name and its arguments, percent-encoded and joined by blanks, and answers each
// with "step: ok" or "step: failed". A step also fails by what the browser complained of meanwhile.

import { createInterface } from "node:readline";
import * as actions from "./actions.mjs";
import * as attention from "./attention.mjs";
import { browser, complaints, expectRefusals, page } from "./browser.mjs";
import * as cluster from "./cluster.mjs";
import * as fleet from "./fleet.mjs";
import * as hostile from "./hostile.mjs";
import * as links from "./links.mjs";
import * as load from "./load.mjs";
import * as logins from "./logins.mjs";
import * as manual from "./manual.mjs";
import * as messages from "./messages.mjs";
import * as operations from "./operations.mjs";
import * as operator from "./operator.mjs";
import * as profile from "./profile.mjs";
import * as queries from "./queries.mjs";
import * as schemas from "./schemas.mjs";
import * as status from "./status.mjs";
import * as walks from "./walks.mjs";

const steps = {
  ...actions,
  ...attention,
  ...cluster,
  ...fleet,
  ...hostile,
  ...links,
  ...load,
  ...logins,
  ...manual,
  ...messages,
  ...operations,
  ...operator,
  ...profile,
  ...queries,
  ...schemas,
  ...status,
  ...walks,
  expectRefusals,
};

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...words] = line.split(" ").map(decodeURIComponent);
  try {
    await steps[name](...words);
    if (complaints.length) throw new Error("the browser complained");
    console.log("step: ok");
  } catch (error) {
    console.log(error, complaints.splice(0), `at ${page.url()}; see tests/target/clients/console/failed-${name}.png`);
    await page.screenshot({ path: `failed-${name}.png` }).catch(() => {});
    await page.keyboard.press("Escape");
    console.log("step: failed");
  }
}
await browser.close();
