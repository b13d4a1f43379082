// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.broker.Topic;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;

/**
 * What a {@link Protocol} may also implement, so that the administration can show what its clients
 * call a topic. Any thread; must not block.
 */
@ConsumerType
public interface TopicNaming {
    /**
     * What a client gives to write to the topic and to read all of it, under the protocol's own
     * words, such as {@code filter} or {@code exchange}.
     *
     * @param topic not an internal one
     * @return empty if its clients cannot name it
     */
    Map<String, String> namesOf(Topic topic);
}
