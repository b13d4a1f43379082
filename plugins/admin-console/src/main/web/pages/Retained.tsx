// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { path } from "../api/client";
import { preview } from "../api/guard";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Schemas, Value } from "../api/types";
import { route } from "../route";
import { bytes, plural } from "../text/format";
import { Dialog, FormDialog, openDialog } from "../ui/dialogs";
import { Input } from "../ui/fields";
import { Await, Empty, Facts, Page } from "../ui/layout";
import { LossNote, usePreview } from "../ui/LossNote";
import { RemoteList, Table } from "../ui/tables";
import { Ago, Text, Time } from "../ui/Text";
import { Payload, ValuePreview } from "./MessageTable";

type Row = Schemas["Retained"];

interface Details extends Row, Omit<Value, "valueBytes"> {
  headers: (Value & { name: string })[];
}

const expiry = ({ expires }: Row) => (expires === null ? "never" : <Time millis={expires} />);

export function Retained() {
  const open = (row: Row) => openDialog(<RetainedMessage topic={row.topic} />);
  const remove = () => openDialog(<DeleteRetained initial={route.value.query.get("search") ?? ""} />);
  return (
    <Page
      title="Retained messages"
      about="The last retained message of each MQTT topic, which every new subscriber gets."
      actions={
        actsAs("operator") && (
          <button class="danger" onClick={remove}>
            Delete by filter
          </button>
        )
      }
    >
      <RemoteList<Row>
        name="retained"
        label="Retained messages"
        search={["filter", "Topic filter, such as plant/#"]}
        rowKey={(it) => it.topic}
        onOpen={open}
        empty={
          <Empty title="No retained messages">
            <p>A message is retained when it is published with the retain flag.</p>
          </Empty>
        }
        columns={[
          [
            "MQTT topic",
            (it) => (
              <button class="link" title="Open this message" onClick={() => open(it)}>
                <Text value={it.topic} most={200} />
              </button>
            ),
            "name",
          ],
          ["Published", (it) => <Ago millis={it.timestamp} />, "minor"],
          ["Expires", expiry, "minor"],
          ["QoS", (it) => it.qos, "number minor"],
          ["Size", (it) => bytes(it.valueBytes), "number"],
        ]}
      />
    </Page>
  );
}

function RetainedMessage({ topic }: { topic: string }) {
  const loaded = useResource<Details>(path`/retained/${topic}`, {}, 0);
  return (
    <Dialog title="Retained message" wide>
      <div class="stack">
        <Await loaded={loaded}>
          {(message) => (
            <>
              <Facts
                rows={[
                  [
                    "MQTT topic",
                    <code>
                      <Text value={topic} most={2000} />
                    </code>,
                  ],
                  ["Published", <Time millis={message.timestamp} exact />],
                  ["QoS", message.qos],
                  ["Expires", expiry(message)],
                ]}
              />
              <Table
                label="Headers"
                rows={message.headers}
                columns={[
                  ["Header", (it) => <Text value={it.name} most={500} />, "mono"],
                  ["Value", (it) => <ValuePreview of={it} most={2000} />, "mono"],
                ]}
              />
              <Payload of={message} file="retained" />
              {actsAs("operator") && (
                <div class="actions end">
                  <button class="danger" onClick={() => openDialog(<DeleteRetained initial={topic} />)}>
                    Delete
                  </button>
                </div>
              )}
            </>
          )}
        </Await>
      </div>
    </Dialog>
  );
}

function DeleteRetained({ initial }: { initial: string }) {
  const [filter, setFilter] = useState(initial);
  const [previewed, show] = usePreview(filter);
  const run = async () => `Deleted ${plural((await previewed!.confirm()).loss.count, "retained message")}`;
  return (
    <FormDialog
      title="Delete retained messages"
      action="Count"
      onSubmit={() => preview("POST", "/retained/delete", {}, { filter }).then(show)}
      confirmation={previewed?.loss.count ? { action: "Delete", danger: true, run } : undefined}
    >
      <p>New subscribers no longer get the messages that match. This cannot be undone.</p>
      <Input
        label="Topic filter"
        required
        hint="One MQTT topic, or a filter with + and #."
        value={filter}
        onChange={setFilter}
      />
      {previewed &&
        (previewed.loss.count ? <LossNote loss={previewed.loss} /> : <p role="status">No message matches.</p>)}
    </FormDialog>
  );
}
