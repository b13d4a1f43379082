// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Query } from "../api/client";
import { refinement } from "../api/decoding";
import { type Refinement, useMessages, useTail } from "../api/messages";
import type { Message, TopicRow } from "../api/types";
import { route, setQuery } from "../route";
import { useStore } from "../store";
import { plural } from "../text/format";
import { Input, Select, useForm } from "../ui/fields";
import { Await, Card, Empty, Note } from "../ui/layout";
import { PAGE_ROWS, useCursors } from "../ui/tables";
import { FormatButton, useFormat } from "./FormatDialog";
import { ExportMessages, MessageTable } from "./MessageTable";

const FIELDS = ["start", "at", "partition", "key", "contains", "where"] as const;
type Selection = Record<(typeof FIELDS)[number], string>;

/** The messages of a topic. What is selected is part of the address. */
export function Messages({ topic }: { topic: TopicRow }) {
  const { query } = useStore(route);
  const selection = Object.fromEntries(FIELDS.map((name) => [name, query.get(name) ?? ""])) as Selection;
  const { start, at, partition, key, contains, where } = selection;
  const refine = refinement(useFormat(topic.name), where);
  // The levels behind the first are the key, so a key with wildcards is the rest of an MQTT filter.
  const wildcards = /(^|\/)(\+(\/|$)|#$)/.test(key);
  const asked = {
    partition,
    contains,
    limit: PAGE_ROWS,
    ...(wildcards ? { topic: `${topic.name}/${key}` } : { topic: topic.name, key }),
  };
  const empty =
    partition || key || contains || where || at ? (
      <Empty title="No message matches" />
    ) : topic.messages > 0 || topic.unavailablePartitions ? (
      <Empty title="No message is visible" />
    ) : (
      <Empty title="No messages yet">
        <p>Publish one; the tab Protocols shows how each client reaches this topic.</p>
      </Empty>
    );
  const list = { name: topic.name, query: asked, refine, empty };
  return (
    <Card>
      <Selector selection={selection} topic={topic} />
      {start ? <Browser {...list} from={start === "oldest" ? "start" : at} /> : <LiveTail {...list} />}
    </Card>
  );
}

function Selector({ selection, topic: { name, partitions } }: { selection: Selection; topic: TopicRow }) {
  // The address has a time in UTC, the form in the browser's zone.
  const local = (iso: string) =>
    new Date(Date.parse(iso) - new Date(iso).getTimezoneOffset() * 60_000).toJSON()?.slice(0, 19) ?? "";
  const initial = {
    ...selection,
    at: selection.start === "offset" ? selection.at : "",
    time: selection.start === "time" ? local(selection.at) : "",
  };
  const [form, field, setForm] = useForm(initial);
  useLayoutEffect(() => setForm(initial), [JSON.stringify(selection)]);
  const show = (event: Event) => {
    event.preventDefault();
    const { time, ...rest } = form;
    setQuery({
      ...rest,
      at: form.start === "time" ? new Date(time).toISOString() : form.start === "offset" ? form.at : "",
    });
  };
  return (
    <form class="toolbar dense" onSubmit={show}>
      <Select label="Start at" options={[["", "newest"], "oldest", "offset", "time"]} {...field("start")} />
      {form.start === "offset" && <Input label="Offset" required digits {...field("at")} />}
      {form.start === "time" && <Input label="Time" required type="datetime-local" {...field("time")} />}
      {partitions > 1 && (
        <Select
          label="Partition"
          options={[["", "all"], ...Array.from({ length: partitions }, (_, index) => String(index))]}
          {...field("partition")}
        />
      )}
      <Input label="Key" placeholder="whole key, or +/temp" {...field("key")} />
      <Input label="Contains" placeholder="in key, value or headers" {...field("contains")} />
      <Input label="Fields" placeholder="city = Oslo and total > 9" {...field("where")} />
      <button>Show</button>
      <FormatButton topic={name} />
    </form>
  );
}

interface ListProps {
  name: string;
  query: Query;
  refine: Refinement;
  empty: ComponentChildren;
}

function Bar({
  name,
  messages,
  order,
  children,
}: {
  name: string;
  messages: Message[];
  order: string;
  children?: ComponentChildren;
}) {
  return (
    <div class="pager">
      {children}
      <span>
        {plural(messages.length, "message")}, {order}
      </span>
      {messages.length > 0 && <ExportMessages name={name} messages={messages} />}
    </div>
  );
}

function LiveTail({ name, query, refine, empty }: ListProps) {
  const [live, setLive] = useState(true);
  const loaded = useTail(query, live, refine);
  return (
    <Await loaded={loaded}>
      {({ messages, skipped, partial }) => (
        <>
          <Bar
            name={name}
            messages={messages}
            order={skipped ? "newest first; too many arrive to show each" : "newest first"}
          >
            <button class="live" aria-pressed={live} onClick={() => setLive(!live)}>
              Live
            </button>
          </Bar>
          {partial && (
            <Note>
              Only the newest part of the topic was searched. Start at the oldest message to search all of it.
            </Note>
          )}
          <MessageTable messages={messages.toReversed()} empty={empty} />
        </>
      )}
    </Await>
  );
}

function Browser({ name, query, refine, empty, from }: ListProps & { from: string }) {
  const { cursor, pager } = useCursors(JSON.stringify([query, from, refine.key]));
  return (
    <Await loaded={useMessages({ ...query, from: cursor ?? from }, refine)}>
      {({ messages, next, end }) => (
        <>
          <Bar name={name} messages={messages} order="oldest first" />
          <MessageTable messages={messages} empty={cursor ? <Empty title="No further messages" /> : empty} />
          {pager(!end && next)}
        </>
      )}
    </Await>
  );
}
