// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.broker.StoredMessage;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/** A base for a fake {@link StoredMessage} that was never in a log. */
public interface StoredMessageStub extends StoredMessage {
    @Override
    default long offset() {
        return -1;
    }

    @Override
    default @Nullable ByteBuf reserved(char letter) {
        return null;
    }
}
