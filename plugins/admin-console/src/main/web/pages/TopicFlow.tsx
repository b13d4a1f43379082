// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import { path } from "../api/client";
import { useResource } from "../api/hooks";
import type { Rates, TopicRow } from "../api/types";
import { href } from "../route";
import { bytes, count, plural, rate } from "../text/format";
import { Await, Card, Protocol } from "../ui/layout";
import { clientAt, NameLink, OptionalNameLink } from "../ui/Name";
import { History, NoProgress } from "../ui/rates";
import { Text } from "../ui/Text";
import { type Reader, readerAddress, readerName } from "./TopicConsumers";
import "./TopicFlow.css";

interface Flow {
  rates: Rates;
  protocols: { protocol: string; rates: Rates }[];
  clients: { protocol: string; name: string; address: string; rates: Rates }[];
  writingConnectors: { name: string; rate: number }[];
  readers: (Reader & { rate: number; stalled?: boolean })[];
  readerCount: number;
}

const SHOWN_READERS = 8;
const SHOWN_CONNECTORS = 8;
const SHOWN_CLIENTS = 3;

/** Clients and logs are counted at slightly different moments, so a smaller remainder means nothing. */
const MIN_OTHER_SHARE = 0.2;

/** One box with the arrow that joins it to the topic. */
function Node({
  perSecond,
  protocol,
  children,
}: {
  perSecond: number;
  protocol?: string | null;
  children: ComponentChildren;
}) {
  return (
    <li data-protocol={protocol}>
      <div class="flow-box">{children}</div>
      <div class={`flow-arrow ${perSecond > 0 ? "active" : ""}`}>{rate(perSecond)}/s</div>
    </li>
  );
}

function protocolNodes(flow: Flow, figure: "messagesIn" | "messagesOut") {
  return flow.protocols
    .filter((it) => it.rates[figure] > 0)
    .map(({ protocol, rates }) => (
      <Node key={protocol} perSecond={rates[figure]} protocol={protocol}>
        <b>
          <Protocol id={protocol} /> clients
        </b>
        {flow.clients
          .filter((it) => it.protocol === protocol && it.rates[figure] > 0)
          .sort((a, b) => b.rates[figure] - a.rates[figure])
          .slice(0, SHOWN_CLIENTS)
          .map((it) => (
            <small>
              <OptionalNameLink to={clientAt(it.address)} name={it.name} otherwise={it.address} most={40} />{" "}
              {rate(it.rates[figure])}/s
            </small>
          ))}
      </Node>
    ));
}

function totalRate(connectors: Flow["writingConnectors"]) {
  return connectors.reduce((sum, it) => sum + it.rate, 0);
}

function connectorNodes({ writingConnectors }: Flow) {
  const nodes = writingConnectors.slice(0, SHOWN_CONNECTORS).map((it) => (
    <Node key={`connector/${it.name}`} perSecond={it.rate}>
      <NameLink section="connectors" name={it.name} />
      <small>connector</small>
    </Node>
  ));
  const rest = writingConnectors.slice(SHOWN_CONNECTORS);
  if (rest.length) nodes.push(<Node perSecond={totalRate(rest)}>{plural(rest.length, "more connector")}</Node>);
  return nodes;
}

function Picture({ topic, flow }: { topic: TopicRow; flow: Flow }) {
  const other =
    flow.protocols.reduce((rest, it) => rest - it.rates.messagesIn, flow.rates.messagesIn) -
    totalRate(flow.writingConnectors);
  const writers = [...protocolNodes(flow, "messagesIn"), ...connectorNodes(flow)];
  if (other > flow.rates.messagesIn * MIN_OTHER_SHARE) {
    writers.push(
      <Node perSecond={other}>
        <b>Other writers</b>
        <small>such as the HTTP API, dead letters and delayed messages</small>
      </Node>,
    );
  }
  const readers = [
    ...flow.readers.slice(0, SHOWN_READERS).map((it) => (
      <Node key={readerAddress(it)} perSecond={it.rate} protocol={it.protocol}>
        <span>
          <a href={readerAddress(it)}>
            <Text value={readerName(it)} most={60} />
          </a>{" "}
          <NoProgress stalled={it.stalled} />
        </span>
        <small>
          {it.protocol && <Protocol id={it.protocol} />} {it.kind} ·{" "}
          {plural(it.consumers, it.kind === "connector" ? "task" : "consumer")}
          {it.backlog !== null && ` · lag ${count(it.backlog)}`}
        </small>
      </Node>
    )),
    ...protocolNodes(flow, "messagesOut"),
  ];
  return (
    <div class="topic-flow">
      <ul aria-label="Writers">
        {writers.length ? writers : <li class="absent">Nothing was written in the last seconds</li>}
      </ul>
      <div class="flow-topic">
        <b>
          <Text value={topic.name} />
        </b>
        <span>{rate(flow.rates.messagesIn)} messages/s</span>
        <small>{bytes(flow.rates.bytesIn)}/s</small>
        <small>{bytes(topic.bytes)} stored</small>
      </div>
      <ul aria-label="Readers">
        {readers.length ? readers : <li class="absent">Nothing reads this topic now</li>}
        {flow.readerCount > SHOWN_READERS && (
          <li>
            <a href={href("topics", topic.name, "consumers")}>
              {plural(flow.readerCount - SHOWN_READERS, "more reader")}
            </a>
          </li>
        )}
      </ul>
    </div>
  );
}

export function TopicFlow({ topic }: { topic: TopicRow }) {
  const resource = path`/topics/${topic.name}`;
  return (
    <>
      <Card title="Flow" actions={<small>The receiving clients include the consumers of groups and queues.</small>}>
        <Await loaded={useResource<Flow>(`${resource}/flow`)}>{(flow) => <Picture topic={topic} flow={flow} />}</Await>
      </Card>
      <History resource={resource} />
    </>
  );
}
