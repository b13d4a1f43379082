// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.ldap;

/** Thrown if the directory knows a name, but its entries do not describe one valid user. */
final class InvalidUserException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidUserException(String message) {
        super(message);
    }
}
