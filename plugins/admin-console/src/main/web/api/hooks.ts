// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { tabVisible, useStore } from "../store";
import { type ApiError, changes, get, type Query } from "./client";

export const REFRESH_MILLIS = 5000;

export interface Loaded<T> {
  data?: T;
  error?: ApiError;
}

/** Resolves after that time, or at once when aborted. */
export function pause(millis: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, signal.aborted ? 0 : millis);
    signal.addEventListener("abort", end);
  });
}

/** Runs a task while the component is shown and the tab visible; aborts it and runs it anew when an input changes. */
export function useTask(task: (signal: AbortSignal) => Promise<void>, inputs: unknown[]) {
  const visible = useStore(tabVisible);
  useLayoutEffect(() => {
    const controller = new AbortController();
    if (visible) void task(controller.signal);
    return () => controller.abort();
  }, [visible, ...inputs]);
}

/**
 * Loads a resource, again after each change, and every `refreshMillis` unless that is 0.
 * The last answer stays while the next is under way, and while the broker does not answer.
 */
export function useResource<T>(resource: string | null, query: Query = {}, refreshMillis = REFRESH_MILLIS): Loaded<T> {
  const [loaded, setLoaded] = useState<Loaded<T> & { resource?: string }>({});
  useTask(
    async (signal) => {
      while (resource && !signal.aborted) {
        try {
          const data = await get<T>(resource, query, signal);
          if (!signal.aborted) setLoaded({ resource, data });
        } catch (failure) {
          const error = failure as ApiError;
          if (signal.aborted) return;
          setLoaded((last) => ({
            resource,
            error,
            data: error.status === 0 && last.resource === resource ? last.data : undefined,
          }));
        }
        if (!refreshMillis) return;
        await pause(refreshMillis, signal);
      }
    },
    [resource, JSON.stringify(query), useStore(changes)],
  );
  return loaded.resource === resource ? loaded : {};
}

/** The value, once it has not changed for a moment: for searches while typing. */
export function useSettled<T>(value: T): T {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), 200);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}
