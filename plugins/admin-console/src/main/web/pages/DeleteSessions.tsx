// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { preview } from "../api/guard";
import { plural } from "../text/format";
import { FormDialog } from "../ui/dialogs";
import { Input, Select, useForm } from "../ui/fields";
import { usePreview } from "../ui/LossNote";
import { Text } from "../ui/Text";

interface Sessions {
  sessions: number;
  examples: string[];
}

/** Counts the matching sessions first, and offers the deletion only for the filter that was counted. */
export function DeleteSessions() {
  const [values, field] = useForm({ pattern: "", user: "", hours: "", connected: "keep" });
  const filter = {
    pattern: values.pattern || undefined,
    user: values.user || undefined,
    disconnectedSeconds: values.hours ? Number(values.hours) * 3600 : undefined,
    includeConnected: values.connected === "delete",
  };
  const [previewed, setPreviewed] = usePreview<Sessions>(filter);
  const shown = previewed?.shown;
  const show = () => preview<Sessions>("POST", "/sessions/delete", filter).then(setPreviewed);
  const run = async () => `Deleted ${plural((await previewed!.confirm()).sessions, "session")}`;
  return (
    <FormDialog
      title="Delete sessions"
      action="Count"
      onSubmit={show}
      confirmation={shown && { action: "Delete", danger: true, run }}
    >
      <p>The sessions that meet all conditions lose their subscriptions and the messages that wait for them.</p>
      <Input label="Client id" hint="* matches any text and ? one character, as in pump-*." {...field("pattern")} />
      <Input label="User" {...field("user")} />
      <Input label="Offline for at least, in hours" digits {...field("hours")} />
      <Select
        label="Sessions with a connected client"
        options={[
          ["keep", "Keep them"],
          ["delete", "Delete them, and close the client"],
        ]}
        {...field("connected")}
      />
      {shown && (
        <p role="status">
          This deletes <b>{plural(shown.sessions, "session")}</b>
          {shown.examples.map((id, index) => (
            <>
              {index === 0 ? ": " : ", "}
              <Text value={id} most={100} />
            </>
          ))}
          {shown.sessions > shown.examples.length && ", …"}
        </p>
      )}
    </FormDialog>
  );
}
