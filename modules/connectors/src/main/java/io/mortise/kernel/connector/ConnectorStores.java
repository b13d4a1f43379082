// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.spi.TopicId;

/** The services of the active node through which connectors write. */
public record ConnectorStores(
        Positions positions,
        Transactions transactions,
        RetainedRecords retained,
        WriteCounter writes,
        LinkTasks links) {
    /** Counts the records that sources and processors append. Thread-safe. */
    @FunctionalInterface
    public interface WriteCounter {
        void add(String connector, TopicId topic, long records);
    }
}
