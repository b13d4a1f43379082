// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RemoteRegistry;
import io.mortise.spi.connector.SchemaImporter;
import io.mortise.spi.security.Operation;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;

/**
 * {@code /schemas/import}: copies another schema registry. Only the broker's operators may call it,
 * because the broker connects to the given address.
 */
final class SchemaImportRoute {
    private static final int MAX_LISTED_PROBLEMS = 1_000;

    private final RunningProtocols protocols;

    /** An import holds all of the source's schemas in the heap. */
    private final Semaphore running = new Semaphore(1);

    private SchemaImportRoute(RunningProtocols protocols) {
        this.protocols = protocols;
    }

    static void add(AdminRouter router, RunningProtocols protocols) {
        router.route(
                "POST",
                "/schemas/import",
                Right.toBroker(Operation.ALTER),
                new SchemaImportRoute(protocols)::importSchemas);
    }

    private Object importSchemas(AdminCall call) {
        call.query();
        // The audit log hides the members 'password' and 'token' only at the top level.
        AdminCall.Body body = call.body("url", "user", "password", "token", "ca", "dryRun");
        RemoteRegistry source = source(body);
        boolean dryRun = body.flag("dryRun");
        SchemaImporter importer =
                protocols.with(SchemaImporter.class).values().stream()
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new RefusedException(
                                                Reason.UNKNOWN_RESOURCE,
                                                "the plugin schema-registry is not running"));
        if (!running.tryAcquire()) {
            throw new RefusedException(Reason.BUSY, "another import of schemas is running");
        }
        try (SchemaImporter.Copy copy = importer.open(call.tenant(), source, _ -> {})) {
            return answer(copy.copyAll(dryRun), copy.problems());
        } finally {
            running.release();
        }
    }

    private static Map<String, Object> answer(SchemaImporter.Result result, List<String> problems) {
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("subjects", result.subjects());
        answer.put("added", result.added());
        answer.put("deleted", result.deleted());
        answer.put("configured", result.configured());
        answer.put("problemCount", problems.size());
        answer.put("problems", problems.stream().limit(MAX_LISTED_PROBLEMS).toList());
        return answer;
    }

    private static RemoteRegistry source(AdminCall.Body body) {
        try {
            return new RemoteRegistry(
                    body.text("url"),
                    orEmpty(body, "user"),
                    orEmpty(body, "password"),
                    orEmpty(body, "token"),
                    orEmpty(body, "ca"));
        } catch (IllegalArgumentException e) {
            throw AdminCall.invalid(String.valueOf(e.getMessage()));
        }
    }

    private static String orEmpty(AdminCall.Body body, String member) {
        return Objects.requireNonNullElse(body.optional(member), "");
    }
}
