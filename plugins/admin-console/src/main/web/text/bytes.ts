// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/** The bytes of a member of the API that is either text or base64; null if it is neither. */
export function bytesOf(text?: string | null, base64?: string): Uint8Array<ArrayBuffer> | null {
  if (base64 !== undefined) return Uint8Array.from(atob(base64), (it) => it.charCodeAt(0));
  return text == null ? null : new TextEncoder().encode(text);
}

export function toBase64(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(""));
}

export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (it) => it.toString(16).padStart(2, "0")).join(" ");
}

/** Takes `0a ff`, `0AFF`, `0x0a, 0xff` and `0a:ff`. */
export function fromHex(text: string): Uint8Array {
  const groups = text.split(/[\s,:]+/).map((group) => group.replace(/^0x/i, ""));
  const wrong = groups.find((group) => !/^([0-9a-f]{2})*$/i.test(group));
  if (wrong !== undefined)
    throw new Error(`'${wrong.slice(0, 40)}' is not hex: write two of 0-9 and a-f for each byte.`);
  return Uint8Array.from(groups.join("").match(/../g) ?? [], (pair) => parseInt(pair, 16));
}

/** Offset, 16 bytes and their ASCII in each line. */
export function hexDump(bytes: Uint8Array): string {
  const lines = [];
  for (let offset = 0; offset < bytes.length; offset += 16) {
    const line = bytes.subarray(offset, offset + 16);
    const ascii = Array.from(line, (it) => (it >= 32 && it < 127 ? String.fromCharCode(it) : ".")).join("");
    lines.push(`${offset.toString(16).padStart(8, "0")}  ${toHex(line).padEnd(47)}  ${ascii}`);
  }
  return lines.join("\n");
}
