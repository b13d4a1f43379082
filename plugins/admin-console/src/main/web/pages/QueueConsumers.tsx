// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { path } from "../api/client";
import { useResource } from "../api/hooks";
import type { Answer } from "../api/types";
import { count, duration } from "../text/format";
import { Await, Badge, Card, Empty } from "../ui/layout";
import { clientAt, OptionalNameLink } from "../ui/Name";
import { PAGE_ROWS, Table } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";

type Listed = Answer<"listQueueConsumers">;

const STALLED_MILLIS = 10_000;

function state({ silentMillis, active, unacknowledged }: Listed["consumers"][number]) {
  if (silentMillis >= STALLED_MILLIS) return <Badge tone="warning">stalled for {duration(silentMillis / 1000)}</Badge>;
  return active ? <Badge tone="good">{unacknowledged ? "working" : "ready"}</Badge> : <Badge>standby</Badge>;
}

export function QueueConsumers({ queue }: { queue: string }) {
  const loaded = useResource<Listed>(path`/queues/${queue}/consumers`, { limit: PAGE_ROWS });
  const total = loaded.data?.total ?? 0;
  if (loaded.error?.status === 403) return null;
  return (
    <Card
      title="Consumers"
      actions={
        total > PAGE_ROWS && (
          <small>
            {PAGE_ROWS} of {count(total)}, stalled ones first
          </small>
        )
      }
    >
      <Await loaded={loaded}>
        {({ consumers }) => (
          <Table
            label="Consumers"
            rows={consumers}
            empty={<Empty title="No consumer is connected" />}
            columns={[
              [
                "Client",
                (it) => (
                  <>
                    <OptionalNameLink to={clientAt(it.address)} name={it.client} />
                    <small>
                      <Text value={it.address} />
                    </small>
                  </>
                ),
                "name",
              ],
              ["Consumer tag", (it) => <TextOr value={it.name} otherwise="basic.get" />, "mono minor"],
              ["State", state],
              ["Prefetch", (it) => (it.prefetch ? count(it.prefetch) : "no limit"), "number"],
              ["Unacknowledged", (it) => (it.acknowledges ? count(it.unacknowledged) : "auto-ack"), "number"],
            ]}
          />
        )}
      </Await>
    </Card>
  );
}
