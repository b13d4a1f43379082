// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * Signals a temporary failure: the external system is unavailable or busy, and the operation should
 * be retried.
 */
public class RetriableException extends Exception {
    private static final long serialVersionUID = 1L;

    public RetriableException(String message, Throwable cause) {
        super(message, cause);
    }
}
