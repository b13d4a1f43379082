// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { path } from "../api/client";
import { actsAs } from "../api/session";
import type { Schemas } from "../api/types";
import { bytes, count, plural } from "../text/format";
import { Empty, Page } from "../ui/layout";
import { confirmDeletion } from "../ui/LossNote";
import { NameLink } from "../ui/Name";
import { RemoteList } from "../ui/tables";
import { Text, Time } from "../ui/Text";
import { ValuePreview } from "./MessageTable";

type Summary = Schemas["DelayedTopic"];

type Row = Schemas["DelayedMessage"];

export function Delayed() {
  return (
    <Page
      title="Delayed messages"
      about="Messages that enter their topic when they are due. Undecided ones wait for a RocketMQ transaction."
    >
      <RemoteList<Summary>
        name="delayed"
        label="Topics"
        rowKey={(it) => it.topic}
        empty={<Empty title="No message is delayed" />}
        columns={[
          ["Topic", (it) => <NameLink section="delayed" name={it.topic} />, "name"],
          ["Next due", (it) => (it.nextDue === null ? "–" : <Time millis={it.nextDue} />), "minor"],
          ["Delayed", (it) => count(it.delayed), "number"],
          ["Undecided", (it) => count(it.undecided), "number"],
        ]}
      />
    </Page>
  );
}

export function DelayedOfTopic({ name }: { name: string }) {
  const cancel = (action: string, what: string, resource: string) =>
    confirmDeletion<{ cancelled: number }>({
      action,
      consequence: (
        <>
          {what} will never reach the topic{" "}
          <b>
            <Text value={name} />
          </b>
          . This cannot be undone.
        </>
      ),
      resource,
      done: ({ cancelled }) => `Discarded ${plural(cancelled, "delayed message")}`,
    });
  const cancelAll = () => cancel("Discard all", "The messages that are delayed now", path`/delayed/${name}`);
  const cancelOne = ({ id }: Row) => cancel("Discard message", "This message", path`/delayed/${name}/${id}`);
  return (
    <Page
      title={name}
      parent={["Delayed messages", "delayed"]}
      actions={
        actsAs("operator") && (
          <button class="danger" onClick={cancelAll}>
            Discard all
          </button>
        )
      }
    >
      <RemoteList<Row>
        name="messages"
        resource={path`/delayed/${name}`}
        query={{ valueBytes: 400 }}
        label="Delayed messages"
        search={false}
        rowKey={(it) => String(it.id)}
        empty={<Empty title="No message is delayed" />}
        columns={[
          ["Due", (it) => <Time millis={it.due} />],
          ["Partition", (it) => it.partition, "number minor"],
          ["Key", (it) => <ValuePreview of={{ value: it.key, valueBase64: it.keyBase64 }} most={60} />, "mono minor"],
          ["Value", (it) => <ValuePreview of={it} most={120} />, "wide mono"],
          ["Size", (it) => (it.valueBytes === undefined ? "–" : bytes(it.valueBytes)), "number minor"],
          actsAs("operator") && [
            "Action",
            (it) => (
              <button aria-label={`Discard message ${it.id}`} onClick={() => cancelOne(it)}>
                Discard
              </button>
            ),
            "number",
          ],
        ]}
      />
    </Page>
  );
}
