// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Loaded } from "../api/hooks";
import { returnTo } from "../route";
import { protocolName, words } from "../text/format";
import { visible } from "../text/visible";
import { Icon } from "./Icon";
import { Text } from "./Text";

type Children = { children?: ComponentChildren };

interface PageProps extends Children {
  title: string;
  about?: ComponentChildren;
  /** Name and address of the list that this page is an item of. */
  parent?: [string, string];
  actions?: ComponentChildren;
}

export function Page({ title, about, parent, actions, children }: PageProps) {
  useEffect(() => void (document.title = `${visible(title)} · Mortise`), [title]);
  return (
    <>
      <div class="page-head">
        <div>
          {parent && (
            <a class="parent" href={returnTo(parent[1])}>
              {parent[0]}
            </a>
          )}
          <h1>
            <Text value={title} most={300} />
          </h1>
          {about && <p>{about}</p>}
        </div>
        <div class="actions">{actions}</div>
      </div>
      {children}
    </>
  );
}

export function Card({ title, actions, children }: { title?: string; actions?: ComponentChildren } & Children) {
  return (
    <section class="card">
      {title && (
        <div class="card-head">
          <h2>{title}</h2>
          <div class="actions">{actions}</div>
        </div>
      )}
      {children}
    </section>
  );
}

export function Tabs({ tabs, current }: { tabs: [label: string, address: string][]; current: number }) {
  return (
    <nav class="tabs" aria-label="Sections">
      {tabs.map(([label, address], index) => (
        <a href={address} aria-current={index === current ? "page" : undefined}>
          {label}
        </a>
      ))}
    </nav>
  );
}

export function Tile({
  label,
  value,
  detail,
}: {
  label: string;
  value: ComponentChildren;
  detail?: ComponentChildren;
}) {
  return (
    <div class="tile">
      <span>{label}</span>
      <strong>{value}</strong>
      {detail && <small>{detail}</small>}
    </div>
  );
}

/** Names with their values; rows that are false are left out. */
export function Facts({ rows }: { rows: ([string, ComponentChildren] | false | null | undefined)[] }) {
  return (
    <dl class="facts">
      {rows.map(
        (row) =>
          row && (
            <div>
              <dt>
                <Text value={row[0]} />
              </dt>
              <dd>{row[1]}</dd>
            </div>
          ),
      )}
    </dl>
  );
}

export type Tone = "good" | "warning" | "bad" | "neutral";

export function Badge({ tone = "neutral", children }: { tone?: Tone } & Children) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

const STATE_TONES: Record<string, Tone> = {
  running: "good",
  active: "good",
  stable: "good",
  following: "good",
  waiting: "warning",
  retrying: "warning",
  unassigned: "warning",
  failed: "bad",
};

export function State({ state }: { state: string }) {
  return <Badge tone={STATE_TONES[words(state)]}>{words(state.replace(/([a-z])([A-Z])/g, "$1 $2"))}</Badge>;
}

export function Protocol({ id }: { id: string }) {
  return (
    <span class="protocol" data-protocol={id}>
      {protocolName(id)}
    </span>
  );
}

export function Note({ tone = "neutral", children }: { tone?: Tone } & Children) {
  return (
    <div class={`note ${tone}`} role={tone === "bad" ? "alert" : tone === "good" ? "status" : undefined}>
      {children}
    </div>
  );
}

export function Problem({ message }: { message?: string | null }) {
  return message ? (
    <Note tone="bad">
      <Text value={message} most={4000} multiline />
    </Note>
  ) : null;
}

export function Empty({ title, children }: { title: string } & Children) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}

/** Shows the data once it is there, and the broker's words if it is refused. */
export function Await<T>({ loaded, children }: { loaded: Loaded<T>; children: (data: T) => ComponentChildren }) {
  return (
    <>
      <Problem message={loaded.error?.message} />
      {loaded.data
        ? children(loaded.data)
        : !loaded.error && (
            <p class="loading" aria-busy="true">
              Loading…
            </p>
          )}
    </>
  );
}

/** Browsers have a clipboard on HTTPS and localhost only; elsewhere there is no button. */
export function Copy({ text, label }: { text: string; label: string }) {
  const [said, say] = useState("");
  const copy = async () => {
    say(
      await navigator.clipboard.writeText(text).then(
        () => "Copied",
        () => "Not copied",
      ),
    );
    setTimeout(() => say(""), 1500);
  };
  return (
    navigator.clipboard && (
      <button type="button" class="quiet" aria-label={label} title={label} onClick={copy}>
        {said || <Icon name="copy" />}
      </button>
    )
  );
}

export function Snippet({ text }: { text: string }) {
  return (
    <div class="snippet">
      <code>
        <Text value={text} />
      </code>
      <Copy text={text} label="Copy" />
    </div>
  );
}
