// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.mapping;

import io.mortise.spi.TopicId;

import org.apache.kafka.common.Uuid;

import java.util.UUID;

/** Converts topic ids between Kafka's type and the broker's. */
public final class TopicIds {
    private TopicIds() {}

    /** Converts a topic id to Kafka's type. */
    public static Uuid kafka(TopicId id) {
        return new Uuid(id.uuid().getMostSignificantBits(), id.uuid().getLeastSignificantBits());
    }

    /** Converts a topic id to the broker's type. */
    public static TopicId mortise(Uuid id) {
        return new TopicId(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }
}
