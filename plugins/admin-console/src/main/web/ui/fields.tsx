// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import { visible } from "../text/visible";
import { Text } from "./Text";

interface Common {
  label: string;
  hint?: string;
  error?: string;
  required?: boolean;
  disabled?: boolean;
  value: string;
  onChange: (value: string) => void;
}

/** The texts of a form. `field(name)` gives an input its value and handler. */
export function useForm<T extends Record<string, string>>(initial: T) {
  const [values, setValues] = useState(initial);
  const field = (name: keyof T) => ({
    value: values[name] as string,
    onChange: (value: string) => setValues((last) => ({ ...last, [name]: value })),
  });
  return [values, field, setValues] as const;
}

function Field({
  label,
  hint,
  error,
  required,
  disabled,
  value,
  children,
}: Common & { children: (common: object) => ComponentChildren }) {
  const id = useId();
  return (
    <div class="field">
      <label for={id} class={required ? "required" : undefined}>
        <Text value={label} />
      </label>
      {children({
        id,
        required,
        disabled,
        value,
        "aria-describedby": error || hint ? `${id}-hint` : undefined,
        "aria-invalid": !!error,
      })}
      {(error || hint) && (
        <small id={`${id}-hint`} class={error ? "error" : undefined}>
          <Text value={error || hint!} />
        </small>
      )}
    </div>
  );
}

interface InputProps extends Common {
  type?: "text" | "password" | "datetime-local";
  /** Digits only; it stays text, so that nothing is rounded. */
  digits?: boolean;
  placeholder?: string;
  autocomplete?: string;
  onPaste?: (event: ClipboardEvent) => void;
}

export function Input(props: InputProps) {
  const kind = {
    type: props.type ?? "text",
    ...(props.type === "datetime-local" && { step: 1 }),
    ...(props.digits && { inputMode: "numeric", pattern: "[0-9]+", title: "A whole number" }),
  } as object;
  return (
    <Field {...props}>
      {(common) => (
        <input
          {...common}
          {...kind}
          placeholder={props.placeholder}
          autocomplete={props.autocomplete ?? "off"}
          onPaste={props.onPaste}
          autocapitalize="off"
          spellcheck={false}
          onInput={(event) => props.onChange(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

export function TextArea(props: Common & { placeholder?: string; rows?: number }) {
  return (
    <Field {...props}>
      {(common) => (
        <textarea
          {...common}
          rows={props.rows ?? 5}
          placeholder={props.placeholder}
          autocapitalize="off"
          spellcheck={false}
          onInput={(event) => props.onChange(event.currentTarget.value)}
        />
      )}
    </Field>
  );
}

export function Select(props: Common & { options: (string | [value: string, label: string])[] }) {
  const options = props.options.map((option) => (typeof option === "string" ? [option, option] : option));
  return (
    <Field {...props}>
      {(common) => (
        <select {...common} onChange={(event) => props.onChange(event.currentTarget.value)}>
          {options.map(([value, label]) => (
            <option key={value} value={value}>
              {visible(label)}
            </option>
          ))}
        </select>
      )}
    </Field>
  );
}

export function Checkbox({
  label,
  checked,
  onChange,
}: {
  label: string;
  checked: boolean;
  onChange: (checked: boolean) => void;
}) {
  return (
    <label class="checkbox">
      <input type="checkbox" checked={checked} onChange={(event) => onChange(event.currentTarget.checked)} />
      {label}
    </label>
  );
}

/** The key `/` goes here from anywhere on the page. */
export function Search({ label, value, onChange }: Pick<Common, "label" | "value" | "onChange">) {
  return (
    <input
      type="search"
      class="search"
      aria-label={label}
      placeholder={label}
      aria-keyshortcuts="/"
      spellcheck={false}
      value={value}
      onInput={(event) => onChange(event.currentTarget.value)}
    />
  );
}

/** Buttons of which one is pressed. */
export function Choice<T extends string>({
  label,
  options,
  value,
  onChange,
}: {
  label: string;
  options: T[];
  value: T;
  onChange: (value: T) => void;
}) {
  return (
    <div class="choice" role="group" aria-label={label}>
      {options.map((option) => (
        <button type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
          {option}
        </button>
      ))}
    </div>
  );
}

export type Pair = [name: string, value: string];

/** Any number of names with values, such as headers. */
export function Pairs({ noun, pairs, onChange }: { noun: string; pairs: Pair[]; onChange: (pairs: Pair[]) => void }) {
  return (
    <>
      {pairs.map(([name, value], index) => (
        <div class="field-row">
          <Input
            label={`Name of ${noun} ${index + 1}`}
            required
            value={name}
            onChange={(text) => onChange(pairs.with(index, [text, value]))}
          />
          <Input
            label={`Value of ${noun} ${index + 1}`}
            value={value}
            onChange={(text) => onChange(pairs.with(index, [name, text]))}
          />
          <button
            type="button"
            aria-label={`Remove ${noun} ${index + 1}`}
            onClick={() => onChange(pairs.toSpliced(index, 1))}
          >
            Remove
          </button>
        </div>
      ))}
      <div>
        <button type="button" onClick={() => onChange([...pairs, ["", ""]])}>
          Add {noun}
        </button>
      </div>
    </>
  );
}
