// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, get, path, request } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Answer, ConnectorRow, Schemas } from "../api/types";
import { go, href, route } from "../route";
import { useStore } from "../store";
import { words } from "../text/format";
import { openDialog, useSubmit } from "../ui/dialogs";
import { Input, type Pair, Pairs, useForm } from "../ui/fields";
import { Await, Badge, Card, Note, Page, Problem } from "../ui/layout";
import { inUse, type Schema, SchemaFields } from "../ui/SchemaFields";
import { Table } from "../ui/tables";
import { Text } from "../ui/Text";
import { toast } from "../ui/toasts";
import { Catalog } from "./Catalog";
import { testConnection } from "./ConnectionTest";
import { ConnectorTrial, type Trial } from "./ConnectorTrial";
import { installIfOffered } from "./Plugins";
import { QueryEditor } from "./QueryEditor";

const QUERY_TRIAL_RECORDS = 100;

type Kind = Schemas["ConnectorType"];

interface Fault {
  setting: string;
  message: string;
}

export function NewConnector() {
  const { query } = useStore(route);
  const [plugin, type] = [query.get("plugin"), query.get("type") ?? undefined];
  return (
    <Page
      title="Create connector"
      parent={["Connectors", "connectors"]}
      about={plugin ? <Text value={`${plugin}, ${type}`} /> : "Choose what to connect."}
    >
      {plugin ? <ConnectorForm key={query.toString()} plugin={plugin} type={type} /> : <Kinds />}
    </Page>
  );
}

const address = ({ plugin, type }: Kind) => `${href("new-connector")}?${new URLSearchParams({ plugin, type })}`;

function OfferedKinds() {
  const offered = useResource<Answer<"listPlugins">>("/plugins").data?.offered.filter((it) =>
    it.startsWith("connector-"),
  );
  const { busy, error, submit } = useSubmit();
  const choose = async (id: string) => {
    await installIfOffered(id);
    toast(`Installed ${id}`);
    const { connectorPlugins } = await get<{ connectorPlugins: Kind[] }>("/connector-plugins");
    const kinds = connectorPlugins.filter((it) => it.plugin === id);
    if (kinds.length === 1) location.hash = address(kinds[0]);
  };
  if (!offered?.length) return null;
  return (
    <Card title="More connectors came with the broker">
      <div class="stack">
        <p>{actsAs("administrator") ? "Choosing one installs its plugin." : "An administrator installs them."}</p>
        <div class="actions">
          {offered.map((id) => (
            <button
              key={id}
              disabled={!actsAs("administrator")}
              aria-disabled={busy}
              onClick={submit(() => choose(id))}
            >
              <Text value={id} />
            </button>
          ))}
        </div>
        <Problem message={error} />
      </div>
    </Card>
  );
}

function Kinds() {
  return (
    <>
      <Card>
        <Await loaded={useResource<{ connectorPlugins: Kind[] }>("/connector-plugins")}>
          {({ connectorPlugins }) => (
            <Table
              label="Kinds of connectors"
              rows={connectorPlugins}
              columns={[
                [
                  "Connector",
                  (it) => (
                    <a href={address(it)}>
                      <Text value={`${it.plugin} ${it.type}`} />
                    </a>
                  ),
                  "name",
                ],
                ["Direction", (it) => <Badge>{it.direction === "sink" ? "from topics" : "into topics"}</Badge>],
                ["What it does", (it) => <Text value={it.description} />, "wide minor"],
                ["Guarantee", (it) => words(it.guarantee), "minor"],
              ]}
            />
          )}
        </Await>
      </Card>
      <OfferedKinds />
      <Catalog />
    </>
  );
}

interface Props {
  plugin: string;
  type?: string;
  existing?: ConnectorRow;
}

/** Creates a connector, or changes the existing one. */
export function ConnectorForm(props: Props) {
  const loaded = useResource<Kind & { schema: Schema }>(
    path`/connector-plugins/${props.plugin}`,
    { type: props.type },
    0,
  );
  return <Await loaded={loaded}>{(kind) => <Form kind={kind} schema={kind.schema} existing={props.existing} />}</Await>;
}

function Form({ kind, schema, existing }: { kind: Kind; schema: Schema; existing?: ConnectorRow }) {
  const [before] = useState(existing?.settings ?? {});
  const known = (name: string) => Object.hasOwn(schema.properties, name);
  const [form, field] = useForm({ name: existing?.name ?? "", topics: existing?.topics.join(", ") ?? "" });
  const [values, setValues] = useState(before);
  const [others, setOthers] = useState<Pair[]>(
    Object.entries(before).filter(([name]) => name !== "type" && !known(name)),
  );
  const [faults, setFaults] = useState<Fault[]>([]);
  const [tested, setTested] = useState("");
  const { busy, error, submit } = useSubmit();

  const topics = form.topics.split(/[\s,]+/).filter(Boolean);
  const settings: Record<string, string> = Object.fromEntries([
    ...Object.entries(values).filter(([name, value]) => value && known(name) && inUse(schema, name, values)),
    ...others,
  ]);
  const definition = { name: form.name, plugin: kind.plugin, topics, settings: { ...settings, type: kind.type } };

  const validate = async (checked: object = definition) => {
    setTested("");
    const { errors } = await request<{ errors: Fault[] }>("POST", "/connectors/validate", checked);
    setFaults(errors);
    if (errors.length) throw new Error(errors.map((it) => `${it.setting}: ${it.message}`).join("\n"));
  };
  const test = async () => {
    await validate();
    setTested(await testConnection("/connectors/test", definition));
  };
  const trial = async () => {
    await validate();
    openDialog(<ConnectorTrial address="/connectors/try" definition={definition} />);
  };
  const isQuery = kind.plugin === "connector-sql";
  // A query can be tried before it has a name and an output.
  const tryQuery = async () => {
    const draft = {
      ...definition,
      name: form.name || "query",
      settings: { "output.topic": "query-results", ...definition.settings },
    };
    await validate(draft);
    return request<Trial>("POST", "/connectors/try", { ...draft, limit: QUERY_TRIAL_RECORDS });
  };
  const create = async () => {
    await validate();
    await change("POST", "/connectors", definition);
    go("connectors", form.name);
    toast(`Created connector ${form.name}`);
  };
  // Only what differs is sent: secrets are never shown, and stay as they are.
  const save = async () => {
    const differing = Object.keys({ ...before, ...settings }).filter(
      (name) => name !== "type" && before[name] !== settings[name],
    );
    await change("PATCH", path`/connectors/${form.name}`, {
      topics,
      settings: Object.fromEntries(differing.map((name) => [name, settings[name] ?? null])),
    });
    go("connectors", form.name);
    toast(`Changed connector ${form.name}`);
  };

  const errors = Object.fromEntries(faults.map((it) => [it.setting, it.message]));
  const topicsHint =
    kind.direction === "sink"
      ? "The topics to read, joined by commas."
      : "The topics it may write to, such as shop.*; empty for all.";
  return (
    <form class="form" onSubmit={submit(existing ? save : create)}>
      <Card>
        <div class="stack">
          <p>
            <Text value={kind.description} />
          </p>
          <div class="columns narrow">
            <Input label="Name" required disabled={!!existing} {...field("name")} />
            <Input label="Topics" hint={topicsHint} error={errors.topics} {...field("topics")} />
          </div>
        </div>
      </Card>
      {isQuery && (
        <QueryEditor
          sql={values.sql ?? ""}
          error={errors.sql}
          onChange={(sql) => setValues((last) => ({ ...last, sql }))}
          version={JSON.stringify([topics, settings])}
          onTry={tryQuery}
        />
      )}
      <SchemaFields
        schema={schema}
        without={isQuery ? ["type", "sql"] : ["type"]}
        values={values}
        errors={errors}
        onChange={(name, value) => setValues((last) => ({ ...last, [name]: value }))}
      />
      <details class="card" open={others.length > 0 || undefined}>
        <summary>Further settings, by name</summary>
        <div class="stack">
          {Object.entries(schema.patternProperties ?? {}).map(([pattern, { description }]) => (
            <small>
              <code>
                <Text value={pattern.replace(/^\^|\\|\.$/g, "") + "*"} />
              </code>{" "}
              <Text value={description ?? ""} />
            </small>
          ))}
          <Pairs noun="setting" pairs={others} onChange={setOthers} />
        </div>
      </details>

      <div class="actions">
        <Problem message={error} />
        {tested && !error && <Note tone="good">{tested}</Note>}
        <button class="primary" aria-disabled={busy}>
          {existing ? "Save" : "Create"}
        </button>
        {!existing && !isQuery && (
          <button
            type="button"
            aria-disabled={busy}
            onClick={(event) => event.currentTarget.form!.reportValidity() && submit(test)(event)}
          >
            Test connection
          </button>
        )}
        {!existing && kind.direction === "sink" && (
          <button
            type="button"
            aria-disabled={busy}
            onClick={(event) => event.currentTarget.form!.reportValidity() && submit(trial)(event)}
          >
            Trial run
          </button>
        )}
      </div>
    </form>
  );
}
