// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

/**
 * Limits on the number of held messages, which wait until they are due or committed.
 *
 * @param maxPerTopic the limit for each topic
 * @param maxPerTenant the limit for all topics of a tenant together
 */
public record HeldMessagesConfig(int maxPerTopic, int maxPerTenant) {
    static final HeldMessagesConfig DEFAULT = new HeldMessagesConfig(20_000_000, 100_000_000);

    static HeldMessagesConfig read(Section section) throws ConfigException {
        int perTopic = section.integer("maxPerTopic", DEFAULT.maxPerTopic, 0, Integer.MAX_VALUE);
        int perTenant = section.integer("maxPerTenant", DEFAULT.maxPerTenant, 0, Integer.MAX_VALUE);
        section.done();
        return new HeldMessagesConfig(perTopic, perTenant);
    }
}
