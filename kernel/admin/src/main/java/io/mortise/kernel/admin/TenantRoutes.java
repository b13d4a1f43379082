// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.client.BanList;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.quota.QuotaUsage;
import io.mortise.kernel.security.QuotaKey;
import io.mortise.kernel.security.Tenant;
import io.mortise.kernel.security.Tenants;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolExchanges;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.security.Operation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code /tenants}: lists, creates, describes and deletes tenants, and changes their quotas. A
 * tenant that was not created here exists while it has a topic, a user, a rule or a virtual host.
 */
public final class TenantRoutes {
    /** In a tenant's name, this stands for another character of its virtual host's name. */
    private static final Pattern ESCAPE = Pattern.compile("_[0-9A-F]{2}");

    private static final int MAX_VALIDATED = 1_000;

    private static final class Counts {
        private int topics;
        private int users;
    }

    private final Metadata metadata;
    private final Tenants tenants;
    private final RunningProtocols protocols;
    private final TenantContents contents;
    private final BanList bans;
    private final QuotaUsage usage;
    private final Clock clock;

    private TenantRoutes(
            Metadata metadata,
            RunningProtocols protocols,
            TenantContents contents,
            BanList bans,
            QuotaUsage usage,
            Clock clock) {
        this.usage = usage;
        this.metadata = metadata;
        this.tenants = new Tenants(metadata);
        this.protocols = protocols;
        this.contents = contents;
        this.bans = bans;
        this.clock = clock;
    }

    /** Adds the routes. */
    public static void add(
            AdminRouter router,
            Metadata metadata,
            RunningProtocols protocols,
            TenantContents contents,
            BanList bans,
            QuotaUsage usage,
            Clock clock) {
        var routes = new TenantRoutes(metadata, protocols, contents, bans, usage, clock);
        router.findTenantsWith(id -> routes.tenants.isIsolated(id) || routes.all().containsKey(id));
        Right alter = Right.toBroker(Operation.ALTER);
        router.route("GET", "/tenants", Right.toDescribeTenant(), routes::list);
        router.route("GET", "/tenants/{name}", Right.toDescribeTenant(), routes::describe);
        router.route("POST", "/tenants/validate", Right.toDescribeTenant(), routes::validate);
        router.route("PUT", "/tenants/{name}", alter, routes::put);
        router.route("PATCH", "/tenants/{name}", alter, routes::patch);
        Guard.addDeletion(router, "/tenants/{name}", alter, routes::delete);
    }

    private Object list(AdminCall call) {
        Page<Map.Entry<TenantId, Counts>> page = Page.of(call);
        CallerRights rights = call.rights();
        for (Map.Entry<TenantId, Counts> tenant : all().entrySet()) {
            TenantId id = tenant.getKey();
            if (page.matches(id.name())
                    && (!rights.isConfined() || id.equals(rights.ownTenant()))) {
                page.offer(id.name(), tenant);
            }
        }
        return page.answer(
                "tenants",
                it -> {
                    Map<String, @Nullable Object> row = row(it.getKey());
                    row.put("topics", it.getValue().topics);
                    row.put("users", it.getValue().users);
                    row.put("limits", limits(tenants.find(it.getKey())));
                    return row;
                });
    }

    private Map<String, @Nullable Object> row(TenantId id) {
        Tenant tenant = tenants.find(id);
        Map<String, @Nullable Object> row = new LinkedHashMap<>();
        row.put("name", id.name());
        row.put("isolated", tenant != null);
        row.put("created", tenant == null ? null : tenant.createdMillis());
        return row;
    }

    private Object describe(AdminCall call) {
        TenantId id = named(call);
        call.rights().requireNotForeign(id);
        if (!all().containsKey(id)) {
            throw unknown(id);
        }
        Map<String, @Nullable Object> row = row(id);
        row.putAll(contents.count(metadata.image(), id));
        row.put("quotas", quotas(id));
        row.put("restrictions", restrictions(id));
        return row;
    }

    /** Says that bans exist, but not which, also to a caller who may not list them. */
    private List<String> restrictions(TenantId id) {
        List<String> kinds = new ArrayList<>(contents.restrictions(id));
        if (!bans.activeIn(id).isEmpty()) {
            kinds.add("the bans, which 'mortise ban list' shows to operators");
        }
        return kinds;
    }

    /** Returns the limit and the use of each quota. */
    private Map<String, Object> quotas(TenantId id) {
        Tenant tenant = tenants.find(id);
        Map<String, Object> quotas = new LinkedHashMap<>();
        for (QuotaKey key : QuotaKey.values()) {
            Map<String, @Nullable Object> quota = new LinkedHashMap<>();
            quota.put("limit", tenant == null ? null : tenant.quotas().get(key));
            quota.put("used", usage.used(id, key));
            quotas.put(key.text(), quota);
        }
        return quotas;
    }

    private static Map<QuotaKey, @Nullable Long> quotaChanges(AdminCall.Body body) {
        Map<QuotaKey, @Nullable Long> changes = new EnumMap<>(QuotaKey.class);
        body.map("quotas")
                .forEach(
                        (name, value) -> {
                            QuotaKey key = QuotaKey.named(name);
                            changes.put(key, value == null ? null : key.parse(value));
                        });
        return changes;
    }

    private boolean changeQuotas(TenantId id, Map<QuotaKey, @Nullable Long> changes) {
        boolean changed = tenants.changeQuotas(id, changes).toCompletableFuture().join();
        usage.quotasChanged(id);
        return changed;
    }

    private Object patch(AdminCall call) {
        TenantId id = named(call);
        Map<QuotaKey, @Nullable Long> changes = quotaChanges(call.body("quotas"));
        if (id.equals(TenantId.DEFAULT)) {
            throw AdminCall.invalid("the tenant 'default' cannot have quotas");
        } else if (!all().containsKey(id)) {
            throw unknown(id);
        }
        boolean changed = changeQuotas(id, changes);
        Map<String, @Nullable Object> row = row(id);
        row.put("changed", changed);
        return row;
    }

    /** Creates a tenant, or isolates an existing one, and changes the quotas that are given. */
    private Object put(AdminCall call) {
        TenantId id = named(call);
        Map<QuotaKey, @Nullable Long> changes = quotaChanges(call.optionalBody("quotas"));
        boolean existed = all().containsKey(id);
        if (!existed) {
            checkNewName(id);
        }

        var tenant = new Tenant(id, clock.wallMillis()).with(changes);
        boolean created = tenants.create(tenant).toCompletableFuture().join();
        boolean quotasChanged = changeQuotas(id, changes);
        Map<String, @Nullable Object> row = row(id);
        row.put("changed", created);
        row.put("quotasChanged", quotasChanged);
        if (created && existed) {
            row.put(
                    "warning",
                    "tenant '%s' was in use already. Users of the tenant 'default' now need a rule to enter it: mortise acl add --user NAME --resource user --operation read @%s"
                            .formatted(id, id));
        }
        return row;
    }

    private static void checkNewName(TenantId id) {
        if (ESCAPE.matcher(id.name()).find()) {
            throw AdminCall.invalid(
                    "tenant name '%s' cannot be the name of an AMQP virtual host, because '_' and two hexadecimal digits stand for another character. Use '-' instead"
                            .formatted(id));
        }
    }

    /** Checks that tenants can be isolated with the given quotas and no others. */
    private Object validate(AdminCall call) {
        Set<TenantId> existing = all().keySet();
        return Validation.ofEach(
                call.bodies("name", "quotas"),
                MAX_VALIDATED,
                (body, result) -> {
                    Map<String, Long> limits = new TreeMap<>();
                    body.values("quotas")
                            .forEach(
                                    (name, value) ->
                                            result.check(
                                                    "quotas." + name,
                                                    () ->
                                                            limits.put(
                                                                    name,
                                                                    QuotaKey.named(name)
                                                                            .parse(value))));
                    result.put("limits", limits);
                    result.check(
                            "name", () -> validate(call, id(body.text("name")), limits, existing));
                });
    }

    private void validate(
            AdminCall call, TenantId id, Map<String, Long> limits, Set<TenantId> existing) {
        call.rights().requireNotForeign(id);
        Tenant current = tenants.find(id);
        if (current == null || !limits(current).equals(limits)) {
            Right.toBroker(Operation.ALTER).check(call);
        }
        if (!existing.contains(id)) {
            checkNewName(id);
        }
        if (current == null) {
            tenants.checkNew(metadata.image(), id);
        }
    }

    private static Map<String, Long> limits(@Nullable Tenant tenant) {
        Map<String, Long> limits = new TreeMap<>();
        if (tenant != null) {
            tenant.quotas().forEach((key, limit) -> limits.put(key.text(), limit));
        }
        return limits;
    }

    private Object delete(AdminCall call, Guard guard) {
        call.query("force");
        TenantId id = id(call.variable("name"));
        if (id.equals(TenantId.DEFAULT)) {
            throw AdminCall.invalid("the tenant 'default' cannot be deleted");
        }
        requireEmpty(id, contents.count(metadata.image(), id));
        boolean virtualHost = declared().contains(id);
        boolean isolated = tenants.isIsolated(id);
        Loss loss = isolated && !virtualHost ? contents.remainingMessages(id) : Loss.NONE;
        if (guard.isPreview() && !isolated) {
            throw notDeletable(id, virtualHost);
        } else if (guard.isPreview()) {
            return guard.answer(Map.of(), loss);
        }
        guard.admitSideEffect(loss);
        if (isolated && !virtualHost) {
            // Removed first, so that the deletion can be repeated after a failure.
            tenants.removeGroupsOfLogins(id).toCompletableFuture().join();
            contents.removeRemainingState(id, loss);
        }
        // Checked again, so that a new user or rule cannot end up in a tenant that is not isolated.
        boolean deleted =
                tenants.delete(
                                id,
                                virtualHost,
                                image -> requireEmpty(id, TenantContents.inMetadata(image, id)))
                        .toCompletableFuture()
                        .join();
        if (deleted) {
            if (!virtualHost) {
                // Logins are refused only from now on, so a client may have connected since the
                // count.
                contents.deleteSessions(id);
                contents.removeRemainingState(id);
                tenants.removeGroupsOfLogins(id).toCompletableFuture().join();
            }
            return guard.answer(Map.of(), loss);
        }
        throw notDeletable(id, virtualHost);
    }

    private static RefusedException notDeletable(TenantId id, boolean virtualHost) {
        return virtualHost
                ? AdminCall.invalid(
                        "tenant '%s' is a virtual host; delete it with RabbitMQ's management API"
                                .formatted(id))
                : unknown(id);
    }

    private static void requireEmpty(TenantId id, Map<String, Long> counts) {
        String remaining =
                counts.entrySet().stream()
                        .filter(it -> it.getValue() > 0)
                        .map(it -> it.getKey() + ": " + it.getValue())
                        .collect(Collectors.joining(", "));
        if (!remaining.isEmpty()) {
            throw new RefusedException(
                    Reason.IN_USE,
                    "tenant '%s' is not empty (%s); delete its contents first"
                            .formatted(id, remaining));
        }
    }

    private static TenantId named(AdminCall call) {
        call.query();
        return id(call.variable("name"));
    }

    private static TenantId id(String name) {
        try {
            return new TenantId(name);
        } catch (IllegalArgumentException e) {
            throw AdminCall.invalid(String.valueOf(e.getMessage()));
        }
    }

    private static RefusedException unknown(TenantId id) {
        return new RefusedException(Reason.UNKNOWN_RESOURCE, "there is no tenant '" + id + "'");
    }

    private Map<TenantId, Counts> all() {
        MetadataImage image = metadata.image();
        Map<TenantId, Counts> all = new HashMap<>();
        add(all, TenantId.DEFAULT);
        image.topics()
                .forEach(
                        (_, topic) -> {
                            if (!topic.internal()) {
                                add(all, topic.tenant()).topics++;
                            }
                        });
        image.users().forEach((user, _) -> add(all, user.tenant()).users++);
        image.rules().forEach((_, rule) -> add(all, rule.tenant()));
        tenants.isolated().forEach(tenant -> add(all, tenant));
        declared().forEach(tenant -> add(all, tenant));
        return all;
    }

    /** Returns the tenants that were declared through a protocol. */
    private Set<TenantId> declared() {
        Set<TenantId> declared = new HashSet<>();
        for (ProtocolExchanges protocol : protocols.with(ProtocolExchanges.class).values()) {
            declared.addAll(protocol.declaredTenants());
        }
        return declared;
    }

    private static Counts add(Map<TenantId, Counts> all, TenantId tenant) {
        return all.computeIfAbsent(tenant, _ -> new Counts());
    }
}
