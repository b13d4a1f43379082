// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.connections.http.LoginGate;
import io.mortise.spi.protocol.Connection;
import io.mortise.spi.runtime.Scheduler;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;

/**
 * Has a {@link Responder} authenticate each request outside the event loop. The body of a refused
 * request is discarded, so it takes no memory; so is that of a GET.
 */
final class ResponderLogin implements LoginGate.Login<ResponderLogin.Verdict> {
    private final Responder responder;
    private final Scheduler scheduler;
    private final Connection connection;

    /**
     * The result of authenticating a request.
     *
     * @param action produces the response, which is the refusal if the request is not admitted
     */
    record Verdict(Request request, boolean admitted, Responder.Action action) {}

    ResponderLogin(Responder responder, Scheduler scheduler, Connection connection) {
        this.responder = responder;
        this.scheduler = scheduler;
        this.connection = connection;
    }

    @Override
    public void decide(HttpRequest head, LoginGate.Decision<Verdict> decision) {
        scheduler.execute(
                () -> {
                    Verdict verdict = judge(head);
                    RequestHandler.onLoop(connection.channel(), () -> conclude(verdict, decision));
                });
    }

    private Verdict judge(HttpRequest head) {
        String method = head.method().equals(HttpMethod.HEAD) ? "GET" : head.method().name();
        var request =
                new Request(method, head.uri(), head.headers().copy(), connection.relayNodeId());
        try {
            return new Verdict(
                    request,
                    true,
                    responder.admit(
                            request, connection.remote(), connection.channel().eventLoop()));
        } catch (RuntimeException e) {
            Answer refusal = RequestHandler.refused(method + " " + head.uri(), e);
            return new Verdict(request, false, _ -> refusal);
        }
    }

    private static void conclude(Verdict verdict, LoginGate.Decision<Verdict> decision) {
        if (verdict.admitted && !verdict.request.method().equals("GET")) {
            decision.admit(verdict);
        } else {
            decision.discardBody(verdict, verdict.admitted);
        }
    }
}
