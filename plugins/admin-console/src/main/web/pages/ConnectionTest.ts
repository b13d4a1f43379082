// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/client";
import type { Schemas } from "../api/types";

/** Runs a connection test, and returns its outcome. Throws if it fails, or if a topic is missing. */
export async function testConnection(address: string, definition?: object): Promise<string> {
  const {
    ok,
    message,
    external = true,
    warnings = [],
  } = await request<Schemas["ConnectorTest"]>("POST", address, definition);
  if (!ok) throw new Error(message);
  if (warnings.length > 0)
    throw new Error(`${external ? "It reaches the other system, but" : "It"} would wait: ${warnings.join("; ")}.`);
  return external
    ? "The settings are valid, and it reaches the other system."
    : "The settings are valid, and there is no other system to reach.";
}
