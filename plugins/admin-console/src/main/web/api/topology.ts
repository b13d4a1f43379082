// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { change, get } from "./client";
import { type Loss, preview } from "./guard";
import type { Answer, Schemas } from "./types";

type Kind = "exchanges" | "queues" | "bindings" | "policies" | "operatorPolicies";
type TopologyObject = Schemas["TopologyObject"];

const OF_CLIENTS =
  "It is gone, or it belongs to clients: only they delete what is transient, exclusive or auto-delete.";

/** The broker puts `%` before the name of an AMQP queue that begins with `$` or `%`. */
export const brokersQueueName = (name: string) => name.replace(/^[$%]/, "%$&");
export const clientsQueueName = (name: string) => name.replace(/^%/, "");

/** Reads a whole number, a boolean or a quoted string. Everything else is text. */
function typed(text: string): unknown {
  if (!/^(0|-?[1-9]\d*|true|false)$/.test(text)) return /^"(.*)"$/s.exec(text)?.[1] ?? text;
  const value = JSON.parse(text);
  if (String(value) !== text) throw new Error(`${text} is too large. Put it in quotes to send it as text.`);
  return value;
}

/** Returns the text that `typedValues` reads as this value. */
export function typedText(value: unknown): string {
  if (typeof value !== "string") return JSON.stringify(value);
  return /^(-?\d+|true|false|".*")$/s.test(value) ? `"${value}"` : value;
}

export function typedValues(pairs: [string, string][]): Record<string, unknown> {
  const repeated = pairs.find(([name], index) => pairs.findIndex(([other]) => other === name) < index);
  if (repeated) throw new Error(`${repeated[0]} is given twice.`);
  return Object.fromEntries(pairs.map(([name, text]) => [name, typed(text)]));
}

/** Resolves with the outcome for the user, in which `label` names the object. */
export async function declare(kind: Kind, object: TopologyObject, label: string): Promise<string> {
  const { changed } = await change<Answer<"putTopologyObject">>("PUT", `/topology/${kind}`, object);
  return changed ? `Created ${label}` : `The ${label} exists already`;
}

function removed({ changed }: Answer<"deleteTopologyObject">, label: string): string {
  if (!changed) throw new Error(`The ${label} was not deleted. ${OF_CLIENTS}`);
  return `Deleted ${label}`;
}

export async function remove(kind: Kind, object: TopologyObject, label: string): Promise<string> {
  return removed(await change("POST", `/topology/${kind}/delete`, object), label);
}

export interface Removal {
  loss: Loss;
  /** Resolves with the outcome for the user. */
  confirm: () => Promise<string>;
}

/** Finds what the deletion of an exchange, queue or policy would discard. */
export async function previewRemoval(kind: Kind, object: TopologyObject, label: string): Promise<Removal> {
  const { loss, confirm } = await preview<Answer<"deleteTopologyObject">>("POST", `/topology/${kind}/delete`, object);
  return { loss, confirm: async () => removed(await confirm(), label) };
}

export async function stored(kind: Kind): Promise<TopologyObject[]> {
  const all = [];
  let after: string | null = null;
  do {
    const page: Answer<"listTopology"> = await get(`/topology/${kind}`, { after, limit: 10_000 });
    all.push(...page.objects);
    after = page.next;
  } while (after);
  return all;
}

/** The list of bindings has their arguments as text, but a deletion must give their types. */
export async function typedBinding({ toQueue, ...listed }: Schemas["Binding"]): Promise<TopologyObject> {
  const destinationType = toQueue ? "queue" : "exchange";
  const size = Object.keys(listed.arguments).length;
  if (!size) return { ...listed, destinationType };
  const matches = (await stored("bindings")).filter((it) => {
    const values = Object.entries(it.arguments ?? {});
    return (
      it.source === listed.source &&
      it.destination === listed.destination &&
      it.destinationType === destinationType &&
      it.routingKey === listed.routingKey &&
      values.length === size &&
      values.every(([name, value]) => String(value) === listed.arguments[name])
    );
  });
  if (matches.length !== 1)
    throw new Error("Its arguments do not identify one durable binding. Remove it with an AMQP client.");
  return matches[0];
}
