// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { visible } from "./visible";

/** One object a line. Hidden characters are escaped: a parser gets them back, a terminal does not obey them. */
export function jsonLines(rows: object[]): string {
  return rows.map((row) => visible(JSON.stringify(row)) + "\n").join("");
}

/** What a spreadsheet may take for a formula, also behind blanks and in full-width forms. */
const FORMULA = /^\s*[=+\-@\uff1d\uff0b\uff0d\uff20]/;
const NUMBER = /^-\d+(\.\d+)?$/;

function cell(value: unknown): string {
  if (value == null || typeof value === "number" || typeof value === "boolean") return String(value ?? "");
  const text = visible(typeof value === "string" ? value : JSON.stringify(value));
  const defused = FORMULA.test(text) && !NUMBER.test(text) ? `'${text}` : text;
  return `"${defused.replaceAll('"', '""')}"`;
}

/** RFC 4180, for spreadsheets: a byte order mark, hidden characters written out, `'` before what could be a formula. */
export function csv(columns: string[], rows: object[]): string {
  const lines = [columns, ...rows.map((row) => columns.map((name) => (row as Record<string, unknown>)[name]))];
  return "\ufeff" + lines.map((cells) => cells.map(cell).join(",") + "\r\n").join("");
}

export function download(name: string, content: BlobPart) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  link.download = name.replace(/[^\w.-]+/g, "_");
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
