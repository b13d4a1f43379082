// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataRecord.ConnectorPut;
import io.mortise.spi.connector.Connector;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the sinks of 0.5.0 and earlier running. Those releases stored the key of a record whose
 * value contradicts it, and later ones reject the record by default.
 */
public final class SinkMigration {
    private static final Logger LOG = LoggerFactory.getLogger(SinkMigration.class);
    private static final Set<String> PLUGINS = Set.of("connector-jdbc", "connector-mongodb");
    private static final String SETTING = "key.conflicts";
    private static final String WARN = "warn";

    private SinkMigration() {}

    /** Adds {@code key.conflicts=warn} to the sinks that lack the setting. Blocks. */
    public static void run(Metadata metadata) {
        for (ConnectorDefinition definition : metadata.image().connectors().values()) {
            String name = definition.name();
            if (needsMigration(definition)
                    && metadata.change(image -> migrate(image.connectors().find(name)))
                            .toCompletableFuture()
                            .join()) {
                LOG.info(
                        "Set {}={} for connector {}, which an earlier release created",
                        SETTING,
                        WARN,
                        name);
            }
        }
    }

    private static Change<Boolean> migrate(@Nullable ConnectorDefinition sink) {
        if (sink == null || !needsMigration(sink)) {
            return new Change<>(List.of(), false);
        }
        Map<String, String> settings = new HashMap<>(sink.settings());
        settings.put(SETTING, WARN);
        var put =
                new ConnectorPut(
                        sink.name(),
                        sink.tenant().name(),
                        sink.plugin(),
                        sink.topics(),
                        settings,
                        sink.paused());
        return new Change<>(List.of(put), true);
    }

    /**
     * Returns a definition's settings, without the migrated one if the plugin is pinned to a
     * version that would refuse it as unknown.
     */
    static Map<String, String> settingsFor(Connector connector, ConnectorDefinition definition) {
        if (!isAffected(definition)
                || connector.settings().stream().anyMatch(it -> it.name().equals(SETTING))) {
            return definition.settings();
        }
        Map<String, String> settings = new HashMap<>(definition.settings());
        settings.remove(SETTING, WARN);
        return settings;
    }

    private static boolean needsMigration(ConnectorDefinition definition) {
        return isAffected(definition) && !definition.settings().containsKey(SETTING);
    }

    private static boolean isAffected(ConnectorDefinition definition) {
        return PLUGINS.contains(definition.plugin())
                && definition
                        .settings()
                        .getOrDefault("type", "sink")
                        .strip()
                        .equalsIgnoreCase("sink");
    }
}
