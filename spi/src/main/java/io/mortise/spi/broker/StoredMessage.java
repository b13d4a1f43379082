// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * A message as it was published, independent of its reader. This is a view that is valid only
 * during the call that passes it.
 */
@ProviderType
public interface StoredMessage {
    /**
     * Returns the offset of the message in its partition, or -1 if the message is presented without
     * its log.
     */
    long offset();

    /** Returns the address to which the message was published. */
    Address address();

    /** Returns the body. The buffer is borrowed; retain it to keep it after the call. */
    ByteBuf payload();

    /**
     * Returns the user headers and properties, without the reserved headers. Returns the shared
     * empty list if there are none.
     */
    List<Header> headers();

    /**
     * Returns the value of the reserved header {@code m.<letter>}, or null if it is absent. A
     * protocol plugin uses such headers to pass data from its publishers to its readers. The buffer
     * is borrowed.
     */
    @Nullable ByteBuf reserved(char letter);

    /**
     * Returns the remaining lifetime in seconds, which is at least 1, or -1 if the message never
     * expires.
     */
    long remainingExpirySeconds();

    /** Returns true if the publisher declared the payload to be UTF-8 text. */
    boolean utf8Payload();

    /** Returns the timestamp in milliseconds since the Unix epoch. */
    long timestampMillis();

    /**
     * Returns the encoding that an earlier reader attached to this message during the current
     * fan-out, or null if there is none. Attachments let all subscribers of a fan-out share one
     * encoding.
     *
     * @param kind a number from 0 to 15 that distinguishes encodings
     */
    @Nullable ReferenceCounted attachment(int kind);

    /**
     * Attaches an encoding for later readers in the current fan-out. The message takes ownership of
     * the encoding, and releases it when the fan-out ends or another encoding of the same kind
     * replaces it.
     */
    void attach(int kind, ReferenceCounted encoding);
}
