// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { changes, path } from "../api/client";
import { useResource } from "../api/hooks";
import { clientsQueueName } from "../api/topology";
import { href } from "../route";
import { count } from "../text/format";
import { Await, Card, Empty, Protocol } from "../ui/layout";
import { NameLink, OptionalNameLink } from "../ui/Name";
import { LocalList, PAGE_ROWS, Table, useCursors } from "../ui/tables";

export interface Reader {
  kind: "group" | "queue" | "subscriber" | "connector";
  name: string;
  protocol: string | null;
  id?: string | null;
  consumers: number;
  backlog: number | null;
}

interface Answer {
  consumers: Reader[];
  next: string | null;
  waitingSessions: string[];
}

export const readerName = ({ kind, name }: Reader) => (kind === "queue" ? clientsQueueName(name) : name);

export function readerAddress({ kind, name, protocol, id }: Reader): string {
  if (kind === "group") return `${href("groups", name)}?protocol=${encodeURIComponent(protocol!)}`;
  if (kind === "connector") return href("connectors", name);
  return kind === "queue" ? href("queues", name) : href("clients", id!);
}

/** Loaded on request only, because the broker looks at every client and session. */
export function TopicConsumers({ topic }: { topic: string }) {
  const { cursor, pager } = useCursors(topic);
  const loaded = useResource<Answer>(path`/topics/${topic}/consumers`, { limit: PAGE_ROWS, after: cursor }, 0);
  return (
    <Await loaded={loaded}>
      {({ consumers, next, waitingSessions }) => (
        <>
          <Card title="Consumers" actions={<button onClick={() => changes.set(changes.value + 1)}>Refresh</button>}>
            <Table
              label="Consumers"
              rows={consumers}
              empty={<Empty title="No group, queue or connected subscriber reads this topic" />}
              columns={[
                ["Name", (it) => <OptionalNameLink to={readerAddress(it)} name={readerName(it)} />, "name"],
                ["Kind", (it) => it.kind],
                ["Protocol", (it) => it.protocol && <Protocol id={it.protocol} />, "minor"],
                ["Connected", (it) => count(it.consumers), "number minor"],
                ["Backlog", (it) => (it.backlog === null ? "–" : count(it.backlog)), "number"],
              ]}
            />
            {pager(next)}
          </Card>
          <p>
            <small>A disconnected MQTT session is listed only while messages of this topic wait for it.</small>
          </p>
          {waitingSessions.length > 0 && (
            <Card title="Sessions with waiting messages" actions={<small>At most 100 are listed.</small>}>
              <LocalList
                label="Sessions with waiting messages"
                rows={waitingSessions}
                columns={[["Client id", (it) => <NameLink section="sessions" name={it} />, "name"]]}
              />
            </Card>
          )}
        </>
      )}
    </Await>
  );
}
