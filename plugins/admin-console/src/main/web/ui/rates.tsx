// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { Query } from "../api/client";
import { useResource } from "../api/hooks";
import type { Rates } from "../api/types";
import { bytes, compact, rate } from "../text/format";
import { Chart } from "./Chart";
import { Await, Badge } from "./layout";
import type { Column } from "./tables";

type Rated = { rates: Rates };

export const RATE_COLUMNS: Column<Rated>[] = [
  ["In/s", (it) => rate(it.rates.messagesIn), "number", "messagesIn"],
  ["Out/s", (it) => rate(it.rates.messagesOut), "number", "messagesOut"],
];

/** The change of a backlog per second. A stream has no backlog. */
export const GROWTH_COLUMN: Column<Rated & { streamTopic?: string | null }> = [
  "Growth/s",
  ({ rates, streamTopic }) => {
    if (streamTopic) return "–";
    const growth = rates.messagesIn - rates.messagesOut;
    return Math.abs(growth) < 0.05 ? "0" : (growth > 0 ? "+" : "−") + rate(Math.abs(growth));
  },
  "number minor",
  "growth",
];

/** Marks a reader that the broker has found to be stuck. */
export function NoProgress({ stalled }: { stalled?: boolean }) {
  return stalled ? <Badge tone="warning">no progress</Badge> : null;
}

interface HistoryProps {
  resource: string;
  query?: Query;
  /** The title of the chart of the backlog. Without it, the second chart shows bytes per second. */
  backlog?: string;
}

export function History({ resource, query, backlog }: HistoryProps) {
  const loaded = useResource<{ samples: { time: number; rates: Rates; size: number; sizeKnown?: boolean }[] }>(
    `${resource}/history`,
    query,
  );
  return (
    <Await loaded={loaded}>
      {({ samples }) => {
        if (samples.length < 2)
          return (
            <p>
              <small>Charts appear here after two samples, which are taken every 5 seconds.</small>
            </p>
          );
        const times = samples.map((it) => it.time / 1000);
        const lines = (unit: "messages" | "bytes") => [
          { label: "In", colour: "accent", values: samples.map((it) => it.rates[`${unit}In`]) },
          { label: "Out", colour: "amqp", values: samples.map((it) => it.rates[`${unit}Out`]) },
        ];
        return (
          <div class="columns">
            <Chart title="Messages per second" times={times} lines={lines("messages")} format={compact} />
            {backlog ? (
              <Chart
                title={backlog}
                times={times}
                lines={[
                  {
                    label: "Messages",
                    colour: "accent",
                    values: samples.map((it) => (it.sizeKnown === false ? null : it.size)),
                  },
                ]}
                format={compact}
                whole
              />
            ) : (
              <Chart title="Bytes per second" times={times} lines={lines("bytes")} format={bytes} whole />
            )}
          </div>
        );
      }}
    </Await>
  );
}
