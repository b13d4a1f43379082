// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import com.fasterxml.jackson.databind.util.RawValue;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.protocol.ProtocolSubjects;
import io.mortise.spi.protocol.ProtocolSubjects.Declared;
import io.mortise.spi.protocol.SubjectBrowser;
import io.mortise.spi.protocol.SubjectBrowser.Subject;
import io.mortise.spi.protocol.SubjectBrowser.Version;
import io.mortise.spi.security.ResourceType;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * {@code /subjects} and {@code /schemas}: the schema registry's subjects, for manifests and the
 * console. The plugin reads their contents, and decides which rights they need.
 */
final class SubjectRoutes {
    private static final String PLUGIN = "schema-registry";

    private final RunningProtocols protocols;
    private final Predicate<String> isInstalled;

    private SubjectRoutes(RunningProtocols protocols, Predicate<String> isInstalled) {
        this.protocols = protocols;
        this.isInstalled = isInstalled;
    }

    static void add(AdminRouter router, RunningProtocols protocols, Predicate<String> isInstalled) {
        var routes = new SubjectRoutes(protocols, isInstalled);
        router.route("GET", "/subjects", Right.CHECKED_BY_HANDLER, routes::list);
        router.route(
                "POST", "/subjects", Right.CHECKED_BY_HANDLER, call -> routes.declare(call, false));
        router.route(
                "POST",
                "/subjects/validate",
                Right.CHECKED_BY_HANDLER,
                call -> routes.declare(call, true));
        router.route("GET", "/schemas", Right.CHECKED_BY_HANDLER, routes::summarize);
        router.route("GET", "/schemas/{name}", Right.CHECKED_BY_HANDLER, routes::describe);
        router.route("POST", "/schemas/{name}/compare", Right.CHECKED_BY_HANDLER, routes::compare);
    }

    private ProtocolSubjects registry() {
        Collection<ProtocolSubjects> running = protocols.with(ProtocolSubjects.class).values();
        if (running.isEmpty()) {
            throw isInstalled.test(PLUGIN)
                    ? new RefusedException(
                            Reason.NOT_READY, "the plugin " + PLUGIN + " is not running")
                    : new RefusedException(
                            Reason.UNKNOWN_RESOURCE, "the plugin " + PLUGIN + " is not installed");
        }
        return running.iterator().next();
    }

    private static ProtocolSubjects.Rights rights(AdminCall call) {
        return (operation, type, name) ->
                type == ResourceType.CLUSTER
                        ? call.rights().allowInTenant(call.tenant(), operation, name)
                        : call.allows(operation, type, name);
    }

    private Object list(AdminCall call) {
        String prefix = call.query("prefix").text("prefix");
        List<String> subjects = registry().exportSubjects(call.tenant(), prefix, rights(call));
        return Map.of("subjects", subjects.stream().map(RawValue::new).toList());
    }

    private Object summarize(AdminCall call) {
        Page<Subject> page = Page.of(call);
        boolean installed =
                isInstalled.test(PLUGIN) || !protocols.with(ProtocolSubjects.class).isEmpty();
        if (installed) {
            registry()
                    .browser()
                    .subjects(call.tenant(), it -> page.wants(it) && page.matches(it), rights(call))
                    .forEach(it -> page.offer(it.name(), it));
        }
        Map<String, Object> answer =
                new LinkedHashMap<>(page.answer("subjects", SubjectRoutes::summary));
        answer.put("installed", installed);
        return answer;
    }

    private static Map<String, Object> summary(Subject subject) {
        List<Version> live = subject.versions().stream().filter(it -> !it.deleted()).toList();
        return Map.of(
                "name", subject.name(),
                "compatibility", subject.compatibility(),
                "versionCount", live.size(),
                "latest", (live.isEmpty() ? subject.versions() : live).getLast());
    }

    private Object describe(AdminCall call) {
        call.query();
        return registry().browser().subject(call.tenant(), call.variable("name"), rights(call));
    }

    private Object compare(AdminCall call) {
        call.query();
        AdminCall.Body body = call.body("from", "to", "schema");
        if (!body.has("from") || body.has("to") == body.has("schema")) {
            throw AdminCall.invalid("give 'from', and either 'to' or 'schema'");
        }
        SubjectBrowser browser = registry().browser();
        String name = call.variable("name");
        int from = body.integer("from", 0);
        return body.has("to")
                ? browser.compare(call.tenant(), name, from, body.integer("to", 0), rights(call))
                : browser.compare(call.tenant(), name, from, body.text("schema"), rights(call));
    }

    private Object declare(AdminCall call, boolean dryRun) {
        call.query();
        List<AdminCall.Body> bodies = call.bodies("name", "compatibility", "normalize", "versions");
        List<String> names = bodies.stream().map(it -> it.text("name")).toList();
        List<String> subjects = bodies.stream().map(AdminCall.Body::json).toList();
        List<Declared> results =
                registry().declareSubjects(call.tenant(), subjects, dryRun, rights(call));
        for (int i = 0; !dryRun && i < results.size(); i++) {
            Refusal refusal = results.get(i).refusal();
            if (refusal != null) {
                throw new RefusedException(
                        refusal.reason(), "subject '" + names.get(i) + "': " + refusal.message());
            }
        }
        return Map.of("results", results.stream().map(SubjectRoutes::row).toList());
    }

    private static Map<String, Object> row(Declared result) {
        Refusal refusal = result.refusal();
        return Map.of(
                "created",
                result.created(),
                "changes",
                result.changes(),
                "errors",
                refusal == null
                        ? List.of()
                        : List.of(Map.of("field", "", "message", refusal.message())));
    }
}
