// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.protocol.amqp.host.VirtualHosts;

import java.util.Arrays;

/**
 * Imports definitions, including those exported by RabbitMQ. Existing objects are kept; users and
 * permissions are replaced. These are imported last, because the importing user may lose its
 * permissions.
 */
final class DefinitionImport {
    /** The parameter component under which definitions store operator policies. */
    static final String OPERATOR_POLICY = "operator_policy";

    /** The parameter component under which definitions store virtual host limits. */
    static final String LIMITS = "vhost-limits";

    private static final String LINE_END = "\r\n";

    private final ManagementContext inside;

    DefinitionImport(ManagementContext inside) {
        this.inside = inside;
    }

    Object all(Call call) {
        call.need(Tag.ADMINISTRATOR);
        all(call.caller(), definitions(call));
        return Answer.NO_CONTENT;
    }

    /** Imports the definitions of all virtual hosts for a caller who may do that. */
    void all(Caller caller, Fields definitions) {
        ImportPlan plan = new ImportPlan(inside, caller, null);
        plan.hosts(definitions);
        plan.globalParameters(definitions);
        plan.declarations(definitions);
        plan.users(definitions);
        plan.permissions(definitions);
        plan.run();
    }

    /**
     * Parses the body as JSON, or as a file upload (RFC 7578) from a browser or {@code curl -F}.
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

    static Fields parse(byte[] json) {
        if (new String(json, ISO_8859_1).isBlank()) {
            throw ApiException.badRequest("the definitions are empty");
        }
        return Fields.of(ManagementJson.read(json));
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
