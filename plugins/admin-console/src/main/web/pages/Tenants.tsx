// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { get } from "../api/client";
import { me, session } from "../api/session";
import { count } from "../text/format";
import { Badge, Page } from "../ui/layout";
import { RemoteList } from "../ui/tables";
import { Text } from "../ui/Text";
import { attempt, toast } from "../ui/toasts";

interface Row {
  name: string;
  topics: number;
  users: number;
}

/** Makes all pages show a tenant, unless the broker refuses its name. */
export async function showTenant(name: string): Promise<string> {
  await get("/topics", { tenant: name, limit: 1 });
  session.set({ ...session.value!, tenant: name });
  return `Showing tenant ${name}`;
}

function action({ name }: Row) {
  if (name === session.value?.tenant) return <Badge tone="good">shown</Badge>;
  return (
    me.value?.owner && (
      <button aria-label={`Show ${name}`} onClick={() => attempt(async () => toast(await showTenant(name)))}>
        Show
      </button>
    )
  );
}

export function Tenants() {
  return (
    <Page title="Tenants" about="Each tenant has its own topics, users and queues. AMQP calls it a virtual host.">
      <RemoteList<Row>
        name="tenants"
        label="Tenants"
        rowKey={(it) => it.name}
        columns={[
          ["Tenant", (it) => <Text value={it.name} />, "name"],
          ["Topics", (it) => count(it.topics), "number"],
          ["Users", (it) => count(it.users), "number"],
          ["Action", action, "number"],
        ]}
      />
    </Page>
  );
}
