// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

/**
 * An operation that access rules can allow or deny. The constants are a superset of Kafka's
 * operations and include AMQP's configure permission. A minor version may add constants.
 */
public enum Operation {
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER,
    DESCRIBE,
    CLUSTER_ACTION,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    IDEMPOTENT_WRITE,
    CONFIGURE,
    /** Matches every operation. It is valid only in rules. */
    ALL
}
