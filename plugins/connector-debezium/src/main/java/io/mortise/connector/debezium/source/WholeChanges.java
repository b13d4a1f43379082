// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.debezium.source;

import io.debezium.data.Envelope;

import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the records of one change in one commit. A deletion, its tombstone and, if the primary key
 * changed, the new row share an offset: committing that between them would lose the rest at a
 * restart. Used by the task's thread.
 */
final class WholeChanges {
    private List<SourceRecord> held = List.of();

    /**
     * Returns the records that may be committed now. A deletion at the end is held until the next
     * poll.
     */
    List<SourceRecord> after(List<SourceRecord> polled) {
        List<SourceRecord> all = new ArrayList<>(held);
        all.addAll(polled);
        int end = all.size();
        if (!polled.isEmpty() && deletes(all.getLast())) {
            while (end > 0
                    && all.get(end - 1).sourceOffset().equals(all.getLast().sourceOffset())) {
                end--;
            }
        }
        held = List.copyOf(all.subList(end, all.size()));
        return all.subList(0, end);
    }

    private static boolean deletes(SourceRecord record) {
        return record.value() == null
                || (record.value() instanceof Struct change
                        && change.schema().field(Envelope.FieldName.OPERATION) != null
                        && "d".equals(change.get(Envelope.FieldName.OPERATION)));
    }
}
