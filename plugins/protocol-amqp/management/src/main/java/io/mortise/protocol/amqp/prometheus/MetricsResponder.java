// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import io.mortise.protocol.amqp.management.Answer;
import io.mortise.protocol.amqp.management.Logins;
import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.protocol.amqp.management.Request;
import io.mortise.protocol.amqp.management.Responder;
import io.mortise.spi.security.RegularExpressions;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.QueryStringDecoder;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Serves {@code /metrics} with aggregated values, {@code /metrics/per-object}, and {@code
 * /metrics/detailed} with selected families. As in RabbitMQ, requests from this machine need no
 * login; other callers need the monitoring tag.
 */
final class MetricsResponder implements Responder {
    private static final String FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    private final ManagementContext inside;
    private final Logins logins;

    MetricsResponder(ManagementContext inside) {
        this.inside = inside;
        this.logins = new Logins(inside);
    }

    @Override
    public Action admit(Request request, InetSocketAddress remote, EventLoop loop) {
        if (remote.getAddress() == null || !remote.getAddress().isLoopbackAddress()) {
            logins.checkMonitors(request, remote, loop);
        }
        return _ -> answer(request);
    }

    private Answer answer(Request request) {
        QueryStringDecoder uri = new QueryStringDecoder(request.uri());
        if (!request.method().equals("GET")) {
            return text(405, "only GET is allowed here");
        }
        var scrape = new Scrape(inside, request.relayNodeId());
        return switch (uri.rawPath().replaceAll("/+$", "")) {
            case "/metrics" -> text(200, scrape.all(false));
            case "/metrics/per-object" -> text(200, scrape.all(true));
            case "/metrics/detailed" -> detailed(scrape, uri.parameters());
            default ->
                    text(404, "not found; use /metrics, /metrics/per-object or /metrics/detailed");
        };
    }

    private static Answer detailed(Scrape scrape, Map<String, List<String>> query) {
        List<String> queue = query.getOrDefault("queue", List.of());
        try {
            Pattern named = queue.isEmpty() ? null : RegularExpressions.compile(queue.getFirst());
            return text(
                    200,
                    scrape.detailed(
                            Set.copyOf(query.getOrDefault("family", List.of())),
                            Set.copyOf(query.getOrDefault("vhost", List.of())),
                            named));
        } catch (PatternSyntaxException e) {
            return text(400, "Invalid 'queue' regex: " + e.getDescription());
        }
    }

    private static Answer text(int status, String text) {
        return Answer.text(status, FORMAT, text);
    }
}
