// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { change, get, path } from "../api/client";
import { actsAs, confined, me, session } from "../api/session";
import type { Schemas } from "../api/types";
import { count } from "../text/format";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Input, useForm } from "../ui/fields";
import { Badge, Page } from "../ui/layout";
import { confirmDeletion } from "../ui/LossNote";
import { NameLink } from "../ui/Name";
import { RemoteList } from "../ui/tables";
import { Text } from "../ui/Text";
import { attempt, toast } from "../ui/toasts";

type Row = Schemas["Tenant"];

/** Whether to offer other tenants: to the owner, and to the broker's administrators, who manage their users. */
export const changesTenant = () => !!me.value?.owner || (me.value?.role === "administrator" && !confined());

export const managesTenants = () => actsAs("administrator") && !confined();

/** Makes all pages show a tenant, if it exists. */
export async function showTenant(name: string): Promise<string> {
  await get(path`/tenants/${name}`);
  session.set({ ...session.value!, tenant: name });
  return `Showing tenant ${name}`;
}

const remove = (name: string) =>
  confirmDeletion({
    action: "Delete tenant",
    consequence: (
      <>
        The tenant{" "}
        <b>
          <Text value={name} />
        </b>{" "}
        is deleted with its quotas and settings.
      </>
    ),
    resource: path`/tenants/${name}`,
    done: () => `Deleted tenant ${name}`,
  });

function actions({ name, isolated }: Row) {
  if (name === session.value?.tenant) return <Badge tone="good">shown</Badge>;
  return (
    <>
      {changesTenant() && (
        <button aria-label={`Show ${name}`} onClick={() => attempt(async () => toast(await showTenant(name)))}>
          Show
        </button>
      )}{" "}
      {isolated && managesTenants() && (
        <button aria-label={`Delete ${name}`} onClick={() => remove(name)}>
          Delete
        </button>
      )}
    </>
  );
}

export function Tenants() {
  return (
    <Page
      title="Tenants"
      about="Each tenant has its own topics, users and queues. AMQP calls it a virtual host."
      actions={
        managesTenants() && (
          <button class="primary" onClick={() => openDialog(<NewTenant />)}>
            Create tenant
          </button>
        )
      }
    >
      <RemoteList<Row>
        name="tenants"
        label="Tenants"
        rowKey={(it) => it.name}
        columns={[
          ["Tenant", (it) => <NameLink section="tenants" name={it.name} />, "name"],
          ["Isolated", (it) => (it.isolated ? "yes" : "no"), "minor"],
          ["Topics", (it) => count(it.topics), "number"],
          ["Users", (it) => count(it.users), "number"],
          ["Action", actions, "number"],
        ]}
      />
    </Page>
  );
}

function NewTenant() {
  const [{ name }, field] = useForm({ name: "" });
  const create = async () => {
    const { changed } = await change<{ changed: boolean }>("PUT", path`/tenants/${name}`, {});
    return changed ? `Created tenant ${name}` : `Tenant ${name} exists already`;
  };
  return (
    <FormDialog title="Create tenant" action="Create" onSubmit={create}>
      <p>
        The tenant is isolated: users of the tenant default need a rule to enter it. That also applies if it is in use
        already, for example as a virtual host.
      </p>
      <Input label="Name" required hint="Up to 64 letters, digits, dots, hyphens and underscores." {...field("name")} />
    </FormDialog>
  );
}
