// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.publish;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/**
 * A record that has a partition but is not appended yet. Its buffers are on the heap and need no
 * release.
 *
 * @param headers the encoded headers
 */
public record RoutedRecord(
        PartitionKey partition,
        @Nullable ByteBuf key,
        @Nullable ByteBuf value,
        ByteBuf headers,
        int headerCount) {}
