// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.mapping;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.TaskContext;

import java.util.function.Consumer;

/** Handles the records of a sink whose key contradicts a field of their value. Not thread-safe. */
public final class KeyConflicts {
    public static final Setting SETTING =
            Setting.text(
                            "key.conflicts",
                            "How to handle a record whose key contradicts the field of the same"
                                + " name: reject it, or warn in the log and store the key instead"
                                + " of the field.")
                    .oneOf("reject", "warn")
                    .orElse("reject");

    private final String connector;
    private final boolean tolerated;
    private final Consumer<String> log;
    private boolean warned;

    /** Creates a handler that passes at most one warning to {@code log}. */
    public KeyConflicts(TaskContext context, Consumer<String> log) {
        this.connector = context.connector();
        this.tolerated = context.settings().text(SETTING.name()).equals("warn");
        this.log = log;
    }

    /**
     * Returns normally if the sink should store the key and drop the field.
     *
     * @throws RecordMappingException the conflict, if the record must be rejected
     */
    public void handle(SinkRecord record, RecordMappingException conflict)
            throws RecordMappingException {
        if (!tolerated) {
            throw conflict;
        }
        if (!warned) {
            warned = true;
            log.accept(
                    "Connector "
                            + connector
                            + " drops fields that contradict the key (key.conflicts=warn), first at"
                            + " offset "
                            + record.offset()
                            + " of "
                            + record.topic()
                            + "-"
                            + record.partition()
                            + ": "
                            + conflict.getMessage());
        }
    }
}
