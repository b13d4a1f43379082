// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

/**
 * The committed metadata as of one entry. Immutable, so any thread can read it without a lock.
 *
 * @param version the number of entries applied; an entry that was decided against another version
 *     is not applied
 * @param clusterId the cluster id, or empty before the first entry
 * @param nextProducerId the first producer id that has not been allocated
 */
public record MetadataImage(
        long version,
        String clusterId,
        PersistentMap<TopicId, TopicEntry> topics,
        PersistentMap<TenantId, TenantTopics> names,
        PersistentMap<UserKey, StoredUser> users,
        PersistentMap<String, AccessRule> rules,
        PersistentMap<String, PluginEntry> plugins,
        PersistentMap<String, ConnectorDefinition> connectors,
        PersistentMap<DefinitionKey, String> definitions,
        long nextProducerId) {
    /** The image before the first entry. */
    public static final MetadataImage EMPTY =
            new MetadataImage(
                    0,
                    "",
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    0);

    /** Identifies a user. */
    public record UserKey(TenantId tenant, String name) {}

    /** Identifies a definition stored by a plugin. */
    public record DefinitionKey(String plugin, String name) {}

    /** Returns a tenant's index of topic names, which is empty if the tenant has no topics. */
    public TenantTopics names(TenantId tenant) {
        TenantTopics topics = names.find(tenant);
        return topics == null ? TenantTopics.EMPTY : topics;
    }

    /** The topic, or null. */
    public @Nullable TopicEntry topic(TopicId id) {
        return topics.find(id);
    }

    /** The topic, or null. */
    public @Nullable TopicEntry topic(TenantId tenant, String name) {
        TopicId id = names(tenant).find(name);
        return id == null ? null : topics.find(id);
    }

    MetadataImage withVersion(long changed) {
        return new MetadataImage(
                changed,
                clusterId,
                topics,
                names,
                users,
                rules,
                plugins,
                connectors,
                definitions,
                nextProducerId);
    }

    MetadataImage withClusterId(String changed) {
        return new MetadataImage(
                version,
                changed,
                topics,
                names,
                users,
                rules,
                plugins,
                connectors,
                definitions,
                nextProducerId);
    }

    MetadataImage withTopics(
            PersistentMap<TopicId, TopicEntry> changed,
            PersistentMap<TenantId, TenantTopics> names) {
        return new MetadataImage(
                version,
                clusterId,
                changed,
                names,
                users,
                rules,
                plugins,
                connectors,
                definitions,
                nextProducerId);
    }

    MetadataImage withUsers(PersistentMap<UserKey, StoredUser> changed) {
        return new MetadataImage(
                version,
                clusterId,
                topics,
                names,
                changed,
                rules,
                plugins,
                connectors,
                definitions,
                nextProducerId);
    }

    MetadataImage withRules(PersistentMap<String, AccessRule> changed) {
        return new MetadataImage(
                version,
                clusterId,
                topics,
                names,
                users,
                changed,
                plugins,
                connectors,
                definitions,
                nextProducerId);
    }

    MetadataImage withPlugins(PersistentMap<String, PluginEntry> changed) {
        return new MetadataImage(
                version,
                clusterId,
                topics,
                names,
                users,
                rules,
                changed,
                connectors,
                definitions,
                nextProducerId);
    }

    MetadataImage withConnectors(PersistentMap<String, ConnectorDefinition> changed) {
        return new MetadataImage(
                version,
                clusterId,
                topics,
                names,
                users,
                rules,
                plugins,
                changed,
                definitions,
                nextProducerId);
    }

    MetadataImage withDefinitions(PersistentMap<DefinitionKey, String> changed) {
        return new MetadataImage(
                version,
                clusterId,
                topics,
                names,
                users,
                rules,
                plugins,
                connectors,
                changed,
                nextProducerId);
    }

    MetadataImage withNextProducerId(long changed) {
        return new MetadataImage(
                version,
                clusterId,
                topics,
                names,
                users,
                rules,
                plugins,
                connectors,
                definitions,
                changed);
    }

    @Override
    public String toString() {
        return "MetadataImage[version " + version + ", " + topics.size() + " topics]";
    }
}
