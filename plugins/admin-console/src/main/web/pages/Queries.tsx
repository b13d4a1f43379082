// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { ConnectorRow, TaskStatus } from "../api/types";
import { href } from "../route";
import { count } from "../text/format";
import { useSubmit } from "../ui/dialogs";
import { Await, Card, Empty, Facts, Page, Problem } from "../ui/layout";
import { NameLink } from "../ui/Name";
import { LocalList } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";
import { ConnectorState } from "./ConnectorState";
import { installIfOffered } from "./Plugins";

const PLUGIN = "connector-sql";

export const isQuery = (connector: ConnectorRow) => connector.plugin === PLUGIN;

/** The lag is unknown without figures, as for a paused connector, or if one of them is stale. */
export const lagOf = ({ lag }: TaskStatus) =>
  lag.length === 0 || lag.some((it) => typeof it.staleSeconds === "number")
    ? "unknown"
    : count(lag.reduce((sum, it) => sum + it.lag, 0));

/** The inputs of a processor, which the API counts as written or rejected. */
export const readBy = (status: TaskStatus) => count(status.written + status.rejected);

const output = ({ settings }: ConnectorRow) => <NameLink section="topics" name={settings["output.topic"] ?? ""} />;

export function Queries() {
  const { busy, error, submit } = useSubmit();
  const create = submit(async () => {
    await installIfOffered(PLUGIN);
    location.hash = `${href("new-connector")}?plugin=${PLUGIN}&type=query`;
  });
  return (
    <Page
      title="SQL queries"
      about="They filter, reshape or aggregate topics, and write the results to another topic."
      actions={
        actsAs("operator") && (
          <button class="primary" aria-disabled={busy} onClick={create}>
            Create query
          </button>
        )
      }
    >
      <Problem message={error} />
      <Card>
        <Await loaded={useResource<{ connectors: ConnectorRow[] }>("/connectors")}>
          {({ connectors }) => (
            <LocalList
              label="Queries"
              rows={connectors.filter(isQuery)}
              rowKey={(it) => it.name}
              searchIn={(it) => `${it.name} ${it.settings.sql}`}
              empty={
                <Empty title="No queries">
                  <p>Creating the first one installs the plugin {PLUGIN}, which came with the broker.</p>
                </Empty>
              }
              columns={[
                [
                  "Query",
                  (it) => (
                    <>
                      <NameLink section="connectors" name={it.name} />
                      <small>
                        <Text value={it.settings.sql ?? ""} most={160} multiline />
                      </small>
                    </>
                  ),
                  "name",
                ],
                ["State", (it) => <ConnectorState status={it.status} />],
                ["Output topic", output, "minor"],
                ["Read", (it) => readBy(it.status), "number minor"],
                ["Emitted", (it) => count(it.status.counters?.emitted_records ?? 0), "number"],
                ["Lag", (it) => lagOf(it.status), "number"],
              ]}
            />
          )}
        </Await>
      </Card>
    </Page>
  );
}

export function QueryCard({ query }: { query: ConnectorRow }) {
  return (
    <Card title="Query">
      <div class="stack">
        <pre class="payload" tabIndex={0} role="group" aria-label="Text of the query">
          <Text value={query.settings.sql ?? ""} multiline />
        </pre>
        <Facts
          rows={[
            ["Input topics", <TextOr value={query.topics.join(", ")} otherwise="–" />],
            ["Output topic", output(query)],
          ]}
        />
      </div>
    </Card>
  );
}
