// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.settings;

import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.broker.Topic;

/**
 * A topic whose storage engine can change. Each change starts a new generation, to which the
 * partitions move independently.
 */
public interface GenerationalTopic extends Topic {
    /** Returns the generation that should receive appends. Generations are numbered from 0. */
    int generation();

    /** Returns the generation in which a partition was created. */
    int firstGeneration(int partition);

    /** Returns the storage engine of a generation, which must not exceed {@link #generation}. */
    String engineOf(int generation);

    /** Returns true if the records of older generations are to be moved to the current engine. */
    default boolean movesRecords() {
        return false;
    }

    /** Returns true if the setting was configured explicitly, for this topic or for all topics. */
    boolean chosen(String key);

    default TierSettings tierSettings() {
        return TierSettings.OFF;
    }

    /** Returns the committed root of a partition. */
    default RemoteRoot remoteRoot(int partition) {
        return RemoteRoot.NONE;
    }
}
