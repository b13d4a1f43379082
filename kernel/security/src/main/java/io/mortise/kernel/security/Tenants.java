// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The isolated tenants in the metadata. Other tenants have no definition: they exist while they
 * have contents. Thread-safe.
 */
public final class Tenants {
    /** The owner of the definitions. No plugin can have this id. */
    static final String OWNER = "$tenants";

    static final int MAX_TENANTS = 1_000;

    private static final int MAX_REMOVALS_PER_CHANGE = 500;

    private final Metadata metadata;

    public Tenants(Metadata metadata) {
        this.metadata = metadata;
    }

    /** Returns the definition of a tenant, or null if it is not isolated. */
    public @Nullable Tenant find(TenantId id) {
        return find(metadata.image(), id);
    }

    private static @Nullable Tenant find(MetadataImage image, TenantId id) {
        String text = text(image, id);
        return text == null ? null : Tenant.parse(id, text);
    }

    /** Returns a tenant's quota of partitions, or {@link Long#MAX_VALUE} if it has none. */
    public static long maxPartitions(MetadataImage image, TenantId id) {
        Tenant tenant = find(image, id);
        return tenant == null
                ? Long.MAX_VALUE
                : tenant.quotas().getOrDefault(QuotaKey.PARTITIONS, Long.MAX_VALUE);
    }

    /**
     * Passes a listener the quotas of every isolated tenant, and then each change on the metadata
     * thread. A deleted tenant has no quotas.
     */
    public Registration onQuotas(BiConsumer<TenantId, Map<QuotaKey, Long>> listener) {
        return metadata.onChange(
                (_, _, records) -> {
                    for (MetadataRecord record : records) {
                        if (record instanceof DefinitionPut(String owner, String name, String text)
                                && owner.equals(OWNER)) {
                            var id = new TenantId(name);
                            listener.accept(id, Tenant.parse(id, text).quotas());
                        } else if (record instanceof DefinitionRemoved(String owner, String name)
                                && owner.equals(OWNER)) {
                            listener.accept(new TenantId(name), Map.of());
                        }
                    }
                });
    }

    public boolean isIsolated(TenantId id) {
        return text(metadata.image(), id) != null;
    }

    /** Returns the isolated tenants. Scans all definitions. */
    public Set<TenantId> isolated() {
        return isolated(metadata.image());
    }

    /** Stores a definition, and completes with false if the tenant already has one. */
    public CompletionStage<Boolean> create(Tenant tenant) {
        return metadata.change(
                image -> {
                    if (text(image, tenant.id()) != null) {
                        return new Change<>(List.of(), false);
                    }
                    checkNew(image, tenant.id());
                    var put = new DefinitionPut(OWNER, tenant.id().name(), tenant.text());
                    return new Change<>(List.of(put), true);
                });
    }

    /**
     * Changes some quotas of an isolated tenant, and completes with false if they had these values.
     *
     * @param changes a null value removes a quota
     */
    public CompletionStage<Boolean> changeQuotas(
            TenantId id, Map<QuotaKey, @Nullable Long> changes) {
        return metadata.change(
                image -> {
                    Tenant before = find(image, id);
                    if (before == null) {
                        throw new RefusedException(
                                Reason.INVALID_REQUEST,
                                "tenant '%s' cannot have quotas, because it was not created with 'tenant create'"
                                        .formatted(id));
                    }
                    Tenant after = before.with(changes);
                    return after.equals(before)
                            ? new Change<>(List.of(), false)
                            : new Change<>(
                                    List.of(new DefinitionPut(OWNER, id.name(), after.text())),
                                    true);
                });
    }

    /** Throws a {@link RefusedException} if a tenant that is not isolated cannot be created. */
    public void checkNew(MetadataImage image, TenantId id) {
        if (id.equals(TenantId.DEFAULT)) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, "the tenant 'default' always exists");
        } else if (isolated(image).size() >= MAX_TENANTS) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    "cannot create tenant '%s': the maximum is %d tenants"
                            .formatted(id, MAX_TENANTS));
        }
    }

    /**
     * Removes a definition, and completes with false if the tenant has none.
     *
     * @param staysVirtualHost true if the tenant only loses its isolation, so that its external
     *     users can still log in
     * @param check throws a {@link RefusedException} if the tenant cannot be deleted. It receives
     *     the image to which the deletion is applied
     */
    public CompletionStage<Boolean> delete(
            TenantId id, boolean staysVirtualHost, Consumer<MetadataImage> check) {
        return metadata.change(
                image -> {
                    check.accept(image);
                    if (text(image, id) == null) {
                        return new Change<>(List.of(), false);
                    }
                    List<MetadataRecord> records = new ArrayList<>();
                    records.add(new DefinitionRemoved(OWNER, id.name()));
                    if (!staysVirtualHost) {
                        records.addAll(
                                DeletedTenants.mark(image, id, DeletedTenants.Kind.ISOLATED));
                    }
                    return new Change<>(records, true);
                });
    }

    /** Records the deletion of a virtual host, so that its external users are refused. */
    public CompletionStage<Boolean> markVirtualHostDeleted(TenantId id) {
        return metadata.change(
                image ->
                        new Change<>(
                                DeletedTenants.mark(image, id, DeletedTenants.Kind.VIRTUAL_HOST),
                                true));
    }

    /**
     * Removes the groups that logins gave to the users of a tenant, which disconnects these users.
     */
    public CompletionStage<Void> removeGroupsOfLogins(TenantId id) {
        return metadata.<Boolean>change(
                        image -> {
                            List<MetadataRecord> removals =
                                    Membership.removalOfExternal(
                                            image, id, MAX_REMOVALS_PER_CHANGE);
                            return new Change<>(
                                    removals, removals.size() < MAX_REMOVALS_PER_CHANGE);
                        })
                .thenCompose(
                        done ->
                                done
                                        ? CompletableFuture.completedFuture(null)
                                        : removeGroupsOfLogins(id));
    }

    private static @Nullable String text(MetadataImage image, TenantId id) {
        return image.definitions().find(new DefinitionKey(OWNER, id.name()));
    }

    private static Set<TenantId> isolated(MetadataImage image) {
        Set<TenantId> ids = new HashSet<>();
        image.definitions()
                .forEach(
                        (key, _) -> {
                            if (key.plugin().equals(OWNER)) {
                                ids.add(new TenantId(key.name()));
                            }
                        });
        return ids;
    }
}
