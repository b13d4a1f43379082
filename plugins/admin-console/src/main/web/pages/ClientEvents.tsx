// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

import { useResource } from "../api/hooks";
import { href } from "../route";
import { count } from "../text/format";
import { Await, Badge, Card, Facts } from "../ui/layout";
import { Text } from "../ui/Text";
import { ClientsPage } from "./Clients";

interface Status {
  enabled: boolean;
  topic: string;
  stored: number;
  queued: number;
  dropped: number;
  lastError: string | null;
}

export function ClientEvents() {
  const loaded = useResource<Status>("/client-events");
  return (
    <ClientsPage tab="events" about="Connects, disconnects and subscriptions of MQTT clients, stored in a topic.">
      <Await loaded={loaded}>
        {(status) => (
          <Card title="Since the start, in all tenants">
            <div class="stack">
              <Facts
                rows={[
                  ["Events", status.enabled ? <Badge tone="good">on</Badge> : "off (clients.events in mortise.yaml)"],
                  status.enabled && ["Topic", <a href={href("topics", status.topic)}>{status.topic}</a>],
                  ["Stored", count(status.stored)],
                  ["Waiting to be stored", count(status.queued)],
                  ["Dropped", count(status.dropped)],
                  status.lastError !== null && ["Last error", <Text value={status.lastError} most={1000} />],
                ]}
              />
            </div>
          </Card>
        )}
      </Await>
    </ClientsPage>
  );
}
