// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import com.nimbusds.jwt.SignedJWT;

/** The keys that verify token signatures. Implementations are thread-safe and may block. */
interface Keys {
    /** Returns true if one of the keys verifies the token's signature. */
    boolean verify(SignedJWT token);

    /** Returns true if the last attempt to load the keys failed or is overdue. Does not block. */
    default boolean isStale() {
        return false;
    }
}
