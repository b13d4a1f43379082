// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;

/**
 * Verifies signatures with a user's signing secret without exposing the secret, for protocols in
 * which every request is signed. Keep one instance per connection, and use it from a single thread.
 */
@ProviderType
public interface SigningKey {
    /**
     * Returns true if {@code signature} is the HMAC-SHA1 of the bytes, keyed with the user's
     * current secret. This method does not block, and neither counts nor logs failures. If it
     * returns false, call {@link Security#verify} to obtain the refusal.
     *
     * @param signed borrowed: the buffers in order, each from its position to its limit. Positions
     *     and limits are not changed
     */
    boolean verifies(byte[] signature, ByteBuffer... signed);
}
