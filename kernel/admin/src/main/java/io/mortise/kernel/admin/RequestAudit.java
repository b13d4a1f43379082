// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import static io.mortise.secrets.SecretMask.HIDDEN;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.kernel.audit.AuditFiles;
import io.mortise.kernel.audit.AuditLog;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Writes administrative requests to the audit log, and serves {@code /audit}. Blocks. */
public final class RequestAudit {
    private static final String MESSAGES = "/api/v1/messages";
    private static final String PLUGINS = "/api/v1/plugins";
    private static final String DELETE_SESSIONS = "/api/v1/sessions/delete";
    private static final String IMPORT_SCHEMAS = "/api/v1/schemas/import";
    private static final Pattern GUARDED =
            Pattern.compile(
                    String.join(
                            "|",
                            "POST /api/v1/groups/[^/]+/(reset|delete-offsets)",
                            "POST /api/v1/queues/[^/]+/(replay|move|discard|purge)",
                            "POST /api/v1/connectors/[^/]+/(promote|revert)",
                            "POST /api/v1/.+/delete",
                            "PATCH /api/v1/(topics/[^/]+|connectors/[^/]+/positions)",
                            "PUT /api/v1/topology/[^/]+"));
    private static final Pattern NAMED_CHECK =
            Pattern.compile("/api/v1/(topology/[^/]+/validate|schemas/[^/]+/compare)");
    private static final Pattern PUBLISH = Pattern.compile("/api/v1/exchanges/[^/]+/publish");
    private static final Pattern DECODE = Pattern.compile("/api/v1/formats/[^/]+/decode");
    private static final Set<String> CHECKS =
            Set.of(
                    "/api/v1/topics/validate",
                    "/api/v1/users/validate",
                    "/api/v1/rules/validate",
                    "/api/v1/tenants/validate",
                    "/api/v1/subjects/validate",
                    "/api/v1/connectors/validate",
                    PLUGINS + "/verify");
    private static final Set<String> SECRETS =
            Set.of("password", "credential", "signingSecret", "token");
    private static final Set<String> SHOWN_OF_QUERY =
            Set.of("tenant", "id", "file", "upgrade", "force", "protocol", "filter");

    private static final String EMPTY_PART = "{\"items\":[]}";

    private final AuditFiles files;
    private final AuditLog log;

    /**
     * @param data the data directory
     */
    public RequestAudit(FileLayer data, Clock clock) {
        this.files = new AuditFiles(data, AdminJson.MAPPER);
        this.log = new AuditLog(files, clock);
    }

    /** Returns the audit log, so that other components can record their changes. */
    AuditLog log() {
        return log;
    }

    void addRoutes(AdminRouter router) {
        var right = new Right(Operation.DESCRIBE, ResourceType.CLUSTER, "audit");
        router.route("GET", "/audit", right, this::read);
    }

    /** Records a request that changed something, may have changed something, or was refused. */
    void record(Caller caller, Request request, Response response) {
        int status = response.status();
        boolean done = status < 400;
        if (changesNothing(request)) {
            return;
        }
        if (done
                && !request.path().equals(MESSAGES)
                && parse(request.body()) instanceof ArrayNode list) {
            parts(list).forEach(it -> record(caller, request, status, it));
        } else {
            record(caller, request, status, details(request, response, done));
        }
    }

    /** Divides a list, without its secrets, into details that the audit log records in full. */
    private static List<ObjectNode> parts(ArrayNode list) {
        List<ObjectNode> parts = new ArrayList<>();
        ObjectNode part = AdminJson.MAPPER.createObjectNode();
        int length = EMPTY_PART.length();
        for (JsonNode item : list) {
            if (item instanceof ObjectNode object) {
                int added = masked(object).toString().length() + 1;
                if (!part.isEmpty() && length + added > AuditLog.MAX_DETAILS) {
                    parts.add(part);
                    part = AdminJson.MAPPER.createObjectNode();
                    length = EMPTY_PART.length();
                }
                part.withArrayProperty("items").add(object);
                length += added;
            }
        }
        parts.add(part);
        return parts;
    }

    private void record(Caller caller, Request request, int status, @Nullable JsonNode details) {
        Map<String, String> query = new HashMap<>(request.query());
        query.keySet().retainAll(SHOWN_OF_QUERY);
        TenantId own = caller.principal().tenant();
        if (!own.equals(TenantId.DEFAULT)) {
            query.putIfAbsent("tenant", own.name());
        }
        var event =
                new AuditLog.Event(
                        caller.principal(),
                        caller.host(),
                        caller.equals(Caller.OWNER) ? "command line" : "http",
                        request.method(),
                        request.path(),
                        query,
                        details,
                        status);
        if (request.path().equals(MESSAGES)
                || request.path().equals(AdminLogins.PATH)
                || PUBLISH.matcher(request.path()).matches()) {
            log.recordRoutine(event);
        } else {
            log.record(event);
        }
    }

    /**
     * Returns true for a read-only request. Only a guarded route honours {@code preview}, and only
     * the deletion of sessions {@code dryRun}; other routes may ignore their body and make the
     * change.
     */
    private static boolean changesNothing(Request request) {
        ObjectNode guarded =
                GUARDED.matcher(request.method() + " " + request.path()).matches()
                        ? object(request.body())
                        : null;
        if (guarded != null && guarded.path("preview").booleanValue()) {
            return true;
        }
        if (!request.method().equals("POST")) {
            return request.method().equals("GET");
        }
        if (request.path().equals(DELETE_SESSIONS)) {
            ObjectNode filter = object(request.body());
            return filter != null && filter.path("dryRun").booleanValue();
        }
        return CHECKS.contains(request.path())
                || DECODE.matcher(request.path()).matches()
                || NAMED_CHECK.matcher(request.path()).matches();
    }

    /**
     * Returns the details to record, without secrets. Of a refused body only {@code name} is kept,
     * because any other member could hold a secret.
     */
    private static @Nullable JsonNode details(Request request, Response response, boolean done) {
        if (request.path().equals(MESSAGES)) {
            return done ? topics(object(response.body())) : null;
        }
        if (request.path().equals(PLUGINS)) {
            ObjectNode plugin = done ? object(response.body()) : null;
            return plugin == null ? null : plugin.retain("id", "version", "signer");
        }
        ObjectNode body = object(request.body());
        if (body == null) {
            return null;
        }
        if (!done) {
            return body.retain("name");
        }
        if (PUBLISH.matcher(request.path()).matches()) {
            return body.retain("routingKey");
        }
        if (request.path().equals(IMPORT_SCHEMAS)) { // The path of a URL may be a secret.
            body.put(
                    "url", body.path("url").asText().replaceFirst("(://[^/]*)/.+", "$1/" + HIDDEN));
        }
        ObjectNode outcome =
                request.path().equals(DELETE_SESSIONS) ? object(response.body()) : null;
        if (outcome != null) {
            body.setAll(outcome);
        }
        return masked(body);
    }

    /** Replaces the secrets in a body, and returns it. */
    private static ObjectNode masked(ObjectNode body) {
        SECRETS.stream().filter(body::has).forEach(name -> body.put(name, HIDDEN));
        // Any connector setting may contain a secret, for example in a URL.
        if (body.get("settings") instanceof ObjectNode settings) {
            List.copyOf(settings.properties()).stream()
                    .filter(it -> !it.getValue().isNull())
                    .forEach(it -> settings.put(it.getKey(), HIDDEN));
        }
        return body;
    }

    private static @Nullable JsonNode topics(@Nullable ObjectNode answer) {
        if (answer == null) {
            return null;
        }
        ObjectNode details = AdminJson.MAPPER.createObjectNode();
        ArrayNode topics = details.putArray("topics");
        new TreeSet<>(answer.findValuesAsText("topic")).forEach(topics::add);
        return details;
    }

    private static @Nullable ObjectNode object(byte[] json) {
        return parse(json) instanceof ObjectNode object ? object : null;
    }

    private static @Nullable JsonNode parse(byte[] json) {
        try {
            return AdminJson.MAPPER.readTree(json);
        } catch (IOException noJson) {
            return null;
        }
    }

    private Object read(AdminCall call) throws IOException {
        AdminCall.Query query = call.query("limit", "before", "from", "user");
        int limit = (int) query.number("limit", 100, 1, 1_000);
        String user = query.text("user");
        Predicate<JsonNode> wanted =
                it -> {
                    String name = it.path("user").asText();
                    return user.isEmpty() || name.equals(user) || name.startsWith(user + "@");
                };
        if (query.has("from") && query.has("before")) {
            throw AdminCall.invalid("give 'from' or 'before', not both");
        }
        AuditFiles.Events found =
                query.has("from")
                        ? files.after(query.number("from", 0, 0, Long.MAX_VALUE), limit, wanted)
                        : files.before(
                                query.number("before", Long.MAX_VALUE, 0, Long.MAX_VALUE),
                                limit,
                                wanted);
        Map<String, @Nullable Object> answer = new LinkedHashMap<>();
        answer.put("events", found.events());
        answer.put("older", found.older() == null ? null : found.older().toString());
        answer.put("next", Long.toString(found.newest()));
        return answer;
    }
}
