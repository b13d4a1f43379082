// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

/** Handles the requests with one request code, on the connection's event loop. */
@FunctionalInterface
public interface Handler {
    /**
     * Responds to the request once, now or later, or throws an exception that {@link Request#fail}
     * converts to a response.
     */
    void handle(Request request);
}
