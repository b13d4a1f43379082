// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { path, request } from "../api/client";
import type { Answer } from "../api/types";
import { Card, Note, Problem } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text } from "../ui/Text";

type Findings = Answer<"checkLink">["findings"];

const commands = (stops: string[]) =>
  stops.map((it) => (it === "REVERSE" ? "promote --reverse" : it.toLowerCase())).join(", ") || "nothing";

/** Runs a link's check on request, because it takes seconds and asks the source. */
export function LinkCheck({ name }: { name: string }) {
  const [result, setResult] = useState<{ findings?: Findings; error?: string; busy?: boolean }>({});
  const { findings, error, busy } = result;
  const run = () => {
    if (busy) return;
    setResult({ busy: true });
    request<{ findings: Findings }>("POST", path`/connectors/${name}/check`, {}).then(setResult, (failure: Error) =>
      setResult({ error: failure.message }),
    );
  };
  return (
    <Card
      title="Before the switch"
      actions={
        <button aria-disabled={busy} onClick={run}>
          Run check
        </button>
      }
    >
      {findings?.length ? (
        <LocalList
          label="Findings"
          rows={findings}
          columns={[
            [
              "Finding",
              (it) => (
                <>
                  <Text value={it.message} most={1000} />
                  <div>
                    <small>{it.remedy}.</small>
                  </div>
                  <div>
                    <small>Stops: {commands(it.stops)}</small>
                  </div>
                </>
              ),
            ],
          ]}
        />
      ) : (
        <div class="stack">
          <Problem message={error} />
          {findings ? (
            <Note tone="good">The check has found nothing that would stay behind.</Note>
          ) : (
            <p role="status">
              {busy
                ? "Comparing the link with its source…"
                : "The check lists what a promotion, a return or the deletion of this link would leave behind or break."}
            </p>
          )}
        </div>
      )}
    </Card>
  );
}
