// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.metadata.ConnectorDefinition;

import java.util.Map;

/**
 * What the runtime needs to know of links when it changes or describes a connector. Thread-safe.
 */
public interface LinkState {
    /** Refuses a link whose source is this cluster. Blocks. */
    void requireOtherCluster(ConnectorDefinition link);

    /** Returns true if a connector owns topics as a link, or has promoted some. */
    boolean hasTopics(ConnectorDefinition connector);

    /** Returns the ends of a link's partitions, by {@code TOPIC-PARTITION}. */
    Map<String, String> positions(ConnectorDefinition link);

    /** Ends the background work of a link that has been removed. */
    void forget(String link);
}
