// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryLoop;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.RecordLookup;
import io.mortise.kernel.delivery.RecordView;
import io.mortise.kernel.delivery.Target;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Sends again what an earlier connection had in flight, in the order it was first sent and before
 * anything else, whatever became of the subscriptions ([MQTT-4.4.0-1], [MQTT-3.10.4-3]). Used on
 * the session's loop.
 */
final class Redelivery {
    private static final int[] NO_IDENTIFIERS = {};

    private record Entry(int id, Outbound sent) {}

    private final OnlineSession session;
    private final InFlight inFlight;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);
    private long cutOffAtMillis;
    private boolean waiting;
    private boolean inside;

    Redelivery(OnlineSession session, InFlight inFlight) {
        this.session = session;
        this.inFlight = inFlight;
    }

    /** Puts what was in flight back there. */
    void takeUp(ResumedState resumed) {
        resumed.outbound()
                .forEach(
                        (id, sent) -> {
                            inFlight.put(id, sent);
                            entries.add(new Entry(id, sent));
                        });
        inFlight.resumeAfter(resumed.lastIdentifier());
        cutOffAtMillis = resumed.cutOffAtMillis();
    }

    boolean done() {
        return entries.isEmpty();
    }

    /** Sends as many as the session takes. */
    void run() {
        while (!entries.isEmpty() && !waiting && !session.blocked()) {
            Entry entry = entries.element();
            if (inFlight.find(entry.id()) < 0) {
                entries.remove(); // acknowledged in the meantime
            } else if (entry.sent().state() == InFlight.RECEIVED) {
                release(entry);
            } else if (inFlight.full()) {
                return;
            } else {
                find(entry);
            }
        }
    }

    /** The receiver has it, or it is gone for good: what is left is to finish the identifier. */
    private void release(Entry entry) {
        entries.remove();
        int slot = inFlight.find(entry.id());
        if (entry.sent().qos() == 2) {
            inFlight.state(slot, InFlight.RECEIVED);
            session.receiver().release(entry.id());
        } else {
            inFlight.remove(slot);
        }
    }

    private void find(Entry entry) {
        RetainedPlace retained = entry.sent().retained();
        if (retained == null) {
            find(entry, entry.sent().partition(), entry.sent().offset());
            return;
        }
        RetainedMessage now = session.retainedMessages().at(session.tenant(), retained.address());
        boolean same =
                now != null && now.isAt(retained.partition(), retained.epoch(), retained.offset());
        if (!same || now.cleared()) {
            find(entry, retained.partition(), retained.offset()); // its topic may still have it
            return;
        }
        byte[] cached = now.bytes;
        if (cached != null) {
            found(entry, cached);
            return;
        }
        waiting = true;
        session.retainedMessages()
                .load(
                        List.of(now),
                        session.context().turn,
                        bytes -> loaded(entry, retained, bytes));
    }

    private void loaded(Entry entry, RetainedPlace retained, List<byte @Nullable []> bytes) {
        if (bytes.isEmpty()) {
            session.context().delivery.later(this::goOn);
            return;
        }
        goOn();
        if (session.closed() || inFlight.find(entry.id()) < 0) {
            return;
        }
        byte[] copy = bytes.getFirst();
        DeliveryLoop delivery = session.context().delivery;
        delivery.beginRun();
        delivery.touched(session);
        if (copy == null) {
            find(entry, retained.partition(), retained.offset());
        } else {
            found(entry, copy);
        }
        delivery.endRun();
    }

    private void found(Entry entry, byte[] copy) {
        RecordView view = new RecordView();
        view.load(Unpooled.wrappedBuffer(copy), session.context().delivery.nowMillis());
        found(entry, view);
        view.clear();
    }

    /** Finds it in a log, unless that is deleted. */
    private void find(Entry entry, @Nullable PartitionKey in, long offset) {
        Topic topic =
                in == null ? null : session.context().delivery.services().topics().find(in.topic());
        if (in == null || topic == null) {
            release(entry);
            return;
        }
        Partition partition = topic.partition(in.index());
        waiting = true;
        if (partition == null) {
            session.context().delivery.later(this::goOn); // it is not led yet
            return;
        }
        inside = true;
        RecordLookup.find(
                session.context().delivery, partition, offset, record -> looked(entry, record));
        inside = false;
    }

    private void looked(Entry entry, @Nullable RecordView record) {
        waiting = false;
        if (session.closed()) {
            return;
        }
        if (inFlight.find(entry.id()) < 0) {
            entries.remove();
        } else if (record == null || !isStill(entry, record)) {
            release(entry);
        } else {
            found(entry, record);
        }
        if (!inside) {
            session.goOn();
        }
    }

    /** A log that failed gives offsets again. */
    private static boolean isStill(Entry entry, RecordView record) {
        RetainedPlace retained = entry.sent().retained();
        return retained == null || retained.address().equals(record.address().toString());
    }

    private void found(Entry entry, RecordView record) {
        if (hand(entry, record)) {
            inFlight.state(inFlight.find(entry.id()), InFlight.SENT);
            entries.remove();
        }
    }

    private boolean hand(Entry entry, RecordView record) {
        Outbound sent = entry.sent();
        Target target = session.context().delivery.target(record, session);
        boolean asPublished =
                target != null && target.retainAsPublished() && record.publishedRetained();
        boolean retainFlag = sent.retained() != null || asPublished;
        int[] identifiers = target == null ? NO_IDENTIFIERS : target.identifiers();
        boolean again = sent.state() == InFlight.SENT || record.timestampMillis() <= cutOffAtMillis;
        return session.hand(record.present(sent.qos(), retainFlag, again, entry.id(), identifiers));
    }

    private void goOn() {
        waiting = false;
        session.goOn();
    }
}
