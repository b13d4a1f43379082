// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The copies that a relayed message needs. A held message has the remaining ones as its note, so
 * that neither a restart nor a change of bindings routes it again.
 *
 * @param dueMillisByQueue the time at which each queue's copy is due, or 0 if it is not delayed
 */
record CopyPlan(Map<String, Long> dueMillisByQueue) {
    static final CopyPlan NONE = new CopyPlan(Map.of());

    boolean isEmpty() {
        return dueMillisByQueue.isEmpty();
    }

    Set<String> queues() {
        return dueMillisByQueue.keySet();
    }

    long dueMillis(String queue) {
        return dueMillisByQueue.getOrDefault(queue, 0L);
    }

    /** Returns the copies for the queues whose name passes a test. */
    CopyPlan filter(Predicate<String> test) {
        Map<String, Long> kept = new LinkedHashMap<>();
        queues().stream().filter(test).forEach(queue -> kept.put(queue, dueMillis(queue)));
        return new CopyPlan(kept);
    }

    /** Returns the stored form, which is a field table. */
    byte[] toNote() {
        ByteBuf out = Unpooled.buffer();
        FieldTable.of(dueMillisByQueue).write(out);
        return ByteBufUtil.getBytes(out);
    }

    static CopyPlan fromNote(byte[] note) {
        Map<String, Long> queues = new LinkedHashMap<>();
        FieldTable.read(Unpooled.wrappedBuffer(note))
                .values()
                .forEach((queue, due) -> queues.put(queue, millis(due)));
        return new CopyPlan(queues);
    }

    private static long millis(FieldValue due) {
        return due.value() instanceof Long millis ? millis : 0;
    }
}
