// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.debezium.mapping.SourceSettings;
import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.TaskContext;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Chooses the keys of a MongoDB source without {@code unwrap.key}. The choice is made at the first
 * start and then kept, because a change would give one document two keys in its topic.
 */
final class KeyFormat {
    /** The feature level from which all nodes read the journal with the choice. */
    private static final int LEVEL = 23;

    private KeyFormat() {}

    /**
     * Returns true if a key is an object with the document's {@code _id}.
     *
     * @param hasPositions true if the connector has committed positions
     */
    static boolean isUnwrapped(TaskContext context, boolean hasPositions) {
        Settings settings = context.settings();
        if (settings.has(SourceSettings.UNWRAP_KEY) || !settings.flag(SourceSettings.UNWRAP)) {
            return settings.flag(SourceSettings.UNWRAP_KEY);
        }
        Journal choice = context.journal("key-format");
        if (hasEntries(choice)) {
            return true;
        }
        boolean hasStarted = hasPositions || hasEntries(context.journal(AddedTables.JOURNAL));
        if (hasStarted || context.featureLevel() < LEVEL) {
            return false;
        }
        choice.append("unwrapped".getBytes(UTF_8));
        return true;
    }

    private static boolean hasEntries(Journal journal) {
        var found = new AtomicBoolean();
        journal.read(_ -> found.set(true));
        return found.get();
    }
}
