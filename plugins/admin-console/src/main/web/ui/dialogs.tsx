// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren, VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { route } from "../route";
import { Store, useStore } from "../store";
import { Icon } from "./Icon";
import { Problem } from "./layout";
import { toast, toastFailure } from "./toasts";

/** One dialog at a time, outside the page, so that a refresh of the page leaves what was typed alone. */
const current = new Store<VNode | null>(null);

export const openDialog = (dialog: VNode) => current.set(dialog);
export const closeDialog = () => current.set(null);
route.listen(closeDialog);

export function Dialogs() {
  return useStore(current);
}

interface DialogProps {
  title: string;
  wide?: boolean;
  children: ComponentChildren;
}

/** The browser keeps the focus inside, closes it on Escape, and gives the focus back. */
export function Dialog({ title, wide, children }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = element.current!;
    dialog.showModal();
    dialog.querySelector<HTMLElement>("input, select, textarea, .cancel")?.focus();
    return () => dialog.close();
  }, []);
  return (
    <dialog ref={element} class={wide ? "wide" : undefined} aria-labelledby="dialog-title" onCancel={closeDialog}>
      <div class="card-head">
        <h2 id="dialog-title">{title}</h2>
        <button class="quiet" aria-label="Close" onClick={closeDialog}>
          <Icon name="close" />
        </button>
      </div>
      {children}
    </dialog>
  );
}

/** Runs what a form submits, one at a time, and keeps the broker's refusal. */
export function useSubmit() {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState("");
  const submit = (action: () => Promise<unknown>) => async (event: Event) => {
    event.preventDefault();
    if (busy) return;
    setBusy(true);
    setError("");
    await action().catch((failure: Error) => setError(failure.message));
    setBusy(false);
  };
  return { busy, error, submit };
}

interface FormProps extends DialogProps {
  action: string;
  danger?: boolean;
  disabled?: boolean;
  /** Resolves with what to tell the user once the dialog has closed, or with nothing to keep it open. */
  onSubmit: () => Promise<string | void>;
  /**
   * The action that a preview offers. It has a button of its own, because the keys and clicks that submit the form
   * must only repeat the preview.
   */
  confirmation?: { action: string; danger?: boolean; disabled?: boolean; run: () => Promise<string | void> };
}

const tone = (danger?: boolean) => (danger ? "danger solid" : "primary");

export function FormDialog({ action, danger, disabled, onSubmit, confirmation, children, ...dialog }: FormProps) {
  const { busy, error, submit } = useSubmit();
  const run = (task: FormProps["onSubmit"]) => async () => {
    const shown = current.value;
    const done = await task().catch((error: Error) => {
      // The user may have closed the dialog meanwhile.
      if (current.value === shown) throw error;
      toastFailure(error);
    });
    if (!done) return;
    if (current.value === shown) closeDialog();
    toast(done);
  };
  return (
    <Dialog {...dialog}>
      <form class="stack" onSubmit={submit(run(onSubmit))}>
        {children}
        <Problem message={error} />
        <div class="actions end">
          <button type="button" class="cancel" onClick={closeDialog}>
            Cancel
          </button>
          <button class={confirmation ? undefined : tone(danger)} disabled={disabled} aria-disabled={busy}>
            {action}
          </button>
          {confirmation && (
            <button
              type="button"
              class={tone(confirmation.danger)}
              disabled={confirmation.disabled}
              aria-disabled={busy}
              // The second click of a double click on the preview's button may land here.
              onClick={(event) => event.detail < 2 && submit(run(confirmation.run))(event)}
            >
              {confirmation.action}
            </button>
          )}
        </div>
      </form>
    </Dialog>
  );
}

/** Asks before something that cannot be undone. The focus starts on Cancel. */
export function confirm(action: string, consequence: ComponentChildren, run: () => Promise<string | void>) {
  openDialog(
    <FormDialog title={`${action}?`} action={action} danger onSubmit={run}>
      <p>{consequence}</p>
    </FormDialog>,
  );
}
