// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren, VNode } from "preact";
import { actsAs } from "../api/session";
import { brokersQueueName } from "../api/topology";
import type { Schemas } from "../api/types";
import { href, route } from "../route";
import { useStore } from "../store";
import { visible } from "../text/visible";
import { openDialog } from "../ui/dialogs";
import { Badge, Empty, Note, Page, Tabs } from "../ui/layout";
import { NamedValues, OptionalNameLink } from "../ui/Name";
import { RemoteList } from "../ui/tables";
import { attempt } from "../ui/toasts";
import { Text, TextOr } from "../ui/Text";
import {
  confirmExchangeDeletion,
  confirmPolicyDeletion,
  editPolicy,
  confirmUnbinding,
  CreateBinding,
  CreateExchange,
  PolicyForm,
  PublishToExchange,
} from "./RoutingDialogs";

type Exchange = Schemas["Exchange"];

type Binding = Schemas["Binding"];

type Policy = Schemas["Policy"];

const TABS = ["Exchanges", "Bindings", "Policies"];

function RoutingPage({
  tab,
  create,
  children,
}: {
  tab: number;
  create: [label: string, dialog: VNode];
  children: ComponentChildren;
}) {
  return (
    <Page
      title={TABS[tab]}
      about="How AMQP messages reach their queues."
      actions={
        actsAs(TABS[tab] === "Policies" ? "administrator" : "operator") && (
          <button class="primary" onClick={() => openDialog(create[1])}>
            {create[0]}
          </button>
        )
      }
    >
      <Tabs tabs={TABS.map((it) => [it, href(it.toLowerCase())])} current={tab} />
      {children}
    </Page>
  );
}

function Delete({ name, onClick }: { name: string; onClick: () => void }) {
  return (
    <button class="danger" aria-label={`Delete ${visible(name)}`} onClick={onClick}>
      Delete
    </button>
  );
}

const exchangeLink = (name: string) => (
  <a href={`${href("bindings")}?exchange=${encodeURIComponent(name)}`}>
    <Text value={name} />
  </a>
);

export function Exchanges() {
  return (
    <RoutingPage tab={0} create={["Create exchange", <CreateExchange />]}>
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
          actsAs("operator") && [
            "Actions",
            (it) => (
              <div class="actions">
                {it.durable && !it.autoDelete && !it.name.startsWith("amq.") && (
                  <Delete name={it.name} onClick={() => confirmExchangeDeletion(it)} />
                )}
                {!it.internal && (
                  <button
                    aria-label={`Publish to ${visible(it.name)}`}
                    onClick={() => openDialog(<PublishToExchange name={it.name} />)}
                  >
                    Publish
                  </button>
                )}
              </div>
            ),
            "number",
          ],
        ]}
      />
    </RoutingPage>
  );
}

const queueLink = (name: string) => <OptionalNameLink to={href("queues", brokersQueueName(name))} name={name} />;

export function Bindings() {
  const exchange = useStore(route).query.get("exchange");
  return (
    <RoutingPage tab={1} create={["Create binding", <CreateBinding source={exchange ?? ""} />]}>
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
          actsAs("operator") && [
            "Action",
            (it) => (
              <div class="actions">
                <Delete name={`binding to ${it.destination}`} onClick={() => confirmUnbinding(it)} />
              </div>
            ),
            "number",
          ],
        ]}
      />
    </RoutingPage>
  );
}

export function Policies() {
  return (
    <RoutingPage tab={2} create={["Create policy", <PolicyForm />]}>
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
          actsAs("administrator") && [
            "Action",
            (it) => (
              <div class="actions">
                <button aria-label={`Edit ${it.name}`} onClick={() => attempt(() => editPolicy(it))}>
                  Edit
                </button>
                <Delete name={it.name} onClick={() => attempt(() => confirmPolicyDeletion(it))} />
              </div>
            ),
            "number",
          ],
        ]}
      />
    </RoutingPage>
  );
}
