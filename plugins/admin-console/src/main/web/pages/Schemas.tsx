// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { type ApiError, path, request } from "../api/client";
import { type Loaded, useResource, useSettled, useTask } from "../api/hooks";
import type { Answer } from "../api/types";
import { route, setQuery } from "../route";
import { useStore } from "../store";
import { count, words } from "../text/format";
import { indented, isJson } from "../text/json";
import { Diff } from "../ui/Diff";
import { Select, TextArea } from "../ui/fields";
import { Await, Badge, Card, Empty, Note, Page, Snippet } from "../ui/layout";
import { NameLink } from "../ui/Name";
import { LocalList, RemoteList } from "../ui/tables";
import { Text } from "../ui/Text";

type Summary = Answer<"summarizeSubjects">["subjects"][number];

type Detail = Answer<"getSubject">;

type Comparison = Answer<"compareSchemas">;

const DRAFT = "draft";

const TYPES: Record<string, string> = { AVRO: "Avro", JSON: "JSON Schema", PROTOBUF: "Protobuf" };

export function Subjects() {
  return (
    <Page title="Schemas" about="The subjects of the schema registry.">
      <RemoteList<Summary>
        name="subjects"
        resource="/schemas"
        label="Subjects"
        rowKey={(it) => it.name}
        notes={(page) =>
          !page.installed && (
            <Note>
              <p>The schema registry is not installed.</p>
              <Snippet text="mortise plugin install schema-registry" />
            </Note>
          )
        }
        empty={<Empty title="No subjects" />}
        columns={[
          [
            "Subject",
            (it) => (
              <>
                <NameLink section="schemas" name={it.name} /> {it.latest.deleted && <Badge>deleted</Badge>}
              </>
            ),
            "name",
          ],
          ["Type", (it) => TYPES[it.latest.type]],
          ["Compatibility", (it) => words(it.compatibility), "minor"],
          ["Versions", (it) => count(it.versionCount), "number minor"],
          ["Latest version", (it) => it.latest.version, "number"],
          ["Its id", (it) => it.latest.id, "number minor"],
        ]}
      />
    </Page>
  );
}

export function Subject({ name }: { name: string }) {
  const loaded = useResource<Detail>(path`/schemas/${name}`);
  return (
    <Page
      title={name}
      parent={["Schemas", "schemas"]}
      about={loaded.data && `Compatibility level: ${words(loaded.data.compatibility)}`}
    >
      <Await loaded={loaded}>
        {(subject) => (
          <>
            <Compare subject={subject} />
            <Card title="Versions">
              <LocalList
                label="Versions"
                rows={subject.versions.toReversed()}
                rowKey={(it) => String(it.version)}
                columns={[
                  [
                    "Version",
                    (it) => (
                      <>
                        {it.version} {it.deleted && <Badge>deleted</Badge>}
                      </>
                    ),
                  ],
                  ["Type", (it) => TYPES[it.type]],
                  ["Id", (it) => it.id, "number"],
                ]}
              />
            </Card>
          </>
        )}
      </Await>
    </Page>
  );
}

const laidOut = (schema: string) =>
  isJson(schema)
    ? indented(schema)
        .map((it) => it.text)
        .join("")
    : schema;

/** Compares the two newest versions, or those in the address. A draft begins as the version that was shown. */
function Compare({ subject }: { subject: Detail }) {
  const { query } = useStore(route);
  const numbers = subject.versions.map((it) => String(it.version)).toReversed();
  const from = query.get("from") ?? numbers[1] ?? numbers[0];
  const [draft, setDraft] = useState<string>();
  const to = draft === undefined ? (query.get("to") ?? numbers[0]) : DRAFT;
  const loaded = useComparison(subject.name, { from: +from, ...(to === DRAFT ? { schema: draft } : { to: +to }) });
  const choose = (value: string) => {
    setDraft(value === DRAFT ? laidOut(loaded.data?.to ?? "") : undefined);
    setQuery(value === DRAFT ? { from: to } : { to: value });
  };
  const later = to === DRAFT ? "the draft" : `version ${to}`;
  return (
    <Card title="Compare">
      <div class="stack">
        <div class="field-row">
          <Select label="From version" options={numbers} value={from} onChange={(value) => setQuery({ from: value })} />
          <Select label="To version" options={[...numbers, [DRAFT, "a draft"]]} value={to} onChange={choose} />
        </div>
        {draft !== undefined && (
          <TextArea label="Draft" rows={12} hint="Nothing is registered." value={draft} onChange={setDraft} />
        )}
        <Await loaded={loaded}>
          {(it) => (
            <>
              {to === DRAFT && (
                <Verdict
                  faults={it.refusals}
                  tone="bad"
                  yes="The subject's level accepts the draft."
                  no="The subject's level refuses the draft:"
                />
              )}
              {from !== to && (
                <>
                  <Verdict
                    faults={it.backward}
                    yes={`Backward compatible: readers of ${later} can read the values of version ${from}.`}
                    no={`Not backward compatible: readers of ${later} cannot read all values of version ${from}.`}
                  />
                  <Verdict
                    faults={it.forward}
                    yes={`Forward compatible: readers of version ${from} can read the values of ${later}.`}
                    no={`Not forward compatible: readers of version ${from} cannot read all values of ${later}.`}
                  />
                </>
              )}
              <Diff label="Schema" from={laidOut(it.from)} to={laidOut(it.to)} />
            </>
          )}
        </Await>
      </div>
    </Card>
  );
}

/** Returns no result while the answer is that of another request. */
function useComparison(name: string, body: object): Loaded<Comparison> {
  const wanted = JSON.stringify(body);
  const settled = useSettled(wanted);
  const [loaded, setLoaded] = useState<Loaded<Comparison> & { of?: string }>({});
  useTask(
    async (signal) => {
      const result = await request<Comparison>("POST", path`/schemas/${name}/compare`, JSON.parse(settled)).then(
        (data) => ({ data }),
        (error: ApiError) => ({ error }),
      );
      if (!signal.aborted) setLoaded({ ...result, of: settled });
    },
    [name, settled],
  );
  return loaded.of === wanted ? loaded : {};
}

function Verdict({
  faults,
  yes,
  no,
  tone = "warning",
}: {
  faults: string[];
  yes: string;
  no: string;
  tone?: "warning" | "bad";
}) {
  return (
    <Note tone={faults.length ? tone : "good"}>
      <p>{faults.length ? no : yes}</p>
      {faults.length > 0 && (
        <ul>
          {faults.map((it) => (
            <li>
              <Text value={it} most={1000} />
            </li>
          ))}
        </ul>
      )}
    </Note>
  );
}
