// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { type Disk, type Member, useCluster } from "../api/cluster";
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

const size = (value: number | null) => (value === null || value < 0 ? "–" : bytes(value));

function state({ online, full, reason }: Pick<Directory, "online" | "full" | "reason">) {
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

function MemberDisks({ members }: { members: Member[] }) {
  const rows = members.flatMap<{ member: Member; disk?: Disk }>(
    (member) => member.resources?.disks.map((disk) => ({ member, disk })) ?? [{ member }],
  );
  return (
    <Card title="Disks of all nodes">
      <LocalList
        label="Disks of all nodes"
        rows={rows}
        rowKey={(it) => `${it.member.id} ${it.disk?.path}`}
        columns={[
          ["Node", (it) => `node ${it.member.id}`],
          ["Directory", (it) => <Text value={it.disk?.path ?? "–"} />, "name mono"],
          [
            "State",
            ({ member, disk }) =>
              disk ? (
                state({ online: !disk.offline, full: disk.full, reason: disk.offline })
              ) : (
                <Badge tone="warning">{member.role === "unreachable" ? "unreachable" : "not reported"}</Badge>
              ),
          ],
          ["Disk size", (it) => size(it.disk?.totalBytes ?? null), "number minor"],
          ["Free", (it) => size(it.disk?.freeBytes ?? null), "number"],
        ]}
      />
    </Card>
  );
}

export function Storage() {
  const cluster = useCluster().data;
  const ofNode = cluster?.replication ? ` of node ${cluster.node.id}` : "";
  const health = useResource<Health>("/health");
  const storage = useResource<{ directories: Directory[]; engines: Engine[] }>("/storage");
  return (
    <Page
      title="Disks and alarms"
      about="Conditions that an operator must correct, and the disks that hold the messages."
    >
      <Card title={`Alarms${ofNode}`}>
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
      {cluster?.replication && <MemberDisks members={cluster.replication.members} />}
      <Await loaded={storage}>
        {({ directories, engines }) => (
          <>
            <Card title={`Directories${ofNode}`}>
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
            <Card title={`Storage engines${ofNode}`}>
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
