// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { Store } from "../store";
import { toBase64 } from "../text/bytes";
import { loginNotice, session } from "./session";

export type Query = Record<string, string | number | boolean | null | undefined>;

/** A refusal in the broker's words. Status 0: no answer. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly reason?: string,
  ) {
    super(message);
  }

  /** True if a passive node could not relay the request. */
  get noActiveNode() {
    return this.reason === "NOT_READY" && this.message.includes("active node");
  }
}

/** Counts the changes made from this page; what is shown is loaded again after each. */
export const changes = new Store(0);

/** Builds a path, as in path`/queues/${name}/purge`. Browsers drop `.` and `..` from paths: these travel behind `=`. */
export function path(parts: TemplateStringsArray, ...names: (string | number)[]): string {
  const segment = (name: string | number) => (name === "." || name === ".." ? `=${name}` : encodeURIComponent(name));
  return String.raw({ raw: parts }, ...names.map(segment));
}

/** The routes that concern the whole broker, and those of one connector, which may be of any tenant. */
const WITHOUT_TENANT =
  /^\/(logout|plugins|cluster|storage|profile|remote|tenants\/|connector-|connectors\/(?!(validate|test|try)$))/;

function url(resource: string, query: Query = {}): string {
  const tenant = WITHOUT_TENANT.test(resource) ? null : session.value?.tenant;
  const pairs = Object.entries({ tenant: tenant === "default" ? null : tenant, ...query })
    .filter(([, value]) => value != null && value !== "")
    .map(([name, value]) => `${name}=${encodeURIComponent(value!)}`);
  return `api/v1${resource}${pairs.length ? "?" : ""}${pairs.join("&")}`;
}

/** Whole numbers that JavaScript would round stay the text that they were. */
export function parse<T>(text: string): T {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_, value, context?: { source?: string }) =>
    Number.isInteger(value) && !Number.isSafeInteger(value) ? (context?.source ?? value) : value,
  );
}

async function send(address: string, init: RequestInit, token = session.value?.token): Promise<Response> {
  const headers = { ...init.headers, ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch(address, { ...init, headers, cache: "no-store" }).catch((error) => {
    throw init.signal?.aborted ? error : new ApiError(0, "The broker does not answer. Is it running?");
  });
  if (response.ok) return response;
  const problem = await response.json().catch(() => null);
  if (response.status === 401 && token && token === session.value?.token && !address.startsWith("api/v1/login")) {
    loginNotice.set("Your session has ended. Log in again.");
    session.set(null);
  }
  throw new ApiError(
    response.status,
    problem?.message ?? `The request failed with HTTP status ${response.status}.`,
    problem?.reason,
  );
}

export async function get<T>(resource: string, query?: Query, signal?: AbortSignal): Promise<T> {
  return parse(await (await send(url(resource, query), { signal })).text());
}

/** Like `get`, with the value of an Authorization header instead of the login session. */
export async function getAs<T>(authorization: string, resource: string, signal?: AbortSignal): Promise<T> {
  // Without "omit", the browser would answer a refusal with a password dialog of its own.
  const init: RequestInit = { signal, credentials: "omit", headers: { Authorization: authorization } };
  return parse(await (await send(url(resource, { tenant: null }), init, "")).text());
}

/** Returns the Authorization header for a password, or for an admin token if there is no user. */
export function authorizationOf({ user, secret }: { user: string; secret: string }): string {
  return user ? `Basic ${toBase64(new TextEncoder().encode(`${user}:${secret}`))}` : `Bearer ${secret.trim()}`;
}

/** Like `getAs`, for any method. A request without a body is still sent if the tab closes. */
export async function requestAs<T>(authorization: string, method: string, resource: string, body?: object): Promise<T> {
  const headers = { Authorization: authorization, "Content-Type": "application/json" };
  const init: RequestInit = { method, headers, credentials: "omit", body: JSON.stringify(body), keepalive: !body };
  return (await send(url(resource, { tenant: null }), init, "")).json();
}

/** Returns the role of the node that serves the console. A single node has none. */
export async function nodeRole(signal: AbortSignal): Promise<string | undefined> {
  return (await (await send("health/live", { signal }, "")).json()).role;
}

/** A request with a body, which is JSON unless it is a file, that changes nothing on show. */
export async function request<T>(method: string, resource: string, body?: object, query?: Query): Promise<T> {
  const file = body instanceof Blob;
  const response = await send(url(resource, query), {
    method,
    body: file ? body : body && JSON.stringify(body),
    headers: body && { "Content-Type": file ? "application/octet-stream" : "application/json" },
  });
  return parse((await response.text()) || "null");
}

/** As `request`; afterwards the page loads what it shows again. */
export async function change<T>(method: string, resource: string, body?: object, query?: Query): Promise<T> {
  const answer = await request<T>(method, resource, body, query);
  // After the caller has gone on, perhaps away from what it deleted.
  setTimeout(() => changes.set(changes.value + 1), 50);
  return answer;
}

/** Reads server-sent events until the broker ends the stream. EventSource cannot send Authorization. */
export async function* events<T>(resource: string, query: Query, signal: AbortSignal): AsyncGenerator<T> {
  const response = await send(url(resource, query), { signal, headers: { Accept: "text/event-stream" } });
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  try {
    let rest = "";
    for (;;) {
      const chunk = await reader.read().catch(() => null);
      if (!chunk || chunk.done) return;
      const blocks = (rest + chunk.value).split("\n\n");
      rest = blocks.pop()!;
      for (const lines of blocks.map((block) => block.split("\n"))) {
        const data = lines
          .filter((line) => line.startsWith("data:"))
          .map((line) => line.slice(5))
          .join("\n");
        if (lines.some((line) => /^event: ?error$/.test(line))) throw new ApiError(400, parse<Error>(data).message);
        if (data) yield parse<T>(data);
      }
    }
  } finally {
    reader.cancel().catch(() => {});
  }
}
