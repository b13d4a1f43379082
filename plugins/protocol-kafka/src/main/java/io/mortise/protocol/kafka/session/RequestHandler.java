// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import org.apache.kafka.common.protocol.ApiMessage;

/** Handles the requests of one API. */
@FunctionalInterface
public interface RequestHandler<Q extends ApiMessage> {
    /**
     * Handles a request on the connection's event loop, without blocking. Responds with {@link
     * Request#respond}, immediately or later. An exception is a bug and closes the connection.
     */
    void handle(Request<Q> request);
}
