// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.spi.Refusal;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Security;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** Finds out whose credentials the requests of one connection show. On its event loop. */
record Callers(Administration administration, Security security, Connection connection) {
    /** The bearer of the admin token or of a session's; null if it is neither. */
    @Nullable Caller known(Authorization shown) {
        if (shown.user() != null) {
            return null;
        }
        return administration.authorized(shown.secret())
                ? new Caller(Caller.OWNER.principal(), host())
                : administration.session(shown.secret(), host());
    }

    /** Asks the broker's authenticators; tells null if they know nobody. Never at once. */
    void authenticate(Authorization shown, Consumer<@Nullable Caller> told) {
        Channel channel = connection.channel();
        InetSocketAddress remote = connection.remote();
        security.authenticate(
                new Credentials(shown.user(), shown.secret(), "", "http", remote),
                () -> !channel.isActive(),
                channel.eventLoop(),
                // Who shows what nobody has is nobody, though other protocols let such clients in.
                (@Nullable Admission admission, @Nullable Refusal _) ->
                        told.accept(
                                admission == null || admission.principal().anonymous()
                                        ? null
                                        : new Caller(admission.principal(), host())));
    }

    private String host() {
        return connection.remote().getAddress().getHostAddress();
    }
}
