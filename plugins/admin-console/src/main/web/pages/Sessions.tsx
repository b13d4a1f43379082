// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { path } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Will } from "../api/types";
import { go, href } from "../route";
import { count, duration } from "../text/format";
import { openDialog } from "../ui/dialogs";
import { Await, Badge, Card, Empty, Facts, Page } from "../ui/layout";
import { confirmDeletion } from "../ui/LossNote";
import { NameLink } from "../ui/Name";
import { LocalList, RemoteList } from "../ui/tables";
import { Ago, Text, TextOr } from "../ui/Text";
import { WillCard } from "./Clients";
import { DeleteSessions } from "./DeleteSessions";

interface Common {
  clientId: string;
  user: string | null;
  connected: boolean;
  disconnectedSince: number | null;
  expirySeconds: number | null;
  inFlight: number;
  behind: number;
  behindExact: boolean;
  sharedBacklog: number;
}

interface InFlight {
  packetId: number;
  qos: number;
  state: string;
  topic: string | null;
  partition: number | null;
  offset: number | null;
}

interface Details extends Common {
  subscriptions: string[];
  will: Will | null;
  inFlightMessages: InFlight[];
}

const state = (session: Common) =>
  session.connected ? (
    <Badge tone="good">connected</Badge>
  ) : (
    <>
      <Badge>offline</Badge> <Ago millis={session.disconnectedSince} />
    </>
  );

const behind = (session: Common) => `${session.behindExact ? "" : "at least "}${count(session.behind)}`;

export function Sessions() {
  return (
    <Page
      title="Sessions"
      about="MQTT sessions that outlive their connection, and what waits for them."
      actions={
        actsAs("operator") && (
          <button class="danger" onClick={() => openDialog(<DeleteSessions />)}>
            Delete by filter
          </button>
        )
      }
    >
      <RemoteList<Common & { subscriptions: number }>
        name="sessions"
        label="Sessions"
        rowKey={(it) => it.clientId}
        empty={
          <Empty title="No sessions are kept">
            <p>
              A session is kept when an MQTT client connects without Clean Session, or with a Session Expiry Interval.
            </p>
          </Empty>
        }
        columns={[
          [
            "Client id",
            (it) => (
              <a href={href("sessions", it.clientId)}>
                <Text value={it.clientId} most={200} />
              </a>
            ),
            "name",
          ],
          ["State", state],
          ["User", (it) => <TextOr value={it.user} otherwise="anonymous" most={100} />, "minor"],
          ["Subscriptions", (it) => count(it.subscriptions), "number minor"],
          ["In flight", (it) => count(it.inFlight), "number minor"],
          ["Shared backlog", (it) => count(it.sharedBacklog), "number minor"],
          ["Behind", behind, "number", "backlog"],
        ]}
      />
    </Page>
  );
}

function messageLink({ topic, partition, offset }: InFlight) {
  if (topic === null || offset === null) return "–";
  return (
    <a href={`${href("topics", topic)}?start=offset&at=${offset}&partition=${partition}`}>
      <Text value={topic} />, partition {partition}, offset {offset}
    </a>
  );
}

export function Session({ name }: { name: string }) {
  const loaded = useResource<Details>(path`/sessions/${name}`);
  const remove = () =>
    confirmDeletion({
      action: "Delete session",
      consequence: (
        <>
          The client{" "}
          <b>
            <Text value={name} most={200} />
          </b>{" "}
          loses its subscriptions and the messages that wait for it. If it is connected, the connection is closed.
        </>
      ),
      resource: path`/sessions/${name}`,
      unit: "session",
      done: () => {
        go("sessions");
        return `Deleted the session of ${name}`;
      },
    });
  return (
    <Page
      title={name}
      parent={["Sessions", "sessions"]}
      actions={
        loaded.data &&
        actsAs("operator") && (
          <button class="danger" onClick={remove}>
            Delete session
          </button>
        )
      }
    >
      <Await loaded={loaded}>
        {(session) => (
          <>
            <Card title="Session">
              <div class="stack">
                <Facts
                  rows={[
                    ["State", state(session)],
                    ["User", <TextOr value={session.user} otherwise="anonymous" />],
                    [
                      "Kept without a client",
                      session.expirySeconds === null ? "for ever" : `for ${duration(session.expirySeconds)}`,
                    ],
                    ["Messages that wait for it", behind(session)],
                    session.sharedBacklog > 0 && [
                      "Messages that wait in its shared subscriptions",
                      count(session.sharedBacklog),
                    ],
                  ]}
                />
              </div>
            </Card>
            <Card title="Subscriptions">
              <LocalList
                label="Subscriptions"
                rows={session.subscriptions}
                empty={<Empty title="No subscriptions" />}
                columns={[
                  [
                    "Topic filter",
                    (it) =>
                      it.startsWith("$share/") ? (
                        <NameLink section="queues" name={it} />
                      ) : (
                        <Text value={it} most={1000} />
                      ),
                    "mono",
                  ],
                ]}
              />
            </Card>
            <Card title="In flight">
              <LocalList
                label="Messages in flight"
                rows={session.inFlightMessages}
                empty={<Empty title="Nothing waits for an acknowledgement" />}
                columns={[
                  ["Packet id", (it) => it.packetId],
                  ["QoS", (it) => it.qos],
                  ["State", (it) => it.state],
                  ["Message", messageLink],
                ]}
              />
            </Card>
            {session.will && <WillCard will={session.will} />}
          </>
        )}
      </Await>
    </Page>
  );
}
