// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.security.Principal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;

/**
 * Creates a tenant's topic for replies. A reply is useless once its requester has disconnected, so
 * it does not wait for the disk and is deleted soon. The topic does not use the memory engine,
 * whose capacity all tenants share.
 */
final class InboxTopic {
    static final String NAME = "_INBOX";

    private static final Logger LOG = LoggerFactory.getLogger(InboxTopic.class);
    private static final Map<String, String> CONFIGS =
            Map.of(
                    "durability",
                    "MEMORY",
                    "cleanup.policy",
                    "delete",
                    "retention.ms",
                    "60000",
                    "segment.ms",
                    "60000");

    private InboxTopic() {}

    static Topics.TopicSpec spec(TenantId tenant) {
        return new Topics.TopicSpec(tenant, NAME, 1, CONFIGS, false);
    }

    /**
     * Creates the topic if it is missing and the user may read the filter, and runs a task on the
     * connection's event loop. Without the topic, replies are routed like other messages.
     */
    static void ensure(Broker broker, NatsConnection client, AddressFilter filter, Runnable then) {
        Principal user = client.principal();
        if (!filter.text().startsWith(NAME + "/")
                || broker.topics().find(user.tenant(), NAME) != null
                || !client.mayRead(filter)) {
            then.run();
            return;
        }
        var _ =
                broker.topics()
                        .create(spec(user.tenant()))
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    if (failure != null) {
                                        LOG.debug(
                                                "Topic {} of tenant {} was not created",
                                                NAME,
                                                user.tenant(),
                                                failure);
                                    }
                                    then.run();
                                },
                                client.connection().channel().eventLoop());
    }
}
