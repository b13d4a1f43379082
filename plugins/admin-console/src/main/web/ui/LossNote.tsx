// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Query } from "../api/client";
import { type Loss, preview, type Previewed } from "../api/guard";
import { count, plural } from "../text/format";
import { FormDialog, openDialog } from "./dialogs";
import { Note } from "./layout";
import { Text } from "./Text";
import { toastFailure } from "./toasts";

/** Shows what a preview has found. */
export function LossNote({ loss, unit = "message" }: { loss: Loss; unit?: string }) {
  return (
    <Note tone="warning">
      {loss.atRisk > 0 ? (
        <p>
          This can lose messages: it applies to {plural(loss.atRisk, "stored message")}, and discards{" "}
          {loss.count ? `up to ${count(loss.count)}` : "none"} at once.
        </p>
      ) : (
        loss.count > 0 && <p>{plural(loss.count, unit)} will be lost.</p>
      )}
      {loss.findings.map((it) => (
        <p>
          <Text value={it} />
        </p>
      ))}
    </Note>
  );
}

interface Deletion<T> {
  action: string;
  consequence: ComponentChildren;
  /** The path of the `DELETE`. */
  resource: string;
  query?: Query;
  /** What the loss counts, if not messages. */
  unit?: string;
  /** Returns the outcome for the user. */
  done: (answer: T) => string;
}

/** Asks before a deletion, which then discards no more than the dialog shows. */
export function confirmDeletion<T>({ action, consequence, resource, query, unit, done }: Deletion<T>) {
  return preview<T>("POST", `${resource}/delete`, {}, query).then(
    ({ loss, confirm }) => confirmLoss(action, consequence, loss, () => confirm().then(done), unit),
    toastFailure,
  );
}

/** Asks before something that cannot be undone, and shows its previewed loss. */
export function confirmLoss(
  action: string,
  consequence: ComponentChildren,
  loss: Loss,
  run: () => Promise<string>,
  unit?: string,
) {
  openDialog(
    <FormDialog title={`${action}?`} action={action} danger onSubmit={run}>
      <p>{consequence}</p>
      {loss.findings.length > 0 && <LossNote loss={loss} unit={unit} />}
    </FormDialog>,
  );
}

/** Holds the last preview of a form, until one of the form's values changes. */
export function usePreview<T>(values: unknown) {
  const version = JSON.stringify(values);
  const [last, setLast] = useState<Previewed<T> & { version: string }>();
  const show = (previewed: Previewed<T>) => setLast({ ...previewed, version });
  return [last?.version === version ? last : undefined, show] as const;
}

/**
 * Guards a form that changes a retention, limit or position. It is saved at once unless stored messages are at risk.
 * Then the form shows the loss and a separate button, until one of its values changes.
 *
 * @param values the form's values
 */
export function useGuardedSave(values: unknown, outcome: string) {
  const [pending, show] = usePreview(values);
  const run = (previewed: Previewed<unknown>) => previewed.confirm().then(() => outcome);
  return {
    save: async (method: string, resource: string, body: object) => {
      const previewed = await preview(method, resource, body);
      if (!previewed.loss.atRisk && !previewed.loss.count) return run(previewed);
      show(previewed);
    },
    note: pending && <LossNote loss={pending.loss} />,
    confirmation: pending && { action: "Accept the loss", danger: true, run: () => run(pending) },
  };
}
