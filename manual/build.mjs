// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Builds the manual. target/pages gets its Markdown, and target/site the compressed files that the console serves.
// A build whose input has not changed is skipped.

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import { gzipSync } from "node:zlib";
import { filesBelow, stage } from "./pages.mjs";

const run = (program, ...words) => execFileSync(program, words, { stdio: "inherit" });

process.chdir(import.meta.dirname);
fs.rmSync("target/pages", { recursive: true, force: true });
stage("target/pages");

const inputs = ["package-lock.json", "build.mjs", "pages.mjs", ...[".vitepress", "target/pages"].flatMap(filesBelow)];
const hash = createHash("sha256");
inputs.forEach((file) => hash.update(file).update(fs.readFileSync(file)));
const digest = hash.digest("hex");

if (!fs.existsSync("target/built") || fs.readFileSync("target/built", "utf8") !== digest) {
  for (const output of ["target/built", "target/site"]) fs.rmSync(output, { recursive: true, force: true });
  run("npm", "ci", "--include=dev", "--prefer-offline");
  run("node_modules/.bin/vitepress", "build");
  for (const file of filesBelow("target/site")) {
    fs.writeFileSync(`${file}.gz`, gzipSync(fs.readFileSync(file)));
    fs.rmSync(file);
  }
  fs.writeFileSync("target/built", digest);
}
