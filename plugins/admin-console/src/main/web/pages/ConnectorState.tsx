// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { Badge, State } from "../ui/layout";

/** Shows the state of a connector or task. One that runs but reports a problem is not shown as healthy. */
export function ConnectorState({ status: { state, lastError } }: { status: { state: string; lastError: string } }) {
  return state === "RUNNING" && lastError ? <Badge tone="warning">running, problem</Badge> : <State state={state} />;
}
