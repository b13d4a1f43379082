// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static io.mortise.tests.tenants.Account.asOwner;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.ClientQuota;
import io.mortise.spi.testing.Await;
import io.mortise.tests.login.QuickPasswords;

import java.nio.file.Path;

/** An isolated tenant with an administrator, whose quotas the broker's owner sets. */
record LimitedTenant(Account account) {
    /** The rate that {@link #assertWithinRate} expects. */
    static final int RATE = 100_000;

    /** Starts a broker with all protocols. */
    static EmbeddedBroker startBroker(Path data) throws Exception {
        return EmbeddedBroker.builder(data)
                .plugins(
                        "storage-segment",
                        "auth-builtin",
                        "admin-http",
                        "protocol-mqtt",
                        "protocol-kafka",
                        "protocol-amqp",
                        "protocol-rocketmq")
                .config("topics: {defaults: {partitions: 1}}\n" + QuickPasswords.CONFIG)
                .start();
    }

    static LimitedTenant create(EmbeddedBroker broker, String name, String... topics) {
        asOwner(broker, 200, "PUT /tenants/" + name, "");
        for (String topic : topics) {
            asOwner(broker, 200, "POST /topics?tenant=" + name, "{'name': '" + topic + "'}");
        }
        return new LimitedTenant(
                new Account("admin@" + name, name).create(broker, "administrator"));
    }

    /** Sets a quota, or removes it for null. */
    void limit(EmbeddedBroker broker, String quota, Object limit) {
        asOwner(
                broker,
                200,
                "PATCH /tenants/" + account.tenant(),
                "{'quotas': {'%s': %s}}".formatted(quota, limit));
    }

    /** Sets a rate or the quota of stored bytes, and waits until clients are subject to it. */
    void limitMessages(EmbeddedBroker broker, String quota, long limit) {
        limit(broker, quota, limit);
        try (ClientQuota client = broker.broker().quotas().attach(new TenantId(account.tenant()))) {
            Await.until("the quota", client::isLimited);
        }
    }

    /**
     * Sets a quota of one stored byte for a tenant that has messages, and waits until it is full.
     */
    void fill(EmbeddedBroker broker) {
        limit(broker, "stored.bytes", 1);
        try (ClientQuota client = broker.broker().quotas().attach(new TenantId(account.tenant()))) {
            Await.until("a full tenant", () -> client.checkStorage() != null);
        }
    }

    JsonNode quota(EmbeddedBroker broker, String quota) {
        return asOwner(broker, 200, "GET /tenants/" + account.tenant(), "")
                .path("quotas")
                .path(quota);
    }

    long used(EmbeddedBroker broker, String quota) {
        return quota(broker, quota).path("used").asLong();
    }

    /**
     * Asserts an upper bound, which a slow machine cannot break: the rate, a burst of one second,
     * and the messages that are sent before they are paid for.
     */
    static void assertWithinRate(int messages, int unpaidMessages, long startNanos) {
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        assertThat((double) (messages - unpaidMessages) * Transport.MESSAGE_BYTES)
                .as("bytes in %.2f s", seconds)
                .isLessThanOrEqualTo(RATE * (seconds + 1));
    }
}
