// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

export interface JsonToken {
  kind: "name" | "string" | "literal" | "layout";
  text: string;
}

const TOKEN = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;
const MAX_INDENTS = 32;

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Indents valid JSON. Only blanks change: numbers, escapes, repeated names and their order stay as written. */
export function indented(json: string): JsonToken[] {
  const words = json.match(TOKEN) ?? [];
  let depth = 0;
  const lineBreak = () => "\n" + "  ".repeat(Math.min(depth, MAX_INDENTS));
  return words.map((word, index): JsonToken => {
    if (word === "{" || word === "[") depth++;
    if (word === "}" || word === "]") depth--;
    if (word === "{" || word === "[" || word === ",") return { kind: "layout", text: word + lineBreak() };
    if (word === "}" || word === "]") return { kind: "layout", text: lineBreak() + word };
    if (word === ":") return { kind: "layout", text: ": " };
    if (word[0] === '"') return { kind: words[index + 1] === ":" ? "name" : "string", text: word };
    return { kind: "literal", text: word.replace(/\s/g, "") };
  });
}
