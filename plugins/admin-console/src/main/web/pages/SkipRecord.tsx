// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { get, path } from "../api/client";
import { preview } from "../api/guard";
import type { MessagePage } from "../api/types";
import { count } from "../text/format";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Facts, Note } from "../ui/layout";
import { Ago, Text } from "../ui/Text";
import { ValuePreview } from "./MessageTable";

const VALUE_BYTES = 2000;

interface Group {
  name: string;
  protocol: string;
  members: unknown[];
}

/** Shows a group's next record in a partition. The confirmation skips that record and no later one. */
export async function confirmSkip({ name, protocol, members }: Group, topic: string, partition: number) {
  const { shown, confirm } = await preview<{ positions: { to: number }[] }>(
    "POST",
    path`/groups/${name}/reset`,
    { to: "next", topic, partition },
    { protocol },
  );
  const offset = shown.positions[0].to - 1;
  const { messages } = await get<MessagePage>("/messages", {
    topic,
    partition,
    from: offset,
    limit: 1,
    valueBytes: VALUE_BYTES,
  });
  const record = messages.find((it) => it.offset === offset);
  const run = () => confirm().then(() => `Skipped offset ${count(offset)} of ${topic}-${partition}`);
  openDialog(
    <FormDialog title="Skip this record?" action="Skip record" danger onSubmit={run}>
      <p>The group continues after this record. It stays in the topic for other readers.</p>
      <Facts
        rows={[
          ["Partition", <Text value={`${topic}-${partition}`} />],
          ["Offset", count(offset)],
          record && ["Time", <Ago millis={record.timestamp} />],
          record && ["Key", <ValuePreview of={{ value: record.key, valueBase64: record.keyBase64 }} most={200} />],
          [
            "Value",
            record ? (
              <ValuePreview of={record} most={VALUE_BYTES} />
            ) : (
              "You may not read this record, or it has just been deleted."
            ),
          ],
        ]}
      />
      {members.length > 0 && (
        <Note tone="warning">The group has members. Stop its consumers before you skip the record.</Note>
      )}
    </FormDialog>,
  );
}
