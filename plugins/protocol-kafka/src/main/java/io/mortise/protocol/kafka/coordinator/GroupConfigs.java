// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.share.DeadLetterTopic;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics.ConfigKey;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.runtime.Scheduler;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The configs that are set on groups (Kafka's resource type GROUP). They are stored in the cluster
 * metadata, whether or not the group exists, as one definition {@code group-config/TENANT/GROUP}
 * with {@code key=value} lines. Thread-safe.
 */
public final class GroupConfigs implements AutoCloseable {
    private static final String PREFIX = "group-config/";

    /**
     * The maximum number of groups with configs per tenant. Every node keeps the configs in memory.
     */
    private static final int MAX_GROUPS = 10_000;

    private static final int LONGEST_GROUP_ID = 1_000;

    /** The isolation level of share groups, whose default differs from Kafka's read_uncommitted. */
    private static final ConfigKey ISOLATION =
            new ConfigKey(
                    GroupConfig.SHARE_ISOLATION_LEVEL_CONFIG,
                    "string",
                    "read_committed",
                    "With read_committed, a share group gets the records of a transaction when it"
                            + " commits. With read_uncommitted, it gets them at once, even if it"
                            + " aborts.");

    /**
     * Kafka's configs that are neither listed nor accepted, because they would have no effect. The
     * coordinator offloads no assignments, and its only assignor for streams groups ignores racks
     * and assigns no warm-up tasks.
     */
    private static final Set<String> UNSUPPORTED =
            Set.of(
                    GroupConfig.CONSUMER_ASSIGNOR_OFFLOAD_ENABLE_CONFIG,
                    GroupConfig.SHARE_ASSIGNOR_OFFLOAD_ENABLE_CONFIG,
                    GroupConfig.STREAMS_ASSIGNOR_OFFLOAD_ENABLE_CONFIG,
                    GroupConfig.STREAMS_ACCEPTABLE_RECOVERY_LAG_CONFIG,
                    GroupConfig.STREAMS_ASSIGNOR_NAME_CONFIG,
                    GroupConfig.STREAMS_NUM_WARMUP_REPLICAS_CONFIG,
                    GroupConfig.STREAMS_RACK_AWARE_ASSIGNMENT_TAGS_CONFIG,
                    GroupConfig.STREAMS_TASK_OFFSET_INTERVAL_MS_CONFIG);

    private final Definitions definitions;
    private final Scheduler scheduler;
    private final GroupSettings settings;
    private final Map<String, String> texts = new ConcurrentHashMap<>();
    private final Registration changes;

    /**
     * Creates the store. Kafka's coordinator classes are not loaded until keys are listed or
     * configs are changed.
     */
    public GroupConfigs(Definitions definitions, Scheduler scheduler, GroupSettings settings) {
        this.definitions = definitions;
        this.scheduler = scheduler;
        this.settings = settings;
        this.changes = definitions.onChange(this::changed);
    }

    private void changed(String name, @Nullable String text) {
        if (text == null) {
            texts.remove(name);
        } else if (name.startsWith(PREFIX)) {
            texts.put(name, text);
        }
    }

    /**
     * Calls {@code listener} for each group of the tenant that has configs before returning, and
     * then for each change. An empty map means that the group has no configs.
     */
    static Registration follow(
            Definitions definitions,
            TenantId tenant,
            BiConsumer<String, Map<String, String>> listener) {
        String prefix = prefix(tenant);
        return definitions.onChange(
                (name, text) -> {
                    if (name.startsWith(prefix)) {
                        listener.accept(name.substring(prefix.length()), parse(text));
                    }
                });
    }

    /** Returns the sorted ids of the groups that have configs. */
    public List<String> groups(TenantId tenant) {
        String prefix = prefix(tenant);
        return texts.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .sorted()
                .toList();
    }

    /** Returns the configs that are set explicitly on the group. */
    public Map<String, String> of(TenantId tenant, String group) {
        return parse(texts.get(prefix(tenant) + group));
    }

    /** Returns all supported group configs, with this broker's defaults. */
    public CompletionStage<List<ConfigKey>> keys() {
        return CompletableFuture.supplyAsync(this::loadKeys, scheduler::execute);
    }

    private List<ConfigKey> loadKeys() {
        Map<String, ?> ofBroker = Groups.config(settings).values();
        List<ConfigKey> keys = new ArrayList<>();
        for (ConfigDef.ConfigKey key : definition().configKeys().values()) {
            Object standard =
                    Optional.of(key.name)
                            .filter(GroupConfig.CONFIG_DEF.names()::contains)
                            .flatMap(GroupConfig::brokerSynonym)
                            .<Object>map(ofBroker::get)
                            .orElse(key.defaultValue);
            keys.add(
                    new ConfigKey(
                            key.name,
                            key.type.name().toLowerCase(Locale.ROOT),
                            ConfigDef.convertToString(standard, key.type),
                            key.documentation));
        }
        keys.replaceAll(key -> key.name().equals(ISOLATION.name()) ? ISOLATION : key);
        return keys;
    }

    /**
     * Changes the configs of a group atomically.
     *
     * @param change maps the group's current configs to the new ones; may be called more than once
     * @return a stage that completes when the local coordinator has the configs, or fails with a
     *     {@link RefusedException}
     */
    public CompletionStage<Void> alter(
            TenantId tenant,
            String group,
            UnaryOperator<Map<String, String>> change,
            boolean validateOnly) {
        String name = prefix(tenant) + group;
        String before = texts.get(name);
        return CompletableFuture.supplyAsync(
                        () -> checked(tenant, group, before, change), scheduler::execute)
                .thenCompose(
                        after ->
                                validateOnly
                                        ? CompletableFuture.completedFuture(true)
                                        : definitions.replace(name, before, text(after)))
                .thenCompose(
                        done ->
                                done
                                        ? CompletableFuture.completedFuture(null)
                                        : alter(tenant, group, change, false));
    }

    /** Removes the configs of all groups of a tenant. Blocks. */
    public void removeAll(TenantId tenant) {
        for (String group : groups(tenant)) {
            String name = prefix(tenant) + group;
            for (String text = texts.get(name); text != null; text = texts.get(name)) {
                definitions.replace(name, text, null).toCompletableFuture().join();
            }
        }
    }

    private Map<String, String> checked(
            TenantId tenant,
            String group,
            @Nullable String before,
            UnaryOperator<Map<String, String>> change) {
        if (group.length() > LONGEST_GROUP_ID) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "cannot set configs on a group whose id is longer than "
                            + LONGEST_GROUP_ID
                            + " characters");
        }
        Map<String, String> after = change.apply(parse(before));
        if (before == null && !after.isEmpty() && groups(tenant).size() >= MAX_GROUPS) {
            throw new RefusedException(
                    Reason.QUOTA_EXCEEDED,
                    MAX_GROUPS
                            + " groups have configs already, which is the maximum; delete the"
                            + " configs that are not needed");
        }
        try {
            return normalised(after);
        } catch (KafkaException e) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG, "group '" + group + "': " + e.getMessage());
        }
    }

    /**
     * Validates the configs and returns the values as Kafka parses them, so that none contains a
     * line break.
     */
    private Map<String, String> normalised(Map<String, String> configs) {
        for (String name : configs.keySet()) {
            if (UNSUPPORTED.contains(name)) {
                throw new InvalidConfigurationException(name + " is not supported");
            }
        }
        AbstractConfig broker = Groups.config(settings);
        GroupConfig.validate(
                forCoordinator(configs),
                new GroupCoordinatorConfig(broker),
                new ShareGroupConfig(broker));
        Map<String, Object> parsed = definition().parse(configs);
        Map<String, String> normalised = new TreeMap<>();
        configs.keySet().forEach(key -> normalised.put(key, String.valueOf(parsed.get(key))));
        return normalised;
    }

    private static ConfigDef definition() {
        var supported = new ConfigDef();
        GroupConfig.CONFIG_DEF.configKeys().values().stream()
                .filter(
                        key ->
                                !UNSUPPORTED.contains(key.name)
                                        && !DeadLetterTopic.isConfig(key.name))
                .forEach(supported::define);
        return DeadLetterTopic.define(supported);
    }

    /**
     * Returns the configs that Kafka's coordinator applies, with this broker's default isolation
     * level.
     */
    static Map<String, String> forCoordinator(Map<String, String> configs) {
        Map<String, String> known = new TreeMap<>(DeadLetterTopic.otherConfigs(configs));
        known.putIfAbsent(ISOLATION.name(), ISOLATION.defaultValue());
        return known;
    }

    private static String prefix(TenantId tenant) {
        return PREFIX + tenant.name() + "/";
    }

    private static @Nullable String text(Map<String, String> configs) {
        return configs.isEmpty()
                ? null
                : configs.entrySet().stream()
                        .map(it -> it.getKey() + "=" + it.getValue())
                        .collect(Collectors.joining("\n"));
    }

    private static Map<String, String> parse(@Nullable String text) {
        Map<String, String> configs = new TreeMap<>();
        if (text != null) {
            text.lines().map(it -> it.split("=", 2)).forEach(it -> configs.put(it[0], it[1]));
        }
        return configs;
    }

    @Override
    public void close() {
        changes.close();
    }
}
