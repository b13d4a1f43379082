// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.kernel.routing.AddressMapping;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Objects;

/**
 * The counts of one connection in one topic during one interval. It is its own key in a map, so
 * that a lookup allocates nothing. Confined to an event loop until it is collected.
 */
final class Flow {
    private @Nullable ConnectionMeter meter;
    private TenantId tenant = TenantId.DEFAULT;
    private byte[] topic = {};
    private int length;
    private int hash;
    private long messagesIn;
    private long bytesIn;
    private long messagesOut;
    private long bytesOut;

    /** Makes this flow stand for the first level of an address, which it does not copy. */
    Flow identify(ConnectionMeter owner, TenantId ofTenant, byte[] address) {
        meter = owner;
        tenant = ofTenant;
        topic = address;
        // A client cannot choose names that collide, because it does not know the multiplier.
        int multiplier = System.identityHashCode(owner) | 1;
        int end = Math.min(address.length, TopicNames.MAX_LENGTH + 1);
        hash = multiplier;
        for (length = 0; length < end && address[length] != '/'; length++) {
            hash = hash * multiplier + address[length];
        }
        return this;
    }

    /**
     * Returns a flow with the same identity and no counts, which does not reference the address.
     *
     * @param recentTopics a cache of names, by which the flows of a topic usually share one array
     */
    Flow copy(byte[][] recentTopics) {
        byte[] name = Arrays.copyOf(topic, length);
        int slot = Math.floorMod(Arrays.hashCode(name), recentTopics.length);
        if (!Arrays.equals(recentTopics[slot], name)) {
            recentTopics[slot] = name;
        }
        return new Flow().identify(meter(), tenant, recentTopics[slot]);
    }

    /** Returns the first level of the addresses of a {@link #copy}. It must not be modified. */
    byte[] level() {
        return topic;
    }

    void addIn(long messages, long bytes) {
        messagesIn += messages;
        bytesIn += bytes;
    }

    void addOut(long messages, long bytes) {
        messagesOut += messages;
        bytesOut += bytes;
    }

    ConnectionMeter meter() {
        return requireNonNull(meter);
    }

    /** Returns the name of the topic, or null for a reserved address, which has none. */
    @Nullable String topic() {
        String level = new String(topic, 0, length, UTF_8);
        if (AddressMapping.isReserved(level)) {
            return null;
        }
        return TopicNames.legal(topic, 0, length) ? level : TopicNames.CATCH_ALL;
    }

    TrafficReport.ClientUse use() {
        return meter().use(tenant, new Volume(messagesIn, bytesIn, messagesOut, bytesOut));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Flow it
                && Objects.equals(meter, it.meter)
                && tenant.equals(it.tenant)
                && Arrays.equals(topic, 0, length, it.topic, 0, it.length);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
