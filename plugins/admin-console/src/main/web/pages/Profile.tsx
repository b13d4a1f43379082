// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useRef, useState } from "preact/hooks";
import { authorizationOf, nodeRole, requestAs } from "../api/client";
import { useTask } from "../api/hooks";
import { actsAs, session } from "../api/session";
import type { Answer } from "../api/types";
import { bytesOf } from "../text/bytes";
import { download } from "../text/exports";
import { bytes, percent, plural, rate } from "../text/format";
import { useSubmit } from "../ui/dialogs";
import { Choice, Input, Search, Select, useForm } from "../ui/fields";
import { FlameGraph } from "../ui/FlameGraph";
import { Card, Empty, Note, Page, Problem } from "../ui/layout";
import { Table } from "../ui/tables";
import { Text } from "../ui/Text";
import { attempt } from "../ui/toasts";

type Recording = Answer<"recordProfile">;

const VIEWS = { CPU: "cpu", Allocation: "allocation", "Native calls and waits": "nativeCalls" } as const;
type ViewName = keyof typeof VIEWS;

export function Profile() {
  const [recording, setRecording] = useState<Recording>();
  return (
    <Page title="Profile" about="Records where the node that serves this page spends CPU time and allocates memory.">
      {actsAs("administrator") ? (
        <Recorder onChange={setRecording} />
      ) : (
        <Empty title="Only administrators can profile a node" />
      )}
      {recording && <Result {...recording} />}
    </Page>
  );
}

function Recorder({ onChange }: { onChange: (recording?: Recording) => void }) {
  const [form, field] = useForm({ seconds: "30", user: "", secret: "" });
  const [role, setRole] = useState<string>();
  const { busy, error, submit } = useSubmit();
  const needsCredentials = !!role && role !== "active";
  /** The Authorization header of the running recording, or empty. */
  const running = useRef("");
  const stop = () => running.current && attempt(() => requestAs(running.current, "DELETE", "/profile"));
  useTask((signal) => nodeRole(signal).then(setRole, () => {}), []);
  useEffect(() => {
    addEventListener("pagehide", stop);
    return () => {
      removeEventListener("pagehide", stop);
      stop();
    };
  }, []);
  const record = async () => {
    onChange(undefined);
    running.current = needsCredentials ? authorizationOf(form) : `Bearer ${session.value?.token}`;
    try {
      onChange(await requestAs<Recording>(running.current, "POST", "/profile", { seconds: Number(form.seconds) }));
    } finally {
      running.current = "";
    }
  };
  return (
    <Card>
      {needsCredentials && (
        <Note>
          This node is not the active one, so it cannot check your login. Enter a password, or its admin token.
        </Note>
      )}
      <form class="toolbar" onSubmit={submit(record)}>
        <Select
          label="Duration"
          disabled={busy}
          options={["5", "10", "30", "60", "120", "300"].map((it) => [it, `${it} seconds`])}
          {...field("seconds")}
        />
        {needsCredentials && (
          <>
            <Input
              label="User name"
              placeholder="empty for the admin token"
              autocomplete="username"
              {...field("user")}
            />
            <Input
              label="Password or admin token"
              type="password"
              required
              autocomplete="current-password"
              {...field("secret")}
            />
          </>
        )}
        <button class="primary" aria-disabled={busy}>
          {busy ? "Recording…" : "Record"}
        </button>
        {busy && (
          <button type="button" onClick={stop}>
            Stop
          </button>
        )}
      </form>
      <Problem message={error} />
    </Card>
  );
}

function Result({ node, durationMillis, recording, ...views }: Recording) {
  const [view, setView] = useState<ViewName>("CPU");
  const [search, setSearch] = useState("");
  const { root, hottest } = views[VIEWS[view]];
  const format = view === "Allocation" ? bytes : (value: number) => plural(value, "sample");
  const save = () => download(`mortise-node${node.id}.jfr`, bytesOf(null, recording)!);
  return (
    <>
      <Card
        title={`Node ${node.id} (${node.role}), ${rate(durationMillis / 1000)} s`}
        actions={<button onClick={save}>Download .jfr</button>}
      >
        <div class="toolbar">
          <Choice label="Samples" options={Object.keys(VIEWS) as ViewName[]} value={view} onChange={setView} />
          <Search label="Search methods" value={search} onChange={setSearch} />
        </div>
        {root.value ? (
          <FlameGraph key={view} root={root} search={search} format={format} />
        ) : (
          <Empty title="No samples">Record for longer, or while the node is busy.</Empty>
        )}
      </Card>
      {hottest.length > 0 && (
        <Card title="Hottest methods">
          <Table
            label="Hottest methods"
            rows={hottest}
            columns={[
              ["Method", (it) => <Text value={it.name} most={300} />, "wide"],
              ["Without callees", (it) => format(it.value), "number"],
              ["Share", (it) => percent(it.value / root.value), "number"],
            ]}
          />
        </Card>
      )}
    </>
  );
}
