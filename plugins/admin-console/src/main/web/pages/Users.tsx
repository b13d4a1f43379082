// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { change, path, request } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Role } from "../api/types";
import { href } from "../route";
import { visible } from "../text/visible";
import { confirm, Dialog, FormDialog, openDialog } from "../ui/dialogs";
import { Checkbox, Input, Select, TextArea, useForm } from "../ui/fields";
import { Await, Badge, Card, Empty, Note, Page, Snippet, Tabs } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";

interface User {
  name: string;
  role: Role | null;
  groups?: string[];
}

interface Validated {
  results: { errors: { message: string }[] }[];
}

/** `open`: there is no user or rule, so every client may do everything. */
export const useUsers = () => useResource<{ users: User[]; open: boolean }>("/users");

const ROLES: [string, string][] = [
  ["", "none: only its own rules"],
  ["reader", "reader: sees everything, reads messages"],
  ["operator", "operator: also topics, clients, queues, connectors"],
  ["administrator", "administrator: also users, rules, plugins"],
];

/** Groups are edited one on each line, because their names may contain commas. */
const groupsIn = (text: string) => text.split("\n").filter((it) => it.trim());

export function AccessPage({
  tab,
  open,
  action,
  children,
}: {
  tab: number;
  open?: boolean;
  action: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <Page
      title="Users and rules"
      about="They count for clients of every protocol, and for this console."
      actions={open !== undefined && actsAs("administrator") && action}
    >
      {open && (
        <Note tone="warning">Access is open: there is no user and no rule, so every client may do everything.</Note>
      )}
      <Tabs
        tabs={[
          ["Users", href("users")],
          ["Rules", href("rules")],
        ]}
        current={tab}
      />
      {children}
    </Page>
  );
}

/** The warning before the first user or rule. `rules` are those that keep anonymous clients working. */
export function useEndOfOpenAccess(open: boolean) {
  const [keep, setKeep] = useState(false);
  const warning = open && (
    <Note tone="warning">
      <p>
        <b>This ends open access.</b> From now on what no rule allows is refused, also to clients that are connected
        without a password.
      </p>
      <Checkbox label="Add rules that let clients without a password go on" checked={keep} onChange={setKeep} />
    </Note>
  );
  return { warning, rules: keep ? [{ principal: "User:ANONYMOUS", resource: "all", pattern: "*" }] : [] };
}

export function Users() {
  const loaded = useUsers();
  const open = loaded.data?.open;
  const remove = ({ name }: User) =>
    confirm(
      "Delete user",
      <>
        The user{" "}
        <b>
          <Text value={name} />
        </b>{" "}
        can no longer log in, and its connections are closed. Its role and the rules that allow it something are deleted
        too.
      </>,
      async () => {
        const { warning } = await change<{ warning?: string }>("DELETE", path`/users/${name}`);
        return `Deleted user ${name}${warning ? `. But ${warning}.` : ""}`;
      },
    );
  const actions = (user: User) => (
    <div class="actions">
      <button aria-label={`Change ${visible(user.name)}`} onClick={() => openDialog(<ChangeUser user={user} />)}>
        Change
      </button>
      <button aria-label={`Delete ${visible(user.name)}`} onClick={() => remove(user)}>
        Delete
      </button>
    </div>
  );
  return (
    <AccessPage
      tab={0}
      open={open}
      action={
        <button class="primary" onClick={() => openDialog(<CreateUser {...loaded.data!} />)}>
          Create user
        </button>
      }
    >
      <Card>
        <Await loaded={loaded}>
          {({ users }) => (
            <LocalList
              label="Users"
              rows={users}
              rowKey={(it) => it.name}
              searchIn={(it) => [it.name, ...(it.groups ?? [])].join(" ")}
              empty={
                <Empty title="No users">
                  <p>Create an administrator to log in with a password instead of a link.</p>
                </Empty>
              }
              columns={[
                [
                  "User",
                  (it) => (
                    <b>
                      <Text value={it.name} most={200} />
                    </b>
                  ),
                  "name",
                ],
                ["Role", (it) => (it.role ? <Badge>{it.role}</Badge> : <span class="absent">none</span>)],
                ["Groups", (it) => <TextOr value={it.groups?.join(", ")} otherwise="none" most={200} />],
                actsAs("administrator") && ["Actions", actions, "number"],
              ]}
            />
          )}
        </Await>
      </Card>
    </AccessPage>
  );
}

function CreateUser({ users, open }: { users: User[]; open: boolean }) {
  const [form, field] = useForm({ name: "", password: "", role: "", groups: "" });
  const [generate, setGenerate] = useState(false);
  const { warning, rules } = useEndOfOpenAccess(open);
  const create = async () => {
    // The broker would give the existing user the new password.
    if (users.some((it) => it.name === form.name)) throw new Error(`The user '${form.name}' exists already.`);
    const rights = { role: form.role || null, groups: form.groups ? groupsIn(form.groups) : undefined };
    if (rules.length) {
      // The rules come first, so that no client is refused meanwhile, but only for a valid user.
      const user = { name: form.name, password: form.password || "generated", ...rights };
      const { results } = await request<Validated>("POST", "/users/validate", [user]);
      if (results[0].errors.length) throw new Error(results[0].errors[0].message);
      await change("POST", "/rules", rules);
    }
    const credential = generate ? { generate } : { password: form.password };
    const { secret } = await change<{ secret?: string }>("PUT", path`/users/${form.name}`, {
      ...credential,
      ...rights,
    });
    if (!secret) return `Created user ${form.name}`;
    openDialog(<Secret name={form.name} secret={secret} />);
  };
  return (
    <FormDialog title="Create user" action="Create" onSubmit={create}>
      <Input label="Name" required {...field("name")} />
      <Input
        label="Password"
        type="password"
        required={!generate}
        disabled={generate}
        autocomplete="new-password"
        {...field("password")}
      />
      <Checkbox label="Generate a password, as for a device" checked={generate} onChange={setGenerate} />
      <Select label="Role" options={ROLES} {...field("role")} />
      <TextArea label="Groups" hint="One on each line." rows={2} {...field("groups")} />
      {warning}
    </FormDialog>
  );
}

function Secret({ name, secret }: { name: string; secret: string }) {
  return (
    <Dialog title="Generated password">
      <div class="stack">
        <p>
          Copy the password of{" "}
          <b>
            <Text value={name} />
          </b>{" "}
          now. It is not shown again.
        </p>
        <Snippet text={secret} />
      </div>
    </Dialog>
  );
}

function ChangeUser({ user }: { user: User }) {
  const groups = user.groups?.join("\n") ?? "";
  const [form, field] = useForm({ password: "", role: (user.role ?? "") as string, groups });
  const groupsChanged = form.groups !== groups;
  const roleChanged = form.role !== (user.role ?? "");
  const changed = roleChanged || groupsChanged || form.password;
  const save = async () => {
    await change("PUT", path`/users/${user.name}`, {
      password: form.password || undefined,
      role: roleChanged ? form.role || null : undefined,
      groups: groupsChanged ? groupsIn(form.groups) : undefined,
    });
    return `Changed user ${user.name}`;
  };
  return (
    <FormDialog title="Change user" action="Save" disabled={!changed} onSubmit={save}>
      <p>
        <b>
          <Text value={user.name} />
        </b>
      </p>
      <Select label="Role" options={ROLES} {...field("role")} />
      <TextArea label="Groups" hint="One on each line." rows={2} {...field("groups")} />
      <Input
        label="New password"
        type="password"
        autocomplete="new-password"
        hint="Empty keeps the password. A new one ends the user's connections and logins."
        {...field("password")}
      />
    </FormDialog>
  );
}
