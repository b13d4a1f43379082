// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useState } from "preact/hooks";

/** A value that belongs to the whole page. */
export class Store<T> {
  private readonly listeners = new Set<() => void>();

  constructor(public value: T) {}

  set(value: T) {
    this.value = value;
    [...this.listeners].forEach((listener) => listener());
  }

  /** Returns what ends the listening. */
  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }
}

/** The store's value; the component is drawn again when it changes. */
export function useStore<T>(store: Store<T>): T {
  const [, draw] = useState({});
  useLayoutEffect(() => store.listen(() => draw({})), [store]);
  return store.value;
}

/** A store that outlives the page and is shared between tabs, where the browser allows that. */
export function storedInBrowser<T>(key: string, otherwise: T): Store<T> {
  const read = (): T => {
    try {
      return JSON.parse(localStorage.getItem(key) ?? "null") ?? otherwise;
    } catch {
      return otherwise;
    }
  };
  const store = new Store(read());
  store.listen(() => {
    try {
      localStorage.setItem(key, JSON.stringify(store.value));
    } catch {
      // Storage is switched off: the value lasts as long as the page.
    }
  });
  addEventListener("storage", (event) => event.key === key && store.set(read()));
  return store;
}

/** False while the tab is hidden; nothing is requested then. */
export const tabVisible = new Store(!document.hidden);
document.addEventListener("visibilitychange", () => tabVisible.set(!document.hidden));
