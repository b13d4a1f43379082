// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

// The types of the HTTP API that several pages use. Times are milliseconds since 1970.

import type { components, operations } from "../../../../target/api/openapi";

/** The schemas of openapi.yaml, which build.mjs generates. */
export type Schemas = components["schemas"];

/** The body of a successful response, by operation id. */
export type Answer<Id extends keyof operations> = operations[Id]["responses"] extends {
  200: { content: { "application/json": infer Body } };
}
  ? Body
  : never;

/** Rates come from the feature `operations`, which the console requires. */
export type Rated<Row> = Row & { rates: Rates };

export type Decoded = Answer<"decodeValues">["results"][number];

export type Role = "reader" | "operator" | "administrator";

export type Me = Schemas["Identity"];

/** Bytes that are not UTF-8 come as base64; null means that there are none. */
export interface Value {
  value?: string | null;
  valueBase64?: string;
  /** The real length, where the value may be cut. */
  valueBytes?: number;
}

type StoredMessage = Schemas["Message"];

export interface Message extends StoredMessage {
  death?: { reason: string; queue: string; count: number; time: number | null } | null;
}

export interface MessagePage {
  /** The oldest first. */
  messages: Message[];
  next: string;
  end: boolean;
  /** Older messages were not searched. */
  partial?: boolean;
}

/** Per second, over the last few seconds. */
export type Rates = Schemas["Rates"];

export type TopicRow = Rated<Schemas["Topic"]>;

export type Will = Schemas["Will"];

export type Health = Answer<"getHealth">;

export type Cluster = Answer<"getCluster">;

export type ConnectorRow = Schemas["Connector"];

export type ConnectorPool = Answer<"getConnectorPool">;

export type TaskStatus = Schemas["ConnectorState"];
