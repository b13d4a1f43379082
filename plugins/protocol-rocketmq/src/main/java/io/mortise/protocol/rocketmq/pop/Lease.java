// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.pop;

import org.jspecify.annotations.Nullable;

/** A message that a consumer has. Changed on its taker's loop. */
final class Lease {
    /** Where a message is. */
    record Place(int partition, long offset) {}

    final Taker taker;
    final long tag;
    final Place place;
    final long popMillis;

    /** With whose end it goes back; null if only its time counts. */
    @Nullable Holder holder;

    Lease(Taker taker, long tag, Place place, long popMillis) {
        this.taker = taker;
        this.tag = tag;
        this.place = place;
        this.popMillis = popMillis;
    }
}
