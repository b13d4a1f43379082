// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type ApiError, change, path } from "../api/client";
import {
  clientsQueueName,
  declare,
  previewRemoval,
  type Removal,
  remove,
  stored,
  typedBinding,
  typedText,
  typedValues,
} from "../api/topology";
import type { Answer, Schemas } from "../api/types";
import { go } from "../route";
import { plural } from "../text/format";
import { visible } from "../text/visible";
import { confirm, FormDialog, openDialog } from "../ui/dialogs";
import { Checkbox, Input, type Pair, Pairs, Select, TextArea, useForm } from "../ui/fields";
import { confirmLoss, LossNote, useGuardedSave } from "../ui/LossNote";
import { Named } from "../ui/Name";
import { toastFailure } from "../ui/toasts";
import { encoded } from "./Publish";

/** Returns the entered pairs and their fields. */
function useTypedPairs(noun: string, initial: Pair[] = []) {
  const [pairs, setPairs] = useState(initial);
  const fields = (
    <>
      <Pairs noun={noun} pairs={pairs} onChange={setPairs} />
      {pairs.length > 0 && <small>Whole numbers, true and false keep their type. Write "7" for the text 7.</small>}
    </>
  );
  return [pairs, fields] as const;
}

export function CreateQueue() {
  const [{ name, type }, field] = useForm({ name: "", type: "" });
  const [pairs, pairFields] = useTypedPairs("argument");
  const create = async () =>
    declare(
      "queues",
      { name, arguments: typedValues(type ? [["x-queue-type", type], ...pairs] : pairs) },
      `queue ${name}`,
    );
  return (
    <FormDialog title="Create queue" action="Create" onSubmit={create}>
      <Input label="Name" required hint="A durable AMQP queue." {...field("name")} />
      <Select label="Type" options={[["", "default"], "classic", "quorum", "stream"]} {...field("type")} />
      {pairFields}
    </FormDialog>
  );
}

export async function confirmQueueDeletion(queue: Schemas["Queue"]) {
  const name = clientsQueueName(queue.name);
  const first = await previewRemoval("queues", { name }, `queue ${name}`);
  openDialog(<DeleteQueue name={name} consumers={queue.consumers} first={first} />);
}

function DeleteQueue({ name, consumers, first }: { name: string; consumers: number; first: Removal }) {
  const [removal, setRemoval] = useState(first);
  const [typed, setTyped] = useState("");
  const needsName = removal.loss.findings.length > 0;
  const confirmed = typed === name || typed === visible(name);
  const run = async () => {
    const outcome = await removal.confirm().catch(async (error: ApiError) => {
      if (error.status === 409) setRemoval(await previewRemoval("queues", { name }, `queue ${name}`));
      throw error;
    });
    go("queues");
    return outcome;
  };
  return (
    <FormDialog title="Delete queue?" action="Delete queue" danger disabled={needsName && !confirmed} onSubmit={run}>
      <p>
        The queue <Named name={name} /> is deleted with its bindings and messages. This cancels{" "}
        {plural(consumers, "consumer")}.
      </p>
      {needsName ? (
        <>
          <LossNote loss={removal.loss} />
          <Input label="Type the queue's name to confirm" value={typed} onChange={setTyped} />
        </>
      ) : (
        <p>It is empty now.</p>
      )}
    </FormDialog>
  );
}

export function CreateExchange() {
  const [form, field] = useForm({ name: "", type: "direct" });
  const [internal, setInternal] = useState(false);
  const [pairs, pairFields] = useTypedPairs("argument");
  const create = async () =>
    declare("exchanges", { ...form, internal, arguments: typedValues(pairs) }, `exchange ${form.name}`);
  return (
    <FormDialog title="Create exchange" action="Create" onSubmit={create}>
      <Input label="Name" required hint="A durable exchange." {...field("name")} />
      <Select
        label="Type"
        options={[
          "direct",
          "topic",
          "fanout",
          "headers",
          "x-consistent-hash",
          "x-modulus-hash",
          "x-random",
          "x-local-random",
          "x-recent-history",
          "x-delayed-message",
        ]}
        {...field("type")}
      />
      <Checkbox label="Internal: only other exchanges send to it" checked={internal} onChange={setInternal} />
      {pairFields}
    </FormDialog>
  );
}

export function confirmExchangeDeletion({ name }: Schemas["Exchange"]) {
  const consequence = (
    <>
      The exchange <Named name={name} /> is deleted with all its bindings. Queues keep their messages, but its
      publishers get an error, and dead letters that are sent to it can be lost.
    </>
  );
  previewRemoval("exchanges", { name }, `exchange ${name}`).then(
    (it) => confirmLoss("Delete exchange", consequence, it.loss, it.confirm),
    toastFailure,
  );
}

export function PublishToExchange({ name }: { name: string }) {
  const [form, field] = useForm({ routingKey: "", value: "", encoding: "text" });
  const [pairs, pairFields] = useTypedPairs("header");
  const publish = async () => {
    const { routed } = await change<Answer<"publishToExchange">>("POST", path`/exchanges/${name}/publish`, {
      routingKey: form.routingKey,
      headers: typedValues(pairs),
      ...encoded(form.encoding, form.value),
    });
    return routed ? `Published to ${name}` : `Published, but ${name} has not routed it to any queue`;
  };
  return (
    <FormDialog title="Publish to exchange" action="Publish" onSubmit={publish}>
      <p>
        Sends a persistent message to <Named name={name} />.
      </p>
      <Input label="Routing key" {...field("routingKey")} />
      <TextArea label="Value" {...field("value")} />
      <Select label="The value is" options={["text", "JSON", "hex", "base64"]} {...field("encoding")} />
      {pairFields}
    </FormDialog>
  );
}

export function CreateBinding({ source = "", destination = "" }: { source?: string; destination?: string }) {
  const [form, field] = useForm({
    source,
    destination,
    destinationType: "queue" as "queue" | "exchange",
    routingKey: "",
  });
  const [pairs, pairFields] = useTypedPairs("argument");
  const create = async () => declare("bindings", { ...form, arguments: typedValues(pairs) }, "binding");
  return (
    <FormDialog title="Create binding" action="Create" onSubmit={create}>
      <Input label="From exchange" required {...field("source")} />
      <div class="field-row">
        <Select label="To" options={["queue", "exchange"]} {...field("destinationType")} />
        <Input label="Destination" required {...field("destination")} />
      </div>
      <Input label="Routing key" {...field("routingKey")} />
      {pairFields}
    </FormDialog>
  );
}

export function confirmUnbinding(binding: Schemas["Binding"]) {
  confirm(
    "Delete binding",
    <>
      <Named name={binding.destination} /> no longer gets messages from <Named name={binding.source} />
      {binding.routingKey && (
        <>
          {" "}
          by the key <Named name={binding.routingKey} />
        </>
      )}
      . Queued messages stay. New ones that match no other binding reach no queue.
    </>,
    async () => remove("bindings", await typedBinding(binding), "binding"),
  );
}

type Policy = Schemas["TopologyObject"];

/** Opens the form with the stored policy, because the list has its values only as text. */
export async function editPolicy({ name, operator }: Schemas["Policy"]) {
  const kind = operator ? "operatorPolicies" : "policies";
  const policy = (await stored(kind)).find((it) => it.name === name);
  if (!policy) throw new Error(`The policy ${name} has been deleted.`);
  openDialog(<PolicyForm kind={kind} edited={policy} />);
}

export function PolicyForm({ kind = "policies", edited }: { kind?: "policies" | "operatorPolicies"; edited?: Policy }) {
  const [form, field] = useForm({
    name: edited?.name ?? "",
    pattern: edited?.pattern ?? "",
    applyTo: edited?.applyTo ?? "queues",
    priority: String(edited?.priority ?? 0),
  });
  const before: Record<string, unknown> = edited?.definition ?? {};
  const texts = Object.entries(before).map(([name, value]): Pair => [name, typedText(value)]);
  const [pairs, pairFields] = useTypedPairs("setting", edited ? texts : [["", ""]]);
  const isUnchanged = ([name, text]: Pair) => texts.some((it) => it[0] === name && it[1] === text);
  const guard = useGuardedSave([form, pairs], `${edited ? "Saved" : "Created"} policy ${form.name}`);
  const save = async () => {
    if (!edited && (await stored(kind)).some((it) => it.name === form.name))
      throw new Error(`The policy ${form.name} exists already. Edit it instead.`);
    // A list or a table has no form as text, so an unchanged value stays as it is.
    const kept = Object.fromEntries(pairs.filter(isUnchanged).map(([name]) => [name, before[name]]));
    const policy = { ...form, priority: Number(form.priority), definition: { ...typedValues(pairs), ...kept } };
    return guard.save("PUT", `/topology/${kind}`, policy);
  };
  return (
    <FormDialog
      title={edited ? "Edit policy" : "Create policy"}
      action={edited ? "Save" : "Create"}
      onSubmit={save}
      confirmation={guard.confirmation}
    >
      <div class="field-row">
        <Input label="Name" required disabled={!!edited} {...field("name")} />
        <Input
          label="Pattern"
          required
          hint="Matches anywhere in a name, unless it has ^ and $."
          {...field("pattern")}
        />
      </div>
      <div class="field-row">
        <Select
          label="Applies to"
          options={["queues", "classic_queues", "quorum_queues", "streams", "exchanges", "all"]}
          {...field("applyTo")}
        />
        <Input
          label="Priority"
          required
          digits
          hint="Only the highest matching policy applies."
          {...field("priority")}
        />
      </div>
      {pairFields}
      {guard.note}
    </FormDialog>
  );
}

export async function confirmPolicyDeletion({ name, operator }: Schemas["Policy"]) {
  const removal = await previewRemoval(operator ? "operatorPolicies" : "policies", { name }, `policy ${name}`);
  openDialog(
    <FormDialog title="Delete policy?" action="Delete policy" danger onSubmit={removal.confirm}>
      <p>
        The settings of <Named name={name} /> end, including any dead-letter exchange. The next matching policy applies
        at once.
      </p>
      {removal.loss.atRisk > 0 && <LossNote loss={removal.loss} />}
    </FormDialog>,
  );
}
