// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.Durability;
import io.mortise.spi.plugin.PluginConfig;

/** The plugin's settings, which are described in plugin.json. */
record SegmentSettings(
        long commitFileBytes,
        long commitLogBytes,
        int ownRoundBytes,
        int ownFileBytes,
        long stagingBytes,
        long checkpointSeconds,
        long reserveBytes,
        boolean directWrites,
        boolean directUnforcedWrites) {
    static SegmentSettings of(PluginConfig config) {
        return new SegmentSettings(
                config.integer("commitFileBytes"),
                config.integer("commitLogBytes"),
                Math.toIntExact(config.integer("ownRoundBytes")),
                Math.toIntExact(config.integer("ownFileBytes")),
                config.integer("stagingBytes"),
                config.integer("checkpointSeconds"),
                config.optional("reserveBytes") == null ? 0 : config.integer("reserveBytes"),
                config.optional("directWrites") == null || config.flag("directWrites"),
                Boolean.parseBoolean(config.optional("directUnforcedWrites")));
    }

    /** Returns true if a log with this durability may be written with direct I/O. */
    boolean allowsDirect(Durability durability) {
        return durability == Durability.DISK ? directWrites : directUnforcedWrites;
    }
}
