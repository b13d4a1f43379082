// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import type { ConnectorPool as Pool } from "../api/types";
import { count } from "../text/format";
import { Card, Empty, Note, Problem } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";

type PoolNode = Pool["nodes"][number];

const total = ({ tasks }: PoolNode) => Object.values(tasks).reduce((sum, it) => sum + it, 0);

const connectors = ({ tasks }: PoolNode) =>
  Object.entries(tasks)
    .map(([name, number]) => `${name} (${number})`)
    .join(", ");

/** The nodes with the role `connectors`, and the connectors that wait for one. Shows nothing if there is no pool. */
export function ConnectorPool() {
  const { data: pool, error } = useResource<Pool>("/connector-pool");
  // A broker without the feature "connectors" refuses the route.
  if (error?.reason === "UNSUPPORTED" || !(error || pool?.exists)) return null;
  return (
    <Card title="Connector pool">
      {pool && (
        <LocalList
          label="Connector pool"
          rows={pool.nodes}
          rowKey={(it) => String(it.id)}
          empty={<Empty title="No node of the pool is connected" />}
          columns={[
            ["Node", (it) => `node ${it.id}`],
            ["Tasks", (it) => count(total(it)), "number"],
            ["Connectors", (it) => <TextOr value={connectors(it)} otherwise="–" most={2000} />, "name"],
          ]}
        />
      )}
      <div class="stack">
        <Problem message={error?.message} />
        {pool?.waiting.map((it) => (
          <Note key={it} tone="warning">
            <Text value={it} most={2000} />
          </Note>
        ))}
        {pool && (
          <p>
            {pool.fallBack
              ? "The active node runs the tasks that no node of the pool can run."
              : "Tasks wait while no node of the pool can run them."}
          </p>
        )}
      </div>
    </Card>
  );
}
