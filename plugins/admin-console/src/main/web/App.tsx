// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentType } from "preact";
import { useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type ApiError, get, request } from "./api/client";
import { pause, REFRESH_MILLIS, useTask } from "./api/hooks";
import { confined, loginNotice, me, session } from "./api/session";
import type { Me } from "./api/types";
import logo from "./logo.svg";
import { Attention } from "./pages/Attention";
import { Audit } from "./pages/Audit";
import { Bans } from "./pages/Bans";
import { Charts } from "./pages/Charts";
import { ClientEvents } from "./pages/ClientEvents";
import { Client, Clients } from "./pages/Clients";
import { Connector, Connectors } from "./pages/Connectors";
import { Delayed, DelayedOfTopic } from "./pages/Delayed";
import { Bindings, Exchanges, Policies } from "./pages/Exchanges";
import { Group, Groups } from "./pages/Groups";
import { Login, linkToken } from "./pages/Login";
import { NewConnector } from "./pages/ConnectorForm";
import { Nodes, Unavailable } from "./pages/Nodes";
import { Overview } from "./pages/Overview";
import { Plugins } from "./pages/Plugins";
import { Profile } from "./pages/Profile";
import { Queries } from "./pages/Queries";
import { Queue, Queues } from "./pages/Queues";
import { Retained } from "./pages/Retained";
import { Rules } from "./pages/Rules";
import { Subject, Subjects } from "./pages/Schemas";
import { Session, Sessions } from "./pages/Sessions";
import { Storage } from "./pages/Storage";
import { Tenant } from "./pages/Tenant";
import { changesTenant, showTenant, Tenants } from "./pages/Tenants";
import { Topic } from "./pages/Topic";
import { Topics } from "./pages/Topics";
import { Traces } from "./pages/Traces";
import { Transactions } from "./pages/Transactions";
import { Users } from "./pages/Users";
import { href, route } from "./route";
import { useStore } from "./store";
import { dark, toggleTheme } from "./theme";
import { closeDialog, Dialogs, FormDialog, openDialog } from "./ui/dialogs";
import { Input } from "./ui/fields";
import { Icon, type IconName } from "./ui/Icon";
import { Empty, Page, Problem } from "./ui/layout";
import { Text } from "./ui/Text";
import { attempt, Toasts } from "./ui/toasts";

interface Section {
  id: IconName;
  label: string;
  /** The heading above it in the menu. */
  group?: string;
  list: ComponentType;
  /** The page of one item, `#/ID/NAME/TAB`. */
  item?: ComponentType<{ name: string; tab?: string }>;
  /** Other pages that belong here, `#/OTHER`. */
  others?: Map<string, ComponentType>;
  /** The pages concern the whole broker, so the users of other tenants than `default` do not get them. */
  ofBroker?: boolean;
}

const SECTIONS: Section[] = [
  { id: "overview", label: "Overview", list: Overview, ofBroker: true },
  { id: "charts", label: "Charts", list: Charts, ofBroker: true },
  { id: "topics", group: "Messages", label: "Topics", list: Topics, item: Topic },
  { id: "attention", group: "Applications", label: "Needs attention", list: Attention },
  {
    id: "clients",
    group: "Applications",
    label: "Clients",
    list: Clients,
    item: Client,
    others: new Map([
      ["events", ClientEvents],
      ["bans", Bans],
      ["traces", Traces],
    ]),
  },
  { id: "sessions", group: "Applications", label: "Sessions", list: Sessions, item: Session },
  { id: "groups", group: "Applications", label: "Consumer groups", list: Groups, item: Group },
  { id: "queues", group: "Messages", label: "Queues", list: Queues, item: Queue },
  {
    id: "exchanges",
    group: "Messages",
    label: "Exchanges",
    list: Exchanges,
    others: new Map([
      ["bindings", Bindings],
      ["policies", Policies],
    ]),
  },
  { id: "retained", group: "Messages", label: "Retained messages", list: Retained },
  { id: "delayed", group: "Messages", label: "Delayed messages", list: Delayed, item: DelayedOfTopic },
  { id: "schemas", group: "Messages", label: "Schemas", list: Subjects, item: Subject },
  { id: "transactions", group: "Applications", label: "Open transactions", list: Transactions },
  {
    id: "connectors",
    group: "Pipelines",
    label: "Connectors",
    list: Connectors,
    item: Connector,
    others: new Map([["new-connector", NewConnector]]),
    ofBroker: true,
  },

  { id: "queries", group: "Pipelines", label: "SQL queries", list: Queries, ofBroker: true },
  { id: "users", group: "Access", label: "Users and rules", list: Users, others: new Map([["rules", Rules]]) },
  { id: "tenants", group: "Access", label: "Tenants", list: Tenants, item: Tenant },
  { id: "nodes", group: "Broker", label: "Nodes", list: Nodes, ofBroker: true },
  { id: "storage", group: "Broker", label: "Disks and alarms", list: Storage, ofBroker: true },

  { id: "plugins", group: "Broker", label: "Plugins", list: Plugins, ofBroker: true },
  { id: "profile", group: "Broker", label: "Profile", list: Profile, ofBroker: true },
  { id: "audit", group: "Broker", label: "Audit log", list: Audit, ofBroker: true },
];

/** The address of the manual, which only packages have. */
const MANUAL = document.querySelector<HTMLLinkElement>("link[rel=help]")?.href;

export function App() {
  const login = useStore(session);
  const user = useStore(me);
  const byLink = linkToken(useStore(route));
  const [error, setError] = useState<ApiError>();
  useLayoutEffect(() => {
    closeDialog();
    me.set(null);
    setError(undefined);
  }, [login?.token]);
  // Again now and then: a role may change, and a session may end.
  useTask(
    async (signal) => {
      while (login && !byLink && !signal.aborted) {
        await get<Me>("/me", {}, signal).then(
          (it) => me.set(it),
          (failure) => signal.aborted || setError(failure),
        );
        await pause(me.value ? 30_000 : REFRESH_MILLIS, signal);
      }
    },
    [login?.token, byLink],
  );
  if (!login || byLink) return <Login />;
  if (!user && error?.noActiveNode) return <Unavailable message={error.message} />;
  if (!user)
    return (
      <main class="login">
        <Problem message={error?.message} />
      </main>
    );
  return <Shell key={login.tenant} user={user} tenant={login.tenant} />;
}

function Shell({ user, tenant }: { user: Me; tenant: string }) {
  const { path } = useStore(route);
  const [menu, setMenu] = useState(false);
  const main = useRef<HTMLElement>(null);
  const sections = SECTIONS.filter((it) => !(it.ofBroker && confined()));
  const wanted = !path[0] || path[0] === "overview" ? sections[0].id : path[0];
  const section = sections.find((it) => it.id === wanted || it.others?.has(wanted));
  const page = href(...path.slice(0, 2));
  useLayoutEffect(() => {
    setMenu(false);
    main.current!.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [page]);
  useEffect(() => {
    addEventListener("keydown", focusSearch);
    return () => removeEventListener("keydown", focusSearch);
  }, []);
  return (
    <div class="shell">
      <header class={menu ? "side open" : "side"}>
        <button class="skip" onClick={() => main.current!.focus()}>
          Skip to content
        </button>
        <div class="brand">
          <img src={logo} alt="" />
          Mortise
          <button class="quiet menu" aria-label="Menu" aria-expanded={menu} onClick={() => setMenu(!menu)}>
            <Icon name="menu" />
          </button>
        </div>
        <nav aria-label="Pages">
          {[...new Set(sections.map((it) => it.group))].map((group) => (
            <div role="group" aria-label={group}>
              {group && <small aria-hidden="true">{group}</small>}
              {sections
                .filter((it) => it.group === group)
                .map((it) => (
                  <a
                    href={href(it.id)}
                    aria-current={it === section ? "page" : undefined}
                    onClick={() => setMenu(false)}
                  >
                    <Icon name={it.id} />
                    {it.label}
                  </a>
                ))}
            </div>
          ))}
          {MANUAL && (
            <a href={MANUAL} target="_blank" rel="noopener">
              <Icon name="manual" />
              Manual
            </a>
          )}
        </nav>
        <Account user={user} tenant={tenant} />
      </header>
      <main ref={main} tabIndex={-1}>
        <Content key={page} section={section} path={path} />
      </main>
      <Dialogs />
      <Toasts />
    </div>
  );
}

function Content({ section, path: [first, name, tab] }: { section?: Section; path: string[] }) {
  const [bug] = useErrorBoundary((error) => console.error(error));
  if (bug)
    return (
      <Page title="This page failed">
        <Problem message={String(bug)} />
      </Page>
    );
  if (!section)
    return (
      <Page title="Not found">
        <Empty title="There is no such page">
          <a href={href("overview")}>Go to the overview</a>
        </Empty>
      </Page>
    );
  if (name && section.item && first === section.id) return <section.item name={name} tab={tab} />;
  const List = section.others?.get(first) ?? section.list;
  return <List />;
}

function focusSearch(event: KeyboardEvent) {
  const search = document.querySelector<HTMLElement>("main .search");
  if (event.key !== "/" || !search || (event.target as Element).closest("input, textarea, select, dialog")) return;
  event.preventDefault();
  search.focus();
}

function Account({ user, tenant }: { user: Me; tenant: string }) {
  const logOut = async () => {
    await request("POST", "/logout");
    loginNotice.set("");
    session.set(null);
  };
  return (
    <div class="account">
      <div class="who">
        <strong>
          <Text value={user.user} most={60} />
        </strong>
        <small>{user.owner ? "may do everything" : (user.role ?? "no role")}</small>
      </div>
      <button
        class="quiet"
        aria-label="Dark mode"
        title="Dark mode"
        aria-pressed={useStore(dark)}
        onClick={toggleTheme}
      >
        <Icon name="theme" />
      </button>
      <button class="quiet" aria-label="Log out" title="Log out" onClick={() => attempt(logOut)}>
        <Icon name="logout" />
      </button>
      <button
        class="quiet tenant"
        disabled={!changesTenant()}
        onClick={() => openDialog(<ChangeTenant tenant={tenant} />)}
      >
        Tenant: <Text value={tenant} most={60} />
      </button>
    </div>
  );
}

function ChangeTenant({ tenant }: { tenant: string }) {
  const [name, setName] = useState(tenant);

  return (
    <FormDialog title="Change tenant" action="Show" onSubmit={() => showTenant(name)}>
      <Input
        label="Tenant"
        required
        hint="A name space of topics, users and queues; AMQP's virtual host."
        value={name}
        onChange={setName}
      />
    </FormDialog>
  );
}
