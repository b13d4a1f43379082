// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.metadata;

import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.UserStore.StoredUser;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The committed metadata as of one entry. Immutable, so any thread can read it without a lock.
 *
 * @param version the number of entries applied; an entry that was decided against another version
 *     is not applied
 * @param clusterId the cluster id, or empty before the first entry
 * @param usersByName an index of {@code users}; see {@link #usersNamed}
 * @param nextProducerId the first producer id that has not been allocated
 * @param featureLevel the stored level; see {@link Metadata#featureLevel} for the one in effect
 */
public record MetadataImage(
        long version,
        String clusterId,
        PersistentMap<TopicId, TopicEntry> topics,
        PersistentMap<TenantId, TenantTopics> names,
        PersistentMap<UserKey, StoredUser> users,
        PersistentMap<String, List<StoredUser>> usersByName,
        PersistentMap<String, AccessRule> rules,
        PersistentMap<String, PluginEntry> plugins,
        PersistentMap<String, ConnectorDefinition> connectors,
        PersistentMap<DefinitionKey, String> definitions,
        long nextProducerId,
        FeatureLevel featureLevel) {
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
                    PersistentMap.empty(),
                    0,
                    FeatureLevel.INITIAL);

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

    /**
     * Returns the users of all tenants that have a name, sorted by tenant. There are several only
     * if an earlier release or users.yaml has created them.
     */
    public List<StoredUser> usersNamed(String name) {
        List<StoredUser> named = usersByName.find(name);
        return named == null ? List.of() : named;
    }

    /**
     * Returns the user who logs in with a name, or null if there is none. Of several users with the
     * name, only that of the default tenant can log in.
     */
    public @Nullable StoredUser loginUser(String name) {
        List<StoredUser> named = usersNamed(name);
        return named.size() == 1
                ? named.getFirst()
                : users.find(new UserKey(TenantId.DEFAULT, name));
    }

    MetadataImage withVersion(long changed) {
        return with(it -> it.version = changed);
    }

    MetadataImage withClusterId(String changed) {
        return with(it -> it.clusterId = changed);
    }

    MetadataImage withTopics(
            PersistentMap<TopicId, TopicEntry> changed,
            PersistentMap<TenantId, TenantTopics> names) {
        return with(
                it -> {
                    it.topics = changed;
                    it.names = names;
                });
    }

    /** Adds or replaces a user, or removes it if {@code user} is null. */
    MetadataImage withUser(UserKey key, @Nullable StoredUser user) {
        List<StoredUser> named = new ArrayList<>(usersNamed(key.name()));
        named.removeIf(it -> it.tenant().equals(key.tenant()));
        if (user != null) {
            named.add(user);
        }
        named.sort(Comparator.comparing(it -> it.tenant().name()));
        return with(
                it -> {
                    it.users = user == null ? users.without(key) : users.with(key, user);
                    it.usersByName =
                            named.isEmpty()
                                    ? usersByName.without(key.name())
                                    : usersByName.with(key.name(), List.copyOf(named));
                });
    }

    MetadataImage withRules(PersistentMap<String, AccessRule> changed) {
        return with(it -> it.rules = changed);
    }

    MetadataImage withPlugins(PersistentMap<String, PluginEntry> changed) {
        return with(it -> it.plugins = changed);
    }

    MetadataImage withConnectors(PersistentMap<String, ConnectorDefinition> changed) {
        return with(it -> it.connectors = changed);
    }

    MetadataImage withDefinitions(PersistentMap<DefinitionKey, String> changed) {
        return with(it -> it.definitions = changed);
    }

    MetadataImage withNextProducerId(long changed) {
        return with(it -> it.nextProducerId = changed);
    }

    MetadataImage withFeatureLevel(FeatureLevel changed) {
        return with(it -> it.featureLevel = changed);
    }

    private MetadataImage with(Consumer<Copy> change) {
        var copy = new Copy();
        change.accept(copy);
        return new MetadataImage(
                copy.version,
                copy.clusterId,
                copy.topics,
                copy.names,
                copy.users,
                copy.usersByName,
                copy.rules,
                copy.plugins,
                copy.connectors,
                copy.definitions,
                copy.nextProducerId,
                copy.featureLevel);
    }

    /** The components of this image, while some of them are replaced. */
    private final class Copy {
        long version = version();
        String clusterId = clusterId();
        PersistentMap<TopicId, TopicEntry> topics = topics();
        PersistentMap<TenantId, TenantTopics> names = names();
        PersistentMap<UserKey, StoredUser> users = users();
        PersistentMap<String, List<StoredUser>> usersByName = usersByName();
        PersistentMap<String, AccessRule> rules = rules();
        PersistentMap<String, PluginEntry> plugins = plugins();
        PersistentMap<String, ConnectorDefinition> connectors = connectors();
        PersistentMap<DefinitionKey, String> definitions = definitions();
        long nextProducerId = nextProducerId();
        FeatureLevel featureLevel = featureLevel();
    }

    @Override
    public String toString() {
        return "MetadataImage[version " + version + ", " + topics.size() + " topics]";
    }
}
