// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;

/**
 * A user's signing secret, which it does not show: for protocols in which every request is signed.
 * Keep one for each connection. One thread.
 */
@ProviderType
public interface SigningKey {
    /**
     * Whether {@code signature} is the HMAC-SHA1 of the bytes under the secret that the user has
     * now. Does not block, and neither counts nor logs: where it says no, {@link Security#verify}
     * makes the refusal.
     *
     * @param signed borrowed; one after the other, each from position to limit, which stay
     */
    boolean verifies(byte[] signature, ByteBuffer... signed);
}
