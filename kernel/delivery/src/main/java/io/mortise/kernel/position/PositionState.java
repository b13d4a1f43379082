// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.position;

import io.mortise.kernel.state.IncrementalState;

import java.util.HashMap;
import java.util.Map;

/** The state stored under one name. Guarded by its shard's lock. */
final class PositionState extends IncrementalState {
    /** The epoch of the latest writer. */
    long epoch;

    final Map<String, String> texts = new HashMap<>();

    /**
     * The producers whose transactions may still lack a marker in some partition, by producer id.
     */
    final Map<Long, ProducerTransactions> producers = new HashMap<>();
}
