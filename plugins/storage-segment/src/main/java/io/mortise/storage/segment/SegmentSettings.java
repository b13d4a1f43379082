// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.Durability;
import io.mortise.spi.plugin.PluginConfig;

import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/** The plugin's settings, which are described in plugin.json. */
record SegmentSettings(
        long commitFileBytes,
        long commitLogBytes,
        int ownRoundBytes,
        int ownFileBytes,
        long stagingBytes,
        long checkpointSeconds,
        long reserveBytes,
        Set<Durability> directWrites) {
    static SegmentSettings of(PluginConfig config) {
        return new SegmentSettings(
                config.integer("commitFileBytes"),
                config.integer("commitLogBytes"),
                Math.toIntExact(config.integer("ownRoundBytes")),
                Math.toIntExact(config.integer("ownFileBytes")),
                config.integer("stagingBytes"),
                config.integer("checkpointSeconds"),
                config.optional("reserveBytes") == null ? 0 : config.integer("reserveBytes"),
                directWrites(Objects.requireNonNullElse(config.optional("directWrites"), "disk")));
    }

    private static Set<Durability> directWrites(String value) {
        return switch (value) {
            case "disk" -> EnumSet.of(Durability.DISK);
            case "all" -> EnumSet.allOf(Durability.class);
            case "none" -> EnumSet.noneOf(Durability.class);
            default ->
                    throw new IllegalArgumentException(
                            "setting 'directWrites' must be disk, all or none, not '"
                                    + value
                                    + "'");
        };
    }
}
