// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { href } from "../route";
import { Text, TextOr } from "./Text";

/** A name that somebody else chose, as a link to its page in a section. */
export function NameLink({ section, name }: { section: string; name: string }) {
  return (
    <a href={href(section, name)}>
      <Text value={name} most={200} />
    </a>
  );
}

/** A link whose text is a name that a client chose, and that may be empty. */
export function OptionalNameLink({
  to,
  name,
  otherwise = "without a name",
  most = 200,
}: {
  to: string;
  name: string;
  otherwise?: string;
  most?: number;
}) {
  return (
    <a href={to}>
      <TextOr value={name} otherwise={otherwise} most={most} />
    </a>
  );
}

/** Returns the page that lists the connection from a host and port. */
export function clientAt(address: string): string {
  return `${href("clients")}?search=${encodeURIComponent(address)}`;
}

/** Arguments or settings, one in each line. */
export function NamedValues({ of }: { of: Record<string, string> }) {
  const entries = Object.entries(of);
  if (!entries.length) return <span class="absent">–</span>;
  return (
    <>
      {entries.map(([name, value]) => (
        <div>
          <Text value={name} most={100} />: <Text value={value} most={200} />
        </div>
      ))}
    </>
  );
}

/** A name that somebody else chose, within a sentence. */
export function Named({ name }: { name: string }) {
  return (
    <b>
      <Text value={name} most={300} />
    </b>
  );
}
