// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.QueueImporter;
import io.mortise.spi.protocol.QueueImporter.Options;
import io.mortise.spi.protocol.QueueImporter.Progress;
import io.mortise.spi.protocol.QueueImporter.Source;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * {@code /queues/{name}/import}: moves messages from RabbitMQ. Only the broker's operators may call
 * it, because the broker connects to the given address, and keeps each message's user id.
 */
final class QueueImportRoute {
    private static final int LAST_PORT = 65_535;

    private QueueImportRoute() {}

    static void add(AdminRouter router, RunningProtocols protocols) {
        router.route(
                "POST",
                "/queues/{name}/import",
                Right.toBroker(Operation.ALTER),
                call -> importMessages(call, protocols));
    }

    private static Object importMessages(AdminCall call, RunningProtocols protocols) {
        String queue = call.variable("name");
        call.require(Operation.WRITE, ResourceType.QUEUE, queue);
        call.query();
        // The audit log hides the member 'password' only at the top level.
        AdminCall.Body body =
                call.body(
                        "host",
                        "port",
                        "tls",
                        "ca",
                        "virtualHost",
                        "user",
                        "password",
                        "subscribe",
                        "useTimestamps");
        Source source = source(body);
        Collection<QueueImporter> importers = protocols.with(QueueImporter.class).values();
        if (importers.isEmpty()) {
            throw new RefusedException(
                    Reason.UNKNOWN_RESOURCE,
                    "the plugin protocol-amqp does not run, or is too old");
        }
        var options = new Options(body.flag("subscribe"), body.flag("useTimestamps"));
        Progress progress =
                importers.iterator().next().importMessages(call.tenant(), queue, source, options);
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("moved", progress.moved());
        answer.put("remaining", progress.remaining());
        answer.put("restartedLifetimes", progress.restartedLifetimes());
        if (progress.obstacle() != null) {
            answer.put("obstacle", progress.obstacle());
        }
        return answer;
    }

    private static Source source(AdminCall.Body body) {
        String host = body.text("host");
        int port = body.integer("port", 0);
        if (host.isBlank() || host.contains("@")) {
            throw AdminCall.invalid("'host' must be a host name or an IP address");
        } else if (port < 1 || port > LAST_PORT) {
            throw AdminCall.invalid("'port' must be from 1 to " + LAST_PORT);
        } else if (body.has("ca") && !body.flag("tls")) {
            throw AdminCall.invalid("'ca' needs 'tls'");
        }
        return new Source(
                host,
                port,
                body.flag("tls"),
                body.optional("ca"),
                Objects.requireNonNullElse(body.optional("virtualHost"), "/"),
                body.text("user"),
                body.text("password"));
    }
}
