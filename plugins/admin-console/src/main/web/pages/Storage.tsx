// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import type { Health } from "../api/types";
import { bytes, count, words } from "../text/format";
import { Await, Badge, Card, Empty, Page } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text } from "../ui/Text";

interface Directory {
  path: string;
  online: boolean;
  full: boolean;
  reason: string | null;
  partitions: number;
  totalBytes: number | null;
  freeBytes: number | null;
}

interface Engine {
  engine: string;
  durabilities: string[];
  logs: number;
}

const size = (value: number | null) => (value === null ? "–" : bytes(value));

function state({ online, full, reason }: Directory) {
  if (online) return <Badge tone={full ? "bad" : "good"}>{full ? "full" : "in service"}</Badge>;
  return (
    <>
      <Badge tone="bad">out of service</Badge>
      <small>
        <Text value={reason ?? ""} />
      </small>
    </>
  );
}

export function Storage() {
  const health = useResource<Health>("/health");
  const storage = useResource<{ directories: Directory[]; engines: Engine[] }>("/storage");
  return (
    <Page
      title="Disks and alarms"
      about="Conditions that an operator must correct, and the disks that hold the messages."
    >
      <Card title="Alarms">
        <Await loaded={health}>
          {({ alarms }) => (
            <LocalList
              label="Alarms"
              rows={alarms}
              empty={<Empty title="No alarm is active" />}
              columns={[
                ["Alarm", (it) => <Badge tone="warning">{it.name}</Badge>],
                ["Message", (it) => <Text value={it.message} most={2000} />, "name"],
              ]}
            />
          )}
        </Await>
      </Card>
      <Await loaded={storage}>
        {({ directories, engines }) => (
          <>
            <Card title="Directories">
              <LocalList
                label="Directories"
                rows={directories}
                rowKey={(it) => it.path}
                columns={[
                  ["Directory", (it) => <Text value={it.path} />, "name mono"],
                  ["State", state],
                  ["Partitions", (it) => count(it.partitions), "number minor"],
                  ["Disk size", (it) => size(it.totalBytes), "number minor"],

                  ["Free", (it) => size(it.freeBytes), "number"],
                ]}
              />
            </Card>
            <Card title="Storage engines">
              <LocalList
                label="Storage engines"
                rows={engines}
                columns={[
                  ["Engine", (it) => <Text value={it.engine} />],
                  ["Durability", (it) => it.durabilities.map(words).toSorted().join(", ")],
                  ["Partitions", (it) => count(it.logs), "number"],
                ]}
              />
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}
