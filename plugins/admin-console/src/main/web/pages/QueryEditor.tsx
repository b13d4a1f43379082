// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useRef, useState } from "preact/hooks";
import { useSubmit } from "../ui/dialogs";
import { TextArea } from "../ui/fields";
import { Badge, Card, Note, Problem } from "../ui/layout";
import { Table } from "../ui/tables";
import { Text } from "../ui/Text";
import type { Trial } from "./ConnectorTrial";

interface Props {
  sql: string;
  error?: string;
  onChange: (sql: string) => void;
  /** Identifies the form's content, so that the results of other settings are not shown. */
  version: string;
  onTry: () => Promise<Trial>;
}

/** Edits the SQL of a query, and tries it on stored messages. */
export function QueryEditor({ sql, error, onChange, version, onTry }: Props) {
  const editor = useRef<HTMLDivElement>(null);
  const [trial, setTrial] = useState<Trial & { version: string }>();
  const { busy, error: problem, submit } = useSubmit();
  const run = submit(async () => {
    setTrial(undefined);
    try {
      setTrial({ ...(await onTry()), version });
    } catch (failure) {
      selectFault(editor.current?.querySelector("textarea"), (failure as Error).message);
      throw failure;
    }
  });
  return (
    <Card>
      <div
        class="stack"
        ref={editor}
        onKeyDown={(event) => event.key === "Enter" && (event.ctrlKey || event.metaKey) && run(event)}
      >
        <TextArea
          label="sql"
          required
          rows={6}
          placeholder="SELECT level(2) AS line, payload.celsius FROM input WHERE payload.celsius > 30"
          hint="Ctrl+Enter tries the query on the latest stored messages. Nothing is written."
          value={sql}
          error={error}
          onChange={onChange}
        />
        <div>
          <button type="button" aria-disabled={busy} onClick={run}>
            Try query
          </button>
        </div>
        {problem !== `sql: ${error}` && <Problem message={problem} />}
        {trial?.version === version && <Results trial={trial} />}
      </div>
    </Card>
  );
}

/** Selects the word at the position that a message names. Columns count code points. */
function selectFault(area: HTMLTextAreaElement | null | undefined, message: string) {
  const [, line, column] = /^sql: line (\d+), column (\d+)/m.exec(message)?.map(Number) ?? [];
  if (!area || !line) return;
  const lines = area.value.split("\n").slice(0, line);
  const last = [...lines.pop()!].slice(0, column - 1).join("");
  const start = [...lines, last].join("\n").length;
  area.focus();
  area.setSelectionRange(start, start + /^(\w+|.?)/u.exec(area.value.slice(start))![0].length);
}

function Results({ trial }: { trial: Trial }) {
  const place = (it: Trial["records"][number]) => `${it.topic}-${it.partition} offset ${it.offset}`;
  const rows = trial.records.filter((it) => it.action !== "skip");
  const rejected = rows.filter((it) => it.action === "reject").length;
  return (
    <>
      {trial.notes.map((note) => (
        <Note tone="warning">
          <Text value={note} />
        </Note>
      ))}
      <p role="status">
        {new Set(trial.records.map(place)).size} read, {rows.length - rejected} emitted, {rejected} rejected
      </p>
      {rows.length > 0 && (
        <Table
          label="Results of the query"
          rows={rows}
          columns={[
            ["Input", (it) => <Text value={place(it)} />, "minor"],
            [
              "Topic",
              (it) => (it.action === "reject" ? <Badge tone="bad">rejected</Badge> : <Text value={it.target} />),
            ],
            [
              "Result",
              (it) => (
                <code>
                  <Text value={it.content} />
                </code>
              ),
              "wide",
            ],
            ["Note", (it) => <Text value={it.note} />, "wide"],
          ]}
        />
      )}
    </>
  );
}
