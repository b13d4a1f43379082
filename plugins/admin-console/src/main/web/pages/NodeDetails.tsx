// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import { total, useStatistics } from "../api/statistics";
import type { Answer, Cluster } from "../api/types";
import { bytes, count, percent } from "../text/format";
import { Await, Badge, Card, Empty, Facts, Note, Problem, Tile } from "../ui/layout";
import { Table } from "../ui/tables";
import { Ago, Text, TextOr } from "../ui/Text";

export function SingleNode() {
  const sample = useStatistics(10).data?.at(-1);
  return (
    <Await loaded={useResource<Cluster>("/cluster")}>
      {({ node, version, clusterId, metadata, topics }) => (
        <>
          <div class="tiles">
            <Tile label="CPU" value={sample ? percent(sample.cpu) : "–"} detail="of one core" />
            <Tile label="Heap in use" value={sample ? bytes(sample.heapBytes) : "–"} />
            <Tile label="Connections" value={sample ? count(total(sample, "connections")) : "–"} />
            <Tile label="Topics" value={count(topics)} />
          </div>
          <div class="columns">
            <Card title={`Node ${node.id}`}>
              <div class="stack">
                <Facts
                  rows={[
                    ["Replication", "This broker is not replicated"],
                    ["Version", <Text value={version} />],
                    ["Cluster ID", <Text value={clusterId} />],
                    ["Metadata", <Text value={`${metadata.carrier}, version ${metadata.version}`} />],
                  ]}
                />
              </div>
            </Card>
            <Card title="Listeners">
              <Table
                label="Listeners"
                rows={node.endpoints}
                columns={[
                  ["Listener", (it) => <Text value={it.listener} />],
                  ["Host", (it) => <TextOr value={it.host} otherwise="any" />, "mono"],
                  ["Port", (it) => it.port, "number"],
                ]}
              />
            </Card>
          </div>
        </>
      )}
    </Await>
  );
}

export function ObjectStore() {
  const loaded = useResource<Answer<"getRemote">>("/remote", { optional: true });
  // A broker without the feature "remote" refuses the route.
  if (loaded.error?.reason === "UNSUPPORTED") return null;
  return (
    <Card title="Object store">
      <Await loaded={loaded}>
        {(remote) =>
          remote.configured === false ? (
            <Empty title="No object store is configured" />
          ) : (
            <div class="stack">
              <Problem message={remote.reason} />
              {remote.warnings.map((it) => (
                <Note tone="warning">
                  <Text value={it} most={2000} />
                </Note>
              ))}
              <Facts
                rows={[
                  ["State", <Badge tone={remote.state === "ready" ? "good" : "bad"}>{remote.state}</Badge>],
                  ["Store", <TextOr value={remote.store} otherwise="–" />],
                  ["Stored", bytes(remote.remoteBytes)],
                  ["Waiting for upload", bytes(remote.uploadLagBytes)],
                  !!remote.packedBytes && ["In packs", bytes(remote.packedBytes)],
                  !!remote.sparedBytes && ["Kept in journal groups after a start", bytes(remote.sparedBytes)],
                  ["Last backup", <Ago millis={remote.lastBackupTimestamp} />],
                ]}
              />
            </div>
          )
        }
      </Await>
    </Card>
  );
}
