// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.host.DeadLetterRights;
import io.mortise.protocol.amqp.host.HostMetadata;
import io.mortise.protocol.amqp.host.Policies;
import io.mortise.protocol.amqp.host.Policies.Kind;
import io.mortise.protocol.amqp.host.Policy;
import io.mortise.protocol.amqp.host.TopicPermission;
import io.mortise.protocol.amqp.host.TopicPermissions;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.Permissions.Permission;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.session.Limits;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.protocol.amqp.session.Limits.What;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The steps of a definitions import. All objects are validated before the first step runs, so one
 * invalid object prevents all changes. Errors name the object.
 */
final class ImportPlan {
    private final ManagementContext inside;
    private final VirtualHosts hosts;
    private final Caller caller;
    private final @Nullable String only;
    private final List<Runnable> steps = new ArrayList<>();
    private final Map<String, ImportedHost> imported = new HashMap<>();

    /**
     * Creates an empty plan.
     *
     * @param only the virtual host of all objects, or null if each object names its own
     */
    ImportPlan(ManagementContext inside, Caller caller, @Nullable String only) {
        this.inside = inside;
        this.hosts = inside.hosts();
        this.caller = caller;
        this.only = only;
    }

    /** Runs the planned steps. */
    void run() {
        steps.forEach(Runnable::run);
    }

    // Names for errors

    private static void each(
            Fields definitions, String list, String kind, Consumer<Fields> action) {
        for (Fields each : definitions.objects(list)) {
            about(name(kind, each), () -> action.accept(each));
        }
    }

    private static String name(String kind, Fields thing) {
        Object name = thing.all().get("name");
        Object host = thing.all().get("vhost");
        return kind
                + (name == null ? "" : " '" + name + "'")
                + (host == null ? "" : " in vhost '" + host + "'");
    }

    private static void about(String what, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            Answer answer = RequestHandler.refused("import of " + what, e);
            String reason =
                    answer.body() instanceof Map<?, ?> body
                            ? String.valueOf(body.get("reason"))
                            : "";
            if (e instanceof ApiException refusal && refusal.status() == 401) {
                throw ApiException.notAuthorised(what + ": " + reason);
            }
            int status = answer.status() >= 500 ? answer.status() : 400;
            throw new ApiException(status, "bad_request", what + ": " + reason);
        }
    }

    /** Adds a step. If it fails despite validation, the error names its object. */
    private void then(String what, Runnable step) {
        steps.add(() -> about(what, step));
    }

    // Virtual hosts

    void hosts(Fields definitions) {
        HostRoutes routes = new HostRoutes(inside);
        each(
                definitions,
                "vhosts",
                "vhost",
                it -> {
                    String name = it.text("name");
                    TenantId tenant = HostRoutes.tenant(name);
                    HostMetadata metadata = HostRoutes.metadata(hosts.metadata(tenant), it);
                    if (!metadata.equals(hosts.metadata(tenant))) {
                        caller.requireEntry(tenant);
                    }
                    imported.put(name, host(tenant, metadata));
                    then("vhost '" + name + "'", () -> routes.declare(caller, tenant, metadata));
                });
    }

    private ImportedHost host(TenantId tenant, HostMetadata metadata) {
        return new ImportedHost(tenant, hosts.exists(tenant) ? hosts.of(tenant) : null, metadata);
    }

    private ImportedHost host(Fields thing) {
        String name = only == null ? thing.text("vhost") : only;
        ImportedHost known = imported.get(name);
        if (known == null) {
            TenantId tenant = VirtualHosts.tenant(name);
            if (tenant == null || !hosts.exists(tenant)) {
                throw ApiException.badRequest("there is no vhost '" + name + "'");
            }
            known = host(tenant, hosts.metadata(tenant));
            imported.put(name, known);
        }
        caller.requireEntry(known.tenant());
        return known;
    }

    void globalParameters(Fields definitions) {
        each(
                definitions,
                "global_parameters",
                "global parameter",
                it -> {
                    GlobalParameterRoutes.check(it);
                    then(
                            name("global parameter", it),
                            () -> GlobalParameterRoutes.imported(hosts.parameters(), it));
                });
    }

    // Declarations

    void declarations(Fields definitions) {
        each(definitions, "policies", "policy", it -> policy(Kind.POLICY, it.text("name"), it, it));
        Map<TenantId, Integer> mostQueues = new HashMap<>();
        List<Runnable> limits = new ArrayList<>();
        each(
                definitions,
                "parameters",
                "parameter",
                it -> {
                    String component = it.text("component");
                    Fields value = new Fields(it.object("value"));
                    if (component.equals(DefinitionImport.OPERATOR_POLICY)) {
                        policy(Kind.OPERATOR_POLICY, it.text("name"), value, it);
                    } else if (component.equals(DefinitionImport.LIMITS)) {
                        ImportedHost host = host(it);
                        int most = limit(value, What.QUEUES.wireName());
                        mostQueues.put(host.tenant(), most);
                        limits.add(limits(Subject.VIRTUAL_HOST, host.name(), value.all()));
                    } else {
                        throw ApiException.badRequest("component " + component + " not found");
                    }
                });
        each(
                definitions,
                "exchanges",
                "exchange",
                it -> host(it).exchange(name("exchange", it), it.text("name"), it));
        each(
                definitions,
                "queues",
                "queue",
                it -> host(it).queue(name("queue", it), it.text("name"), it));
        for (Fields it : definitions.objects("bindings")) {
            String what =
                    "binding from '%s' to '%s'"
                            .formatted(it.all().get("source"), it.all().get("destination"));
            about(what, () -> host(it).binding(what, binding(it)));
        }
        for (ImportedHost host : List.copyOf(imported.values())) {
            checkQueues(host, mostQueues.get(host.tenant()));
            steps.add(() -> declare(host));
        }
        steps.addAll(limits); // last, so that limits do not refuse imported objects
    }

    /**
     * Validates a policy and adds the step that stores it.
     *
     * @param where the object that names the virtual host
     */
    private void policy(Kind kind, String name, Fields fields, Fields where) {
        Policy policy = PolicyRoutes.policy(name, fields);
        Policies.check(kind, policy);
        TenantId tenant = host(where).tenant();
        Policy checked = checkAuthor(tenant, policy);
        then(
                "policy '" + name + "'",
                () -> PolicyRoutes.put(hosts.of(tenant).policies(), kind, checked));
    }

    /** Checks a policy against the caller's denials, and returns the policy to store. */
    private Policy checkAuthor(TenantId tenant, Policy policy) {
        Principal author = caller.in(tenant);
        if (author == null) {
            return policy;
        }
        DeadLetterRights rights =
                hosts.deadLetterRights(author, caller.host(), !caller.is(Tag.ADMINISTRATOR));
        PolicyRoutes.check(rights, hosts.exists(tenant) ? hosts.of(tenant) : null, policy);
        return PolicyRoutes.withAuthor(rights, policy);
    }

    private static Binding binding(Fields it) {
        String key = it.optional("routing_key");
        return new Binding(
                it.text("source"),
                !"exchange".equals(it.optional("destination_type")),
                it.text("destination"),
                key == null ? "" : key,
                Tables.of(it.object("arguments")));
    }

    private void checkQueues(ImportedHost host, @Nullable Integer told) {
        Limits limits = inside.usage().limits();
        int most =
                told != null
                        ? told
                        : limits.of(Subject.VIRTUAL_HOST, host.name())
                                .getOrDefault(What.QUEUES.wireName(), -1);
        if (most >= 0 && host.queues() > most) {
            throw ApiException.badRequest(
                    "vhost '%s': there would be %d queues, more than its limit of %d"
                            .formatted(host.name(), host.queues(), most));
        }
    }

    private void declare(ImportedHost host) {
        if (host.declarations().isEmpty()) {
            return;
        }
        Principal unrestricted =
                Principal.ofBroker(host.tenant()); // the API has authorized the caller
        try (InProcessClient client = inside.connect(caller, unrestricted)) {
            host.declarations().forEach(it -> about(it.what(), () -> client.call(it.method())));
        }
    }

    private Runnable limits(Subject whose, String name, Map<String, @Nullable Object> values) {
        Fields fields = new Fields(values);
        Map<What, Integer> limits = new HashMap<>();
        for (String what : values.keySet()) {
            limits.put(LimitRoutes.find(whose, what), limit(fields, what));
        }
        return () ->
                limits.forEach(
                        (what, value) ->
                                inside.usage()
                                        .limits()
                                        .set(whose, what, name, value)
                                        .toCompletableFuture()
                                        .join());
    }

    private static int limit(Fields values, String what) {
        return Math.clamp(values.number(what, -1), -1, Integer.MAX_VALUE);
    }

    // Users

    void users(Fields definitions) {
        Users users = new Users(inside);
        // Like RabbitMQ, the broker has no default user if it loads definitions at start.
        boolean withGuest = !caller.principal().isBroker();
        each(
                definitions,
                "users",
                "user",
                it -> {
                    String name = it.text("name");
                    caller.requireRankOf(name, inside.access());
                    then("user '" + name + "'", users.change(name, it, withGuest));
                    steps.add(limits(Subject.USER, name, it.object("limits")));
                });
    }

    void permissions(Fields definitions) {
        Permissions permissions = new Permissions(inside.access());
        for (Fields it : definitions.objects("permissions")) {
            String what = permission("permission", it);
            about(
                    what,
                    () -> {
                        TenantId tenant = host(it).tenant();
                        Permission permission =
                                new Permission(
                                        it.text("user"),
                                        it.text("configure"),
                                        it.text("write"),
                                        it.text("read"));
                        caller.requireRankOf(permission.user(), inside.access());
                        Permissions.check(tenant, permission);
                        then(what, () -> permissions.put(tenant, permission));
                    });
        }
        for (Fields it : definitions.objects("topic_permissions")) {
            String what = permission("topic permission", it);
            about(
                    what,
                    () -> {
                        TenantId tenant = host(it).tenant();
                        TopicPermission permission = TopicPermissionRoutes.of(it.text("user"), it);
                        caller.requireRankOf(it.text("user"), inside.access());
                        TopicPermissions.check(tenant, permission);
                        then(
                                what,
                                () ->
                                        hosts.of(tenant)
                                                .topicPermissions()
                                                .put(permission)
                                                .toCompletableFuture()
                                                .join());
                    });
        }
    }

    private static String permission(String kind, Fields it) {
        return name(kind + " of user '" + it.all().get("user") + "'", it);
    }
}
