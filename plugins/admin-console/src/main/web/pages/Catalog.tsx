// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { change, get, path } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Answer } from "../api/types";
import { bytes } from "../text/format";
import { confirm, FormDialog, openDialog } from "../ui/dialogs";
import { Input } from "../ui/fields";
import { Badge, Card } from "../ui/layout";
import { Table } from "../ui/tables";
import { Text } from "../ui/Text";
import { attempt } from "../ui/toasts";
import { installIfOffered } from "./Plugins";

function InstallDialog({ entry }: { entry: Answer<"getCatalogEntry"> }) {
  const [repository, setRepository] = useState("");
  const install = async () => {
    await change("POST", path`/connector-catalog/${entry.name}/install`, repository ? { repository } : {});
    // Its connector types appear only when the plugin that runs them is installed.
    if (entry.types.length > 0) await installIfOffered(entry.plugins[0]);
    return `Installed ${entry.name}`;
  };
  return (
    <FormDialog title={`Install ${entry.name}`} action="Install" onSubmit={install}>
      <p>The broker downloads {bytes(entry.sizeBytes)} under these licences, and gives the jars to every node.</p>
      <Table
        label="Jars"
        rows={entry.jars}
        columns={[
          ["Jar", (it) => <Text value={it.path.slice(it.path.lastIndexOf("/") + 1)} />, "name"],
          ["Licences", (it) => <Text value={it.licences.map((licence) => licence.name).join(", ")} />],
        ]}
      />
      <Input
        label="Repository"
        hint="The URL of a Maven repository, or a folder on the active node. If empty, the broker's default: normally Maven Central."
        value={repository}
        onChange={setRepository}
      />
    </FormDialog>
  );
}

const review = (name: string) =>
  attempt(async () => {
    const entry = await get<Answer<"getCatalogEntry">>(path`/connector-catalog/${name}`);
    openDialog(<InstallDialog entry={entry} />);
  });

const uninstall = (name: string) =>
  confirm("Uninstall", `Connectors that need ${name} fail when they next load it.`, async () => {
    await change("POST", path`/connector-catalog/${name}/uninstall`);
    return `Uninstalled ${name}`;
  });

/** The drivers and connectors that the broker can download. */
export function Catalog() {
  const entries = useResource<Answer<"listCatalogEntries">>("/connector-catalog").data?.entries;
  if (!entries?.length) return null;
  return (
    <Card title="Drivers and connectors to download">
      <Table
        label="Catalogue"
        rows={entries}
        rowKey={(it) => it.name}
        columns={[
          ["Name", (it) => <Text value={it.name} />, "name"],
          ["What it is", (it) => <Text value={it.description} />, "wide minor"],
          ["Verification", (it) => it.verification, "minor"],
          ["State", (it) => <Badge tone={it.state === "installed" ? "good" : "neutral"}>{it.state}</Badge>],
          actsAs("administrator") && [
            "Action",
            ({ name, state }) => (
              <div class="actions">
                {state !== "installed" && (
                  <button aria-label={`Install ${name}`} onClick={() => review(name)}>
                    Install
                  </button>
                )}
                {state !== "available" && (
                  <button aria-label={`Uninstall ${name}`} onClick={() => uninstall(name)}>
                    Uninstall
                  </button>
                )}
              </div>
            ),
            "number",
          ],
        ]}
      />
    </Card>
  );
}
