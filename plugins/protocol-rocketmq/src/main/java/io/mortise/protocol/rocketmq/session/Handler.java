// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.session;

/** Serves requests of one code, on the connection's event loop. */
@FunctionalInterface
public interface Handler {
    /** Answers once, now or later; or throws what {@link Request#fail} takes. */
    void handle(Request request);
}
