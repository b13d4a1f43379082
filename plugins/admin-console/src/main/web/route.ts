// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { Store } from "./store";

/** What stands behind the `#` of the address: `#/topics/NAME/settings?key=value`. */
export interface Route {
  path: string[];
  query: URLSearchParams;
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

function read(): Route {
  const [path, ...query] = location.hash.replace(/^#\/?/, "").split("?");
  return { path: path.split("/").map(decode), query: new URLSearchParams(query.join("?")) };
}

export const route = new Store(read());
addEventListener("hashchange", () => {
  const { path, query } = route.value;
  if (path.length === 1) orders.set(href(...path), query.get("sort") ?? "");
  route.set(read());
});

/** The address of a page. Names may hold any character. */
export function href(...path: string[]): string {
  return "#/" + path.map(encodeURIComponent).join("/");
}

/** The order in which each list was last shown, by its address. */
const orders = new Map<string, string>();

/** Like `href`, but a list keeps its last order. */
export function returnTo(...path: string[]): string {
  const sort = orders.get(href(...path));
  return href(...path) + (sort ? `?${new URLSearchParams({ sort })}` : "");
}

export function go(...path: string[]) {
  location.hash = returnTo(...path);
}

/** Changes the address without a new entry in the history. */
export function replaceAddress(hash: string) {
  history.replaceState(null, "", hash);
  route.set(read());
}

/** Changes parameters of the present page, so that a copied address shows the same. Empty ones are removed. */
export function setQuery(changes: Record<string, string>) {
  const query = new URLSearchParams(route.value.query);
  Object.entries(changes).forEach(([name, value]) => (value ? query.set(name, value) : query.delete(name)));
  const text = query.toString();
  replaceAddress(href(...route.value.path) + (text && `?${text}`));
}
