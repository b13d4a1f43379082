// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { path } from "../api/client";
import { preview, type Previewed } from "../api/guard";
import { brokersQueueName, clientsQueueName } from "../api/topology";
import { plural } from "../text/format";
import { FormDialog } from "../ui/dialogs";
import { Checkbox, Input, useForm } from "../ui/fields";
import { Note } from "../ui/layout";
import { Named } from "../ui/Name";
import { Text } from "../ui/Text";

interface Result {
  moved?: number;
  replayed?: number;
  discarded?: number;
  duplicated?: number;
  skipped: number;
  skippedBecause: Record<string, number>;
}

const size = (result: Result) => result.moved ?? result.replayed ?? result.discarded ?? 0;
const taken = (result: Result) => plural(size(result), "message");

const VERBS = {
  move: ["Move", "Moved", "moved"],
  replay: ["Replay", "Replayed", "replayed"],
  discard: ["Discard", "Discarded", "removed without being delivered"],
};

/** Takes ready messages out of a queue. Nothing happens before the preview of exactly these choices was shown. */
export function TakeMessages({ queue, action }: { queue: string; action: keyof typeof VERBS }) {
  const [form, field] = useForm({ to: "", limit: "", before: "", force: "" });
  const [last, setLast] = useState<Previewed<Result> & { of: object }>();
  const result = last?.of === form ? last.shown : undefined;
  const moves = action === "move";
  const [verb, past, fate] = VERBS[action];
  const body = {
    to: moves ? brokersQueueName(form.to) : undefined,
    force: form.force ? true : undefined,
    limit: form.limit ? Number(form.limit) : undefined,
    before: form.before ? new Date(form.before).getTime() : undefined,
  };
  const show = async () =>
    setLast({ ...(await preview<Result>("POST", path`/queues/${queue}/${action}`, body)), of: form });
  const take = async (shown: Result) => {
    const done = await last!.confirm();
    const notes = Object.entries(done.skippedBecause).map(([why, n]) => `${plural(n, "message")} stayed: ${why}`);
    if (!notes.length && size(done) < size(shown)) notes.push(`${size(shown) - size(done)} had left the queue already`);
    if (done.duplicated) notes.push(`${done.duplicated} had expired or been purged here meanwhile`);
    return [`${past} ${taken(done)}`, ...notes].join("; ");
  };
  return (
    <FormDialog
      title={action === "replay" ? "Replay dead letters" : `${verb} messages`}
      action="Preview"
      onSubmit={show}
      confirmation={
        result && {
          action: `${verb} ${taken(result)}`,
          danger: action === "discard",
          disabled: !size(result),
          run: () => take(result),
        }
      }
    >
      <p>
        Ready messages leave <Named name={clientsQueueName(queue)} />, the oldest first.
        {action === "replay" && " Each dead letter goes back to the queue in which it died."}
      </p>
      {moves && <Input label="To queue" required {...field("to")} />}
      <div class="field-row">
        <Input label="At most" digits placeholder="all" {...field("limit")} />
        {action !== "replay" && <Input label="Published before" type="datetime-local" {...field("before")} />}
      </div>
      {moves && (
        <Checkbox
          label="Force: also if messages can be lost, or the queue has consumers"
          checked={!!form.force}
          onChange={(checked) => field("force").onChange(checked ? "yes" : "")}
        />
      )}
      {result && (
        <Note tone="warning">
          <p>
            {taken(result)} would be {fate}.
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
