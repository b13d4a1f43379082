// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useState } from "preact/hooks";
import { type ApiError, request } from "../api/client";
import { loginNotice, session } from "../api/session";
import logo from "../logo.svg";
import { href, replaceAddress, type Route, route } from "../route";
import { useStore } from "../store";
import { useSubmit } from "../ui/dialogs";
import { Input, useForm } from "../ui/fields";
import { Card, Note, Problem, Snippet } from "../ui/layout";
import { Text } from "../ui/Text";
import { Unavailable } from "./Nodes";

/** The token of a login link, `#token=...`. */
export function linkToken({ path }: Route): string | undefined {
  return /^token=(.*)$/.exec(path[0])?.[1];
}

async function logIn(credentials: object) {
  const answer = await request<{ session: string; tenant: string }>("POST", "/login", credentials, { tenant: null });
  loginNotice.set("");
  session.set({ token: answer.session, tenant: answer.tenant });
}

export function Login() {
  const token = linkToken(useStore(route));
  const notice = useStore(loginNotice);
  const [form, field] = useForm({ user: "", password: "" });
  const { busy, error, submit } = useSubmit();
  const [unavailable, setUnavailable] = useState("");
  const logInByPassword = () =>
    logIn(form).catch((failure: ApiError) => {
      if (!failure.noActiveNode) throw failure;
      setUnavailable(failure.message);
    });
  useEffect(() => {
    document.title = "Log in · Mortise";
    if (token === undefined) return;
    // A link that was used already leaves a browser that is logged in as it is.
    logIn({ token })
      .catch((failure) => loginNotice.set(failure.message))
      .then(() => replaceAddress(href("overview")));
  }, [token]);
  if (token !== undefined)
    return (
      <main class="login">
        <p class="loading" aria-busy="true">
          Logging in…
        </p>
      </main>
    );
  if (unavailable) return <Unavailable message={unavailable} onRetry={() => setUnavailable("")} />;
  return (
    <main class="login">
      <h1 class="brand">
        <img src={logo} alt="" />
        Log in to Mortise
      </h1>
      {notice && (
        <Note tone="warning">
          <Text value={notice} />
        </Note>
      )}
      <Card>
        <form class="stack" onSubmit={submit(logInByPassword)}>
          <Input label="User" required autocomplete="username" {...field("user")} />
          <Input label="Password" type="password" required autocomplete="current-password" {...field("password")} />
          <Problem message={error} />
          <button class="primary" aria-disabled={busy}>
            Log in
          </button>
        </form>
      </Card>
      <Card title="No user yet?">
        <div class="stack">
          <p>
            There is no default password. On the broker's machine, this command prints a link that logs you in once:
          </p>
          <Snippet text="mortise console" />
        </div>
      </Card>
    </main>
  );
}
