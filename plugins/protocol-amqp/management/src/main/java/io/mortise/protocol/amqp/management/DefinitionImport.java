// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.protocol.amqp.host.VirtualHosts;

import java.util.Arrays;

/**
 * Takes definitions in, RabbitMQ's own among them. What is there stays; users and permissions are
 * replaced. They come last: whoever imports may have no rights after that.
 */
final class DefinitionImport {
    /** Definitions keep operators' policies among the parameters. */
    static final String OPERATOR_POLICY = "operator_policy";

    /** Those of a virtual host likewise. */
    static final String LIMITS = "vhost-limits";

    private static final String LINE_END = "\r\n";

    private final ManagementContext inside;

    DefinitionImport(ManagementContext inside) {
        this.inside = inside;
    }

    Object all(Call call) {
        call.need(Tag.ADMINISTRATOR);
        Fields definitions = definitions(call);
        ImportPlan plan = new ImportPlan(inside, call.caller(), null);
        plan.hosts(definitions);
        plan.globalParameters(definitions);
        plan.declarations(definitions);
        plan.users(definitions);
        plan.permissions(definitions);
        plan.run();
        return Answer.NO_CONTENT;
    }

    /**
     * As JSON, or as a form with a file in it (RFC 7578), which browsers and {@code curl -F} send.
     */
    private static Fields definitions(Call call) {
        String body = new String(call.content(), ISO_8859_1);
        if (!body.startsWith("--")) {
            return parse(call.content());
        }
        int line = body.indexOf(LINE_END);
        int from = body.indexOf(LINE_END + LINE_END);
        int to = line < 0 ? -1 : body.indexOf(LINE_END + body.substring(0, line), from);
        if (from < 0 || to < 0) {
            throw ApiException.badRequest("the form has no file");
        }
        int start = from + 2 * LINE_END.length();
        return parse(Arrays.copyOfRange(call.content(), start, to));
    }

    private static Fields parse(byte[] json) {
        if (new String(json, ISO_8859_1).isBlank()) {
            throw ApiException.badRequest("the definitions are empty");
        }
        return Fields.of(Json.read(json));
    }

    Object host(Call call) {
        call.need(Tag.ADMINISTRATOR);
        String name = VirtualHosts.name(call.seenHost(inside.hosts()));
        ImportPlan plan = new ImportPlan(inside, call.caller(), name);
        plan.declarations(definitions(call));
        plan.run();
        return Answer.NO_CONTENT;
    }
}
