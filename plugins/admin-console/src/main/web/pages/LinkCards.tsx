// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { actsAs } from "../api/session";
import type { ConnectorRow } from "../api/types";
import { href } from "../route";
import { count, words } from "../text/format";
import { Card, Empty, State } from "../ui/layout";
import { LocalList } from "../ui/tables";
import { Text } from "../ui/Text";
import { LinkCheck } from "./LinkCheck";

const GROUP_STATES: Record<string, string> = {
  FOLLOWING: "It has the source's offsets.",
  WAITING: "An offset is outside the copy, or could not be stored.",
  MOVED: "It has had a member or a commit here, so the link leaves it alone.",
};

export const isLink = ({ plugin, settings }: ConnectorRow) => plugin === "connector-kafka" && settings.type === "link";

/** Shows a link's check, its groups, its promoted topics, and what it does not carry. */
export function LinkCards({ link: { name, groups = [], groupsKnown, promoted = [] } }: { link: ConnectorRow }) {
  return (
    <>
      {actsAs("operator") && <LinkCheck key={name} name={name} />}
      <Card title="Consumer groups">
        <LocalList
          label="Consumer groups"
          rows={groups}
          empty={
            <Empty
              title={
                groupsKnown
                  ? "No group in source.groups has offsets in the linked topics"
                  : "The groups are unknown until the link reads them from its source"
              }
            />
          }
          columns={[
            ["Group", (it) => <Text value={it.name} />, "name"],
            ["State", (it) => <State state={groupsKnown ? it.state : "unknown"} />],
            [
              "Meaning",
              (it) =>
                groupsKnown
                  ? GROUP_STATES[it.state]
                  : `It was ${words(it.state)} when the link last read the source's groups.`,
              "minor",
            ],
          ]}
        />
      </Card>
      {promoted.length > 0 && (
        <Card title="Promoted topics">
          <LocalList
            label="Promoted topics"
            rows={promoted}
            columns={[
              [
                "Topic",
                (it) => (
                  <a href={href("topics", it.topic)}>
                    <Text value={it.topic} />
                  </a>
                ),
              ],
              ["State", (it) => <State state={it.state} />],
              ["To copy back", (it) => count(it.lag), "number"],
            ]}
          />
        </Card>
      )}
      <Card title="Not carried">
        <div class="stack">
          <p>Groups outside source.groups, share groups, users, ACLs, quotas, sessions and queues.</p>
          <p>
            <code>mortise link export {name}</code> prints the source's ACLs as a manifest, and names its users and
            quotas.
          </p>
        </div>
      </Card>
    </>
  );
}
