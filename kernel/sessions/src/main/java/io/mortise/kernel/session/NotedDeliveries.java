// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.lookup.RecordLookup;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the messages whose packet identifiers are in the session log, in order and before all
 * others. These are the messages that were in flight on an earlier connection, even if their
 * subscriptions were removed ([MQTT-4.4.0-1], [MQTT-3.10.4-3]), and new QoS 2 messages once their
 * identifiers are durable. The {@linkplain Target#parts parts} of a message that could not be sent
 * with its first one wait here too. Confined to the session's event loop.
 */
final class NotedDeliveries {
    private static final int[] NO_IDENTIFIERS = {};

    /** Larger QoS 2 payloads are not copied, but read again once their identifiers are durable. */
    private static final int MAX_COPIED_PAYLOAD_BYTES = 4096;

    private static final int MAX_PENDING_BYTES = 64 * 1024;
    private static final int UNCOPIED_BYTES = 1024;

    /**
     * A message to send.
     *
     * @param id the packet identifier, or 0 at QoS 0
     * @param fresh null for a message of an earlier connection
     * @param laterParts for such a message, how many of the same record and QoS were sent after it
     */
    private record Entry(int id, Outbound sent, @Nullable Fresh fresh, int laterParts) {
        Entry(int id, Outbound sent, Fresh fresh) {
            this(id, sent, fresh, 0);
        }
    }

    /** A message that has never been sent. */
    private static final class Fresh {
        final Target target;
        final @Nullable RecordCopy copy;
        boolean durable;

        /** True for a part that does not count against the window before it is sent. */
        boolean part;

        Fresh(Target target, RecordView record) {
            this.target = target;
            this.copy = record.payloadBytes() <= MAX_COPIED_PAYLOAD_BYTES ? record.copy() : null;
        }

        int sizeBytes() {
            return copy == null ? UNCOPIED_BYTES : copy.sizeBytes();
        }
    }

    private final OnlineSession session;
    private final InFlight inFlight;
    private final Journal journal;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);
    private long cutOffAtMillis;
    private int pendingBytes;
    private int unsentShared;
    private int unsentParts;
    private boolean waiting;
    private boolean inside;

    NotedDeliveries(OnlineSession session, InFlight inFlight, Journal journal) {
        this.journal = journal;
        this.session = session;
        this.inFlight = inFlight;
    }

    /** Restores the messages that were in flight on the previous connection. */
    void takeUp(ResumedState resumed) {
        resumed.outbound().forEach(inFlight::put);
        Map<Outbound, Integer> counts = new HashMap<>();
        for (var each : new ArrayList<>(resumed.outbound().entrySet()).reversed()) {
            Outbound sent = each.getValue();
            int laterParts = counts.merge(sent.as(InFlight.SENT), 1, Integer::sum) - 1;
            entries.addFirst(new Entry(each.getKey(), sent, null, laterParts));
        }
        inFlight.resumeAfter(resumed.lastIdentifier());
        cutOffAtMillis = resumed.cutOffAtMillis();
    }

    boolean done() {
        return entries.isEmpty();
    }

    /**
     * Returns true if all messages of earlier connections, and all waiting parts, have been sent.
     */
    boolean redelivered() {
        return entries.isEmpty() || (entries.element().fresh() != null && unsentParts == 0);
    }

    /**
     * Reserves and journals an identifier for a QoS 2 message. Returns false if the message must
     * wait.
     */
    boolean add(PartitionKey partition, RecordView record, Target target) {
        if (!hasRoom()) {
            return false;
        }
        int id = inFlight.add(InFlight.RESERVED, 2, partition, record);
        var fresh = new Fresh(target, record);
        entries.add(
                new Entry(
                        id,
                        new Outbound(InFlight.RESERVED, 2, partition, record.position()),
                        fresh));
        pendingBytes += fresh.sizeBytes();
        note(id, 2, partition, record, fresh);
        return true;
    }

    private void note(int id, int qos, PartitionKey partition, RecordView record, Fresh fresh) {
        journal.note(
                SessionEvents.outbound(id, InFlight.SENT, qos, partition, record.position()),
                refusal -> {
                    if (refusal == null) {
                        fresh.durable = true;
                        session.proceed();
                    } else {
                        session.fail(refusal);
                    }
                });
    }

    /**
     * Adds a part of a message whose other parts have been accepted, even if the window is full.
     *
     * @param recorded whether the identifier must be durable before the part is sent
     */
    void addPart(
            PartitionKey partition, RecordView record, Target part, int qos, boolean recorded) {
        int id = qos == 0 ? 0 : inFlight.addWaiting(qos, partition, record);
        var fresh = new Fresh(part, record);
        fresh.part = true;
        fresh.durable = !recorded;
        entries.add(
                new Entry(
                        id,
                        new Outbound(InFlight.RESERVED, qos, partition, record.position()),
                        fresh));
        pendingBytes += fresh.sizeBytes();
        unsentParts++;
        if (recorded) {
            inFlight.noted(id);
            note(id, qos, partition, record, fresh);
        }
        session.proceed();
    }

    /** Returns true if another QoS 2 message can be added now. */
    boolean hasRoom() {
        // A message behind a waiting part could take the room in the window that the part needs.
        return !inFlight.full() && pendingBytes < MAX_PENDING_BYTES && unsentParts == 0;
    }

    /**
     * Reserves and journals an identifier for a QoS 2 message of a shared subscription. The caller
     * must have checked {@link #hasRoom}.
     *
     * @param journaled called when the identifier is durable or was refused
     * @return a task that allows the message to be sent
     */
    Runnable addShared(
            RetainedPlace place, RecordView record, Target target, Journal.Confirmation journaled) {
        int id = inFlight.addRetained(InFlight.RESERVED, 2, place);
        var fresh = new Fresh(target, record);
        entries.add(
                new Entry(
                        id,
                        new Outbound(InFlight.RESERVED, 2, null, LogPosition.at(-1), place),
                        fresh));
        pendingBytes += fresh.sizeBytes();
        unsentShared++;
        journal.note(SessionEvents.outbound(id, InFlight.SENT, 2, place), journaled);
        return () -> {
            fresh.durable = true;
            session.proceed();
        };
    }

    /** Returns true if a new message of a shared subscription waits to be sent. */
    boolean hasUnsentShared() {
        return unsentShared > 0;
    }

    private void removeFirst() {
        Entry first = entries.remove();
        Fresh fresh = first.fresh();
        unsentShared -= fresh != null && first.sent().retained() != null ? 1 : 0;
        unsentParts -= fresh != null && fresh.part ? 1 : 0;
        pendingBytes -= fresh == null ? 0 : fresh.sizeBytes();
    }

    /** Sends as many messages as the session accepts. */
    void run() {
        while (!entries.isEmpty() && !waiting && !session.blocked()) {
            Entry entry = entries.element();
            Fresh fresh = entry.fresh();
            if (isAcknowledged(entry)) {
                removeFirst();
            } else if (entry.sent().state() == InFlight.RECEIVED) {
                release(entry);
            } else if (mustWait(entry)) {
                return;
            } else if (fresh != null && fresh.copy != null) {
                RecordView view = new RecordView();
                view.load(fresh.copy, session.context().delivery.nowMillis());
                found(entry, view);
                view.clear();
            } else {
                find(entry);
            }
        }
    }

    private boolean isAcknowledged(Entry entry) {
        return entry.id() != 0 && inFlight.find(entry.id()) < 0;
    }

    private boolean mustWait(Entry entry) {
        Fresh fresh = entry.fresh();
        boolean needsRoom = fresh == null || (fresh.part && entry.id() != 0);
        return (needsRoom && inFlight.windowFull()) || (fresh != null && !fresh.durable);
    }

    /**
     * Finishes a message that the client already has or may not read, or that no longer exists:
     * sends PUBREL at QoS 2, and otherwise frees the identifier.
     */
    private void release(Entry entry) {
        removeFirst();
        int slot = inFlight.find(entry.id());
        if (entry.sent().qos() == 2) {
            inFlight.state(slot, InFlight.RECEIVED);
            session.receiver().release(entry.id());
        } else if (slot >= 0) {
            inFlight.remove(slot);
        }
    }

    private void find(Entry entry) {
        RetainedPlace retained = entry.sent().retained();
        if (retained == null) {
            find(entry, entry.sent().partition(), entry.sent().offset());
            return;
        }
        if (retained.shared()) {
            find(entry, retained.partition(), retained.offset());
            return;
        }
        RetainedMessage now = session.retainedMessages().at(session.tenant(), retained);
        if (now == null) {
            find(entry, retained.partition(), retained.offset()); // Its topic may still have it.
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
            session.context().delivery.later(this::resume);
            return;
        }
        resume();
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

    /** Looks up the message in its partition, or releases the entry if the topic was deleted. */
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
            session.context().delivery.later(this::resume); // The partition has no leader yet.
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
        if (isAcknowledged(entry)) {
            removeFirst();
        } else if (record == null || !isStill(entry, record)) {
            release(entry);
        } else {
            found(entry, record);
        }
        if (!inside) {
            session.proceed();
        }
    }

    /**
     * Returns false if the record is not the expected retained message. A log reuses offsets after
     * a failure.
     */
    private static boolean isStill(Entry entry, RecordView record) {
        RetainedPlace retained = entry.sent().retained();
        return retained == null
                || retained.shared()
                || retained.address().equals(record.address().toString());
    }

    private void found(Entry entry, RecordView record) {
        if (entry.fresh() == null && !mayRead(record)) {
            release(entry);
        } else if (hand(entry, record)) {
            if (entry.id() != 0) {
                inFlight.state(inFlight.find(entry.id()), InFlight.SENT);
            }
            removeFirst();
        }
    }

    /** The access rules, or the user of the session, may have changed since the first delivery. */
    private boolean mayRead(RecordView record) {
        return session.context()
                .delivery
                .services()
                .security()
                .allowed(session, Operation.READ, ResourceType.TOPIC, record.address().toString());
    }

    private boolean hand(Entry entry, RecordView record) {
        Outbound sent = entry.sent();
        Fresh fresh = entry.fresh();
        RetainedPlace place = sent.retained();
        Target target = fresh == null ? currentTarget(place, record) : fresh.target;
        if (fresh == null && target != null && session.divides(target)) {
            target = partOf(target, entry, record);
        }
        boolean asPublished =
                target != null && target.retainAsPublished() && record.publishedRetained();
        boolean retainFlag = (place != null && !place.shared()) || asPublished;
        int[] identifiers = target == null ? NO_IDENTIFIERS : target.identifiers();
        boolean again =
                fresh == null
                        && (sent.state() == InFlight.SENT
                                || record.timestampMillis() <= cutOffAtMillis);
        session.context().delivery.touched(session);
        return session.hand(record.present(sent.qos(), retainFlag, again, entry.id(), identifiers));
    }

    /**
     * Returns the part for which a message of an earlier connection was sent. A client acknowledges
     * the messages of one QoS in order ([MQTT-4.6.0-2], [MQTT-4.6.0-3]), so those still in flight
     * are the last parts.
     */
    private static Target partOf(Target target, Entry entry, RecordView record) {
        RetainedPlace retained = entry.sent().retained();
        List<Target> parts =
                target.parts().stream()
                        .filter(it -> Outgoing.quality(record, it) == entry.sent().qos())
                        .toList();
        int index = parts.size() - 1 - entry.laterParts();
        return index < 0 || retained != null ? target : parts.get(index);
    }

    /**
     * Returns the options of the subscriptions that a message of an earlier connection matches now.
     */
    private @Nullable Target currentTarget(@Nullable RetainedPlace place, RecordView record) {
        if (place == null || !place.shared()) {
            return session.context().delivery.target(record, session);
        }
        Subscription member = session.sharedSubscription(new AddressFilter(place.address()));
        return member == null ? null : Target.of(session, List.of(member));
    }

    private void resume() {
        waiting = false;
        session.proceed();
    }
}
