// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The page of a link.

import { accessible, open, page, row, see } from "./browser.mjs";

export async function seeLink(name, group) {
  await open(`connectors/${name}`);
  await see("following", row(group));
  await see("Lag by partition");
  await see(`mortise link export ${name}`);
  await accessible();
  await page.screenshot({ path: "link.png", fullPage: true });
}

export const seePromoted = (topic) => see("promoted", row(topic));
