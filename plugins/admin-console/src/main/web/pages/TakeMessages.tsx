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
  duplicated?: number;
  bounds?: string[];
  skipped: number;
  skippedBecause: Record<string, number>;
}

const size = (result: Result) => result.moved ?? result.discarded ?? 0;
const taken = (result: Result) => plural(size(result), "message");

/** Moves or discards ready messages. Nothing happens before the preview of exactly these choices was shown. */
export function TakeMessages({ queue, moves }: { queue: string; moves?: boolean }) {
  const [form, field] = useForm({ to: "", limit: "", before: "", force: "" });
  const [preview, setPreview] = useState<{ of: object; result: Result }>();
  const result = preview?.of === form ? preview.result : undefined;
  const resource = moves ? path`/queues/${queue}/move` : path`/queues/${queue}/discard`;
  const body = {
    to: moves ? brokersQueueName(form.to) : undefined,
    force: form.force ? true : undefined,
    limit: form.limit ? Number(form.limit) : undefined,
    before: form.before ? new Date(form.before).getTime() : undefined,
  };
  const show = async () =>
    setPreview({ of: form, result: await request("POST", resource, { ...body, preview: true }) });
  const take = async (shown: Result) => {
    // The bounds keep a late or repeated request from taking other messages than those of the preview.
    const done = await change<Result>("POST", resource, { ...body, limit: size(shown), bounds: shown.bounds });
    const notes = Object.entries(done.skippedBecause).map(([why, n]) => `${plural(n, "message")} stayed: ${why}`);
    if (!notes.length && size(done) < size(shown)) notes.push(`${size(shown) - size(done)} had left the queue already`);
    if (done.duplicated) notes.push(`${done.duplicated} may also have reached a consumer`);
    return [`${moves ? "Moved" : "Discarded"} ${taken(done)}`, ...notes].join("; ");
  };
  const verb = moves ? "Move" : "Discard";
  return (
    <FormDialog
      title={`${verb} messages`}
      action="Preview"
      onSubmit={show}
      confirmation={
        result && {
          action: `${verb} ${taken(result)}`,
          danger: !moves,
          disabled: !size(result),
          run: () => take(result),
        }
      }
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
