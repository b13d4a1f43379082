// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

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
    private final SessionRequest request;
    private final BooleanSupplier gone;
    private final Receiver receiver;
    private final Sessions.OpenCallback callback;
    private @Nullable OnlineSession session;

    LocalRequester(
            SessionHost host,
            SessionRequest request,
            BooleanSupplier gone,
            Receiver receiver,
            Sessions.OpenCallback callback) {
        this.gone = gone;
        this.host = host;
        this.request = request;
        this.receiver = receiver;
        this.callback = callback;
    }

    @Override
    public void confirm(Consumer<Boolean> wanted) {
        wanted.accept(!gone.getAsBoolean());
    }

    @Override
    public SessionHolder create(LocalBackend backend, ResumedState state) {
        session = new OnlineSession(host, backend, backend.context(), request, receiver, state);
        session.closeWithPlugin(backend::end);
        return session;
    }

    @Override
    public void opened() {
        callback.completed(session, null);
    }

    @Override
    public void refused(Refusal refusal) {
        callback.completed(null, refusal);
    }
}
