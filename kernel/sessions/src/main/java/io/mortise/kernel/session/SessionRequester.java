// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Sessions.SessionRequest;

import java.util.function.Consumer;

/** Receives the result of a claim, on the event loop of its request. */
interface SessionRequester {
    /**
     * Finds out whether the client still waits, before its claim ends another connection. It is
     * called on any thread, and may call back on any.
     */
    void confirm(Consumer<Boolean> wanted);

    /** Creates the holder, which must not end before {@link #opened}. */
    SessionHolder create(SessionRequest request, LocalBackend backend, ResumedState state);

    void opened();

    void refused(Refusal refusal);
}
