// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs, confined } from "../api/session";
import type { Cluster, TopicRow } from "../api/types";
import { go, href } from "../route";
import { bytes, count } from "../text/format";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Checkbox, Input, type Pair, Pairs, Select, useForm } from "../ui/fields";
import { Badge, Empty, Page, Snippet } from "../ui/layout";
import { RATE_COLUMNS } from "../ui/rates";
import { RemoteList } from "../ui/tables";
import { Ago, Text } from "../ui/Text";
import { PublishButton } from "./Publish";

export function Topics() {
  const [internal, setInternal] = useState(false);
  const actions = actsAs("operator") && (
    <>
      <PublishButton />
      <button class="primary" onClick={() => openDialog(<CreateTopic />)}>
        Create topic
      </button>
    </>
  );
  return (
    <Page
      title="Topics"
      about="Each message is stored once; the clients of all protocols read the same topics."
      actions={actions}
    >
      <RemoteList<TopicRow>
        name="topics"
        label="Topics"
        rowKey={(it) => it.name}
        empty={<NoTopics />}
        shows={(it) => internal || !it.internal}
        filters={<Checkbox label="Show internal topics" checked={internal} onChange={setInternal} />}
        columns={[
          [
            "Name",
            (it) => (
              <>
                <a href={href("topics", it.name)}>
                  <Text value={it.name} />
                </a>{" "}
                {it.internal && <Badge>internal</Badge>}
              </>
            ),
            "name",
          ],
          ["Newest message", (it) => <Ago millis={it.lastTimestamp} />],
          ["Durability", (it) => it.durability, "minor"],
          ["Partitions", (it) => count(it.partitions), "number minor"],
          ...RATE_COLUMNS,
          ["Messages", (it) => (it.unavailablePartitions ? "unknown" : count(it.messages)), "number", "messages"],
          ["Size", (it) => bytes(it.bytes), "number minor", "bytes"],
        ]}
      />
    </Page>
  );
}

/** Where clients reach a listener. */
export function useEndpoint(): (listener: string, usualPort: number) => { host: string; port: number } {
  const endpoints = useResource<Cluster>(confined() ? null : "/cluster", {}, 0).data?.node.endpoints;
  return (listener, usualPort) => {
    const { host, port } = endpoints?.find((it) => it.listener === listener) ?? { host: "", port: usualPort };
    return { host: ["", "0.0.0.0", "::"].includes(host) ? location.hostname : host, port };
  };
}

export function NoTopics() {
  const { host, port } = useEndpoint()("mqtt", 1883);
  return (
    <Empty title="No topics yet">
      <p>
        The first message creates its topic. Publish one {actsAs("operator") && "with the button above, or "}with any
        client:
      </p>
      <Snippet text={`mosquitto_pub -h ${host} -p ${port} -t factory/line1/temp -m 21.5`} />
    </Empty>
  );
}

function CreateTopic() {
  const [form, field] = useForm({ name: "", partitions: "", durability: "", "retention.ms": "", "cleanup.policy": "" });
  const [more, setMore] = useState<Pair[]>([]);
  const create = async () => {
    const { name, partitions, ...chosen } = form;
    if (/^\s*\+?\d+\s*$/.test(chosen["retention.ms"]))
      throw new Error(`Give "Keep messages for" a unit, as in ${chosen["retention.ms"].trim()}d: ms, s, m, h or d.`);
    const configs = Object.fromEntries([...Object.entries(chosen).filter(([, value]) => value), ...more]);
    await change("POST", "/topics", { name, partitions: partitions ? Number(partitions) : undefined, configs });
    go("topics", name);
    return `Created topic ${name}`;
  };
  return (
    <FormDialog title="Create topic" action="Create" onSubmit={create}>
      <Input
        label="Name"
        required
        hint="Letters, digits, dots, dashes and underscores. It is the first level of MQTT topics."
        {...field("name")}
      />
      <div class="field-row">
        <Input label="Partitions" digits placeholder="default" {...field("partitions")} />
        <Input label="Keep messages for" placeholder="default, or 7d, 12h" {...field("retention.ms")} />
      </div>
      <Select
        label="Acknowledge a message when it is"
        options={[
          ["", "default"],
          ["DISK", "forced to the disk (DISK)"],
          ["OS", "with the operating system (OS)"],
          ["MEMORY", "in memory (MEMORY)"],
        ]}
        {...field("durability")}
      />
      <Select
        label="Cleanup"
        options={[
          ["", "default"],
          ["delete", "delete old messages"],
          ["compact", "keep the last message of each key"],
          ["delete,compact", "both"],
        ]}
        {...field("cleanup.policy")}
      />
      <Pairs noun="setting" pairs={more} onChange={setMore} />
    </FormDialog>
  );
}
