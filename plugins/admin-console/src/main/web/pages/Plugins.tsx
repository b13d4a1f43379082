// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useRef, useState } from "preact/hooks";
import { change, get, path, request } from "../api/client";
import { useResource } from "../api/hooks";
import { actsAs } from "../api/session";
import type { Answer, Schemas } from "../api/types";
import { toBase64 } from "../text/bytes";
import { visible } from "../text/visible";
import { confirm, FormDialog, openDialog } from "../ui/dialogs";
import { Checkbox } from "../ui/fields";
import { Icon } from "../ui/Icon";
import { Await, Badge, Card, Facts, Note, Page, State } from "../ui/layout";
import { Table } from "../ui/tables";
import { Text, TextOr } from "../ui/Text";
import { attempt } from "../ui/toasts";

type Plugin = Schemas["Plugin"];

interface Plan {
  action: "install" | "upgrade" | "downgrade" | "same";
  id: string;
  kind: string;
  version: string;
  installedVersion: string | null;
  licence: string;
  capabilities: string[];
  newCapabilities: string[];
  listeners: string[];
  upgrade: "live" | "restart";
  usedBy: string[];
}

interface Verdict {
  faults: string[];
  warnings?: string[];
  signer?: string | null;
  plan: Plan | null;
}

/** A bundle to install: a file with its name and signature, or the id of one that came with the broker. */
interface Bundle {
  jar?: File;
  query: { file?: string; signature?: string; id?: string };
}

const SIGNATURE_BYTES = 64;

async function review(bundle: Bundle) {
  const verdict = await request<Verdict>("POST", "/plugins/verify", bundle.jar, bundle.query);
  openDialog(<Review bundle={bundle} {...verdict} />);
}

/** Installs a plugin that came with the broker, unless it is installed. */
export async function installIfOffered(id: string) {
  const { offered } = await get<Answer<"listPlugins">>("/plugins");
  if (!offered.includes(id)) return;
  if (!actsAs("administrator")) throw new Error(`An administrator must first install the plugin ${id}.`);
  const plugin = await change<Plugin>("POST", "/plugins", undefined, { id });
  if (plugin.state !== "ACTIVE") throw new Error(`${id} does not run: ${plugin.reason}`);
}

async function bundleOf(files: File[]): Promise<Bundle> {
  const signatures = files.filter((it) => /\.sig$/i.test(it.name));
  const jars = files.filter((it) => !signatures.includes(it));
  if (jars.length !== 1 || signatures.length > 1)
    throw new Error("Choose one bundle (.jar), and with it its signature (.sig) if it has one.");
  const [jar, sig] = [jars[0], signatures[0]];
  if (sig && sig.size > 4 * SIGNATURE_BYTES)
    throw new Error(`${sig.name} is too long for a signature: ${SIGNATURE_BYTES} bytes, or their base64.`);
  const signature =
    sig &&
    (sig.size === SIGNATURE_BYTES
      ? toBase64(new Uint8Array(await sig.arrayBuffer()))
      : (await sig.text()).replace(/\s/g, ""));
  return { jar, query: { file: jar.name, signature } };
}

function versionNote({ availableVersion, replacedVersion }: Plugin): string | null {
  if (availableVersion) return `The newer version ${availableVersion} is available.`;
  return replacedVersion && `Replaces the installed version ${replacedVersion}.`;
}

export function Plugins() {
  const administrator = actsAs("administrator");
  const listed = useResource<{ plugins: Plugin[]; offered: string[] }>("/plugins");
  const inCluster = !!listed.data?.plugins.some((it) => it.nodes);
  return (
    <Page title="Plugins" about="Protocols, storage, logins and connectors come and go while the broker runs.">
      {administrator && <DropZone />}
      {inCluster && (
        <Note>
          A change applies to all nodes, and a node that is away follows when it returns. Protocols and connectors run
          only on the active node.
        </Note>
      )}
      <Await loaded={listed}>
        {({ plugins, offered }) => (
          <>
            <Card title="Installed">
              <Table
                label="Installed plugins"
                rows={plugins}
                rowKey={(it) => it.id}
                columns={[
                  [
                    "Plugin",
                    (it) => (
                      <>
                        <b>
                          <Text value={it.id} />
                        </b>{" "}
                        {it.pinned && <Badge>pinned</Badge>}
                        {it.capabilities.map((name) => (
                          <Badge>{name}</Badge>
                        ))}
                        {[it.reason, it.note, versionNote(it)].map(
                          (text) =>
                            text && (
                              <small>
                                <Text value={text} most={500} />
                              </small>
                            ),
                        )}
                      </>
                    ),
                    "name",
                  ],
                  ["Kind", (it) => it.kind, "minor"],
                  ["Version", (it) => <Text value={it.version} />, "minor"],
                  [
                    "Origin",
                    (it) =>
                      it.signer ? (
                        <>
                          signed by <Text value={it.signer} />
                        </>
                      ) : it.shipped ? (
                        "shipped"
                      ) : (
                        "unsigned"
                      ),
                    "minor",
                  ],
                  ["State", (it) => <State state={it.state} />],
                  inCluster && ["Nodes", (it) => <NodeStates plugin={it} />, "name"],
                  administrator && ["Actions", (it) => <Actions plugin={it} />, "number"],
                ]}
              />
            </Card>
            {offered.length > 0 && (
              <Card title="Came with the broker, not installed">
                <Table
                  label="Plugins that came with the broker"
                  rows={offered}
                  rowKey={(id) => id}
                  columns={[
                    [
                      "Plugin",
                      (id) => (
                        <b>
                          <Text value={id} />
                        </b>
                      ),
                    ],
                    administrator && [
                      "Action",
                      (id) => (
                        <div class="actions">
                          <button
                            aria-label={`Install ${visible(id)}`}
                            onClick={() => attempt(() => review({ query: { id } }))}
                          >
                            Install
                          </button>
                        </div>
                      ),
                      "number",
                    ],
                  ]}
                />
              </Card>
            )}
          </>
        )}
      </Await>
    </Page>
  );
}

/** A plugin's state on each node, with the version and reason where they differ from the active node's. */
function NodeStates({ plugin }: { plugin: Plugin }) {
  return (
    <>
      {plugin.nodes?.map(({ id, version, state, reason }) => (
        <div key={id}>
          node {id} <State state={state} />{" "}
          {version && version !== plugin.version && (
            <Badge tone="warning">
              <Text value={version} />
            </Badge>
          )}
          {reason && reason !== plugin.reason && (
            <small>
              <Text value={reason} most={500} />
            </small>
          )}
        </div>
      ))}
    </>
  );
}

/** Takes files that are dropped anywhere on the page, or chosen. */
function DropZone() {
  const input = useRef<HTMLInputElement>(null);
  const [over, setOver] = useState(false);
  const [busy, setBusy] = useState(false);
  const take = async (files: File[]) => {
    if (!files.length) return;
    setBusy(true);
    await attempt(async () => review(await bundleOf(files)));
    setBusy(false);
  };
  useEffect(() => {
    const listening = new AbortController();
    const onDrag = (event: DragEvent) => {
      event.preventDefault();
      setOver(event.type === "dragover");
      if (event.type === "drop") void take([...event.dataTransfer!.files]);
    };
    for (const type of ["dragover", "dragleave", "drop"] as const) addEventListener(type, onDrag, listening);
    return () => listening.abort();
  }, []);
  const chosen = () => {
    void take([...input.current!.files!]);
    input.current!.value = "";
  };
  return (
    <div class={over ? "drop over" : "drop"}>
      <Icon name="upload" />
      <p role="status">
        <strong>{busy ? "Checking the bundle…" : "Drop a bundle here"}</strong>{" "}
        {!busy && "with its .sig, if it has one. You see what would change first."}
      </p>
      <button disabled={busy} onClick={() => input.current!.click()}>
        Choose a file
      </button>
      <input ref={input} type="file" accept=".jar,.sig" multiple hidden onChange={chosen} />
    </div>
  );
}

const ACTIONS = { install: "Install", upgrade: "Upgrade", downgrade: "Downgrade", same: "Replace" };

function Review({ bundle, faults, warnings = [], signer, plan }: Verdict & { bundle: Bundle }) {
  const action = ACTIONS[plan?.action ?? "install"];
  const list = (texts: string[]) =>
    texts.map((it) => (
      <div>
        <Text value={it} />
      </div>
    ));
  const install = async () => {
    const plugin = await change<Plugin>("POST", "/plugins", bundle.jar, {
      ...bundle.query,
      upgrade: plan!.action !== "install" || undefined,
    });
    return [`${plugin.id} ${plugin.version} is ${plugin.state.toLowerCase()}`, plugin.reason, plugin.note]
      .filter(Boolean)
      .join(": ");
  };
  return (
    <FormDialog title={`${action} plugin`} action={action} disabled={!plan || faults.length > 0} onSubmit={install}>
      {plan && (
        <Facts
          rows={[
            [
              "Plugin",
              <>
                <b>
                  <Text value={plan.id} />
                </b>{" "}
                ({plan.kind})
              </>,
            ],
            [
              "Version",
              <>
                {plan.installedVersion && (
                  <>
                    <Text value={plan.installedVersion} /> →{" "}
                  </>
                )}
                <Text value={plan.version} />
              </>,
            ],
            ["Licence", <TextOr value={plan.licence} otherwise="not stated" />],
            [
              "Signed by",
              <TextOr
                value={signer}
                otherwise={bundle.jar ? "nobody" : "needs no signature: it came with the broker"}
              />,
            ],
            plan.capabilities.length > 0 && [
              "Capabilities",
              plan.capabilities.map((it) => (
                <div>
                  {it} {plan.newCapabilities.includes(it) && <Badge tone="warning">new</Badge>}
                </div>
              )),
            ],
            plan.listeners.length > 0 && ["Listeners", list(plan.listeners)],
            plan.usedBy.length > 0 && ["In use by", list(plan.usedBy)],
            [
              "Takes effect",
              plan.action !== "install" && plan.upgrade === "restart"
                ? "at the next start of the broker"
                : "at once, while the broker runs",
            ],
          ]}
        />
      )}
      {faults.length > 0 && <Note tone="bad">{list([...new Set(faults)])}</Note>}
      {warnings.length > 0 && <Note tone="warning">{list(warnings)}</Note>}
      {plan && bundle.jar && (
        <Note tone="warning">
          A plugin runs inside the broker and can do all that the broker can. Install only what you trust.
        </Note>
      )}
    </FormDialog>
  );
}

/** What the user must know before a plugin goes. */
function consequence({ id, kind }: Plugin): string {
  if (kind === "admin") return `This console may stop working; the command line brings ${visible(id)} back.`;
  return (
    {
      protocol: "Its clients are disconnected.",
      connector: "Its connectors wait until it runs again.",
      auth: "Its users cannot log in.",
    }[kind] ?? ""
  );
}

/** Every node of a cluster needs its engines to apply the Raft log, so they cannot be stopped or removed by force. */
const isClusterEngine = ({ kind, nodes }: Plugin) => kind === "storage" && !!nodes;

function Actions({ plugin }: { plugin: Plugin }) {
  const { id } = plugin;
  const stop = () =>
    confirm(
      "Stop plugin",
      <>
        <b>
          <Text value={id} />
        </b>{" "}
        stays stopped, also over a restart. {consequence(plugin)}
      </>,
      async () => {
        await change("POST", path`/plugins/${id}/stop`);
        return `Stopped ${id}`;
      },
    );
  const start = () =>
    attempt(async () => {
      const { state, reason } = await change<Plugin>("POST", path`/plugins/${id}/start`);
      if (state !== "ACTIVE") throw new Error(`${id} is ${state.toLowerCase()}: ${reason}`);
    }, `Started ${id}`);
  const toggle = plugin.state === "ACTIVE" ? "Stop" : "Start";
  return (
    <div class="actions">
      {plugin.availableVersion && (
        <button aria-label={`Upgrade ${visible(id)}`} onClick={() => attempt(() => review({ query: { id } }))}>
          Upgrade
        </button>
      )}
      {!isClusterEngine(plugin) && (
        <button aria-label={`${toggle} ${visible(id)}`} onClick={toggle === "Stop" ? stop : start}>
          {toggle}
        </button>
      )}
      <button aria-label={`Remove ${visible(id)}`} onClick={() => openDialog(<Remove plugin={plugin} />)}>
        Remove
      </button>
    </div>
  );
}

function Remove({ plugin }: { plugin: Plugin }) {
  const [force, setForce] = useState(false);
  const remove = async () => {
    await change("DELETE", path`/plugins/${plugin.id}`, undefined, { force: force || undefined });
    return `Removed ${plugin.id}`;
  };
  return (
    <FormDialog title="Remove plugin?" action="Remove plugin" danger onSubmit={remove}>
      <p>
        <b>
          <Text value={plugin.id} />
        </b>{" "}
        is stopped and uninstalled{plugin.nodes && " on all nodes"}. {consequence(plugin)}
      </p>
      {!isClusterEngine(plugin) && (
        <Checkbox
          label="Also if topics or connectors need it; they wait until it is back"
          checked={force}
          onChange={setForce}
        />
      )}
    </FormDialog>
  );
}
