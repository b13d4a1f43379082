// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { Input, Select, TextArea } from "./fields";
import { Text } from "./Text";

interface Property {
  type: "string" | "integer" | "boolean" | "array";
  description?: string;
  default?: unknown;
  enum?: string[];
  items?: { enum?: string[] };
  format?: string;
  "x-order": number;
  "x-group"?: string;
  "x-depends-on"?: Record<string, unknown[]>;
}

/** JSON Schema, as far as the broker describes settings with it. */
export interface Schema {
  properties: Record<string, Property>;
  patternProperties?: Record<string, Property>;
  required?: string[];
  allOf?: { then?: { required: string[] } }[];
}

type Values = Record<string, string>;

/** False if the setting depends on a value that another one does not have. */
export function inUse(schema: Schema, name: string, values: Values): boolean {
  return Object.entries(schema.properties[name]["x-depends-on"] ?? {}).every(([other, allowed]) => {
    const value = String(values[other] || schema.properties[other]?.default).toLowerCase();
    return allowed.some((it) => String(it).toLowerCase() === value);
  });
}

interface Props {
  schema: Schema;
  /** The settings that are chosen elsewhere. */
  without: string[];
  /** All are text, so that `30s`, references to secrets and large numbers reach the broker as typed. */
  values: Values;
  errors: Values;
  onChange: (name: string, value: string) => void;
}

/** A field for each setting, in the schema's groups. A group is folded unless something in it is required, set or wrong. */
export function SchemaFields({ schema, without, values, errors, onChange }: Props) {
  const [initial] = useState(values);
  const required = new Set([
    ...(schema.required ?? []),
    ...(schema.allOf ?? []).flatMap((it) => it.then?.required ?? []),
  ]);
  const names = Object.keys(schema.properties)
    .filter((name) => !without.includes(name) && inUse(schema, name, values))
    .sort((a, b) => schema.properties[a]["x-order"] - schema.properties[b]["x-order"]);
  const groupOf = (name: string) => schema.properties[name]["x-group"] ?? "Settings";
  return (
    <>
      {[...new Set(names.map(groupOf))].map((group, index) => {
        const members = names.filter((name) => groupOf(name) === group);
        return (
          <details
            key={group}
            class="card"
            open={
              index === 0 || members.some((name) => required.has(name) || initial[name] || errors[name]) || undefined
            }
          >
            <summary>
              <Text value={group[0].toUpperCase() + group.slice(1)} />
            </summary>
            <div class="stack columns narrow">
              {members.map((name) => (
                <Setting
                  key={name}
                  name={name}
                  property={schema.properties[name]}
                  required={required.has(name)}
                  value={values[name] ?? ""}
                  error={errors[name]}
                  onChange={(value) => onChange(name, value)}
                />
              ))}
            </div>
          </details>
        );
      })}
    </>
  );
}

interface SettingProps {
  name: string;
  property: Property;
  required: boolean;
  value: string;
  error?: string;
  onChange: (value: string) => void;
}

function Setting({ name, property, ...rest }: SettingProps) {
  const otherwise = String(property.default ?? "");
  const common = {
    ...rest,
    label: name,
    hint: [property.description, property.items?.enum?.join(", ")].filter(Boolean).join(" "),
  };
  const choices = property.type === "boolean" ? ["true", "false"] : property.enum;
  const [multiline, setMultiline] = useState(/[\r\n]/.test(rest.value));
  // A field of one line would drop the line breaks of a certificate or a query.
  const keepLines = (event: ClipboardEvent) => {
    const text = event.clipboardData?.getData("text") ?? "";
    if (!text.trim().includes("\n")) return;
    event.preventDefault();
    const { value, selectionStart, selectionEnd } = event.target as HTMLInputElement;
    rest.onChange(value.slice(0, selectionStart!) + text + value.slice(selectionEnd!));
    setMultiline(true);
  };
  if (choices)
    return (
      <Select
        {...common}
        options={[["", otherwise && `default (${otherwise})`], ...new Set([...choices, rest.value].filter(Boolean))]}
      />
    );
  if (multiline) return <TextArea {...common} />;
  const secret = property.format === "password";
  return (
    <Input
      {...common}
      type={secret ? "password" : "text"}
      autocomplete={secret ? "new-password" : "off"}
      placeholder={otherwise}
      onPaste={keepLines}
    />
  );
}
