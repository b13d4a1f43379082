// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.TopicSpec;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An optional ability of a {@link Protocol}: it has topics that need particular settings, whichever
 * protocol or node causes their creation.
 *
 * @since 1.3
 */
@ConsumerType
public interface AutomaticTopics {
    /**
     * Returns how to create a topic that a client is about to use, or null for the defaults. May be
     * called from any thread, and must not block.
     */
    @Nullable TopicSpec automaticTopic(TenantId tenant, String name);
}
