// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { Store, storedInBrowser } from "./store";

const system = matchMedia("(prefers-color-scheme: dark)");
const choice = storedInBrowser<"light" | "dark" | null>("mortise.theme", null);

/** Follows the system until the user chooses. */
export const dark = new Store(false);

function apply() {
  const theme = choice.value ?? (system.matches ? "dark" : "light");
  document.documentElement.dataset.theme = theme;
  dark.set(theme === "dark");
}

/** Choosing what the system has goes back to following it. */
export function toggleTheme() {
  choice.set(dark.value !== system.matches ? null : dark.value ? "light" : "dark");
}

choice.listen(apply);
system.addEventListener("change", apply);
apply();
