// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { href, route } from "../route";
import { useStore } from "../store";
import { Badge, Empty, Note, Page, Tabs } from "../ui/layout";
import { NamedValues, NameLink } from "../ui/Name";
import { RemoteList } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";

interface Exchange {
  name: string;
  type: string;
  durable: boolean;
  autoDelete: boolean;
  internal: boolean;
  arguments: Record<string, string>;
  policy: string | null;
}

interface Binding {
  source: string;
  destination: string;
  toQueue: boolean;
  routingKey: string;
  arguments: Record<string, string>;
}

interface Policy {
  name: string;
  operator: boolean;
  pattern: string;
  applyTo: string;
  priority: number;
  definition: Record<string, string>;
}

const TABS = ["Exchanges", "Bindings", "Policies"];

function RoutingPage({ tab, children }: { tab: number; children: ComponentChildren }) {
  return (
    <Page
      title={TABS[tab]}
      about="How AMQP messages reach their queues. AMQP clients and RabbitMQ's tools change this."
    >
      <Tabs tabs={TABS.map((it) => [it, href(it.toLowerCase())])} current={tab} />
      {children}
    </Page>
  );
}

const exchangeLink = (name: string) => (
  <a href={`${href("bindings")}?exchange=${encodeURIComponent(name)}`}>
    <Text value={name} />
  </a>
);

export function Exchanges() {
  return (
    <RoutingPage tab={0}>
      <RemoteList<Exchange>
        name="exchanges"
        label="Exchanges"
        rowKey={(it) => it.name}
        empty={<Empty title="No exchanges" />}
        columns={[
          [
            "Exchange",
            (it) => (
              <>
                {exchangeLink(it.name)} {!it.durable && <Badge>transient</Badge>}{" "}
                {it.autoDelete && <Badge>auto-delete</Badge>} {it.internal && <Badge>internal</Badge>}
              </>
            ),
            "name",
          ],
          ["Type", (it) => it.type],
          ["Policy", (it) => <TextOr value={it.policy} otherwise="–" most={100} />, "minor"],
          ["Arguments", (it) => <NamedValues of={it.arguments} />, "mono minor"],
        ]}
      />
    </RoutingPage>
  );
}

/** The broker puts `%` before the name of an AMQP queue that begins with `$` or `%`. */
const queueLink = (name: string) => <NameLink section="queues" name={name.replace(/^[$%]/, "%$&")} />;

export function Bindings() {
  const exchange = useStore(route).query.get("exchange");
  return (
    <RoutingPage tab={1}>
      {exchange && (
        <Note>
          <p>
            Bindings of the exchange{" "}
            <b>
              <Text value={exchange} />
            </b>
            . {exchange === "amq.default" && "It reaches every queue by its name. "}
            <a href={href("bindings")}>Show all</a>
          </p>
        </Note>
      )}
      <RemoteList<Binding>
        name="bindings"
        label="Bindings"
        query={{ exchange }}
        empty={<Empty title="No bindings" />}
        columns={[
          ["From exchange", (it) => exchangeLink(it.source), "name"],
          ["Routing key", (it) => <TextOr value={it.routingKey} otherwise="–" />, "mono"],
          [
            "To",
            (it) =>
              it.toQueue ? (
                queueLink(it.destination)
              ) : (
                <>
                  {exchangeLink(it.destination)} <Badge>exchange</Badge>
                </>
              ),
            "name",
          ],
          ["Arguments", (it) => <NamedValues of={it.arguments} />, "mono minor"],
        ]}
      />
    </RoutingPage>
  );
}

export function Policies() {
  return (
    <RoutingPage tab={2}>
      <RemoteList<Policy>
        name="policies"
        label="Policies"
        empty={<Empty title="No policies" />}
        columns={[
          [
            "Policy",
            (it) => (
              <>
                <Text value={it.name} most={200} /> {it.operator && <Badge>operator</Badge>}
              </>
            ),
            "name",
          ],
          ["Pattern", (it) => <Text value={it.pattern} most={200} />, "mono"],
          ["Applies to", (it) => it.applyTo, "minor"],
          ["Priority", (it) => it.priority, "number minor"],
          ["Definition", (it) => <NamedValues of={it.definition} />, "mono"],
        ]}
      />
    </RoutingPage>
  );
}
