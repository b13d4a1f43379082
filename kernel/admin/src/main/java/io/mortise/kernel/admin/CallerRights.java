// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.admin.Administration.Caller;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The rights of a request's caller, under the same access rules that apply to clients. Thread-safe.
 */
public final class CallerRights {
    /** The name of the CLUSTER resource that stands for the broker as a whole. */
    public static final String BROKER = "broker";

    private final BrokerSecurity security;
    private final Caller caller;
    private final Predicate<TenantId> tenantExists;

    public CallerRights(BrokerSecurity security, Caller caller) {
        this(security, caller, _ -> true);
    }

    /** Creates rights whose refusals name a tenant that does not exist. */
    CallerRights(BrokerSecurity security, Caller caller, Predicate<TenantId> tenantExists) {
        this.security = security;
        this.caller = caller;
        this.tenantExists = tenantExists;
    }

    /**
     * Returns true if the rules allow the operation. While there is neither a user nor a rule,
     * clients may do everything, but only the owner may administer the broker.
     *
     * @param tenant the resource's tenant; plugins, connectors and the broker itself have none, and
     *     are checked in the default tenant
     */
    public boolean allow(TenantId tenant, Operation operation, ResourceType type, String name) {
        return allow(in(hasTenant(type) ? tenant : TenantId.DEFAULT), operation, type, name)
                || (type == ResourceType.USER && administersUsersOf(tenant));
    }

    /**
     * Returns true for the broker's administrators in an isolated tenant, so that they can appoint
     * its first administrator.
     */
    private boolean administersUsersOf(TenantId tenant) {
        return security.tenants().isIsolated(tenant)
                && allow(in(TenantId.DEFAULT), Operation.ALTER, ResourceType.USER, "*");
    }

    private boolean allow(
            @Nullable Principal principal, Operation operation, ResourceType type, String name) {
        return principal != null
                && (principal.isBroker() || !security.isOpen())
                && security.allowed(principal, caller.host(), operation, type, name);
    }

    /** Returns null if the rules allow the operation. Otherwise logs and returns the refusal. */
    public @Nullable Refusal refusal(
            TenantId tenant, Operation operation, ResourceType type, String name) {
        if (allow(tenant, operation, type, name)) {
            return null;
        }
        if (operation == Operation.WRITE
                && type == ResourceType.TOPIC
                && TopicNames.isClientEvents(name)) {
            return new Refusal(
                    Reason.NOT_AUTHORIZED, "only the broker writes to " + TopicNames.CLIENT_EVENTS);
        }
        if (isConfined() && !hasTenant(type)) {
            security.refused(caller.principal(), caller.host(), operation, type, name);
            return new Refusal(
                    Reason.NOT_AUTHORIZED,
                    "the request concerns the whole broker, and needs a user of the tenant"
                            + " 'default'");
        }
        if (hasTenant(type) && isVisiblyMissing(tenant)) {
            // It is a matter of rights, because the owner's request would create the tenant.
            security.refused(caller.principal(), caller.host(), operation, type, name);
            return new Refusal(
                    Reason.NOT_AUTHORIZED,
                    "there is no tenant '%s' (mortise tenant create)".formatted(tenant));
        }
        if (!isConfined() && hasTenant(type) && in(tenant) == null) {
            return security.hasNamesake(caller.principal(), tenant)
                    ? new Refusal(
                            Reason.NOT_AUTHORIZED,
                            "user '%s' cannot enter tenant '%s', which has another user of that name"
                                    .formatted(caller.principal().name(), tenant))
                    : refuse(Operation.READ, ResourceType.USER, "@" + tenant);
        }
        return refuse(operation, type, name);
    }

    /** Returns true if a tenant does not exist, and the caller may list the tenants. */
    private boolean isVisiblyMissing(TenantId tenant) {
        return !tenant.equals(ownTenant())
                && allow(TenantId.DEFAULT, Operation.DESCRIBE, ResourceType.CLUSTER, BROKER)
                && !tenantExists.test(tenant);
    }

    private Refusal refuse(Operation operation, ResourceType type, String name) {
        security.refused(caller.principal(), caller.host(), operation, type, name);
        return new Refusal(
                Reason.NOT_AUTHORIZED,
                "user '%s' needs the right to %s the %s '%s' (mortise acl add)"
                        .formatted(
                                caller.principal().name(),
                                operation.name().toLowerCase(Locale.ROOT),
                                type.name().toLowerCase(Locale.ROOT),
                                name));
    }

    /** Like {@link #refusal}, for an operation on the broker as a whole. */
    public @Nullable Refusal onBroker(Operation operation) {
        return refusal(TenantId.DEFAULT, operation, ResourceType.CLUSTER, BROKER);
    }

    /** Refuses the request if the rules do not allow it. */
    public void require(TenantId tenant, Operation operation, ResourceType type, String name) {
        Refusal refusal = refusal(tenant, operation, type, name);
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
    }

    /** Like {@link #require}, for reading or writing every address of a topic. */
    public void requireWholeTopic(TenantId tenant, Operation operation, String topic) {
        require(tenant, operation, ResourceType.TOPIC, topic);
        Principal principal = in(tenant);
        if (principal == null
                || security.deniesPartOf(principal, caller.host(), operation, topic)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' may not %s of topic '%s' (mortise acl list)"
                            .formatted(
                                    caller.principal().name(),
                                    operation == Operation.READ
                                            ? "read every message"
                                            : "write to every address",
                                    topic));
        }
    }

    /** Refuses the request if a rule denies writing to the address of a record's key. */
    public void requireKeyNotDenied(TenantId tenant, String topic, byte[] key) {
        Principal principal = in(tenant);
        Predicate<byte[]> denied =
                principal == null
                        ? _ -> true
                        : security.deniedKeys(principal, caller.host(), Operation.WRITE, topic);
        if (denied != null && denied.test(key)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "a rule denies user '%s' to write this key to topic '%s' (mortise acl list)"
                            .formatted(caller.principal().name(), topic));
        }
    }

    /** Returns true if the caller must not read the copies that a topic has or could receive. */
    public boolean isDeniedCopiesIn(TenantId tenant, String topic) {
        Principal principal = in(tenant);
        return principal == null || security.deniesCopiesIn(principal, caller.host(), topic);
    }

    /** Like {@link #require}, for every topic with the prefix, including future ones. */
    public void requireOnTopics(TenantId tenant, Operation operation, String prefix) {
        require(tenant, operation, ResourceType.TOPIC, prefix + "*");
        Principal principal = in(tenant);
        if (principal == null
                || !security.allowedOnTopics(principal, caller.host(), operation, prefix)) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' may not %s every topic of '%s*': name the topics one by one"
                            .formatted(
                                    caller.principal().name(),
                                    operation.name().toLowerCase(Locale.ROOT),
                                    prefix));
        }
    }

    /**
     * Returns true if the caller may perform an operation on the clients, sessions and policies of
     * a tenant. The broker's operators may in every tenant, and a tenant's own users by its rules.
     *
     * @param name the name of a CLUSTER resource
     */
    public boolean allowInTenant(TenantId tenant, Operation operation, String name) {
        return isConfined()
                ? tenant.equals(ownTenant())
                        && allow(caller.principal(), operation, ResourceType.CLUSTER, name)
                : allow(TenantId.DEFAULT, operation, ResourceType.CLUSTER, name);
    }

    /** Like {@link #require}, for {@link #allowInTenant}. */
    void requireInTenant(TenantId tenant, Operation operation, String name) {
        if (!allowInTenant(tenant, operation, name)) {
            throw new RefusedException(refuse(operation, ResourceType.CLUSTER, name));
        }
    }

    /** Returns true if the caller may read a message, whose address may be just a topic's name. */
    public boolean allowMessage(TenantId tenant, String address) {
        Principal principal = in(tenant);
        return principal != null
                && allow(principal, Operation.READ, ResourceType.TOPIC, address)
                && !security.withholdsCopies(principal, caller.host(), address);
    }

    /** Returns a test for the addresses that a rule explicitly denies a principal to read. */
    public Predicate<String> readDenials(Principal principal) {
        return Objects.requireNonNullElse(
                security.denials(
                        principal, caller.host(), Operation.READ, ResourceType.TOPIC, _ -> true),
                _ -> false);
    }

    /** Returns the caller's principal in a tenant, or null if it may not enter the tenant. */
    @Nullable Principal in(TenantId tenant) {
        return security.enter(caller.principal(), caller.host(), tenant);
    }

    /**
     * Returns true if a tenant is isolated, and no rule of the default tenant admits the caller.
     */
    public boolean isShutOut(TenantId tenant) {
        return security.tenants().isIsolated(tenant)
                && !allow(TenantId.DEFAULT, Operation.READ, ResourceType.USER, "@" + tenant);
    }

    /** Refuses the request if the caller {@link #isShutOut} of the tenant. */
    public void requireNotShutOut(TenantId tenant) {
        if (isShutOut(tenant)) {
            throw new RefusedException(refuse(Operation.READ, ResourceType.USER, "@" + tenant));
        }
    }

    /** Returns the tenant to which the caller belongs. */
    TenantId ownTenant() {
        return caller.principal().tenant();
    }

    /** Returns true if the caller is a user of a tenant other than the default one. */
    boolean isConfined() {
        return !ownTenant().equals(TenantId.DEFAULT);
    }

    /**
     * Refuses the request if the caller is confined to another tenant, whether or not this one
     * exists.
     */
    void requireNotForeign(TenantId tenant) {
        if (isConfined() && !tenant.equals(ownTenant())) {
            throw new RefusedException(
                    Reason.NOT_AUTHORIZED,
                    "user '%s' can only use its own tenant '%s'"
                            .formatted(caller.principal().name(), ownTenant()));
        }
    }

    public Caller caller() {
        return caller;
    }

    public String host() {
        return caller.host();
    }

    private static boolean hasTenant(ResourceType type) {
        return switch (type) {
            case PLUGIN, CONNECTOR, CLUSTER -> false;
            case TOPIC, GROUP, TRANSACTION, QUEUE, EXCHANGE, USER -> true;
        };
    }
}
