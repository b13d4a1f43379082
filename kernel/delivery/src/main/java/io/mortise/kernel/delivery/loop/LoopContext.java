// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.publish.Publisher;

import org.jspecify.annotations.Nullable;

/** The state shared by all clients of one tenant on one event loop. Confined to that loop. */
public final class LoopContext {
    public final LoopTurn turn;
    public final DeliveryLoop delivery;

    /** Null on a broker node, where the active node publishes. */
    private final @Nullable Publisher publisher;

    int users;

    LoopContext(LoopTurn turn, DeliveryLoop delivery, @Nullable Publisher publisher) {
        this.turn = turn;
        this.delivery = delivery;
        this.publisher = publisher;
    }

    public Publisher publisher() {
        return requireNonNull(publisher);
    }

    void close() {
        if (publisher != null) {
            publisher.close();
        }
    }
}
