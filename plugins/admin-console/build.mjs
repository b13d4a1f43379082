// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Builds the pages into target/web, which Maven puts into the bundle. Steps whose input has not changed are skipped.

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { gzipSync } from "node:zlib";

const PAGES = "target/web/console";
const KERNEL_API = "../../kernel/admin/src/main/resources/io/mortise/kernel/admin/openapi.yaml";
const API_FRAGMENTS = "../../modules/*/src/main/resources/**/openapi.yaml";
const OPENAPI = "target/api/openapi.json";
const API_TYPES = "target/api/openapi.d.ts";
const MAX_GZIP_BYTES = 250_000;
const LICENCES = ["Apache-2.0", "MIT", "BSD-2-Clause", "BSD-3-Clause", "CC0-1.0", "EPL-2.0"];

function fail(message) {
  console.error(`[ERROR] console: ${message}`);
  process.exit(1);
}

function run(program, ...words) {
  try {
    execFileSync(program, words, { stdio: "inherit" });
  } catch (error) {
    fail(error.code === "ENOENT" ? `${program} is missing` : `${program} ${words.join(" ")} failed`);
  }
}

function filesBelow(folder) {
  return fs
    .readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => path.join(entry.parentPath, entry.name));
}

function unlessCurrent(stamp, inputs, step) {
  const hash = createHash("sha256");
  inputs.sort().forEach((file) => hash.update(file).update(fs.readFileSync(file)));
  const digest = hash.digest("hex");
  if (fs.existsSync(stamp) && fs.readFileSync(stamp, "utf8") === digest) return;
  fs.rmSync(stamp, { force: true });
  step();
  fs.writeFileSync(stamp, digest);
}

/** Adds a fragment to the objects and arrays of a document, as the broker does. */
function merge(document, fragment) {
  if (Array.isArray(document)) return [...document, ...fragment];
  if (typeof document !== "object") return fragment;
  for (const [key, value] of Object.entries(fragment)) document[key] = merge(document[key], value);
  return document;
}

function writeApiTypes(documents) {
  const yaml = createRequire(path.resolve("api-types/package.json"))("js-yaml");
  const union = documents.map((file) => yaml.load(fs.readFileSync(file, "utf8"))).reduce(merge);
  fs.mkdirSync(path.dirname(OPENAPI), { recursive: true });
  fs.writeFileSync(OPENAPI, JSON.stringify(union));
  run("api-types/node_modules/.bin/openapi-typescript", OPENAPI, "--default-non-nullable=false", "--output", API_TYPES);
}

/** Every file counts as the first load: the console is one script and one style sheet. */
function compress() {
  let total = 0;
  for (const file of filesBelow(PAGES)) {
    const compressed = gzipSync(fs.readFileSync(file), { level: 9 });
    fs.writeFileSync(`${file}.gz`, compressed);
    total += compressed.length;
  }
  if (total > MAX_GZIP_BYTES) fail(`the first load is ${total} bytes with gzip; at most ${MAX_GZIP_BYTES} are allowed`);
  console.log(`console: the first load is ${Math.round(total / 1000)} kB with gzip`);
}

function writeLicences() {
  const { packages } = JSON.parse(fs.readFileSync("package-lock.json", "utf8"));
  const texts = Object.entries(packages)
    .filter(([folder, about]) => folder && !about.dev && fs.existsSync(folder))
    .map(([folder, { version, license }]) => {
      const name = folder.split("node_modules/").at(-1);
      if (!LICENCES.includes(license))
        fail(`${name} is under ${license}; shipped code must be under one of ${LICENCES}`);
      const file = fs.readdirSync(folder).find((it) => /^licen[cs]e/i.test(it)) ?? fail(`${name} has no licence file`);
      return `${name} ${version} (${license})\n\n${fs.readFileSync(path.join(folder, file), "utf8")}`;
    });
  fs.writeFileSync(
    `${PAGES}/licences.txt`,
    ["The Mortise console contains these npm packages.\n", ...texts].join("\n\n"),
  );
}

if (parseInt(process.versions.node) < 26) fail(`Node.js ${process.versions.node} is too old: install 26 or later`);
process.chdir(import.meta.dirname);
const packageFiles = ["package.json", "package-lock.json"];
unlessCurrent("node_modules/.installed", packageFiles, () => run("npm", "ci", "--include=dev", "--prefer-offline"));
const generatorFiles = packageFiles.map((it) => `api-types/${it}`);
unlessCurrent("api-types/node_modules/.installed", generatorFiles, () =>
  run("npm", "ci", "--prefix=api-types", "--include=dev", "--prefer-offline"),
);
const apiFiles = [KERNEL_API, ...fs.globSync(API_FRAGMENTS).sort()];
unlessCurrent("target/api/built", [...generatorFiles, ...apiFiles], () => writeApiTypes(apiFiles));
unlessCurrent(
  "target/web/built",
  [...packageFiles, API_TYPES, "build.mjs", "tsconfig.json", "vite.config.js", ...filesBelow("src/main/web")],
  () => {
    run("node_modules/.bin/tsc");
    run("node_modules/.bin/vite", "build", "--logLevel", "warn");
    compress();
    writeLicences();
    // Maven copies and never deletes: files of the last build would stay in the bundle.
    fs.rmSync("target/classes/console", { recursive: true, force: true });
  },
);
