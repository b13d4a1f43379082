// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.netty.buffer.ByteBuf;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Recognises a protocol by the first bytes of a connection. It is called on the event loop and must
 * not change the buffer's indices.
 */
@ConsumerType
@FunctionalInterface
public interface Detector {
    /** A detector that matches every connection. */
    Detector ANY = bytes -> Detection.MATCH;

    /**
     * Determines whether the bytes belong to this protocol.
     *
     * @param bytes borrowed: the bytes received so far, at most 64
     */
    Detection detect(ByteBuf bytes);

    /** The result of a detection. */
    enum Detection {
        MATCH,
        NO_MATCH,
        NEED_MORE
    }
}
