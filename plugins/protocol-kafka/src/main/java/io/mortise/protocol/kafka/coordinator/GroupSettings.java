// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import java.util.Map;

/**
 * The settings of the group coordinator.
 *
 * @param kafka the {@code group.*} and {@code offsets.*} settings, as in Kafka's server.properties
 * @param partitions the partition count with which the offsets topic is created
 */
public record GroupSettings(int nodeId, Map<String, String> kafka, int partitions) {
    public GroupSettings {
        kafka = Map.copyOf(kafka);
    }
}
