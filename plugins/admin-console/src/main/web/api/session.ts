// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { Store, storedInBrowser } from "../store";
import type { Me } from "./types";

/** The bearer token of the login, and the tenant that the pages show. */
export const session = storedInBrowser<{ token: string; tenant: string } | null>("mortise.session", null);

/** Who is logged in; null until the broker has said so. */
export const me = new Store<Me | null>(null);

/** Why the login page is shown, if not for the first time. */
export const loginNotice = new Store("");

/** Whether the user belongs to a tenant other than `default`, and so sees nothing of the broker as a whole. */
export const confined = () => !!me.value && me.value.tenant !== "default";

const RANKS = ["reader", "operator", "administrator"];

/** Whether to offer the actions of a role. A user without one is offered all, and the broker's rules decide. */
export function actsAs(role: "operator" | "administrator"): boolean {
  const user = me.value;
  return !!user && (user.owner || !user.role || RANKS.indexOf(user.role) >= RANKS.indexOf(role));
}
