// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useState } from "preact/hooks";
import { get } from "../api/client";
import { useResource } from "../api/hooks";
import { type Sample, total, useStatistics } from "../api/statistics";
import type { Cluster, Health, Message, MessagePage, TopicRow } from "../api/types";
import { href } from "../route";
import { bytes, count, percent, rate } from "../text/format";
import { Await, Badge, Card, Note, Page, Problem, Protocol, Tile } from "../ui/layout";
import { Table } from "../ui/tables";
import { Ago, Text } from "../ui/Text";
import { AttentionTable, useAttention, whyUnknown } from "./Attention";
import { ProtocolChart } from "./Charts";
import { ValuePreview } from "./MessageTable";
import { PublishButton } from "./Publish";
import { NoTopics } from "./Topics";

const SECONDS = 300;
const TOPICS_ASKED = 100;
const TOPICS_SHOWN = 6;
const ENTRIES_SHOWN = 12;

export function Overview() {
  const statistics = useStatistics(SECONDS);
  const { data: health, error } = useResource<Health>("/health");
  const cluster = useResource<Cluster>("/cluster", {}, 0).data;
  const attention = useAttention();
  const unknown = whyUnknown(attention);
  const entries = attention.data?.entries ?? [];
  // The list has the active node's alarms, and this node may be another one.
  const alarms = health?.alarms.filter((it) => !entries.some(({ kind, name }) => kind === "alarm" && name === it.name));
  const troubles = [...(health?.waitingFor ?? []), ...(alarms ?? []).map((it) => `${it.name}: ${it.message}`)];
  const state = error ? (
    <Badge tone="bad">no answer</Badge>
  ) : (
    health && <Condition health={health} entries={attention.data?.entries.length} unknown={!!unknown} />
  );
  return (
    <Page
      title="Overview"
      about={
        <>
          {state} {cluster && `Mortise ${cluster.version}, node ${cluster.node.id}`}
        </>
      }
      actions={<PublishButton />}
    >
      {!error && <Problem message={unknown} />}
      {troubles.length > 0 && (
        <Note tone="warning">
          {troubles.map((it) => (
            <p>
              <Text value={it} />
            </p>
          ))}
          <p>
            <a href={href("storage")}>Disks and alarms</a>
          </p>
        </Note>
      )}
      {entries.length > 0 && (
        <Card
          title="Needs attention"
          actions={entries.length > ENTRIES_SHOWN && <a href={href("attention")}>All {count(entries.length)}</a>}
        >
          <AttentionTable entries={entries.slice(0, ENTRIES_SHOWN)} />
        </Card>
      )}
      <Await loaded={statistics}>
        {(samples) => (
          <>
            {samples.length > 0 && <Totals now={samples.at(-1)!} />}
            <div class="columns">
              <ProtocolChart title="Messages in, per second" samples={samples} measure="messagesIn" />
              <ProtocolChart title="Messages out, per second" samples={samples} measure="messagesOut" />
            </div>
          </>
        )}
      </Await>
      <NewestMessages />
      {!!statistics.data?.length && <Protocols now={statistics.data.at(-1)!} cluster={cluster} />}
    </Page>
  );
}

/** The number of entries is undefined while the list is loading. */
function Condition({ health, entries, unknown }: { health: Health; entries?: number; unknown: boolean }) {
  if (!health.ready) return <Badge tone="warning">not ready</Badge>;
  if (health.alarms.length + health.waitingFor.length > 0) return <Badge tone="warning">degraded</Badge>;
  if (unknown) return <Badge tone="warning">state unknown</Badge>;
  if (entries === undefined) return null;
  return entries > 0 ? <Badge tone="warning">needs attention</Badge> : <Badge tone="good">healthy</Badge>;
}

function Totals({ now }: { now: Sample }) {
  return (
    <div class="tiles">
      <Tile
        label="Messages in"
        value={`${rate(total(now, "messagesIn"))}/s`}
        detail={`${bytes(total(now, "bytesIn"))}/s`}
      />
      <Tile
        label="Messages out"
        value={`${rate(total(now, "messagesOut"))}/s`}
        detail={`${bytes(total(now, "bytesOut"))}/s`}
      />
      <Tile
        label="Connections"
        value={count(total(now, "connections"))}
        detail={`MQTT sessions: ${count(now.sessions)}`}
      />
      <Tile label="Topics" value={count(now.topics)} detail={`Retained: ${count(now.retained)}`} />
      <Tile label="Queued messages" value={count(now.queuedMessages)} />
      <Tile label="CPU, of one core" value={percent(now.cpu)} detail={`Heap: ${bytes(now.heapBytes)}`} />
    </div>
  );
}

function Protocols({ now, cluster }: { now: Sample; cluster?: Cluster }) {
  const address = (id: string) => {
    const endpoint = cluster?.node.endpoints.find((it) => it.listener === id);
    return endpoint && `${endpoint.host}:${endpoint.port}`;
  };
  return (
    <Card title="Protocols">
      <Table
        label="Protocols"
        rows={Object.entries(now.protocols)}
        columns={[
          ["Protocol", ([id]) => <Protocol id={id} />],
          ["Address", ([id]) => address(id), "mono minor"],
          ["Connections", ([, it]) => count(it.connections), "number"],
          ["In/s", ([, it]) => rate(it.messagesIn), "number"],
          ["Out/s", ([, it]) => rate(it.messagesOut), "number"],
          ["Bytes in/s", ([, it]) => bytes(it.bytesIn), "number minor"],
          ["Bytes out/s", ([, it]) => bytes(it.bytesOut), "number minor"],
        ]}
      />
    </Card>
  );
}

/** The topics that were written to last, among the first by name. */
function NewestMessages() {
  const loaded = useResource<{ topics: TopicRow[]; next: string | null }>("/topics", { limit: TOPICS_ASKED });
  const latest = (topics: TopicRow[]) =>
    topics
      .filter((it) => !it.internal)
      .sort((a, b) => (b.lastTimestamp ?? 0) - (a.lastTimestamp ?? 0))
      .slice(0, TOPICS_SHOWN)
      .sort((a, b) => a.name.localeCompare(b.name));
  return (
    <Card
      title={loaded.data?.next ? `Newest messages of the first ${TOPICS_ASKED} topics` : "Newest messages"}
      actions={<a href={href("topics")}>All topics</a>}
    >
      <Await loaded={loaded}>
        {({ topics }) => (
          <Table
            label="Newest messages"
            rows={latest(topics)}
            rowKey={(it) => it.name}
            empty={<NoTopics />}
            columns={[
              [
                "Topic",
                (it) => (
                  <a href={href("topics", it.name)}>
                    <Text value={it.name} />
                  </a>
                ),
              ],
              ["Newest message", (it) => <NewestValue topic={it} />, "wide mono"],
              ["When", (it) => <Ago millis={it.lastTimestamp} />, "minor"],
              ["Messages", (it) => count(it.messages), "number minor"],
            ]}
          />
        )}
      </Await>
    </Card>
  );
}

function NewestValue({ topic }: { topic: TopicRow }) {
  const [message, setMessage] = useState<Message>();
  useEffect(() => {
    if (!topic.messages) return setMessage(undefined);
    // Who may not read the topic sees it without a message.
    get<MessagePage>("/messages", { topic: topic.name, limit: 1, valueBytes: 400 }).then(
      (page) => setMessage(page.messages[0]),
      () => {},
    );
  }, [topic.messages, topic.lastTimestamp]);
  return message ? <ValuePreview of={message} most={70} /> : <span class="absent">–</span>;
}
