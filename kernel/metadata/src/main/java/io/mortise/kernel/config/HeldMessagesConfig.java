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
    static HeldMessagesConfig read(Section section) throws ConfigException {
        int perTopic = section.integer("maxPerTopic", 20_000_000, 0, Integer.MAX_VALUE);
        int perTenant = section.integer("maxPerTenant", 100_000_000, 0, Integer.MAX_VALUE);
        section.done();
        return new HeldMessagesConfig(perTopic, perTenant);
    }
}
