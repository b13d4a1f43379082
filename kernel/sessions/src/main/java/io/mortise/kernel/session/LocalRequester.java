// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Sessions;
import io.mortise.spi.broker.Sessions.SessionRequest;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Opens a session for a connection of this node. */
final class LocalRequester implements SessionRequester {
    private final SessionHost host;

    private @Nullable OnlineSession session;

    /** Null once the session is open, because it may outlive the version of the plugin. */
    private @Nullable Caller caller;

    private record Caller(
            BooleanSupplier gone, Receiver receiver, Sessions.OpenCallback callback) {}

    LocalRequester(
            SessionHost host,
            BooleanSupplier gone,
            Receiver receiver,
            Sessions.OpenCallback callback) {

        this.host = host;

        this.caller = new Caller(gone, receiver, callback);
    }

    @Override
    public void confirm(Consumer<Boolean> wanted) {
        wanted.accept(!requireNonNull(caller).gone().getAsBoolean());
    }

    @Override
    public SessionHolder create(SessionRequest request, LocalBackend backend, ResumedState state) {
        Receiver receiver = requireNonNull(caller).receiver();
        session = new OnlineSession(host, backend, backend.context(), request, receiver, state);
        session.closeWithPlugin(backend::end);
        return session;
    }

    @Override
    public void opened() {
        Sessions.OpenCallback callback = requireNonNull(caller).callback();
        caller = null;
        callback.completed(session, null);
    }

    @Override
    public void refused(Refusal refusal) {
        requireNonNull(caller).callback().completed(null, refusal);
    }
}
