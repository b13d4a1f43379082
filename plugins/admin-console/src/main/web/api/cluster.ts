// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "./hooks";

/** A log directory of a member. Sizes are -1 if unknown. */
export interface Disk {
  path: string;
  offline: string | null;
  full: boolean;
  totalBytes: number;
  freeBytes: number;
}

export interface Member {
  id: number;
  address: string;
  role: "active" | "passive" | "opening" | "copying" | "unreachable";
  membership: "joining" | "voter" | "leaving";
  version: string | null;
  commitIndex: number;
  inSync: boolean;
  resources?: { disks: Disk[] } | null;
}

/** The figures are null on a passive member, and while the node is not connected. */
export interface BrokerNode {
  id: number;
  version: string;
  ready: boolean | null;
  connections: number | null;
  relayedConnections: number | null;
  remote?: string | null;
  sessions: number | null;
  appendedBytes?: Record<WritePath, number> | null;
}

export type WritePath = "members" | "journal" | "store";

/** The figures are null on a passive member, and while the group has no leader. */
export interface JournalGroup {
  id: number;
  state: string | null;
  leader: number | null;
  bytes: number | null;
  writtenBytes: number | null;
  commitMillis?: number | null;
  reason: string | null;
  members: { id: number; inSync: boolean | null }[];
}

/** The lag is null while it is unknown, and `promotable` while the node is unreachable. */
export interface Standby {
  id: number;
  address: string;
  role: "standby" | "opening" | "copying" | "unreachable";
  version: string | null;
  lagSeconds: number | null;
  inSync: boolean;
  promotable: boolean | null;
}

export interface Replication {
  active: number;
  term: number;
  members: Member[];
  standbys?: Standby[];
  brokers?: BrokerNode[];
  groups?: JournalGroup[];
  warnings: string[];
}

export interface Cluster {
  /** The node that has answered. */
  node: { id: number };
  /** Absent on a single node. */
  replication?: Replication;
}

export const useCluster = () => useResource<Cluster>("/cluster");
