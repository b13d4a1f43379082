// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.AdminHandler;
import io.mortise.kernel.admin.AdminRouter;
import io.mortise.kernel.admin.Guard;
import io.mortise.kernel.admin.Loss;
import io.mortise.kernel.admin.Right;
import io.mortise.kernel.audit.AuditLog;
import io.mortise.kernel.config.Features;
import io.mortise.kernel.connector.ConnectionTest;
import io.mortise.kernel.connector.ConnectorAuthor;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.ConnectorStatus;
import io.mortise.kernel.connector.ReadGuard;
import io.mortise.kernel.connector.SampleRecord;
import io.mortise.kernel.connector.SinkTrial;
import io.mortise.kernel.connector.link.LinkControl;
import io.mortise.kernel.connector.link.LinkControl.PromotedTopic;
import io.mortise.kernel.connector.link.LinkFinding;
import io.mortise.kernel.connector.link.LinkProgress;
import io.mortise.kernel.connector.link.Links;
import io.mortise.kernel.connector.link.PromotionState;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.node.ClusterPeers;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.connector.SettingFault;
import io.mortise.spi.record.Header;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@code /connectors} routes. Secrets are accepted in requests but never returned. */
final class ConnectorRoutes {
    private static final int DEFAULT_TRIAL_RECORDS = 5;
    private static final LinkProgress PREVIEWED = new LinkProgress(false, "", List.of(), List.of());

    private final ConnectorRuntime connectors;
    private final Topics topics;
    private final LinkControl links;
    private final AuthorWatch authors;
    private final @Nullable ClusterPeers cluster;
    private final ConnectorRequestLimit requests = new ConnectorRequestLimit();

    private ConnectorRoutes(
            ConnectorRuntime connectors,
            Topics topics,
            LinkControl links,
            AuthorWatch authors,
            @Nullable ClusterPeers cluster) {
        this.cluster = cluster;
        this.connectors = connectors;
        this.topics = topics;
        this.links = links;
        this.authors = authors;
    }

    /**
     * Adds the routes.
     *
     * @param cluster null on a single node
     */
    static void add(
            AdminRouter router,
            ConnectorRuntime connectors,
            Topics topics,
            LinkControl links,
            AuthorWatch authors,
            @Nullable ClusterPeers cluster) {
        ConnectorRoutes routes = new ConnectorRoutes(connectors, topics, links, authors, cluster);
        router.route("GET", "/connectors", Right.CHECKED_BY_HANDLER, routes::list);
        router.route(
                "POST",
                "/connectors",
                Right.CHECKED_BY_HANDLER,
                call -> routes.defining(it -> routes.create(call, it)).handle(call));
        router.route(
                "POST",
                "/connectors/validate",
                Right.CHECKED_BY_HANDLER,
                call -> routes.defining(it -> routes.validate(call, it)).handle(call));
        router.route(
                "POST",
                "/connectors/test",
                Right.CHECKED_BY_HANDLER,
                routes.defining(routes::tested));
        router.route("POST", "/connectors/try", Right.CHECKED_BY_HANDLER, routes::tryNew);
        Right describe = Right.to(Operation.DESCRIBE, ResourceType.CONNECTOR);
        Right delete = Right.to(Operation.DELETE, ResourceType.CONNECTOR);
        String one = "/connectors/{name}";
        router.route(
                "GET",
                one,
                describe,
                routes.inNamedTenant(call -> routes.row(call.variable("name"))));
        router.route(
                "DELETE",
                one,
                delete,
                routes.entering(call -> routes.remove(call, Guard.ofQuery(call))));
        router.route(
                "POST",
                one + "/delete",
                delete,
                routes.entering(call -> routes.remove(call, Guard.ofBody(call))));
        String positions = one + "/positions";
        router.route(
                "GET",
                positions,
                describe,
                routes.inNamedTenant(
                        routes.limited(call -> routes.positions(call.variable("name")))));
        routes.altering(router, "PATCH", one, routes.limited(routes::update));
        routes.altering(
                router, "POST", one + "/pause", routes.limited(call -> routes.pause(call, true)));
        routes.altering(
                router, "POST", one + "/resume", routes.limited(call -> routes.pause(call, false)));
        routes.altering(router, "POST", one + "/restart", routes.limited(routes::restart));
        routes.altering(
                router, "POST", one + "/tasks/{task}/restart", routes.limited(routes::restartTask));
        routes.altering(router, "POST", one + "/replay", routes::replay);
        routes.altering(router, "POST", one + "/sync", routes.limited(routes::sync));
        routes.altering(
                router,
                "POST",
                one + "/source-access",
                routes.limited(call -> connectors.sourceAccess(call.variable("name"))));
        routes.altering(router, "POST", one + "/verification", routes.limited(routes::verify));
        router.route(
                "GET", one + "/verification", describe, routes.inNamedTenant(routes::verification));
        routes.altering(router, "POST", one + "/check", routes.limited(routes::check));
        routes.altering(router, "POST", one + "/promote", routes.limited(routes::promote));
        routes.altering(router, "POST", one + "/revert", routes.limited(routes::revert));
        routes.altering(router, "POST", one + "/test", routes.limited(routes::testExisting));
        routes.altering(router, "POST", one + "/try", routes::tryExisting);
        routes.altering(router, "PATCH", positions, routes.limited(routes::move));
        routes.altering(
                router,
                "DELETE",
                positions,
                routes.limited(call -> routes.change(call, Guard.ofQuery(call)).reset()));
        routes.altering(
                router,
                "POST",
                positions + "/delete",
                routes.limited(call -> routes.change(call, Guard.ofBody(call)).reset()));
    }

    /** Adds a route that changes or runs the connector named in the path. */
    private void altering(AdminRouter router, String method, String path, AdminHandler handler) {
        router.route(
                method, path, Right.to(Operation.ALTER, ResourceType.CONNECTOR), entering(handler));
    }

    /** Refuses a caller from whom the tenant of the connector named in the path is isolated. */
    private AdminHandler entering(AdminHandler handler) {
        return inNamedTenant(
                call -> {
                    owner(call).ifPresent(call.rights()::requireNotShutOut);
                    return handler.handle(call);
                });
    }

    /** Refuses a request that names another tenant than that of the connector in the path. */
    private AdminHandler inNamedTenant(AdminHandler handler) {
        return call -> {
            String connector = "connector '" + call.variable("name") + "'";
            owner(call).ifPresent(it -> call.refuseOtherTenant(it, connector));
            return handler.handle(call);
        };
    }

    private Optional<TenantId> owner(AdminCall call) {
        return connectors.all().stream()
                .filter(it -> it.name().equals(call.variable("name")))
                .map(ConnectorDefinition::tenant)
                .findFirst();
    }

    /** Limits a handler that waits for the connector named in the path. */
    private AdminHandler limited(Function<AdminCall, Object> handler) {
        return call -> requests.run(call.variable("name"), () -> handler.apply(call));
    }

    /** Limits a handler that waits for the connector defined in the body. */
    private AdminHandler defining(Function<ConnectorDefinition, Object> handler) {
        return call -> {
            ConnectorDefinition definition =
                    defined(call, call.body("name", "plugin", "topics", "settings", "paused"));
            return requests.run(definition.name(), () -> handler.apply(definition));
        };
    }

    private Object list(AdminCall call) {
        return Map.of(
                "connectors",
                connectors.all().stream()
                        .filter(it -> call.seesConnector(it.name()))
                        .map(this::row)
                        .toList());
    }

    /** Checks that the caller has the rights that the connector uses on its behalf. */
    private void judgeTopics(AdminCall call, ConnectorDefinition connector) {
        RequiredRights.of(connectors.catalog(), connector).requireOf(call.rights());
    }

    /**
     * Returns the connector with a {@link ReadGuard} for each topic that it reads, and whose future
     * copies the caller must not read.
     */
    private ConnectorDefinition guarded(AdminCall call, ConnectorDefinition connector) {
        List<String> topics = new ArrayList<>(connectors.catalog().tables(connector));
        if (!connectors.catalog().isSource(connector)) {
            topics.addAll(connector.topics());
        }
        topics.removeIf(it -> !call.rights().isDeniedCopiesIn(connector.tenant(), it));
        return ReadGuard.addTo(connector, topics);
    }

    private Object create(AdminCall call, ConnectorDefinition definition) {
        if (cluster != null) {
            cluster.requireFeature(Features.CONNECTORS, "a connector cannot be created");
        }
        connectors
                .create(definition, authors.authorFor(call.rights(), List.of()))
                .toCompletableFuture()
                .join();
        return row(definition);
    }

    /** Parses a definition from a request body and checks that the caller may create it. */
    private ConnectorDefinition defined(AdminCall call, AdminCall.Body body) {
        String name = body.text("name");
        if (!name.matches("[a-zA-Z0-9._-]{1,100}")) {
            throw AdminCall.invalid(
                    "connector name '" + name + "' is not 1 to 100 characters of [a-zA-Z0-9._-]");
        }
        call.require(Operation.CREATE, ResourceType.CONNECTOR, name);
        ConnectorDefinition definition =
                new ConnectorDefinition(
                        name,
                        call.tenant(),
                        body.text("plugin"),
                        body.texts("topics"),
                        body.settings("settings"),
                        body.flag("paused"));
        judgeTopics(call, definition);
        return guarded(call, definition);
    }

    /**
     * Only a caller who may alter a stored connector learns whether its secrets are the given ones.
     */
    private Object validate(AdminCall call, ConnectorDefinition given) {
        ConnectorDefinition stored = findAlterable(call, given.name());
        ConnectorDefinition definition =
                call.anyQuery().flag("keepSecrets") && stored != null
                        ? ConnectorRuntime.withStoredSecrets(given, stored)
                        : given;
        List<SettingFault> faults = connectors.catalog().faults(definition);
        Map<String, Object> answer = new LinkedHashMap<>();
        answer.put("valid", faults.isEmpty());
        answer.put("errors", faults);
        if (stored != null) {
            answer.put("changedSettings", changedKeys(stored.settings(), definition.settings()));
        }
        return answer;
    }

    private @Nullable ConnectorDefinition findAlterable(AdminCall call, String name) {
        for (ConnectorDefinition stored : connectors.all()) {
            if (stored.name().equals(name)
                    && !call.rights().isShutOut(stored.tenant())
                    && call.allows(Operation.ALTER, ResourceType.CONNECTOR, name)) {
                return stored;
            }
        }
        return null;
    }

    private static List<String> changedKeys(Map<String, String> before, Map<String, String> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .distinct()
                .sorted()
                .toList();
    }

    private Object testExisting(AdminCall call) {
        return tested(existing(call.variable("name")));
    }

    private Object tested(ConnectorDefinition definition) {
        try {
            ConnectionTest test = connectors.test(definition);
            return Map.of(
                    "ok",
                    true,
                    "message",
                    "",
                    "external",
                    test.external(),
                    "warnings",
                    test.warnings());
        } catch (RefusedException refused) {
            return Map.of("ok", false, "message", refused.refusal().message());
        }
    }

    private Object tryNew(AdminCall call) {
        AdminCall.Body body = call.body("name", "plugin", "topics", "settings", "sample", "limit");
        return trial(call, defined(call, body), body);
    }

    private Object tryExisting(AdminCall call) {
        ConnectorDefinition definition = existing(call.variable("name"));
        judgeTopics(call, definition);
        return trial(call, definition, call.optionalBody("sample", "limit"));
    }

    private Object trial(AdminCall call, ConnectorDefinition definition, AdminCall.Body body) {
        int limit = body.integer("limit", DEFAULT_TRIAL_RECORDS);
        if (limit < 1 || limit > SinkTrial.MAX_RECORDS) {
            throw AdminCall.invalid("'limit' must be from 1 to " + SinkTrial.MAX_RECORDS);
        }
        if (body.has("sample") && body.has("limit")) {
            throw AdminCall.invalid("give either 'sample' or 'limit'");
        }
        Object result =
                connectors.trial(definition, body.has("sample") ? sample(body) : null, limit);
        judgeTopics(call, definition); // A topic may have received its first copy meanwhile.
        return result;
    }

    private static SampleRecord sample(AdminCall.Body body) {
        AdminCall.Body sample = body.object("sample", "topic", "key", "value", "headers", "retain");
        List<Header> headers =
                sample.objects("headers", "name", "value").stream()
                        .map(it -> new Header(it.text("name"), it.text("value").getBytes(UTF_8)))
                        .toList();
        return new SampleRecord(
                sample.optional("topic"),
                sample.optional("key"),
                sample.optional("value"),
                headers,
                sample.flag("retain"));
    }

    private Object update(AdminCall call) {
        AdminCall.Body body = call.body("topics", "settings");
        List<String> copiedBack = copiedBack(existing(call.variable("name")));
        ConnectorDefinition changed =
                connectors
                        .update(
                                call.variable("name"),
                                body.has("topics") ? body.texts("topics") : null,
                                body.map("settings"),
                                next -> {
                                    // A change of a link can redirect the copy of its reversed
                                    // topics.
                                    RequiredRights.of(connectors.catalog(), next)
                                            .reading(copiedBack)
                                            .requireOf(call.rights());
                                    return guarded(call, next);
                                },
                                authors.authorFor(call.rights(), copiedBack))
                        .toCompletableFuture()
                        .join();
        return row(changed);
    }

    private Object remove(AdminCall call, Guard guard) {
        long serial = connectors.serial(call.variable("name"));
        ConnectorDefinition connector = existing(call.variable("name"));
        boolean guarded = guard.isPreview() || guard.isConfirmation();
        var deletion =
                new LinkGuard(guard, guarded ? List.of(consequence(connector, serial)) : List.of());
        List<LinkFinding> findings =
                guard.isForced() && !guarded
                        ? findingsIfKnown(connector)
                        : links.previewDeletion(connector, false);
        if (guard.isPreview()) {
            deletion.admit(findings);
        } else {
            deletion.consent().require(connector.name(), findings);
            connectors.remove(connector.name(), serial).toCompletableFuture().join();
        }
        return deletion.answer(Map.of());
    }

    private Loss consequence(ConnectorDefinition connector, long serial) {
        String finding =
                links.linkedTopics(connector).isEmpty()
                        ? "connector '%s' of %s loses its positions"
                                .formatted(connector.name(), connector.plugin())
                        : "the topics of link '%s' stop following their source, and can never be linked again"
                                .formatted(connector.name());
        return new Loss(0, 0, List.of(finding), List.of(Loss.mark(serial + " " + finding, 0)));
    }

    /** Force also deletes a link whose state cannot be read. */
    private List<LinkFinding> findingsIfKnown(ConnectorDefinition link) {
        try {
            return links.previewDeletion(link, true);
        } catch (RefusedException unknown) {
            String message = "the loss is unknown: " + unknown.getMessage();
            return List.of(new LinkFinding(LinkFinding.Kind.SOURCE_UNKNOWN, "", "", message, 0, 0));
        }
    }

    private Object pause(AdminCall call, boolean paused) {
        String name = call.variable("name");
        connectors.pause(name, paused).toCompletableFuture().join();
        if (paused) {
            connectors.awaitPaused(name);
        }
        return row(name);
    }

    private Object restart(AdminCall call) {
        String name = call.variable("name");
        connectors.restart(name);
        return row(name);
    }

    private Object restartTask(AdminCall call) {
        String name = call.variable("name");
        String task = call.variable("task");
        if (!task.matches("[0-9]{1,6}")) {
            throw AdminCall.invalid(
                    "'" + task + "' is not a valid task index; tasks are numbered from 0");
        }
        connectors.restart(name, Integer.parseInt(task));
        return row(name);
    }

    private Object positions(String name) {
        return Map.of("positions", connectors.positions(name));
    }

    private Object move(AdminCall call) {
        AdminCall.Body body = call.body(Guard.members("positions"));
        return change(call, Guard.of(body)).move(body.map("positions"));
    }

    private PositionChange change(AdminCall call, Guard guard) {
        return new PositionChange(connectors, topics, existing(call.variable("name")), guard);
    }

    private Object sync(AdminCall call) {
        String name = call.variable("name");
        List<String> groups = call.optionalBody("groups").texts("groups");
        links.sync(groups.isEmpty() ? existing(name) : judgedLink(call), groups);
        return row(name);
    }

    /** Returns the link named in the path, if the caller has the rights to create it. */
    private ConnectorDefinition judgedLink(AdminCall call) {
        ConnectorDefinition link = existing(call.variable("name"));
        judgeTopics(call, link);
        return link;
    }

    /** Returns the topics that a link copies back to its source. */
    private List<String> copiedBack(ConnectorDefinition connector) {
        if (!connectors.catalog().isLink(connector)) {
            return List.of();
        }
        return links.promoted(connector).stream()
                .filter(
                        it ->
                                it.state() == PromotionState.REVERSED
                                        || it.state() == PromotionState.REVERTING)
                .map(PromotedTopic::topic)
                .toList();
    }

    private Object verify(AdminCall call) {
        return links.verify(judgedLink(call), call.optionalBody("topics").texts("topics"));
    }

    private Object verification(AdminCall call) {
        return links.verification(existing(call.variable("name")).name());
    }

    private Object check(AdminCall call) {
        List<LinkFinding> findings =
                links.check(judgedLink(call), call.optionalBody("topics").texts("topics"));
        return Map.of("findings", findings.stream().map(ConnectorRoutes::findingRow).toList());
    }

    private static Map<String, Object> findingRow(LinkFinding finding) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("kind", finding.kind());
        row.put("topic", finding.topic());
        row.put("group", finding.group());
        row.put("message", finding.message());
        row.put("remedy", finding.kind().remedy());
        row.put("records", finding.records());
        row.put("stops", finding.kind().stops());
        row.put("awaited", finding.kind().isAwaited());
        return row;
    }

    private Object promote(AdminCall call) {
        call.query();
        ConnectorDefinition link = judgedLink(call);
        AdminCall.Body body = call.optionalBody(Guard.members("topics", "force", "reverse"));
        Guard guard = Guard.of(body);
        var promotion = new LinkGuard(guard, List.of());
        List<String> wanted = body.texts("topics");
        boolean reverse = body.flag("reverse");
        if (guard.isPreview()) {
            promotion.admit(links.previewPromotion(link, wanted, reverse, guard.isForced()));
            return promotion.answer(PREVIEWED);
        }
        if (reverse) {
            adoptCopyBack(call, link);
        }
        return promotion.answer(links.promote(link, wanted, reverse, promotion.consent()));
    }

    private Object revert(AdminCall call) {
        call.query();
        ConnectorDefinition link = judgedLink(call);
        AdminCall.Body body = call.optionalBody(Guard.members("topics", "force"));
        Guard guard = Guard.of(body);
        var reversal = new LinkGuard(guard, List.of());
        if (guard.isPreview()) {
            reversal.admit(links.previewReturn(link, body.texts("topics")));
            return reversal.answer(PREVIEWED);
        }
        adoptCopyBack(call, link);
        return reversal.answer(links.revert(link, body.texts("topics"), reversal.consent()));
    }

    /**
     * Requires the right to read all that a link could copy back, even if its topics have changed.
     * That copy uses the caller's rights, so the caller becomes the link's author.
     */
    private void adoptCopyBack(AdminCall call, ConnectorDefinition link) {
        List<String> topics = List.copyOf(links.topicNames(link));
        RequiredRights.toReadTopicsOf(link).reading(topics).requireOf(call.rights());
        connectors
                .adopt(link, authors.authorFor(call.rights(), topics))
                .toCompletableFuture()
                .join();
    }

    private Object replay(AdminCall call) {
        String name = call.variable("name");
        connectors.replay(name);
        return row(name);
    }

    private Map<String, Object> row(String name) {
        return row(existing(name));
    }

    private ConnectorDefinition existing(String name) {
        for (ConnectorDefinition definition : connectors.all()) {
            if (definition.name().equals(name)) {
                return definition;
            }
        }
        throw new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no connector '" + name + "'");
    }

    private Map<String, Object> row(ConnectorDefinition definition) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("name", definition.name());
        row.put("tenant", definition.tenant().name());
        row.put("plugin", definition.plugin());
        row.put("topics", definition.topics());
        row.put("settings", connectors.shownSettings(definition));
        row.put("paused", definition.paused());
        ConnectorAuthor author = authors.authorOf(definition.name());
        if (author != null) {
            row.put("author", AuditLog.name(author.principal()));
        }
        ConnectorStatus status = connectors.status(definition.name());
        row.put("status", status);
        List<Links.GroupStatus> groups = links.links().groups(definition.name());
        if (!groups.isEmpty()) {
            row.put("groups", groups);
        }
        if (links.links().knowsGroups(definition.name(), status.tasks().size())) {
            row.put("groupsKnown", true);
        }
        List<PromotedTopic> promoted = links.promotedIfLoaded(definition);
        if (!promoted.isEmpty()) {
            row.put("promoted", promoted);
        }
        return row;
    }
}
