// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useMemo, useRef } from "preact/hooks";
import type { JournalGroup, Replication, WritePath } from "../api/cluster";
import { bytes } from "../text/format";
import { Badge, Card, type Tone } from "../ui/layout";

/** Byte counters or their rates, by a name such as `journal 1000` or `group 1`. */
type Figures = Map<string, number>;

const PATHS: WritePath[] = ["members", "journal", "store"];

function counters({ brokers = [], groups = [] }: Replication): Figures {
  const found: Figures = new Map();
  for (const { id, appendedBytes } of brokers)
    if (appendedBytes) for (const path of PATHS) found.set(`${path} ${id}`, appendedBytes[path]);
  for (const { id, writtenBytes } of groups) if (writtenBytes !== null) found.set(`group ${id}`, writtenBytes);
  return found;
}

/** Returns the rates since the previous status. A counter that is new or has restarted has none. */
function useRates(replication: Replication): Figures {
  const last = useRef<{ millis: number; counters: Figures }>(undefined);
  return useMemo(() => {
    const now = { millis: performance.now(), counters: counters(replication) };
    const before = last.current;
    last.current = now;
    const rates: Figures = new Map();
    for (const [name, value] of now.counters) {
      const earlier = before?.counters.get(name);
      if (before && earlier !== undefined && value >= earlier)
        rates.set(name, (1000 * (value - earlier)) / (now.millis - before.millis));
    }
    return rates;
  }, [replication]);
}

/** Formats the sum of the rates that are known. */
function total(rates: Figures, names: string[]): string {
  const known = names.flatMap((it) => rates.get(it) ?? []);
  return known.length === 0 ? "–" : `${bytes(Math.round(known.reduce((sum, it) => sum + it)))}/s`;
}

export function groupTone({ state, reason }: JournalGroup): Tone {
  if (state === "ready") return reason ? "warning" : "good";
  return state === "full" || state === "unavailable" ? "bad" : "warning";
}

function Layer({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <div class="layer" role="group" aria-label={title}>
      <b>{title}</b>
      <ul>{children}</ul>
    </div>
  );
}

function Part({ name, tone, children }: { name: string; tone: Tone; children: ComponentChildren }) {
  return (
    <li>
      <Badge tone={tone}>{name}</Badge> {children}
    </li>
  );
}

/** Draws the broker nodes above the places to which they write, with the rate of each path. */
export function Layers({ replication }: { replication: Replication }) {
  const { members, brokers = [], groups = [] } = replication;
  const rates = useRates(replication);
  const flow = (path: WritePath, label: string) => (
    <p class="flow">
      <span>
        {label}{" "}
        <b>
          {total(
            rates,
            brokers.map((it) => `${path} ${it.id}`),
          )}
        </b>
      </span>
    </p>
  );
  return (
    <Card title="Layers">
      <div class="layers">
        <Layer title="Broker layer">
          {brokers.length === 0 && <li>There is no broker node</li>}
          {brokers.map(({ id, ready }) => (
            <Part key={id} name={`broker ${id}`} tone={ready ? "good" : "warning"}>
              {ready === false && "not ready, "}
              {total(
                rates,
                PATHS.map((path) => `${path} ${id}`),
              )}
            </Part>
          ))}
        </Layer>
        <div class="places">
          <div>
            {flow("journal", "Packs to groups")}
            <Layer title="Journal layer">
              {groups.length === 0 && <li>There is no journal group</li>}
              {groups.map((it) => (
                <Part key={it.id} name={`group ${it.id}`} tone={groupTone(it)}>
                  {it.state === "ready" ? total(rates, [`group ${it.id}`]) : (it.state ?? "registered")}
                </Part>
              ))}
            </Layer>
          </div>
          <div>
            {flow("members", "Stubs and small batches")}
            <Layer title="Meta layer">
              {members.map(({ id, role, inSync }) => (
                <Part key={id} name={`node ${id}`} tone={inSync ? "good" : "warning"}>
                  {role}
                </Part>
              ))}
            </Layer>
          </div>
          {brokers.some((it) => it.remote) && (
            <div>
              {flow("store", "Packs to the store")}
              <Layer title="Object store">
                <li>Keeps the history of both kinds of packs</li>
              </Layer>
            </div>
          )}
        </div>
      </div>
    </Card>
  );
}
