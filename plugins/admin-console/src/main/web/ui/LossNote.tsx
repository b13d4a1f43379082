// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type Loss, preview, type Previewed } from "../api/guard";
import { count, plural } from "../text/format";
import { Note } from "./layout";
import { Text } from "./Text";

/** Shows what a preview has found. */
export function LossNote({ loss }: { loss: Loss }) {
  return (
    <Note tone="warning">
      {loss.atRisk > 0 ? (
        <p>
          This can lose messages: it applies to {plural(loss.atRisk, "stored message")}, and discards{" "}
          {loss.count ? `up to ${count(loss.count)}` : "none"} at once.
        </p>
      ) : (
        loss.count > 0 && <p>{plural(loss.count, "message")} will be lost.</p>
      )}
      {loss.findings.map((it) => (
        <p>
          <Text value={it} />
        </p>
      ))}
    </Note>
  );
}

/**
 * Guards a form that changes a retention or limit. It is saved at once unless stored messages are at risk. Then the
 * form shows the loss and a separate button, until one of its values changes.
 *
 * @param values the form's values
 */
export function useGuardedSave(values: unknown, outcome: string) {
  const version = JSON.stringify(values);
  const [last, setLast] = useState<Previewed<unknown> & { version: string }>();
  const pending = last?.version === version ? last : undefined;
  const run = (previewed: Previewed<unknown>) => previewed.confirm().then(() => outcome);
  return {
    save: async (method: string, resource: string, body: object) => {
      const previewed = await preview(method, resource, body);
      if (!previewed.loss.atRisk) return run(previewed);
      setLast({ ...previewed, version });
    },
    note: pending && <LossNote loss={pending.loss} />,
    confirmation: pending && { action: "Accept the loss", danger: true, run: () => run(pending) },
  };
}
