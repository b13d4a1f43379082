// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { change, path } from "../api/client";
import { preview } from "../api/guard";
import { useResource } from "../api/hooks";
import { LISTED_VALUE_BYTES } from "../api/messages";
import { actsAs } from "../api/session";
import { clientsQueueName } from "../api/topology";
import type { Answer, Message, Rated, Schemas } from "../api/types";
import { href } from "../route";
import { count, plural } from "../text/format";
import { confirm, openDialog } from "../ui/dialogs";
import { Await, Badge, Card, Empty, Facts, Page, Tile } from "../ui/layout";
import { GROWTH_COLUMN, History, NoProgress, RATE_COLUMNS } from "../ui/rates";
import { PAGE_ROWS, RemoteList } from "../ui/tables";
import { Ago, Text } from "../ui/Text";
import { toastFailure } from "../ui/toasts";
import { detailRows } from "./Clients";
import { ExportMessages, MessageTable } from "./MessageTable";
import { QueueConsumers } from "./QueueConsumers";
import { confirmQueueDeletion, CreateBinding, CreateQueue } from "./RoutingDialogs";
import { TakeMessages } from "./TakeMessages";

type Row = Rated<Schemas["Queue"]>;

type Details = Answer<"getQueue">;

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
    // A node of an earlier release would execute the preview of a purge.
    const { loss } = await preview("POST", path`/queues/${name}/discard`, {});
    confirm(
      "Purge queue",
      <>
        The messages that are ready in{" "}
        <b>
          <Text value={clientsQueueName(name)} />
        </b>
        , now {count(loss.count)}, are removed without being delivered. Later messages stay.
      </>,
      async () => {
        const done = await change<Answer<"purgeQueue">>("POST", path`/queues/${name}/purge`, { bounds: loss.bounds });
        return `Purged ${plural(done.purged, "message")}`;
      },
    );
  };
  const actions = loaded.data && actsAs("operator") && (
    <>
      {isLasting(loaded.data) && (
        <>
          <button onClick={() => openDialog(<CreateBinding destination={clientsQueueName(name)} />)}>Bind</button>
          <button class="danger" onClick={() => confirmQueueDeletion(loaded.data!).catch(toastFailure)}>
            Delete
          </button>
        </>
      )}
      {!loaded.data.streamTopic && (
        <>
          {!loaded.data.sharedSubscription && (
            <button onClick={() => openDialog(<TakeMessages queue={name} action="move" />)}>Move</button>
          )}
          <button onClick={() => openDialog(<TakeMessages queue={name} action="discard" />)}>Discard some</button>
          <button class="danger" onClick={() => purge().catch(toastFailure)}>
            Purge
          </button>
        </>
      )}
      {!loaded.data.streamTopic && !loaded.data.sharedSubscription && (
        <button
          class={messages.some((it) => it.death) ? "primary" : undefined}
          onClick={() => openDialog(<TakeMessages queue={name} action="replay" />)}
        >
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
