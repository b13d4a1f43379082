// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.backlog;

/** Ends the import of one queue, while other queues can still be imported. */
final class Obstacle extends Exception {
    private static final long serialVersionUID = 1L;

    Obstacle(String message) {
        super(message, null, false, false);
    }
}
