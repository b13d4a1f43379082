// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { path } from "../api/client";
import { preview, type Previewed } from "../api/guard";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Rates } from "../api/types";
import { go, href, route } from "../route";
import { useStore } from "../store";
import { count, plural } from "../text/format";
import { visible } from "../text/visible";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Input, Select, useForm } from "../ui/fields";
import { Await, Card, Empty, Note, Page, Protocol, State, Tile } from "../ui/layout";
import { confirmDeletion, LossNote, usePreview } from "../ui/LossNote";
import { NameLink } from "../ui/Name";
import { GROWTH_COLUMN, History, NoProgress, RATE_COLUMNS } from "../ui/rates";
import { LocalList, RemoteList } from "../ui/tables";
import { Text } from "../ui/Text";
import { toastFailure } from "../ui/toasts";
import { confirmSkip } from "./SkipRecord";

interface Row {
  rates: Rates;
  name: string;
  protocol: string;
  state: string;
  members: number;
  lag: number;
  lagKnown?: boolean;
  stalled?: boolean;
}

interface Details extends Omit<Row, "members"> {
  members: { name: string; address: string; assignments: Assignment[] }[];
  positions: Position[];
  uncommitted?: Position[];
}

interface Position extends Assignment {
  offset: number;
  end: number;
  lag: number;
  lagKnown?: boolean;
  stalled?: boolean;
}

interface Assignment {
  topic: string;
  partition: number;
}

interface Move {
  topic: string;
  partition: number;
  from: number | null;
  to: number;
  lag: number;
}

function byPartition(a: Pick<Move, "topic" | "partition">, b: typeof a): number {
  return a.topic.localeCompare(b.topic) || a.partition - b.partition;
}

function lagOf({ lag, lagKnown = true }: Pick<Row, "lag" | "lagKnown">): string {
  if (lagKnown) return count(lag);
  return lag === 0 ? "unknown" : `at least ${count(lag)}`;
}

/** One line for each topic, with its partitions. */
function assigned(assignments: Assignment[]) {
  if (!assignments.length) return <span class="absent">–</span>;
  const partitions = (topic: string) => assignments.filter((it) => it.topic === topic).map((it) => it.partition);
  return [...new Set(assignments.map((it) => it.topic))].map((topic) => (
    <div>
      <NameLink section="topics" name={topic} />: {partitions(topic).join(", ")}
    </div>
  ));
}

export function Groups() {
  return (
    <Page
      title="Consumer groups"
      about="Kafka and RocketMQ consumers that share topics, and how far behind they are."
      actions={
        actsAs("operator") && (
          <button class="primary" onClick={() => openDialog(<Reset />)}>
            Create group
          </button>
        )
      }
    >
      <RemoteList<Row>
        name="groups"
        label="Groups"
        rowKey={(it) => `${it.protocol} ${it.name}`}
        notes={(page) =>
          (page.stoppedPlugins as string[] | undefined)?.map((id) => (
            <Note tone="bad">The groups of {id} are unknown while it does not run.</Note>
          ))
        }
        empty={
          <Empty title="No consumer groups">
            <p>A group appears when a Kafka consumer with a group.id, or a RocketMQ consumer, subscribes to a topic.</p>
          </Empty>
        }
        columns={[
          [
            "Group",
            (it) => (
              <a href={`${href("groups", it.name)}?protocol=${encodeURIComponent(it.protocol)}`}>
                <Text value={it.name} most={200} />
              </a>
            ),
            "name",
          ],
          ["Protocol", (it) => <Protocol id={it.protocol} />, "minor"],
          [
            "State",
            (it) => (
              <>
                <State state={it.state} /> <NoProgress stalled={it.stalled} />
              </>
            ),
          ],
          ["Members", (it) => count(it.members), "number minor"],
          ...RATE_COLUMNS,
          GROWTH_COLUMN,
          ["Lag", lagOf, "number", "lag"],
        ]}
      />
    </Page>
  );
}

export function Group({ name }: { name: string }) {
  const protocol = useStore(route).query.get("protocol");
  const loaded = useResource<Details>(path`/groups/${name}`, { protocol });
  const remove = () =>
    confirmDeletion({
      action: "Delete group",
      consequence: (
        <>
          The group{" "}
          <b>
            <Text value={name} most={200} />
          </b>{" "}
          loses its committed offsets. Messages are not deleted.
        </>
      ),
      resource: path`/groups/${name}`,
      query: { protocol: loaded.data!.protocol },
      unit: "position",
      done: () => {
        go("groups");
        return `Deleted group ${name}`;
      },
    });
  const actions = loaded.data && actsAs("operator") && (
    <>
      <button class="danger" onClick={remove}>
        Delete
      </button>
      {loaded.data.positions.length > 0 && (
        <button onClick={() => openDialog(<DeleteOffsets group={loaded.data!} />)}>Forget a topic</button>
      )}
      <button class="primary" onClick={() => openDialog(<Reset group={loaded.data!} />)}>
        Reset offsets
      </button>
    </>
  );
  return (
    <Page title={name} parent={["Consumer groups", "groups"]} actions={actions}>
      <Await loaded={loaded}>
        {(group) => (
          <>
            <div class="tiles">
              <Tile label="Protocol" value={<Protocol id={group.protocol} />} />
              <Tile
                label="State"
                value={
                  <>
                    <State state={group.state} /> <NoProgress stalled={group.stalled} />
                  </>
                }
              />
              <Tile label="Members" value={count(group.members.length)} />
              <Tile label="Lag" value={lagOf(group)} />
            </div>
            {group.positions.length > 0 && (
              <History resource={path`/groups/${name}`} query={{ protocol }} backlog="Lag" />
            )}
            <Card title="Offsets">
              <LocalList
                label="Offsets"
                rows={group.positions.concat(group.uncommitted ?? []).toSorted(byPartition)}
                empty={<Empty title="The group has committed nothing yet" />}
                columns={[
                  [
                    "Topic",
                    (it) => (
                      <a href={`${href("topics", it.topic)}?start=offset&at=${it.offset}&partition=${it.partition}`}>
                        <Text value={it.topic} />
                      </a>
                    ),
                  ],
                  [
                    "Partition",
                    (it) => (
                      <>
                        {it.partition}
                        {it.stalled && (
                          <div>
                            <NoProgress stalled />
                          </div>
                        )}
                        {it.stalled && actsAs("operator") && (
                          <div class="actions">
                            <button
                              aria-label={`Skip one record of ${visible(it.topic)}-${it.partition}`}
                              onClick={() => confirmSkip(group, it.topic, it.partition).catch(toastFailure)}
                            >
                              Skip one
                            </button>
                          </div>
                        )}
                      </>
                    ),
                    "number",
                  ],
                  ["Committed", (it) => (group.uncommitted?.includes(it) ? "none" : count(it.offset)), "number minor"],
                  ["End", (it) => (it.end < 0 ? "unknown" : count(it.end)), "number minor"],
                  ["Lag", (it) => (it.end < 0 ? "unknown" : lagOf(it)), "number"],
                ]}
              />
            </Card>
            <Card title="Members">
              <LocalList
                label="Members"
                rows={group.members}
                empty={<Empty title="No consumer is connected" />}
                columns={[
                  ["Client", (it) => <Text value={it.name} most={200} />],
                  ["Address", (it) => <Text value={it.address} />, "mono"],
                  ["Assigned partitions", (it) => assigned(it.assignments), "name"],
                ]}
              />
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}

function DeleteOffsets({ group }: { group: Details }) {
  const topics = [...new Set(group.positions.map((it) => it.topic))];
  const [{ topic }, field] = useForm({ topic: topics[0] });
  const [previewed, show] = usePreview(topic);
  const resource = path`/groups/${group.name}/delete-offsets`;
  const run = () => previewed!.confirm().then(() => `Deleted the offsets in ${topic}`);
  return (
    <FormDialog
      title="Delete the offsets of a topic"
      action="Preview"
      onSubmit={() => preview("POST", resource, { topic }, { protocol: group.protocol }).then(show)}
      confirmation={previewed && { action: "Delete offsets", danger: true, run }}
    >
      <p>The group loses its offsets in the topic. Messages are not deleted.</p>
      <Select label="Topic" options={topics} {...field("topic")} />
      {previewed && <LossNote loss={previewed.loss} unit="position" />}
    </FormDialog>
  );
}

const CHOOSE: [string, string] = ["", "choose"];

/** No topic can have this name. */
const ALL_TOPICS = "*";

/** Resets a group, or creates one. Nothing happens before the preview of exactly these choices was shown. */
function Reset({ group }: { group?: Details }) {
  const topics = [...new Set(group?.positions.map((it) => it.topic))];
  // A reset has no harmless default, so the user chooses its target and its topics.
  const [form, field] = useForm({
    name: group?.name ?? "",
    protocol: group?.protocol ?? "kafka",
    to: group ? "" : "earliest",
    time: "",
    offset: "",
    topic: topics.length === 1 ? topics[0] : "",
    partition: "",
  });
  const [last, setLast] = useState<Previewed<{ positions: Move[] }> & { of: object }>();
  const moves = last?.of === form ? last.shown.positions : undefined;
  const resource = group ? path`/groups/${form.name}/reset` : path`/groups/${form.name}/create`;
  const query = { protocol: form.protocol };
  const topic = form.topic === ALL_TOPICS ? "" : form.topic;
  // An offset has a meaning in one partition only.
  const needsPartition = !!group && form.to === "offset";
  const body = {
    to: form.to,
    timestamp: form.to === "time" ? new Date(form.time).getTime() : undefined,
    offset: form.to === "offset" ? Number(form.offset) : undefined,
    topic: topic || undefined,
    partition: topic && form.partition ? Number(form.partition) : undefined,
  };
  const show = async () =>
    setLast({ ...(await preview<{ positions: Move[] }>("POST", resource, body, query)), of: form });
  const run = async () => {
    const { positions } = await last!.confirm();
    const where =
      positions.length === 1 ? `at ${count(positions[0].to)}` : `in ${plural(positions.length, "partition")}`;
    const lag = count(positions.reduce((sum, it) => sum + it.lag, 0));
    return `${group ? "Reset the offsets of" : "Created group"} ${form.name} ${where}, with a lag of ${lag}`;
  };
  const title = group ? "Reset offsets" : "Create group";
  return (
    <FormDialog
      title={title}
      wide
      action="Preview"
      onSubmit={show}
      confirmation={moves && { action: title, danger: !!group, run }}
    >
      {!group && (
        <div class="field-row">
          <Input label="Name" required {...field("name")} />
          <Select label="Protocol" options={["kafka", "rocketmq"]} {...field("protocol")} />
        </div>
      )}
      {!!group?.members.length && (
        <Note tone="warning">
          The group has members. Stop its consumers before the reset; a preview works meanwhile.
        </Note>
      )}
      <div class="field-row">
        <Select
          label={group ? "Reset to" : "Start at"}
          required={!!group}
          options={[...(group ? [CHOOSE] : []), "earliest", "latest", "time", "offset"]}
          {...field("to")}
        />
        {form.to === "time" && <Input label="Time" required type="datetime-local" {...field("time")} />}
        {form.to === "offset" && <Input label="Offset" required digits {...field("offset")} />}
        {topics.length ? (
          <Select
            label="Topic"
            required
            options={[CHOOSE, ...topics, ...(needsPartition ? [] : [[ALL_TOPICS, "all"] as [string, string]])]}
            {...field("topic")}
          />
        ) : (
          <Input label="Topic" required {...field("topic")} />
        )}
        {topic && (
          <Input
            label="Partition"
            digits
            required={needsPartition}
            placeholder={needsPartition ? undefined : "all"}
            {...field("partition")}
          />
        )}
      </div>
      {moves && last!.loss.count > 0 && (
        <Note tone="warning">The group skips {plural(last!.loss.count, "message")} that it has not read.</Note>
      )}
      {moves && (
        <LocalList
          label="Preview"
          rows={moves.toSorted(byPartition)}
          empty={<Empty title="Nothing would change" />}
          columns={[
            ["Topic", (it) => <Text value={it.topic} />],
            ["Partition", (it) => it.partition, "number"],
            ["Now", (it) => (it.from === null ? "–" : count(it.from)), "number"],
            ["Afterwards", (it) => <b>{count(it.to)}</b>, "number"],
            ["Lag afterwards", (it) => count(it.lag), "number"],
          ]}
        />
      )}
    </FormDialog>
  );
}
