// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition;

import io.mortise.kernel.record.BatchStub;
import io.mortise.spi.broker.AckLevel;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Placement;
import io.netty.buffer.ByteBuf;

import java.util.concurrent.Executor;

/** A partition to which broker nodes append a {@link BatchStub} in place of a batch. */
public interface StubPartition extends Partition {
    /** Returns true if the topic's records may be in packs. */
    boolean takesStubs();

    /**
     * Appends one stub, which begins at index 0, as {@link Partition#append} would append its
     * batch.
     */
    boolean appendStub(
            ByteBuf stub,
            Partition.Origin origin,
            AckLevel level,
            Executor executor,
            AppendCallback callback,
            Placement placement);
}
