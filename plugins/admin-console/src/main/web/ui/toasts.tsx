// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { Store, useStore } from "../store";
import { Icon } from "./Icon";
import { Text } from "./Text";

const current = new Store<{ text: string; failed: boolean } | null>(null);

/** Says for a few seconds what was done. */
export function toast(text: string) {
  const shown = { text, failed: false };
  current.set(shown);
  setTimeout(() => current.value === shown && current.set(null), 5000);
}

/** Stays on show until it is dismissed. */
export function toastFailure(error: Error) {
  current.set({ text: error.message, failed: true });
}

/** Runs an action that needs no dialog. */
export async function attempt(action: () => Promise<unknown>, done?: string) {
  try {
    await action();
    if (done) toast(done);
  } catch (error) {
    toastFailure(error as Error);
  }
}

export function Toasts() {
  const shown = useStore(current);
  return (
    <div class="toasts" role="status">
      {shown && (
        <div class={shown.failed ? "toast failed" : "toast"}>
          <Text value={shown.text} most={1000} />
          <button class="quiet" aria-label="Dismiss" onClick={() => current.set(null)}>
            <Icon name="close" />
          </button>
        </div>
      )}
    </div>
  );
}
