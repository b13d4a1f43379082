// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, get, path } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Schemas } from "../api/types";
import { words } from "../text/format";
import { confirm, FormDialog, openDialog, useSubmit } from "../ui/dialogs";
import { Input, Select, useForm } from "../ui/fields";
import { Await, Badge, Card, Empty, Note, Problem } from "../ui/layout";
import { type Column, LocalList, Table } from "../ui/tables";
import { Text } from "../ui/Text";
import { AccessPage, useEndOfOpenAccess, useUsers } from "./Users";

type Rule = Schemas["Rule"];

interface Decision {
  allowed: boolean;
  reason: string;
  rules: Rule[];
}

const RESOURCES = ["topic", "group", "queue", "exchange", "cluster", "connector", "plugin", "user"];
const OPERATIONS = [
  "read",
  "write",
  "create",
  "delete",
  "alter",
  "describe",
  "describe_configs",
  "alter_configs",
  "idempotent_write",
  "cluster_action",
  "configure",
];

const KINDS: [string, string][] = [
  ["User", "one user, or everyone"],
  ["Group", "the members of a group"],
];

const userOf = (rule: Rule) => rule.principal.replace(/^User:/, "");

const COLUMNS: Column<Rule>[] = [
  ["Effect", (it) => <Badge tone={it.effect === "ALLOW" ? "good" : "bad"}>{words(it.effect)}</Badge>],
  ["User", (it) => <Text value={userOf(it)} most={200} />],
  ["Operation", (it) => it.operation.toLowerCase()],
  ["Resource", (it) => words(it.resource)],
  [
    "Pattern",
    (it) => (
      <>
        <code>
          <Text value={it.pattern} most={500} />
        </code>{" "}
        {it.patternType !== "LITERAL" && <Badge>{words(it.patternType)}</Badge>}
      </>
    ),
  ],
  ["From", (it) => (it.host === "*" ? "anywhere" : <Text value={it.host} />)],
];

export function Rules() {
  const open = useUsers().data?.open;
  const remove = (rule: Rule) =>
    confirm(
      "Delete rule",
      <>
        The rule “{words(rule.effect)}{" "}
        <b>
          <Text value={userOf(rule)} />
        </b>{" "}
        {rule.operation.toLowerCase()} on {words(rule.resource)}{" "}
        <b>
          <Text value={rule.pattern} />
        </b>
        ” is deleted. That counts at once, also for connected clients.
      </>,
      async () => {
        const { warning } = await change<{ warning?: string }>("DELETE", path`/rules/${rule.id}`);
        return `Deleted the rule${warning ? `. But ${warning}.` : ""}`;
      },
    );
  return (
    <AccessPage
      tab={1}
      open={open}
      action={
        <button class="primary" onClick={() => openDialog(<AddRule open={open!} />)}>
          Add rule
        </button>
      }
    >
      <Check />
      <Card>
        <Await loaded={useResource<{ rules: Rule[] }>("/rules")}>
          {({ rules }) => (
            <LocalList
              label="Rules"
              rows={rules.toSorted(
                (a, b) => a.principal.localeCompare(b.principal) || a.resource.localeCompare(b.resource),
              )}
              rowKey={(it) => it.id}
              searchIn={(it) => `${userOf(it)} ${it.resource} ${it.pattern} ${it.operation}`}
              empty={
                <Empty title="No rules">
                  <p>A rule allows or denies a user an operation on topics, groups or queues. One that denies wins.</p>
                </Empty>
              }
              columns={[
                ...COLUMNS,
                actsAs("administrator") && [
                  "Action",
                  (it) => (
                    <div class="actions">
                      <button onClick={() => remove(it)}>Delete</button>
                    </div>
                  ),
                  "number",
                ],
              ]}
            />
          )}
        </Await>
      </Card>
    </AccessPage>
  );
}

function Check() {
  const [form, field] = useForm({ user: "", operation: "read", resource: "topic", name: "", host: "" });
  const [answer, setAnswer] = useState<Decision & { of: object }>();
  const { error, submit } = useSubmit();
  return (
    <Card title="May this user do that?">
      <form
        class="toolbar"
        onSubmit={submit(async () => setAnswer({ ...(await get<Decision>("/rules/check", form)), of: form }))}
      >
        <Input label="User" placeholder="anonymous" {...field("user")} />
        <Select label="Operation" options={OPERATIONS} {...field("operation")} />
        <Select label="Resource" options={RESOURCES} {...field("resource")} />
        <Input label="Name" required placeholder="factory/line1/temp" {...field("name")} />
        <Input label="From address" placeholder="127.0.0.1" {...field("host")} />
        <button>Check</button>
      </form>
      <Problem message={error} />
      <div role="status" class="answer">
        {answer?.of === form && (
          <Note tone={answer.allowed ? "good" : "warning"}>
            <p>
              <b>{answer.allowed ? "Allowed" : "Refused"}:</b> <Text value={answer.reason} />
            </p>
          </Note>
        )}
      </div>
      {answer?.of === form && <Table label="Rules that decide" rows={answer.rules} columns={COLUMNS} />}
    </Card>
  );
}

function AddRule({ open }: { open: boolean }) {
  const [form, field] = useForm({
    effect: "allow",
    kind: "User",
    user: "",
    operation: "all",
    resource: "topic",
    pattern: "",
    patternType: "",
    host: "",
  });
  const { warning, rules } = useEndOfOpenAccess(open);
  const add = async () => {
    const { kind, user, patternType, host, ...rest } = form;
    const rule = {
      ...rest,
      principal: user.startsWith(`${kind}:`) ? user : `${kind}:${user}`,
      patternType: patternType || undefined,
      host: host || undefined,
    };
    await change("POST", "/rules", rules.length ? [...rules, rule] : rule);
    return "Added the rule";
  };
  return (
    <FormDialog title="Add rule" action="Add" onSubmit={add}>
      <div class="field-row">
        <Select label="Effect" options={["allow", "deny"]} {...field("effect")} />
        <Select label="Applies to" options={KINDS} {...field("kind")} />
      </div>
      <Input
        label={form.kind}
        required
        hint={form.kind === "User" ? "* is everyone, ANONYMOUS a client without a password." : "A group of users."}
        {...field("user")}
      />
      <div class="field-row">
        <Select label="Operation" options={["all", ...OPERATIONS]} {...field("operation")} />
        <Select label="Resource" options={[...RESOURCES, ["all", "all that clients use"]]} {...field("resource")} />
      </div>
      <div class="field-row">
        <Input label="Pattern" required hint="factory, plant/{user}/#, or * for all." {...field("pattern")} />
        <Select
          label="Pattern type"
          options={[["", "name or MQTT filter"], "literal", "prefix", "filter", "regex"]}
          {...field("patternType")}
        />
      </div>
      <Input label="From address or network" placeholder="anywhere" {...field("host")} />
      {warning}
    </FormDialog>
  );
}
