// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

/** The type of resource to which an operation applies. A minor version may add constants. */
public enum ResourceType {
    /**
     * A topic, such as {@code factory}, or an address within a topic, such as {@code
     * factory/line1/temp}.
     */
    TOPIC,
    GROUP,
    TRANSACTION,
    QUEUE,
    EXCHANGE,
    CONNECTOR,
    PLUGIN,
    USER,
    CLUSTER
}
