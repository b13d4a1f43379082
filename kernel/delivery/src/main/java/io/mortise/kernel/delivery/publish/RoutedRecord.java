// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.broker.HeldMessage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

/**
 * A record that has a partition but is not appended yet. Its buffers are on the heap and need no
 * release.
 *
 * @param headers the encoded headers
 * @param dueMillis the time until which the record is held outside its topic, or 0
 */
public record RoutedRecord(
        PartitionKey partition,
        @Nullable ByteBuf key,
        @Nullable ByteBuf value,
        ByteBuf headers,
        int headerCount,
        long dueMillis) {
    /** Returns the form in which the record is held until its transaction is decided. */
    public HeldMessage toUndecided() {
        return DelayedPublishes.undecided(
                key == null ? null : ByteBufUtil.getBytes(key),
                value == null ? null : ByteBufUtil.getBytes(value),
                DelayedPublishes.decode(headers, headerCount),
                dueMillis);
    }
}
