// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { decode, type Format } from "../api/decoding";
import { actsAs, confined, session } from "../api/session";
import { Store, storedInBrowser, useStore } from "../store";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Input, Select, TextArea, useForm } from "../ui/fields";
import { installIfOffered } from "./Plugins";

type Formats = Record<string, Format | undefined>;

const saved = storedInBrowser<Formats>("mortise.formats", {});

/** Formats with a password last only as long as the page and the login. */
const unsaved = new Store<Formats>({});
session.listen(() => unsaved.set({}));

const keyOf = (topic: string) => `${session.value?.tenant}/${topic}`;
const mayDecode = () => actsAs("operator") && !confined();

export function useFormat(topic: string): Format | undefined {
  const [inPage, inBrowser] = [useStore(unsaved), useStore(saved)];
  return mayDecode() ? (inPage[keyOf(topic)] ?? inBrowser[keyOf(topic)]) : undefined;
}

function remember(topic: string, format?: Format) {
  const keeper = format?.settings["registry.password"] ? unsaved : saved;
  for (const store of [saved, unsaved])
    store.set({ ...store.value, [keyOf(topic)]: store === keeper ? format : undefined });
}

export function FormatButton({ topic }: { topic: string }) {
  const format = useFormat(topic);
  return mayDecode() ? (
    <button type="button" onClick={() => openDialog(<FormatDialog topic={topic} present={format} />)}>
      {format ? `Decoded as ${format.name}` : "Decode"}
    </button>
  ) : null;
}

const SETTINGS: Record<string, string[]> = {
  registry: ["registry.url", "registry.user", "registry.password"],
  avro: ["schema", "schema.id"],
  protobuf: ["descriptors", "message", "schema.id"],
};

function FormatDialog({ topic, present }: { topic: string; present?: Format }) {
  const [form, field] = useForm<Record<string, string>>({
    ...Object.fromEntries(
      Object.values(SETTINGS)
        .flat()
        .map((it) => [it, ""]),
    ),
    "unknown.fields": "",
    ...present?.settings,
    name: present?.name ?? "avro",
    source: present?.settings["registry.url"] ? "registry" : "",
  });
  const source = form.name && (form.source || form.name);
  const apply = async () => {
    if (!source) {
      remember(topic);
      return "Values are shown as stored";
    }
    const keys = [...SETTINGS[source], ...(form.name === "protobuf" ? ["unknown.fields"] : [])];
    const format = {
      name: form.name,
      settings: Object.fromEntries(keys.filter((it) => form[it]).map((it) => [it, form[it]])),
    };
    await installIfOffered("formats");
    await decode(format, []);
    remember(topic, format);
    return `Values are decoded as ${form.name}`;
  };
  return (
    <FormDialog title="Decode values" action="Apply" onSubmit={apply}>
      <p>Changes how this browser shows the topic. The first use installs the plugin formats.</p>
      <div class="field-row">
        <Select
          label="Format"
          options={[
            ["", "as stored"],
            ["avro", "Avro"],
            ["protobuf", "Protobuf"],
          ]}
          {...field("name")}
        />
        <Select
          label="Schema from"
          disabled={!source}
          options={[
            ["", "this form"],
            ["registry", "a registry"],
          ]}
          {...field("source")}
        />
      </div>
      {source === "registry" && (
        <>
          <Input
            label="Registry URL"
            required
            hint="A Confluent-compatible API that the broker can reach."
            {...field("registry.url")}
          />
          <div class="field-row">
            <Input label="Registry user" {...field("registry.user")} />
            <Input
              label="Registry password"
              type="password"
              autocomplete="new-password"
              {...field("registry.password")}
            />
          </div>
        </>
      )}
      {source === "avro" && <TextArea label="Schema" required {...field("schema")} />}
      {source === "protobuf" && (
        <>
          <TextArea
            label="Descriptors"
            required
            hint="The output of protoc --include_imports --descriptor_set_out, in base64."
            {...field("descriptors")}
          />
          <Input label="Message type" required {...field("message")} />
        </>
      )}
      {source && source !== "registry" && (
        <Input
          label="Schema ID"
          digits
          hint="Only if the values begin with one, as those of Confluent's serializers do."
          {...field("schema.id")}
        />
      )}
      {form.name === "protobuf" && (
        <Select
          label="Unknown fields"
          hint="Fields of a value that its schema lacks."
          options={[
            ["", "reject the value"],
            ["ignore", "ignore the fields"],
          ]}
          {...field("unknown.fields")}
        />
      )}
    </FormDialog>
  );
}
