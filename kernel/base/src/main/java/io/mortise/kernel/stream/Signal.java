// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import io.netty.buffer.ByteBuf;

/** The requests that have an empty body. */
public enum Signal implements Request {
    /** Makes a connection the broker node's stream. The response follows the first offsets. */
    START(Op.START),
    /** Ends the broker node's lease. */
    LEAVE(Op.LEAVE),
    /** The response follows the metadata and the offsets that are committed. */
    SYNC(Op.SYNC),
    /** The broker node has named all its sessions. */
    LISTED(Op.LISTED),
    /** The active node has answered all writes that it has applied, and applies no further one. */
    DRAINED(Op.DRAINED),

    /** Asks a broker node for its clients. */
    CLIENTS(Op.CLIENTS),

    /** Asks a broker node for the traffic of its clients since the last such request. */
    TRAFFIC(Op.TRAFFIC),

    /** Asks a broker node for the publishes that it has refused since the last such request. */
    REFUSED_PUBLISHES(Op.REFUSED_PUBLISHES),

    /** Asks a journal node whether it takes packs. */
    JOURNAL_STATE(Op.JOURNAL_STATE);

    private final Op op;

    Signal(Op op) {
        this.op = op;
    }

    @Override
    public Op op() {
        return op;
    }

    @Override
    public void write(ByteBuf out) {
        // There are no fields.
    }
}
