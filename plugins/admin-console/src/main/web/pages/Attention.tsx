// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import type { Answer } from "../api/types";
import { duration } from "../text/format";
import { Await, Badge, Card, Empty, Page, Problem } from "../ui/layout";
import { Table } from "../ui/tables";
import { Text } from "../ui/Text";

type Entry = Answer<"listAttention">["entries"][number];

const URGENT = ["alarm", "connector-failed"];

export const useAttention = () => useResource<Answer<"listAttention">>("/attention");

/** Says why the list is not current, or returns undefined if it is or is still loading. */
export function whyUnknown({ data, error }: ReturnType<typeof useAttention>): string | undefined {
  const stale = data?.staleSeconds && `the list has not been updated for ${duration(data.staleSeconds)}`;
  const cause = error?.message ?? stale;
  return cause ? `What needs attention is unknown: ${cause}` : undefined;
}

export function AttentionTable({ entries }: { entries: Entry[] }) {
  return (
    <Table
      label="Needs attention"
      rows={entries}
      rowKey={(it) => `${it.kind} ${it.name}`}
      empty={<Empty title="Nothing needs attention" />}
      columns={[
        [
          "What",
          (it) => (
            <>
              <Badge tone={URGENT.includes(it.kind) ? "bad" : "warning"}>{it.kind.replace("-", " ")}</Badge>
              <div>
                <a href={it.link.startsWith("#/") ? it.link : undefined}>
                  <Text value={it.name} most={100} />
                </a>
              </div>
            </>
          ),
          "name",
        ],
        [
          "Cause and remedy",
          (it) => (
            <>
              <Text value={it.cause} most={400} />
              <div>
                <small>{it.remedy}</small>
              </div>
            </>
          ),
          "name",
        ],
        ["For", (it) => duration(it.ageSeconds), "number minor"],
      ]}
    />
  );
}

export function Attention() {
  const loaded = useAttention();
  const unknown = whyUnknown(loaded);
  return (
    <Page title="Needs attention" about="Alarms, and the connectors, groups, queues and publishers that do not work.">
      <Problem message={unknown} />
      {(!unknown || !!loaded.data?.entries.length) && (
        <Card>
          <Await loaded={{ data: loaded.data }}>{({ entries }) => <AttentionTable entries={entries} />}</Await>
        </Card>
      )}
    </Page>
  );
}
