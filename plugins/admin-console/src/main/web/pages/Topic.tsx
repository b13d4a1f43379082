// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type ApiError, change, path } from "../api/client";
import { type Loss, preview } from "../api/guard";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { TopicRow } from "../api/types";
import { go, href } from "../route";
import { bytes, count, plural } from "../text/format";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Input } from "../ui/fields";
import { Await, Badge, Card, Empty, Facts, Note, Page, Snippet, Tabs } from "../ui/layout";
import { LossNote, useGuardedSave } from "../ui/LossNote";
import { Named } from "../ui/Name";
import { LocalList } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";
import { toastFailure } from "../ui/toasts";
import { Messages } from "./Messages";
import { PublishButton } from "./Publish";
import { TopicConsumers } from "./TopicConsumers";
import { TopicFlow } from "./TopicFlow";
import { useEndpoint } from "./Topics";

interface Details extends TopicRow {
  /** Both are absent for who may not see settings. */
  configs?: Record<string, string>;
  configsInForce?: Record<string, string | null>;
  /** Durations and sizes with their units. */
  configsReadable?: Record<string, string>;
  hiddenByTransactions: number;
  names: {
    mqtt?: { publish: string; filter: string };
    kafka?: { topic: string };
    amqp?: { exchange: string; routingKey: string; bindingKey: string };
    rocketmq?: { topic: string };
    nats?: { subject: string; wildcard: string };
  };
  partitionDetails: {
    partition: number;
    serving: boolean;
    logStartOffset?: number;
    highWatermark?: number;
    sizeBytes?: number;
    localBytes?: number;
    remoteBytes?: number;
    packedBytes?: number;
  }[];
}

interface ConfigKey {
  name: string;
  defaultValue: string | null;
  doc: string;
}

const TABS = ["Messages", "Flow", "Consumers", "Protocols", "Partitions", "Settings"];

/** The count omits the partitions that are not open. */
function contents(topic: { messages: number; unavailablePartitions?: number }) {
  return topic.unavailablePartitions ? "uncounted messages" : plural(topic.messages, "message");
}

export function Topic({ name, tab }: { name: string; tab?: string }) {
  const loaded = useResource<Details>(path`/topics/${name}`);
  const topic = loaded.data;
  const current = Math.max(
    0,
    TABS.findIndex((it) => it.toLowerCase() === tab),
  );
  const changeable = !!topic && !topic.internal && actsAs("operator");
  return (
    <Page
      title={name}
      parent={["Topics", "topics"]}
      about={
        topic &&
        `${contents(topic)} · ${bytes(topic.bytes)} · ${plural(topic.partitions, "partition")} · durability ${topic.durability}`
      }
      actions={
        changeable && (
          <>
            <button class="danger" onClick={() => confirmDeletion(name).catch(toastFailure)}>
              Delete
            </button>
            <PublishButton topic={name} primary />
          </>
        )
      }
    >
      <Await loaded={loaded}>
        {(topic) => (
          <>
            {topic.hiddenByTransactions > 0 && (
              <Note tone="warning">
                <p>
                  An open transaction hides {plural(topic.hiddenByTransactions, "message")} from this page and from
                  other readers of committed records.{" "}
                  <a href={`${href("transactions")}?search=${encodeURIComponent(name)}`}>Show the transactions</a>
                </p>
              </Note>
            )}
            <Tabs tabs={TABS.map((it) => [it, href("topics", name, it.toLowerCase())])} current={current} />
            {current === 0 && <Messages topic={topic} />}
            {current === 1 && <TopicFlow topic={topic} />}
            {current === 2 && <TopicConsumers topic={name} />}
            {current === 3 && <Protocols names={topic.names} />}
            {current === 4 && <Partitions topic={topic} changeable={changeable} />}
            {current === 5 && <Settings topic={topic} changeable={changeable} />}
          </>
        )}
      </Await>
    </Page>
  );
}

function deleted(name: string, { loss }: { loss: Loss }): string {
  go("topics");
  return `Deleted topic ${name} with ${plural(loss.count, "message")}`;
}

async function confirmDeletion(name: string) {
  const previewed = await preview("POST", path`/topics/${name}/delete`, {});
  const run = () =>
    previewed.confirm().then(
      (answer) => deleted(name, answer),
      (error: ApiError) => {
        if (error.status !== 409) throw error;
        openDialog(<ForceDelete name={name} refusal={error.message} />);
      },
    );
  openDialog(
    <FormDialog title="Delete topic?" action="Delete topic" danger onSubmit={run}>
      <p>
        The topic <Named name={name} /> is deleted for every protocol. This cannot be undone.
      </p>
      <LossNote loss={previewed.loss} />
    </FormDialog>,
  );
}

function ForceDelete({ name, refusal }: { name: string; refusal: string }) {
  return (
    <FormDialog
      title="The topic is still in use"
      action="Delete anyway"
      danger
      onSubmit={async () => deleted(name, await change("POST", path`/topics/${name}/delete`, { force: true }))}
    >
      <Note tone="warning">
        <Text value={refusal} />
      </Note>
      <p>If you delete the topic now, these messages and all that arrive meanwhile are never delivered.</p>
    </FormDialog>
  );
}

/** One word of a shell, whatever it holds. */
const quoted = (text: string) => (/^[\w./][\w./-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

function Protocols({ names: { mqtt, kafka, amqp, rocketmq, nats } }: Pick<Details, "names">) {
  const endpoint = useEndpoint();
  const [m, k, a] = [endpoint("mqtt", 1883), endpoint("kafka", 9092), endpoint("amqp", 5672)];
  const code = (text: string) => (
    <code>
      <TextOr value={text} otherwise="any" />
    </code>
  );
  if (!mqtt && !kafka && !amqp && !rocketmq && !nats)
    return (
      <Card>
        <Empty title="No protocol reaches this topic" />
      </Card>
    );
  return (
    <>
      {mqtt && (
        <Card title="As MQTT">
          <div class="stack">
            <Facts
              rows={[
                ["Publish to", code(mqtt.publish)],
                ["Subscribe to", code(mqtt.filter)],
                ["Key of a message", "the levels behind the first"],
              ]}
            />
            <Snippet text={`mosquitto_sub -h ${m.host} -p ${m.port} -v -t ${quoted(mqtt.filter)}`} />
          </div>
        </Card>
      )}
      {kafka && (
        <Card title="As Kafka">
          <div class="stack">
            <Facts
              rows={[
                ["Topic", code(kafka.topic)],
                ["Key of a message", "the record's key"],
              ]}
            />
            <Snippet text={`kcat -b ${k.host}:${k.port} -C -K ' ' -t ${quoted(kafka.topic)}`} />
          </div>
        </Card>
      )}
      {amqp && (
        <Card title="As AMQP">
          <div class="stack">
            <Facts
              rows={[
                [
                  "Exchange",
                  <code>
                    <TextOr value={amqp.exchange} otherwise="the default exchange" />
                  </code>,
                ],
                ["Routing key", code(amqp.routingKey)],
                ["Binding key", code(amqp.bindingKey)],
              ]}
            />
            {amqp.exchange && amqp.bindingKey && (
              <Snippet
                text={`amqp-consume -u amqp://${a.host}:${a.port} -e ${quoted(amqp.exchange)} -r ${quoted(amqp.bindingKey)} cat`}
              />
            )}
          </div>
        </Card>
      )}
      {rocketmq && (
        <Card title="As RocketMQ">
          <div class="stack">
            <Facts
              rows={[
                ["Topic", code(rocketmq.topic)],
                ["Key of a message", "its message group, or its first key"],
              ]}
            />
          </div>
        </Card>
      )}
      {nats && (
        <Card title="As NATS">
          <div class="stack">
            <Facts
              rows={[
                ["Subject without a key", code(nats.subject)],
                ["Subjects with a key", code(nats.wildcard)],
                ["Key of a message", "the tokens behind the first, joined by /"],
              ]}
            />
          </div>
        </Card>
      )}
    </>
  );
}

interface PartProps {
  topic: Details;
  changeable: boolean;
}

function Partitions({ topic, changeable }: PartProps) {
  const known = (value: number | undefined, format = count) => (value === undefined ? "–" : format(value));
  return (
    <Card
      title="Partitions"
      actions={
        changeable && <button onClick={() => openDialog(<AddPartitions topic={topic} />)}>Add partitions</button>
      }
    >
      <LocalList
        label="Partitions"
        rows={topic.partitionDetails}
        columns={[
          ["Partition", (it) => it.partition],
          ["State", (it) => <Badge tone={it.serving ? "good" : "bad"}>{it.serving ? "serving" : "not served"}</Badge>],
          ["First offset", (it) => known(it.logStartOffset), "number"],
          ["Next offset", (it) => known(it.highWatermark), "number"],
          ["Size", (it) => known(it.sizeBytes, bytes), "number"],
          ["Local", (it) => known(it.localBytes, bytes), "number"],
          ["Remote", (it) => known(it.remoteBytes || undefined, bytes), "number"],
          ["In packs", (it) => known(it.packedBytes || undefined, bytes), "number minor"],
        ]}
      />
    </Card>
  );
}

function AddPartitions({ topic }: { topic: Details }) {
  const [total, setTotal] = useState(String(topic.partitions + 1));
  const add = async () => {
    await change("PATCH", path`/topics/${topic.name}`, { partitions: Number(total) });
    return `${topic.name} has ${total} partitions`;
  };
  return (
    <FormDialog title="Add partitions" action="Add" onSubmit={add}>
      <Input
        label="Partitions in all"
        required
        digits
        value={total}
        onChange={setTotal}
        hint="Partitions cannot be removed. New messages of a key may go to another partition than its old ones."
      />
    </FormDialog>
  );
}

function Settings({ topic: { name, configs = {}, configsInForce, configsReadable = {} }, changeable }: PartProps) {
  const loaded = useResource<{ configs: ConfigKey[] }>("/configs", {}, 0);
  if (!configsInForce)
    return (
      <Card>
        <Empty title="You may not see the settings of this topic" />
      </Card>
    );
  const edit = (key: ConfigKey) =>
    openDialog(<ChangeSetting topic={name} setting={key} present={configs[key.name] ?? ""} />);
  return (
    <Card>
      <Await loaded={loaded}>
        {({ configs: keys }) => (
          <LocalList
            label="Settings"
            searchIn={(it) => it.name}
            rowKey={(it) => it.name}
            rows={keys.toSorted((a, b) => Number(b.name in configs) - Number(a.name in configs))}
            columns={[
              [
                "Setting",
                (it) => (
                  <>
                    <code>{it.name}</code>
                    <small class="minor">{it.doc}</small>
                  </>
                ),
              ],
              [
                "Value",
                (it) => (
                  <>
                    <code>
                      <TextOr value={configsReadable[it.name] ?? configsInForce[it.name]} otherwise="none" />
                    </code>{" "}
                    {it.name in configs && <Badge tone="good">set</Badge>}
                    {it.name in configsReadable && <small class="minor">{configsInForce[it.name]}</small>}
                  </>
                ),
                "name",
              ],
              changeable && [
                "Action",
                (it) => (
                  <div class="actions">
                    <button aria-label={`Change ${it.name}`} onClick={() => edit(it)}>
                      Change
                    </button>
                  </div>
                ),
                "number",
              ],
            ]}
          />
        )}
      </Await>
    </Card>
  );
}

function unitHint(setting: string): string {
  if (setting.endsWith(".ms")) return " Milliseconds, or as in 30s, 12h, 7d.";
  return setting.endsWith(".bytes") ? " Bytes, or as in 64KiB, 2GiB." : "";
}

function ChangeSetting({ topic, setting, present }: { topic: string; setting: ConfigKey; present: string }) {
  const [value, setValue] = useState(present);
  const guard = useGuardedSave(value, `Changed ${setting.name}`);
  const save = () => guard.save("PATCH", path`/topics/${topic}`, { configs: { [setting.name]: value || null } });
  return (
    <FormDialog title="Change setting" action="Save" onSubmit={save} confirmation={guard.confirmation}>
      <p>{setting.doc}</p>
      <Input
        label={setting.name}
        placeholder={setting.defaultValue ?? ""}
        hint={`Leave it empty for the default.${unitHint(setting.name)}`}
        value={value}
        onChange={setValue}
      />
      {guard.note}
    </FormDialog>
  );
}
