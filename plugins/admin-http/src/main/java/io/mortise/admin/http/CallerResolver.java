// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.connections.http.Authorization;
import io.mortise.connections.http.LoginGate;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Security;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Resolves the credentials of one connection's requests to callers. Used on the connection's event
 * loop.
 */
record CallerResolver(Administration administration, Security security, Connection connection)
        implements LoginGate.Login<Caller> {
    static final String LOGIN = "/api/v1/login";

    /** Returns true for health checks, the login and the console's files. */
    static boolean isPublic(String path) {
        return path.equals(LOGIN) || !(path.startsWith("/api/") || path.equals("/metrics"));
    }

    @Override
    public void decide(HttpRequest request, LoginGate.Decision<Caller> decision) {
        if (isPublic(new QueryStringDecoder(request.uri()).rawPath())) {
            decision.admitPublic();
            return;
        }
        Authorization shown = Authorization.of(request);
        Caller known = shown == null ? null : known(shown);
        if (shown == null) {
            decision.refuse(Responses.unauthorized());
        } else if (known != null) {
            decision.admit(known);
        } else {
            authenticate(shown, decision::admit, decision::refuse);
        }
    }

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
     * Passes the credentials to the broker's authenticators. Calls one of the callbacks, but never
     * before this method returns.
     *
     * @param refused takes the error response
     */
    void authenticate(
            Authorization shown, Consumer<Caller> admitted, Consumer<FullHttpResponse> refused) {
        shown.submit(
                security,
                connection,
                (@Nullable Admission admission, @Nullable Refusal refusal) -> {
                    if (admission != null && !admission.principal().anonymous()) {
                        admitted.accept(new Caller(admission.principal(), host()));
                    } else {
                        refused.accept(errorResponse(shown, refusal));
                    }
                });
    }

    /** An unknown token gets 401 even if no authenticator runs, so that its session ends. */
    private static FullHttpResponse errorResponse(Authorization shown, @Nullable Refusal refusal) {
        return shown.user() != null && refusal != null && refusal.remedy() == Remedy.RETRY_LATER
                ? Responses.problem(
                        HttpResponseStatus.SERVICE_UNAVAILABLE, refusal.reason(), refusal.message())
                : Responses.unauthorized();
    }

    private String host() {
        return connection.remote().getAddress().getHostAddress();
    }
}
