// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import { count } from "../text/format";
import { Await, Badge, Card, Empty, Page } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text } from "../ui/Text";

interface Member {
  id: number;
  address: string;
  role: "active" | "passive" | "opening" | "copying" | "unreachable";
  version: string | null;
  commitIndex: number;
  inSync: boolean;
}

interface Replication {
  active: number;
  term: number;
  members: Member[];
  warnings: string[];
}

const TONES = { active: "good", passive: "good", opening: "warning", copying: "warning", unreachable: "bad" } as const;

function Members({ active, term, members, warnings }: Replication) {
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
              "Replica",
              (it) => <Badge tone={it.inSync ? "good" : "warning"}>{it.inSync ? "in sync" : "behind"}</Badge>,
            ],
            ["Entries behind", lag, "number"],
            ["Version", (it) => <Text value={it.version ?? "–"} />, "minor"],
          ]}
        />
      </Card>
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

export function Nodes() {
  const cluster = useResource<{ replication?: Replication }>("/cluster");
  return (
    <Page title="Nodes" about="The active node serves the clients. Each of the others keeps a replica of all data.">
      <Await loaded={cluster}>
        {({ replication }) =>
          replication ? <Members {...replication} /> : <Empty title="This broker is not replicated" />
        }
      </Await>
    </Page>
  );
}
