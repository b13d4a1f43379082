// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { diffArrays } from "diff";
import { useMemo } from "preact/hooks";
import "./Diff.css";
import { Text } from "./Text";

/** Beyond this many changed lines, one text is shown as replaced by the other. */
const MAX_CHANGES = 2000;

/** Shows a text with the lines that differ from an earlier one. */
export function Diff({ label, from, to }: { label: string; from: string; to: string }) {
  const parts = useMemo(() => {
    const [before, after] = [from, to].map((it) => it.trimEnd().split(/\r?\n/));
    return (
      diffArrays(before, after, { maxEditLength: MAX_CHANGES }) ?? [
        { value: before, added: false, removed: true },
        { value: after, added: true, removed: false },
      ]
    );
  }, [from, to]);
  return (
    <pre class="diff" tabIndex={0} role="group" aria-label={label}>
      {parts.map(({ value, added, removed }) => {
        const [Tag, sign] = added
          ? (["ins", "+"] as const)
          : removed
            ? (["del", "-"] as const)
            : (["span", " "] as const);
        return (
          <Tag>
            <Text value={value.map((line) => `${sign} ${line}`).join("\n")} multiline />
          </Tag>
        );
      })}
    </pre>
  );
}
