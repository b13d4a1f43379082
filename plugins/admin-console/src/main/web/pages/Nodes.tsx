// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type ApiError, authorizationOf, change, getAs, path } from "../api/client";
import {
  type BrokerNode,
  type Cluster,
  type JournalGroup,
  type Member,
  type Replication,
  type Standby,
  useCluster,
} from "../api/cluster";
import { type Loaded, pause, REFRESH_MILLIS, useTask } from "../api/hooks";
import { actsAs } from "../api/session";
import { bytes, count } from "../text/format";
import { confirm, useSubmit } from "../ui/dialogs";
import { Input, useForm } from "../ui/fields";
import { Await, Badge, Card, Empty, Note, Page, Problem } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text } from "../ui/Text";
import { ConnectorPool } from "./ConnectorPool";
import { groupTone, Layers } from "./Layers";
import { ObjectStore, SingleNode } from "./NodeDetails";

const TONES = {
  active: "good",
  passive: "good",
  standby: "good",
  opening: "warning",
  copying: "warning",
  unreachable: "bad",
} as const;

function confirmRemoval({ id, address, role }: Member) {
  confirm(
    "Remove node",
    <>
      <b>Node {id}</b> at <Text value={address} /> leaves the cluster and exits. It can return only with an empty data
      directory, and the cluster may tolerate fewer failures without it.
      {role === "active" && " It hands over first, so all clients reconnect and you must log in again."}
    </>,
    async () => {
      const { removed } = await change<{ removed: boolean }>("DELETE", path`/cluster/members/${id}`);
      return removed ? `Removed node ${id}` : `Node ${id} is leaving`;
    },
  );
}

function Standbys({ nodes }: { nodes: Standby[] }) {
  const lag = ({ lagSeconds, inSync }: Standby) => (
    <Badge tone={inSync ? "good" : "warning"}>{lagSeconds === null ? "unknown" : `${lagSeconds.toFixed(1)} s`}</Badge>
  );
  const promotable = ({ promotable }: Standby) => (promotable === null ? "unknown" : promotable ? "yes" : "no");
  return (
    <Card title="Standbys">
      <LocalList
        label="Standbys"
        rows={nodes}
        rowKey={(it) => it.address}
        columns={[
          ["Node", (it) => `node ${it.id}`],
          ["Address", (it) => <Text value={it.address} />, "name mono minor"],
          ["Role", (it) => <Badge tone={TONES[it.role]}>{it.role}</Badge>],
          ["Lag", lag, "number"],
          ["Can be promoted", (it) => <Badge tone={it.promotable ? "good" : "bad"}>{promotable(it)}</Badge>],
          ["Version", (it) => <Text value={it.version ?? "–"} />, "minor"],
        ]}
      />
    </Card>
  );
}

function BrokerNodes({ nodes }: { nodes: BrokerNode[] }) {
  const figure = (value: number | null) => (value === null ? "–" : count(value));
  const state = ({ ready }: BrokerNode) => (ready === null ? "registered" : ready ? "ready" : "not ready");
  return (
    <Card title="Broker nodes">
      <LocalList
        label="Broker nodes"
        rows={nodes}
        rowKey={(it) => String(it.id)}
        columns={[
          ["Node", (it) => `broker ${it.id}`],
          ["State", (it) => <Badge tone={it.ready ? "good" : "warning"}>{state(it)}</Badge>],
          ["Connections", (it) => figure(it.connections), "number"],
          ["Relayed", (it) => figure(it.relayedConnections), "number"],
          ["Sessions", (it) => figure(it.sessions), "number"],
          ["Object store", (it) => (it.remote ? <Text value={it.remote} /> : "–")],
          ["Version", (it) => <Text value={it.version} />, "minor"],
        ]}
      />
    </Card>
  );
}

function JournalGroups({ groups }: { groups: JournalGroup[] }) {
  const inSync = ({ leader, members }: JournalGroup) =>
    leader === null ? "–" : `${members.filter((it) => it.inSync).length} of ${members.length}`;
  return (
    <Card title="Journal groups">
      <LocalList
        label="Journal groups"
        rows={groups}
        rowKey={(it) => String(it.id)}
        columns={[
          ["Group", (it) => `group ${it.id}`],
          ["State", (it) => <Badge tone={groupTone(it)}>{it.state ?? "registered"}</Badge>],
          ["Leader", (it) => it.leader ?? "–", "number minor"],
          ["In sync", inSync, "number"],
          ["Packs", (it) => (it.bytes === null ? "–" : bytes(it.bytes)), "number"],
          ["Commit", (it) => (typeof it.commitMillis === "number" ? `${count(it.commitMillis)} ms` : "–"), "number"],
          ["Reason", (it) => (it.reason ? <Text value={it.reason} most={2000} /> : "–"), "name"],
        ]}
      />
    </Card>
  );
}

function Members(props: Replication & { removable?: boolean }) {
  const { active, term, members, standbys = [], brokers = [], groups = [], warnings, removable = false } = props;
  const newest = members.find((it) => it.id === active)?.commitIndex ?? -1;
  const lag = ({ commitIndex }: Member) =>
    commitIndex < 0 || newest < 0 ? "–" : count(Math.max(0, newest - commitIndex));
  return (
    <>
      <Card title={`Members in term ${term}`}>
        <LocalList
          label="Members"
          rows={members}
          rowKey={(it) => it.address}
          columns={[
            ["Node", (it) => `node ${it.id}`],
            ["Address", (it) => <Text value={it.address} />, "name mono minor"],
            ["Role", (it) => <Badge tone={TONES[it.role]}>{it.role}</Badge>],
            [
              "Membership",
              ({ membership }) => <Badge tone={membership === "voter" ? "good" : "warning"}>{membership}</Badge>,
            ],
            [
              "Replica",
              (it) =>
                active < 0 ? (
                  "–"
                ) : (
                  <Badge tone={it.inSync ? "good" : "warning"}>{it.inSync ? "in sync" : "behind"}</Badge>
                ),
            ],
            ["Entries behind", lag, "number"],
            ["Version", (it) => <Text value={it.version ?? "–"} />, "minor"],
            removable && [
              "Action",
              (it) =>
                it.membership !== "leaving" && (
                  <div class="actions">
                    <button aria-label={`Remove node ${it.id}`} onClick={() => confirmRemoval(it)}>
                      Remove
                    </button>
                  </div>
                ),
              "number",
            ],
          ]}
        />
      </Card>
      {standbys.length > 0 && <Standbys nodes={standbys} />}
      {brokers.length > 0 && <BrokerNodes nodes={brokers} />}
      {groups.length > 0 && <JournalGroups groups={groups} />}
      <Card title="Warnings">
        <LocalList
          label="Warnings"
          rows={warnings}
          empty={<Empty title="There is no warning" />}
          columns={[["Warning", (it) => <Text value={it} most={2000} />, "name"]]}
        />
      </Card>
    </>
  );
}

/**
 * The members as the node that serves this page sees them, while it reaches no active node. Only the active node knows
 * login sessions, so this asks for credentials. It keeps them in memory while it is shown.
 */
function LocalView() {
  const [form, field] = useForm({ user: "", secret: "" });
  const [authorization, setAuthorization] = useState("");
  const [loaded, setLoaded] = useState<Loaded<Cluster>>({});
  const { busy, error, submit } = useSubmit();
  const authorize = async () => {
    const header = authorizationOf(form);
    setLoaded({ data: await getAs<Cluster>(header, "/cluster") });
    setAuthorization(header);
  };
  useTask(
    async (signal) => {
      while (authorization && !signal.aborted) {
        await pause(REFRESH_MILLIS, signal);
        await getAs<Cluster>(authorization, "/cluster", signal).then(
          (data) => setLoaded({ data }),
          (error: ApiError) => signal.aborted || setLoaded({ error }),
        );
      }
    },
    [authorization],
  );
  if (authorization)
    return (
      <Await loaded={loaded}>
        {({ node, replication }) =>
          replication ? (
            <>
              <Note>This is the cluster as node {node.id} sees it.</Note>
              <Members {...replication} />
            </>
          ) : (
            <Empty title="This broker is not replicated" />
          )
        }
      </Await>
    );
  return (
    <Card title="The cluster as this node sees it">
      <form class="stack" onSubmit={submit(authorize)}>
        <p>Only the active node can check a login. This node accepts a user's password, or its own admin token.</p>
        <Input
          label="User name"
          hint="Leave it empty for the admin token."
          autocomplete="username"
          {...field("user")}
        />
        <Input
          label="Password or admin token"
          type="password"
          required
          autocomplete="current-password"
          {...field("secret")}
        />
        <Problem message={error} />
        <button class="primary" aria-disabled={busy}>
          Show the members
        </button>
      </form>
    </Card>
  );
}

/** Replaces all pages while the broker cannot check a login. */
export function Unavailable({ message, onRetry }: { message: string; onRetry?: () => void }) {
  return (
    <main class="login unavailable">
      <Page title="Nodes" actions={onRetry && <button onClick={onRetry}>Back to the login</button>}>
        <Problem message={message} />
        <LocalView />
      </Page>
    </main>
  );
}

export function Nodes() {
  const cluster = useCluster();
  return (
    <Page
      title="Nodes"
      about={
        cluster.data?.replication &&
        "The active node serves the clients. Each of the others keeps a replica of all data."
      }
    >
      <Await loaded={cluster}>
        {({ replication }) =>
          replication ? (
            <>
              {Boolean(replication.brokers?.length || replication.groups?.length) && (
                <Layers replication={replication} />
              )}
              <Members {...replication} removable={actsAs("administrator")} />
              <ConnectorPool />
            </>
          ) : (
            <SingleNode />
          )
        }
      </Await>
      {cluster.data && <ObjectStore />}
      {cluster.error?.noActiveNode && <LocalView />}
    </Page>
  );
}
