// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useCluster } from "../api/cluster";
import { useResource, useSettled } from "../api/hooks";
import type { Schemas } from "../api/types";
import { route, setQuery } from "../route";
import { useStore } from "../store";
import { isoTime } from "../text/format";
import { Search } from "../ui/fields";
import { Await, Badge, Card, Empty, Note, Page } from "../ui/layout";
import { Export, PAGE_ROWS, Table, useCursors } from "../ui/tables";
import { Text, TextOr, Time } from "../ui/Text";

type AuditEvent = Schemas["AuditEvent"];

const CSV_COLUMNS = ["time", "user", "address", "protocol", "method", "path", "query", "details", "status"];

/** Names as users wrote them, not percent-encoded. */
function resource({ path }: AuditEvent): string {
  if (!path.startsWith("/api/")) return path; // of another protocol, which encodes nothing
  const below = path.replace(/^\/api\/v1/, "");
  try {
    return decodeURIComponent(below);
  } catch {
    return below;
  }
}

function details({ query, details }: AuditEvent): string {
  const text = (part: unknown) => (typeof part === "string" ? part : JSON.stringify(part ?? {}));
  return [query, details]
    .map(text)
    .filter((it) => it && it !== "{}")
    .join(" ");
}

export function Audit() {
  const typed = useStore(route).query.get("user") ?? "";
  const user = useSettled(typed);
  const { cursor, pager } = useCursors(user);
  const loaded = useResource<{ events: AuditEvent[]; older: string | number | null }>("/audit", {
    user,
    limit: PAGE_ROWS,
    before: cursor,
  });
  const cluster = useCluster().data;
  const events = loaded.data?.events ?? [];
  const exports = events.length > 0 && (
    <Export
      name="audit"
      rows={async () => events}
      columns={CSV_COLUMNS}
      forCsv={(it) => ({ ...it, time: isoTime(it.time) })}
    />
  );
  return (
    <Page title="Audit log" about="Who changed what, newest first." actions={exports}>
      {cluster?.replication && (
        <Note>
          This is the audit log of node {cluster.node.id}, the active node. Changes that were made while another node
          was active are in the folder <code>audit</code> of that node's data directory.
        </Note>
      )}
      <Card>
        <div class="toolbar">
          <Search label="Only this user" value={typed} onChange={(text) => setQuery({ user: text })} />
        </div>
        <Await loaded={loaded}>
          {({ older }) => (
            <>
              <Table
                label="Events"
                rows={events}
                rowKey={(it) => String(it.id)}
                empty={<Empty title={user ? "Nothing was done by this user" : "Nothing has happened yet"} />}
                columns={[
                  ["Time", (it) => <Time millis={it.time} />],
                  [
                    "User",
                    (it) => (
                      <>
                        <TextOr value={it.user} otherwise="unknown" most={100} />
                        <small>
                          <Text value={[it.protocol, it.address].filter(Boolean).join(", ")} />
                        </small>
                      </>
                    ),
                  ],
                  [
                    "Request",
                    (it) => (
                      <>
                        <b>{it.method}</b> <Text value={resource(it)} most={300} />
                        <small>
                          <Text value={details(it)} most={600} />
                        </small>
                      </>
                    ),
                    "wide name mono own-line",
                  ],
                  [
                    "Result",
                    (it) => (
                      <Badge tone={it.status < 400 ? "good" : "bad"}>
                        {it.status < 400 ? "done" : `refused, ${it.status}`}
                      </Badge>
                    ),
                  ],
                ]}
              />
              {pager(older != null && String(older))}
            </>
          )}
        </Await>
      </Card>
    </Page>
  );
}
