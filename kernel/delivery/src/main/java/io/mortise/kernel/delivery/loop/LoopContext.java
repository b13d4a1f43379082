// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.publish.Publisher;

/** The state shared by all clients of one tenant on one event loop. Confined to that loop. */
public final class LoopContext {
    public final LoopTurn turn;
    public final DeliveryLoop delivery;
    public final Publisher publisher;
    int users;

    LoopContext(LoopTurn turn, DeliveryLoop delivery, Publisher publisher) {
        this.turn = turn;
        this.delivery = delivery;
        this.publisher = publisher;
    }
}
