// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The page of a link.

import { accessible, captureDialog, DESKTOP, dialog, open, page, press, row, see, submit } from "./browser.mjs";

export async function seeLink(name, group) {
  await open(`connectors/${name}`);
  await see("following", row(group));
  await see("Lag by partition");
  await see(`mortise link export ${name}`);
  await accessible();
  await page.screenshot({ path: "link.png", fullPage: true });
}

export const seePromoted = (topic) => see("promoted", row(topic));

export async function checkLink(name, forgottenGroup) {
  await open(`connectors/${name}`);
  await press("Run check");
  await see("Stops: sync, promote, delete", row(forgottenGroup));
  await accessible();
  for (const width of [390, DESKTOP.width]) {
    await page.setViewportSize({ ...DESKTOP, width });
    await page.screenshot({ path: `link-check-${width}.png`, fullPage: true });
  }
}

export async function seeLinkProblem(name) {
  await open("connectors");
  await see("running, problem", row(name));
}

export async function deleteLink(name, finding) {
  await open(`connectors/${name}`);
  await press("Delete");
  await see(finding, dialog);
  await see("can never be linked again", dialog);
  await captureDialog(`delete-link-${name}`);
  await submit("Delete link", `Deleted connector ${name}`);
}
