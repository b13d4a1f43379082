// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, path } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs, confined } from "../api/session";
import type { ConnectorPool, ConnectorRow } from "../api/types";
import { go, href } from "../route";
import { count, duration } from "../text/format";
import { visible } from "../text/visible";
import { FormDialog, openDialog } from "../ui/dialogs";
import { Input } from "../ui/fields";
import { Await, Card, Empty, Facts, Page, Problem, Tabs, Tile } from "../ui/layout";
import { confirmDeletion, useGuardedSave } from "../ui/LossNote";
import { Named } from "../ui/Name";
import { LocalList, Table } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";
import { attempt, toast, toastFailure } from "../ui/toasts";
import { detailRows } from "./Clients";
import { testConnection } from "./ConnectionTest";
import { ConnectorForm } from "./ConnectorForm";
import { ConnectorState } from "./ConnectorState";
import { ConnectorTrial } from "./ConnectorTrial";
import { isLink, LinkCards } from "./LinkCards";
import { isQuery, lagOf, QueryCard, readBy } from "./Queries";

export function Connectors() {
  return (
    <Page
      title="Connectors"
      about="They carry messages to other systems, or bring them from there."
      actions={
        actsAs("operator") && (
          <a class="button primary" href={href("new-connector")}>
            Create connector
          </a>
        )
      }
    >
      <Card>
        <Await loaded={useResource<{ connectors: ConnectorRow[] }>("/connectors")}>
          {({ connectors }) => (
            <LocalList
              label="Connectors"
              rows={connectors}
              rowKey={(it) => it.name}
              searchIn={(it) => `${it.name} ${it.plugin}`}
              empty={
                <Empty title="No connectors">
                  <p>
                    Connect topics with databases, files, object stores, HTTP or other brokers. Each kind is a{" "}
                    <a href={href("plugins")}>plugin</a>.
                  </p>
                </Empty>
              }
              columns={[
                [
                  "Connector",
                  (it) => (
                    <a href={href("connectors", it.name)}>
                      <Text value={it.name} />
                    </a>
                  ),
                  "name",
                ],
                ["State", (it) => <ConnectorState status={it.status} />],
                ["Plugin", (it) => <Text value={it.plugin} />, "minor"],
                ["Topics", (it) => <TextOr value={it.topics.join(", ")} otherwise="–" most={100} />, "minor"],
                ["Written", (it) => count(it.status.counters?.emitted_records ?? it.status.written), "number minor"],
                ["Lag", (it) => lagOf(it.status), "number"],
              ]}
            />
          )}
        </Await>
      </Card>
    </Page>
  );
}

const TABS = ["Status", "Positions", "Settings"];

export function Connector({ name, tab }: { name: string; tab?: string }) {
  const loaded = useResource<ConnectorRow>(path`/connectors/${name}`, {}, 2000);
  const current = Math.max(
    0,
    TABS.findIndex((it) => it.toLowerCase() === tab),
  );
  return (
    <Page
      title={name}
      parent={["Connectors", "connectors"]}
      about={
        loaded.data && (
          <>
            <ConnectorState status={loaded.data.status} /> <Text value={loaded.data.plugin} />
          </>
        )
      }
      actions={loaded.data && actsAs("operator") && <Actions connector={loaded.data} />}
    >
      <Await loaded={loaded}>
        {(connector) => (
          <>
            <Tabs tabs={TABS.map((it) => [it, href("connectors", name, it.toLowerCase())])} current={current} />
            {current === 0 && <Status connector={connector} />}
            {current === 1 && <Positions connector={connector} />}
            {current === 2 &&
              (actsAs("operator") ? (
                <ConnectorForm plugin={connector.plugin} type={connector.settings.type} existing={connector} />
              ) : (
                <Settings connector={connector} />
              ))}
          </>
        )}
      </Await>
    </Page>
  );
}

type Props = { connector: ConnectorRow };

function Actions({ connector }: Props) {
  const { name, tenant, paused, settings } = connector;
  const [previewing, setPreviewing] = useState(false);
  const post = (action: string, done: string) => () =>
    attempt(() => change("POST", path`/connectors/${name}/${action}`), done);
  const test = () => testConnection(path`/connectors/${name}/test`).then((it) => toast(it), toastFailure);
  const remove = () => {
    if (previewing) return;
    setPreviewing(true);
    confirmDeletion({
      action: isLink(connector) ? "Delete link" : "Delete connector",
      consequence: isLink(connector) ? (
        <>
          The link <Named name={name} /> ends for good. Its topics stay and become writable. A new link copies them only
          from the start, after you have deleted them here.
        </>
      ) : (
        <>
          The connector <Named name={name} /> stops and is deleted with its settings. What it wrote stays.
        </>
      ),
      resource: path`/connectors/${name}`,
      query: { tenant },
      done: () => {
        go("connectors");
        return `Deleted connector ${name}`;
      },
    }).finally(() => setPreviewing(false));
  };
  return (
    <>
      <button class="danger" aria-disabled={previewing} onClick={remove}>
        Delete
      </button>
      {settings["errors.deadletterqueue.topic.name"] && (
        <button onClick={post("replay", "Dead letters are tried again")}>Replay dead letters</button>
      )}
      <button onClick={test}>Test connection</button>
      <button onClick={() => openDialog(<ConnectorTrial address={path`/connectors/${name}/try`} />)}>Trial run</button>
      <button onClick={post("restart", `Restarted ${name}`)}>Restart</button>
      <button onClick={paused ? post("resume", `Resumed ${name}`) : post("pause", `Paused ${name}`)}>
        {paused ? "Resume" : "Pause"}
      </button>
    </>
  );
}

function Status({ connector }: Props) {
  const { name, status } = connector;
  const { emitted_records: emitted, ...counters } = status.counters ?? {};
  const isProcessor = emitted !== undefined || isQuery(connector);
  // A user who may not describe the pool still sees the column if a task has a node.
  const pool = useResource<ConnectorPool>(confined() ? null : "/connector-pool", {}, 0);
  const pooled = pool.data?.exists === true || status.tasks.some((it) => typeof it.node === "number");
  const restart = (task: number) =>
    attempt(() => change("POST", path`/connectors/${name}/tasks/${task}/restart`), `Restarted task ${task}`);
  return (
    <>
      <Problem message={status.lastError} />
      <div class="tiles">
        {isProcessor ? (
          <>
            <Tile label="Read" value={readBy(status)} detail="since its tasks started" />
            <Tile label="Emitted" value={count(emitted ?? 0)} />
          </>
        ) : (
          <Tile label="Written" value={count(status.written)} detail="since its tasks started" />
        )}
        <Tile label="Rejected" value={count(status.rejected)} />
        <Tile label="Lag" value={lagOf(status)} />
        {Object.entries(counters).map(([counter, value]) => (
          <Tile label={counter.charAt(0).toUpperCase() + counter.slice(1).replaceAll("_", " ")} value={count(value)} />
        ))}
      </div>
      {isQuery(connector) && <QueryCard query={connector} />}
      <Card title="Tasks">
        <Table
          label="Tasks"
          rows={status.tasks}
          empty={<Empty title="No task runs" />}
          columns={[
            ["Task", (it) => it.task],
            ["State", (it) => <ConnectorState status={it} />],
            pooled && ["Node", (it) => (typeof it.node === "number" ? `node ${it.node}` : "active node")],
            ["Last error", (it) => <TextOr value={it.lastError} otherwise="–" most={300} />, "minor"],
            isProcessor ? ["Read", readBy, "number minor"] : ["Written", (it) => count(it.written), "number minor"],
            ["Lag", lagOf, "number"],
            actsAs("operator") && [
              "Action",
              (it) => (
                <div class="actions">
                  <button aria-label={`Restart task ${it.task}`} onClick={() => restart(it.task)}>
                    Restart
                  </button>
                </div>
              ),
              "number",
            ],
          ]}
        />
      </Card>
      {status.lag.length > 0 && (
        <Card title="Lag by partition">
          <LocalList
            label="Lag by partition"
            rows={status.lag}
            columns={[
              [
                "Topic",
                (it) => (
                  <a href={href("topics", it.topic)}>
                    <Text value={it.topic} />
                  </a>
                ),
              ],
              ["Partition", (it) => it.partition, "number"],
              ["Position", (it) => count(it.position), "number"],
              [
                "Lag",
                (it) =>
                  typeof it.staleSeconds === "number" ? (
                    <>
                      unknown
                      <div>
                        <small>
                          {count(it.lag)}, {duration(it.staleSeconds)} ago
                        </small>
                      </div>
                    </>
                  ) : (
                    count(it.lag)
                  ),
                "number",
              ],
            ]}
          />
        </Card>
      )}
      {isLink(connector) && <LinkCards link={connector} />}
      {status.lastRejected.length > 0 && (
        <Card title="Last rejected">
          <div class="stack">
            {status.lastRejected.map((it) => (
              <p>
                <Text value={it} most={1000} />
              </p>
            ))}
          </div>
        </Card>
      )}
    </>
  );
}

function Settings({ connector }: Props) {
  return (
    <Card>
      <div class="stack">
        <Facts rows={detailRows({ topics: connector.topics.join(", "), ...connector.settings })} />
      </div>
    </Card>
  );
}

function Positions({ connector: { name, tenant, paused } }: Props) {
  const resource = path`/connectors/${name}/positions`;
  const movable = paused && actsAs("operator");
  const reset = () =>
    confirmDeletion({
      action: "Reset positions",
      consequence: (
        <>
          When{" "}
          <b>
            <Text value={name} />
          </b>{" "}
          is resumed, it carries everything again from the start.
        </>
      ),
      resource,
      query: { tenant },
      done: () => "Reset the positions",
    });
  const move = (partition: string, present: string) =>
    openDialog(<MovePosition resource={resource} partition={partition} present={present} />);
  return (
    <Card
      title="Positions"
      actions={
        movable ? (
          <button class="danger" onClick={reset}>
            Reset positions
          </button>
        ) : (
          <small>They can be changed while the connector is paused.</small>
        )
      }
    >
      <Await loaded={useResource<{ positions: Record<string, string> }>(resource)}>
        {({ positions }) => (
          <LocalList
            label="Positions"
            rows={Object.entries(positions)}
            empty={<Empty title="It has carried nothing yet" />}
            columns={[
              ["Partition", ([partition]) => <Text value={partition} most={500} />, "mono"],
              ["Position", ([, position]) => <Text value={position} most={500} />, "mono"],
              movable && [
                "Action",
                (it) => (
                  <div class="actions">
                    <button aria-label={`Change ${visible(it[0])}`} onClick={() => move(...it)}>
                      Change
                    </button>
                  </div>
                ),
                "number",
              ],
            ]}
          />
        )}
      </Await>
    </Card>
  );
}

function MovePosition({ resource, partition, present }: { resource: string; partition: string; present: string }) {
  const [position, setPosition] = useState(present);
  const { save, note, confirmation } = useGuardedSave(position, "Changed the position");
  const submit = () => save("PATCH", resource, { positions: { [partition]: position } });
  return (
    <FormDialog title="Change position" action="Save" onSubmit={submit} confirmation={confirmation}>
      <Input
        label={partition}
        required
        hint="A sink takes an offset, earliest or latest; a source the words of its other system."
        value={position}
        onChange={setPosition}
      />
      {note}
    </FormDialog>
  );
}
