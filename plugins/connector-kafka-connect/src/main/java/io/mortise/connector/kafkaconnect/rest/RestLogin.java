// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.kafkaconnect.rest;

import io.mortise.connections.http.Authorization;
import io.mortise.connections.http.LoginGate;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.Security;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;

import org.jspecify.annotations.Nullable;

/**
 * Admits users of the broker and bearers of the admin token. Tools that support only Basic
 * authentication send the token as the password of the user {@code token}.
 */
record RestLogin(Administration administration, Security security, Connection connection)
        implements LoginGate.Login<Caller> {
    private static final String TOKEN_USER = "token";

    @Override
    public void decide(HttpRequest request, LoginGate.Decision<Caller> decision) {
        Authorization shown = Authorization.of(request);
        if (shown == null) {
            conclude(null, decision);
        } else if (isToken(shown) && administration.authorized(shown.secret(), connection)) {
            conclude(Caller.OWNER.principal(), decision);
        } else {
            authenticate(shown, decision);
        }
    }

    private static boolean isToken(Authorization shown) {
        return shown.user() == null || TOKEN_USER.equals(shown.user());
    }

    private void authenticate(Authorization shown, LoginGate.Decision<Caller> decision) {
        shown.submit(
                security,
                connection,
                (@Nullable Admission admission, @Nullable Refusal refusal) -> {
                    if (refusal != null
                            && refusal.remedy() == Remedy.RETRY_LATER
                            && !isToken(shown)) {
                        decision.refuse(Answer.error(503, refusal.message()).response());
                    } else if (admission == null || admission.principal().anonymous()) {
                        conclude(null, decision);
                    } else {
                        conclude(admission.principal(), decision);
                    }
                });
    }

    private void conclude(@Nullable Principal user, LoginGate.Decision<Caller> decision) {
        if (user != null) {
            decision.admit(new Caller(user, connection.remote().getAddress().getHostAddress()));
            return;
        }
        FullHttpResponse response =
                Answer.error(
                                401,
                                "send the name and password of a user of the broker, or the name"
                                        + " 'token' and the content of data/admin.token")
                        .response();
        response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Bearer realm=\"mortise\"");
        decision.refuse(response);
    }
}
