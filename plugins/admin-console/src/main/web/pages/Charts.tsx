// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type Sample, type Traffic, useStatistics } from "../api/statistics";
import { bytes, compact, percent, protocolName } from "../text/format";
import { Chart } from "../ui/Chart";
import { Choice } from "../ui/fields";
import { Await, Page } from "../ui/layout";

const SPANS: Record<string, number> = { "5 min": 300, "15 min": 900, "1 hour": 3600 };

const times = (samples: Sample[]) => samples.map((it) => it.time / 1000);

export function ProtocolChart({
  title,
  samples,
  measure,
}: {
  title: string;
  samples: Sample[];
  measure: keyof Traffic;
}) {
  const protocols = new Set(samples.flatMap((it) => Object.keys(it.protocols)));
  const lines = [...protocols].map((id) => ({
    label: protocolName(id),
    colour: id,
    values: samples.map((it) => it.protocols[id]?.[measure] ?? 0),
  }));
  const inBytes = measure.startsWith("bytes");
  return (
    <Chart
      title={title}
      times={times(samples)}
      lines={lines}
      format={inBytes ? bytes : compact}
      whole={inBytes || measure === "connections"}
    />
  );
}

export function Charts() {
  const [span, setSpan] = useState("1 hour");
  return (
    <Page
      title="Charts"
      about="The broker keeps the last hour in memory, for all tenants together."
      actions={<Choice label="Time span" options={Object.keys(SPANS)} value={span} onChange={setSpan} />}
    >
      <Await loaded={useStatistics(SPANS[span])}>
        {(samples) => {
          const chart = (
            title: string,
            label: string,
            measure: Exclude<keyof Sample, "protocols">,
            format = compact,
          ) => (
            <Chart
              title={title}
              times={times(samples)}
              lines={[{ label, colour: "accent", values: samples.map((it) => it[measure]) }]}
              format={format}
              whole={measure !== "cpu"}
            />
          );
          return (
            <div class="columns">
              <ProtocolChart title="Messages in, per second" samples={samples} measure="messagesIn" />
              <ProtocolChart title="Messages out, per second" samples={samples} measure="messagesOut" />
              <ProtocolChart title="Bytes in, per second" samples={samples} measure="bytesIn" />
              <ProtocolChart title="Bytes out, per second" samples={samples} measure="bytesOut" />
              <ProtocolChart title="Connections" samples={samples} measure="connections" />
              {chart("Sessions", "Sessions", "sessions")}
              {chart("Queued messages", "Messages", "queuedMessages")}
              {chart("Retained messages", "Messages", "retained")}
              {chart("Topics", "Topics", "topics")}
              {chart("Appended to logs, per second", "Bytes", "appendedBytes", bytes)}
              {chart("CPU, of one core", "CPU", "cpu", percent)}
              {chart("Heap", "Used", "heapBytes", bytes)}
            </div>
          );
        }}
      </Await>
    </Page>
  );
}
