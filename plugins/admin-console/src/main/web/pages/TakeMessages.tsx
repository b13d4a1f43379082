// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, path, request } from "../api/client";
import { brokersQueueName, clientsQueueName } from "../api/topology";
import { plural } from "../text/format";
import { FormDialog } from "../ui/dialogs";
import { Checkbox, Input, useForm } from "../ui/fields";
import { Note } from "../ui/layout";
import { Named } from "../ui/Name";
import { Text } from "../ui/Text";

interface Result {
  moved?: number;
  discarded?: number;
  skipped: number;
  skippedBecause: Record<string, number>;
}

const taken = (result: Result) => plural(result.moved ?? result.discarded ?? 0, "message");

/** Moves or discards ready messages. Nothing happens before the preview of exactly these choices was shown. */
export function TakeMessages({ queue, moves }: { queue: string; moves?: boolean }) {
  const [form, field] = useForm({ to: "", limit: "", before: "", force: "" });
  const [preview, setPreview] = useState<{ of: object; result: Result }>();
  const result = preview?.of === form ? preview.result : undefined;
  const submit = async () => {
    const resource = moves ? path`/queues/${queue}/move` : path`/queues/${queue}/discard`;
    const body = {
      to: moves ? brokersQueueName(form.to) : undefined,
      force: form.force ? true : undefined,
      limit: form.limit ? Number(form.limit) : undefined,
      before: form.before ? new Date(form.before).getTime() : undefined,
    };
    if (!result) return setPreview({ of: form, result: await request("POST", resource, { ...body, preview: true }) });
    // No more is taken than was shown.
    const done = await change<Result>("POST", resource, { ...body, limit: result.moved ?? result.discarded });
    const stayed = Object.entries(done.skippedBecause).map(([why, n]) => `; ${plural(n, "message")} stayed: ${why}`);
    return `${moves ? "Moved" : "Discarded"} ${taken(done)}${stayed.join("")}`;
  };
  const verb = moves ? "Move" : "Discard";
  return (
    <FormDialog
      title={`${verb} messages`}
      action={result ? `${verb} ${taken(result)}` : "Preview"}
      danger={!!result && !moves}
      disabled={!!result && !(result.moved ?? result.discarded)}
      onSubmit={submit}
    >
      <p>
        Ready messages leave <Named name={clientsQueueName(queue)} />, the oldest first.
      </p>
      {moves && <Input label="To queue" required {...field("to")} />}
      <div class="field-row">
        <Input label="At most" digits placeholder="all" {...field("limit")} />
        <Input label="Published before" type="datetime-local" {...field("before")} />
      </div>
      {moves && (
        <Checkbox
          label="Force: also if messages can be lost or delivered twice"
          checked={!!form.force}
          onChange={(checked) => field("force").onChange(checked ? "yes" : "")}
        />
      )}
      {result && (
        <Note tone="warning">
          <p>
            {taken(result)} would be {moves ? "moved" : "removed without being delivered"}.
          </p>
          {Object.entries(result.skippedBecause).map(([reason, number]) => (
            <p>
              {plural(number, "message")} would stay: <Text value={reason} />
            </p>
          ))}
        </Note>
      )}
    </FormDialog>
  );
}
