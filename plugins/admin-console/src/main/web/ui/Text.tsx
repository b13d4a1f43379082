// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { duration, isoTime, localTime } from "../text/format";
import { beginning, escaped, splitAtHidden } from "../text/visible";

interface Props {
  value: string;
  /** Longer text is cut, with an ellipsis. */
  most?: number;
  /** Line feeds and tabs are layout. */
  multiline?: boolean;
}

/**
 * Text that somebody else wrote. Every name, payload and message of the broker is shown through this:
 * hidden characters are written out, and its direction cannot reorder what stands beside it.
 */
export function Text({ value, most = Infinity, multiline }: Props) {
  const shown = beginning(value, most);
  return (
    <bdi class="text" dir="ltr">
      {splitAtHidden(shown).map((part, index) =>
        index % 2 === 0 || (multiline && "\n\t".includes(part)) ? (
          part
        ) : (
          <span class="hidden-character">{escaped(part)}</span>
        ),
      )}
      {shown !== value && "…"}
    </bdi>
  );
}

/** As `Text`, with a word in its place where there is none. */
export function TextOr({ value, otherwise, most }: { value?: string | null; otherwise: string; most?: number }) {
  return value ? <Text value={value} most={most} /> : <span class="absent">{otherwise}</span>;
}

export function Time({ millis, exact }: { millis: number; exact?: boolean }) {
  return (
    <span class="time" title={isoTime(millis)}>
      {exact ? localTime(millis) : localTime(millis).replace(/\.\d+$/, "")}
    </span>
  );
}

export function Ago({ millis }: { millis?: number | null }) {
  if (millis == null || millis < 0) return <span class="absent">–</span>;
  const seconds = (Date.now() - millis) / 1000;
  if (!(seconds > -60)) return <Time millis={millis} />;
  return (
    <span class="time" title={localTime(millis)}>
      {seconds < 5 ? "just now" : `${duration(seconds)} ago`}
    </span>
  );
}
