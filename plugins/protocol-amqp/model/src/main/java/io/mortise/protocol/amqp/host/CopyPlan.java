// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The copies that a relayed message needs. A held message has the remaining ones as its note, so
 * that neither a restart nor a change of bindings routes it again.
 *
 * @param dueMillisByTarget the time at which each target's copy is due, or 0 if it is not delayed.
 *     A target is a queue, a stream or {@link #DEFERRED}
 * @param delayedExchanges the exchanges that route the copy for {@link #DEFERRED} when it is due
 */
record CopyPlan(Map<String, Long> dueMillisByTarget, List<String> delayedExchanges) {
    static final CopyPlan NONE = new CopyPlan(Map.of(), List.of());

    /** The target that stands for all delayed exchanges. No client can give a queue this name. */
    static final String DEFERRED = "amq.delayed";

    /** The entry of a note that lists the delayed exchanges. No queue has an empty name. */
    private static final String EXCHANGES = "";

    boolean isEmpty() {
        return dueMillisByTarget.isEmpty();
    }

    Set<String> targets() {
        return dueMillisByTarget.keySet();
    }

    long dueMillis(String target) {
        return dueMillisByTarget.getOrDefault(target, 0L);
    }

    /** Returns the copies for the targets whose name passes a test. */
    CopyPlan filter(Predicate<String> test) {
        Map<String, Long> kept = new LinkedHashMap<>();
        targets().stream().filter(test).forEach(target -> kept.put(target, dueMillis(target)));
        return new CopyPlan(kept, kept.containsKey(DEFERRED) ? delayedExchanges : List.of());
    }

    /** Returns the stored form, which is a field table. */
    byte[] toNote() {
        FieldTable note = FieldTable.of(dueMillisByTarget);
        ByteBuf out = Unpooled.buffer();
        (delayedExchanges.isEmpty() ? note : note.with(EXCHANGES, delayedExchanges)).write(out);
        return ByteBufUtil.getBytes(out);
    }

    static CopyPlan fromNote(byte[] note) {
        FieldTable fields = FieldTable.read(Unpooled.wrappedBuffer(note));
        Map<String, Long> targets = new LinkedHashMap<>();
        fields.without(EXCHANGES)
                .values()
                .forEach((target, due) -> targets.put(target, millis(due)));
        return new CopyPlan(targets, RoutingKeys.texts(fields, EXCHANGES));
    }

    private static long millis(FieldValue due) {
        return due.value() instanceof Long millis ? millis : 0;
    }
}
