// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.connections.http.Authorization;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;
import io.mortise.spi.security.UserStore;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaderNames;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * Authenticates HTTP requests with the broker's authenticator chain, by basic authentication (RFC
 * 7617) or a bearer token (RFC 6750).
 */
public final class Logins {
    private final Security security;
    private final UserStore users;
    private final VirtualHosts hosts;

    public Logins(ManagementContext inside) {
        this.security = inside.broker().security();
        this.users = inside.access().users();
        this.hosts = inside.hosts();
    }

    /**
     * Authenticates a request. Blocks.
     *
     * @param authorization the header, or null
     * @throws ApiException 401, or 503 if a password cannot be verified now
     */
    Caller login(@Nullable String authorization, InetSocketAddress remote, EventLoop loop) {
        Authorization shown = Authorization.parse(authorization);
        if (shown == null) {
            throw refused();
        }
        String name = shown.user();
        byte[] password = shown.secret();
        if (name == null) {
            return caller(authenticate(null, password, remote).principal(), "", remote, loop);
        }
        // As for AMQP, default credentials from this machine may log in anonymously.
        boolean localGuest =
                name.equals(Guest.NAME)
                        && Arrays.equals(password, Guest.NAME.getBytes(StandardCharsets.UTF_8))
                        && isLoopback(remote);
        Principal principal = null;
        if (!localGuest || !users.isEmpty()) { // skip the slow hash if no user exists
            Outcome outcome = authenticate(name, password, remote);
            Refusal refusal = outcome.refusal();
            if (!localGuest && refusal != null && refusal.remedy() == Remedy.RETRY_LATER) {
                throw new ApiException(503, "service_unavailable", refusal.message());
            }
            principal = outcome.principal();
        }
        if (principal == null && localGuest) {
            principal = authenticate(null, null, remote).principal();
        }
        return caller(principal, name, remote, loop);
    }

    /**
     * Authenticates a request and requires the monitoring tag. Blocks.
     *
     * @throws RuntimeException which becomes the error response
     */
    public void checkMonitors(Request request, InetSocketAddress remote, EventLoop loop) {
        String authorization = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        if (!login(authorization, remote, loop).is(Tag.MONITORING)) {
            throw ApiException.notAuthorised("Not monitor user");
        }
    }

    private Caller caller(
            @Nullable Principal principal,
            String shownName,
            InetSocketAddress remote,
            EventLoop loop) {
        if (principal == null) {
            throw refused();
        }
        // The user name comes from the principal, because a token carries its own.
        String name = principal.anonymous() ? shownName : principal.name();
        Caller caller = new Caller(principal, name, remote, loop, security, hosts);
        if (!caller.isAdmitted()) {
            throw ApiException.notAuthorised("Not management user");
        }
        return caller;
    }

    private static ApiException refused() {
        return new ApiException(401, "not_authorized", "Login failed");
    }

    private static boolean isLoopback(InetSocketAddress remote) {
        return remote.getAddress() != null && remote.getAddress().isLoopbackAddress();
    }

    /** The result of a login. Both components are null for unknown credentials. */
    private record Outcome(@Nullable Principal principal, @Nullable Refusal refusal) {}

    /** Unknown credentials never count as anonymous. */
    private Outcome authenticate(
            @Nullable String name, byte @Nullable [] password, InetSocketAddress remote) {
        CompletableFuture<Outcome> judged = new CompletableFuture<>();
        security.authenticate(
                new Credentials(name, password, "", "amqp", remote),
                Runnable::run,
                (@Nullable Admission admission, @Nullable Refusal refusal) -> {
                    Principal principal = admission == null ? null : admission.principal();
                    boolean unknown =
                            principal != null && principal.anonymous() && password != null;
                    judged.complete(new Outcome(unknown ? null : principal, refusal));
                });
        return judged.join();
    }
}
