// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Characters that cannot be seen or that steer the layout: controls, marks of direction, line separators, lone surrogates.
 * Joiners behind other scripts than ASCII are part of their spelling, and of emoji.
 */
const HIDDEN = /((?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]|(?<![^\0-\x7f])[\u200c\u200d])/u;

const SHORT: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** `\u001b`, as the command line writes it; valid in JSON strings. */
export function escaped(character: string): string {
  return (
    SHORT[character] ??
    character
      .split("")
      .map((unit) => "\\u" + unit.charCodeAt(0).toString(16).padStart(4, "0"))
      .join("")
  );
}

/** Ordinary text at even indexes, one hidden character at each odd one. */
export function splitAtHidden(text: string): string[] {
  // Text of nothing but spaces would be invisible, and so would a link with it.
  return text.split(text.trim() ? HIDDEN : /(.)/su);
}

/** The text with its hidden characters written out, for where no markup is possible. */
export function visible(text: string): string {
  return splitAtHidden(text)
    .map((part, index) => (index % 2 ? escaped(part) : part))
    .join("");
}

/** The first characters, never half of one. */
export function beginning(text: string, most: number): string {
  return text.length <= most ? text : text.slice(0, most).replace(/[\ud800-\udbff]$/, "");
}
