// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { change, type Query, request } from "./client";
import type { Schemas } from "./types";

export type Loss = Schemas["Loss"];

/** The answer to a preview, and the request that discards no more than it shows. */
export interface Previewed<T> {
  shown: T;
  loss: Loss;
  confirm: () => Promise<T & { loss: Loss }>;
}

/** Asks a guarded route what a request would discard. */
export async function preview<T>(method: string, resource: string, body: object, query?: Query): Promise<Previewed<T>> {
  const shown = await request<T & { loss?: Loss }>(method, resource, { ...body, preview: true }, query);
  const { loss } = shown;
  if (!loss?.bounds) throw new Error("The active node cannot confirm a preview. Finish the upgrade first.");
  return { shown, loss, confirm: () => change(method, resource, { ...body, bounds: loss.bounds }, query) };
}
