// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, path, request } from "../api/client";
import { useResource } from "../api/hooks";
import { LISTED_VALUE_BYTES } from "../api/messages";
import { actsAs } from "../api/session";
import { clientsQueueName } from "../api/topology";
import type { Answer, Message, Rated, Schemas } from "../api/types";
import { href } from "../route";
import { count, plural } from "../text/format";
import { confirm, Dialog, FormDialog, openDialog } from "../ui/dialogs";
import { Input } from "../ui/fields";
import { Await, Badge, Card, Empty, Facts, Page, Tile } from "../ui/layout";
import { GROWTH_COLUMN, History, NoProgress, RATE_COLUMNS } from "../ui/rates";
import { PAGE_ROWS, RemoteList } from "../ui/tables";
import { Ago, Text } from "../ui/Text";
import { toastFailure } from "../ui/toasts";
import { detailRows } from "./Clients";
import { ExportMessages, MessageTable } from "./MessageTable";
import { QueueConsumers } from "./QueueConsumers";
import { CreateBinding, CreateQueue, DeleteQueue } from "./RoutingDialogs";
import { TakeMessages } from "./TakeMessages";

type Row = Rated<Schemas["Queue"]>;

type Details = Answer<"getQueue">;

interface Replayed {
  replayed: number;
  skipped: number;
  skippedBecause: Record<string, number>;
}

export function Queues() {
  return (
    <Page
      title="Queues"
      about="AMQP queues and MQTT shared subscriptions: each message goes to one consumer."
      actions={
        actsAs("operator") && (
          <button class="primary" onClick={() => openDialog(<CreateQueue />)}>
            Create queue
          </button>
        )
      }
    >
      <RemoteList<Row>
        name="queues"
        label="Queues"
        rowKey={(it) => it.name}
        empty={
          <Empty title="No queues">
            <p>
              A queue appears when an AMQP client declares one, or an MQTT client subscribes to $share/GROUP/FILTER.
            </p>
          </Empty>
        }
        columns={[
          [
            "Queue",
            (it) => (
              <>
                <a href={href("queues", it.name)}>
                  <Text value={clientsQueueName(it.name)} />
                </a>{" "}
                {!it.durable && <Badge>transient</Badge>}
                {it.sharedSubscription && <Badge>shared subscription</Badge>}
                {it.streamTopic ? <Badge>stream</Badge> : <NoProgress stalled={it.stalled} />}
              </>
            ),
            "name",
          ],
          ["Oldest", (it) => <Ago millis={it.oldest} />, "minor"],
          ...RATE_COLUMNS,
          GROWTH_COLUMN,
          ["Ready", (it) => count(it.ready), "number", "backlog"],
          ["Unacked", (it) => count(it.unacknowledged), "number minor"],
          ["Delayed", (it) => count(it.delayed), "number minor"],
          ["Consumers", (it) => count(it.consumers), "number"],
        ]}
      />
    </Page>
  );
}

/** Other queues belong to their clients. */
const isLasting = ({ durable, details }: Details) =>
  durable && details.exclusive === "no" && details["auto-delete"] === "no";

export function Queue({ name }: { name: string }) {
  const loaded = useResource<Details>(path`/queues/${name}`);
  const first = useResource<{ messages: Message[] }>(path`/queues/${name}/messages`, {
    limit: PAGE_ROWS,
    valueBytes: LISTED_VALUE_BYTES,
  });
  const messages = first.data?.messages ?? [];
  const purge = async () => {
    const resource = path`/queues/${name}/purge`;
    const { purged, bounds } = await request<Answer<"purgeQueue">>("POST", resource, { preview: true });
    confirm(
      "Purge queue",
      <>
        The messages that are ready in{" "}
        <b>
          <Text value={clientsQueueName(name)} />
        </b>
        , now {count(purged)}, are removed without being delivered. Later messages stay.
      </>,
      async () => {
        const done = await change<Answer<"purgeQueue">>("POST", resource, { bounds });
        return `Purged ${plural(done.purged, "message")}`;
      },
    );
  };
  const actions = loaded.data && actsAs("operator") && (
    <>
      {isLasting(loaded.data) && (
        <>
          <button onClick={() => openDialog(<CreateBinding destination={clientsQueueName(name)} />)}>Bind</button>
          <button class="danger" onClick={() => openDialog(<DeleteQueue listed={loaded.data!} />)}>
            Delete
          </button>
        </>
      )}
      {!loaded.data.streamTopic && (
        <>
          {!loaded.data.sharedSubscription && (
            <button onClick={() => openDialog(<TakeMessages queue={name} moves />)}>Move</button>
          )}
          <button onClick={() => openDialog(<TakeMessages queue={name} />)}>Discard some</button>
          <button class="danger" onClick={() => purge().catch(toastFailure)}>
            Purge
          </button>
        </>
      )}
      {messages.some((it) => it.death) && (
        <button class="primary" onClick={() => openDialog(<Replay queue={name} />)}>
          Replay dead letters
        </button>
      )}
    </>
  );
  return (
    <Page title={clientsQueueName(name)} parent={["Queues", "queues"]} actions={actions}>
      <Await loaded={loaded}>
        {(queue) => (
          <>
            <div class="tiles">
              <Tile label="Ready" value={count(queue.ready)} />
              <Tile label="Unacknowledged" value={count(queue.unacknowledged)} />
              <Tile label="Delayed" value={count(queue.delayed)} />
              <Tile label="Consumers" value={count(queue.consumers)} />
            </div>
            {!queue.sharedSubscription && <QueueConsumers queue={name} />}
            {!queue.streamTopic && <History resource={path`/queues/${name}`} backlog="Backlog" />}
            <Card
              title="First messages"
              actions={
                messages.length > 0 && (
                  <>
                    <small>Looking takes nothing from the queue.</small>
                    <ExportMessages name={name} messages={messages} />
                  </>
                )
              }
            >
              <Await loaded={first}>
                {() => <MessageTable messages={messages} empty={<NothingToShow streamTopic={queue.streamTopic} />} />}
              </Await>
            </Card>
            <Card title="Definition">
              <div class="stack">
                <Facts
                  rows={[
                    ["durable", queue.durable ? "yes" : "no"],
                    ...detailRows(queue.details),
                    queue.filters.length > 0 && [
                      "reads",
                      queue.filters.map((it) => (
                        <div>
                          <code>
                            <Text value={it} />
                          </code>
                        </div>
                      )),
                    ],
                  ]}
                />
              </div>
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}

function NothingToShow({ streamTopic }: { streamTopic: string | null }) {
  if (!streamTopic) return <Empty title="No message is ready" />;
  return (
    <Empty title="A stream keeps its messages in a topic">
      <p>
        <a href={href("topics", streamTopic)}>Show the messages</a>
      </p>
    </Empty>
  );
}

function Replay({ queue }: { queue: string }) {
  const [limit, setLimit] = useState("");
  const replay = async () => {
    const result = await change<Replayed>("POST", path`/queues/${queue}/replay`, {
      limit: limit ? Number(limit) : undefined,
    });
    if (!result.skipped) return `Replayed ${plural(result.replayed, "message")}`;
    openDialog(<Skipped {...result} />);
  };
  return (
    <FormDialog title="Replay dead letters" action="Replay" onSubmit={replay}>
      <p>
        Dead letters leave{" "}
        <b>
          <Text value={clientsQueueName(queue)} />
        </b>{" "}
        and go back to the queue in which they died.
      </p>
      <Input label="At most" digits placeholder="all" value={limit} onChange={setLimit} />
    </FormDialog>
  );
}

function Skipped({ replayed, skippedBecause }: Replayed) {
  return (
    <Dialog title={`Replayed ${plural(replayed, "message")}`}>
      <div class="stack">
        {Object.entries(skippedBecause).map(([reason, number]) => (
          <p>
            {plural(number, "message")} stayed: <Text value={reason} />
          </p>
        ))}
      </div>
    </Dialog>
  );
}
