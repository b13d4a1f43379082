// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.codec;

/**
 * One Topic Filter of a SUBSCRIBE with its Subscription Options (MQTT 5.0, 3.8.3.1).
 *
 * @param filter a well-formed Topic Filter
 * @param options the options byte; in 3.1.1 only the QoS
 */
public record Subscription(String filter, int options) {

    /** Returns the options byte for these settings. {@code retainHandling} is 0 to 2. */
    public static int options(
            int qos, boolean noLocal, boolean retainAsPublished, int retainHandling) {
        return qos | (noLocal ? 4 : 0) | (retainAsPublished ? 8 : 0) | retainHandling << 4;
    }

    /** Maximum QoS, 0 to 2. */
    public int qos() {
        return options & 3;
    }

    /** Returns true if the client must not receive its own publishes (No Local). */
    public boolean isNoLocal() {
        return (options & 4) != 0;
    }

    /** Returns true if the RETAIN flag is forwarded as it was published. */
    public boolean isRetainAsPublished() {
        return (options & 8) != 0;
    }

    /**
     * Returns the Retain Handling: 0 always sends retained messages, 1 sends them only for a new
     * subscription, and 2 never sends them.
     */
    public int retainHandling() {
        return options >> 4 & 3;
    }
}
