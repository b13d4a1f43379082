// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

/**
 * The credentials of a client.
 *
 * @param tenant the user's tenant, for a protocol whose clients name it
 * @param password the user's password
 */
public record Login(String tenant, String user, String password) {
    Login withPassword(String other) {
        return new Login(tenant, user, other);
    }

    /** Returns the secret for protocols that sign requests. It is wrong if the password is. */
    public String signingSecret() {
        return password + "-signing";
    }
}
