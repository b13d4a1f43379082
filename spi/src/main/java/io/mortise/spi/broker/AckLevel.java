// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

/**
 * The point at which an append is acknowledged. The constants are ordered from weakest to
 * strongest.
 */
public enum AckLevel {
    /** The records have been assigned their offsets (QoS 0, Kafka acks=0). */
    SEQUENCED,
    /** The records have been written to the operating system (Kafka acks=1). */
    WRITTEN,
    /**
     * The records are as durable as the topic requires, so the high watermark has passed them (QoS
     * 1 and 2, Kafka acks=all).
     */
    DURABLE
}
