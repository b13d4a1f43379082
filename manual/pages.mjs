// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// Selects the manual's pages from the repository. Paths are relative to its root, and the site keeps them.

import fs from "node:fs";
import path from "node:path";

const ROOT = path.dirname(import.meta.dirname);
const FRONT_PAGE = "manual/index.md";
const FOR_CONTRIBUTORS = /^docs\/adr\/|^docs\/internals\/(?!limits|glossary)|^plugins\/admin-console\//;

/** Path prefixes in the order of the sidebar. A page belongs to the longest prefix that it has. */
const SECTIONS = {
  Start: [
    FRONT_PAGE,
    "docs/administration/installing",
    "docs/first-client",
    "docs/tour",
    "docs/acknowledgements",
    "docs/console",
    "docs/migrating-",
    "docs/embedding",
  ],
  Protocols: ["docs/mapping", "plugins/protocol-", "docs/jms", "docs/delayed-messages", "docs/kafka/", "docs/conformance/"],
  Connectors: ["docs/connectors/README", "docs/connectors/"],
  Operate: [
    "docs/administration.md",
    "docs/administration/production",
    "docs/administration/troubleshooting",
    "docs/administration/",
    "docs/",
    "plugins/",
  ],
  Reference: ["docs/reference/", "docs/metrics", "docs/internals/", "docs/plugins/", "CHANGELOG.md", "bench/"],
};

const read = (page) => fs.readFileSync(path.join(ROOT, page), "utf8");

export function filesBelow(folder) {
  return fs
    .readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((it) => !it.isDirectory())
    .map((it) => path.join(it.parentPath, it.name))
    .sort();
}

const files = [
  FRONT_PAGE,
  "CHANGELOG.md",
  "bench/RESULTS.md",
  "bench/soak.svg",
  ...filesBelow(path.join(ROOT, "docs")).map((it) => path.relative(ROOT, it)),
  ...fs.readdirSync(path.join(ROOT, "plugins")).map((it) => `plugins/${it}/README.md`),
].filter((it) => !FOR_CONTRIBUTORS.test(it) && fs.existsSync(path.join(ROOT, it)));

const staged = (file) => (file === FRONT_PAGE ? "index.md" : file);

/** Replaces each link that leaves the manual with its text and the path in the source tree. */
function relink(page) {
  const codeOrLink = /^ *```[^]*?^ *```|`[^`\n]*`|\[([^\]\n]*)\]\(([^()\s:#]+)(#[^()\s]*)?\)/gm;
  return read(page).replace(codeOrLink, (whole, text, link, anchor = "") => {
    if (!link) return whole;
    const target = path.join(path.dirname(page), link);
    if (files.includes(target)) return `[${text}](${path.relative(path.dirname(staged(page)), staged(target))}${anchor})`;
    return text.startsWith(target) ? `\`${text}\`` : `${text} (\`${target}\` in the sources)`;
  });
}

/** The manual is read beside an installed broker. Only the sources have `./mortise`, and its words that build or test. */
const installedSpelling = (text) => text.replace(/(?<![\w./])\.\/mortise(?! (test|package)\b)(?=[\s`])/g, "mortise");

/** Copies the pages and their images into a folder. */
export function stage(folder) {
  for (const file of files) {
    const copy = path.join(folder, staged(file));
    fs.mkdirSync(path.dirname(copy), { recursive: true });
    if (file.endsWith(".md")) fs.writeFileSync(copy, installedSpelling(relink(file)));
    else fs.copyFileSync(path.join(ROOT, file), copy);
  }
}

export function sections() {
  const longestFirst = Object.values(SECTIONS)
    .flat()
    .sort((a, b) => b.length - a.length);
  const pagesOf = (prefix) =>
    files.filter((file) => file.endsWith(".md") && longestFirst.find((it) => file.startsWith(it)) === prefix);
  const title = (page) => /^# (.*)/m.exec(read(page))?.[1].replaceAll("`", "") ?? page;
  return Object.entries(SECTIONS).map(([text, prefixes]) => ({
    text,
    collapsed: true,
    items: prefixes.flatMap(pagesOf).map((page) => ({ text: title(page), link: `/${staged(page)}` })),
  }));
}
