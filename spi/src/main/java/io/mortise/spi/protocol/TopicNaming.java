// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.broker.Topic;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;

/**
 * Optionally implemented by a {@link Protocol}, so that the administration can show the names by
 * which the protocol's clients refer to a topic. It may be called from any thread and must not
 * block.
 */
@ConsumerType
public interface TopicNaming {
    /**
     * Returns the names that a client uses to write to the topic and to read all of it. The keys
     * are the protocol's own terms, such as {@code filter} or {@code exchange}.
     *
     * @param topic a topic that is not internal
     * @return the names, or an empty map if the protocol's clients cannot address the topic
     */
    Map<String, String> namesOf(Topic topic);
}
