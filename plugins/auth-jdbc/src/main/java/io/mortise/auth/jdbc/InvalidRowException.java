// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

/**
 * Thrown if the result of a query cannot be used to authenticate a user. The message never contains
 * a password or a hash.
 */
final class InvalidRowException extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidRowException(String message) {
        super(message);
    }
}
