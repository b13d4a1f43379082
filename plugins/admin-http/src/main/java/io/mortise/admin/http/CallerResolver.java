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

/**
 * Resolves the credentials of one connection's requests to callers. Used on the connection's event
 * loop.
 */
record CallerResolver(Administration administration, Security security, Connection connection) {
    /**
     * Returns the caller for the admin token or a session token, or null for any other credentials.
     */
    @Nullable Caller known(Authorization shown) {
        if (shown.user() != null) {
            return null;
        }
        return administration.authorized(shown.secret(), connection)
                ? new Caller(Caller.OWNER.principal(), host())
                : administration.session(shown.secret(), host());
    }

    /**
     * Passes the credentials to the broker's authenticators. Calls {@code told} with the caller, or
     * with null if authentication fails, but never before this method returns.
     */
    void authenticate(Authorization shown, Consumer<@Nullable Caller> told) {
        Channel channel = connection.channel();
        InetSocketAddress remote = connection.remote();
        security.authenticate(
                new Credentials(shown.user(), shown.secret(), "", "http", remote),
                () -> !channel.isActive(),
                channel.eventLoop(),
                // Unknown credentials are rejected here, although other protocols admit such
                // clients anonymously.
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
