// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

import java.util.UUID;

/**
 * Identifies a topic. A topic that is deleted and created again with the same name gets a new id.
 *
 * @param uuid the id in the form of Kafka's topic ids (KIP-516)
 */
public record TopicId(UUID uuid) {
    @Override
    public String toString() {
        return uuid.toString();
    }
}
