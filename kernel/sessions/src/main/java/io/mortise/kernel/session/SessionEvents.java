// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static io.mortise.kernel.session.SessionFields.NO_PARTITION;
import static io.mortise.kernel.session.SessionFields.readBlob;
import static io.mortise.kernel.session.SessionFields.readOutbound;
import static io.mortise.kernel.session.SessionFields.readPartition;
import static io.mortise.kernel.session.SessionFields.readPlace;
import static io.mortise.kernel.session.SessionFields.readPrincipal;
import static io.mortise.kernel.session.SessionFields.readRetained;
import static io.mortise.kernel.session.SessionFields.readSubscription;
import static io.mortise.kernel.session.SessionFields.readText;
import static io.mortise.kernel.session.SessionFields.writeBlob;
import static io.mortise.kernel.session.SessionFields.writeOutbound;
import static io.mortise.kernel.session.SessionFields.writePartition;
import static io.mortise.kernel.session.SessionFields.writePositions;
import static io.mortise.kernel.session.SessionFields.writePrincipal;
import static io.mortise.kernel.session.SessionFields.writeRetained;
import static io.mortise.kernel.session.SessionFields.writeSubscription;
import static io.mortise.kernel.session.SessionFields.writeText;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.Place;
import io.mortise.kernel.session.StoredSession.Position;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.kernel.state.StateCodec;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Encodes and applies the events of a stored session: one byte for the kind, followed by
 * {@linkplain SessionFields fields}. Kind numbers are never reused. The FIXED_WIDTH kinds were
 * written by releases up to 0.4.0 and are now only read.
 */
final class SessionEvents implements StateCodec<StoredSession> {
    private static final byte FIXED_WIDTH_STATE = 1;
    private static final byte OPENED = 2;
    private static final byte SUBSCRIBED = 3;
    private static final byte UNSUBSCRIBED = 4;
    private static final byte POSITIONS = 5;
    private static final byte OUTBOUND = 6;
    private static final byte RECEIVED = 7;
    private static final byte COMPLETED = 8;
    private static final byte INBOUND = 9;
    private static final byte RELEASED = 10;
    private static final byte FIXED_WIDTH_CLOSED = 11;
    private static final byte EXPIRY = 12;
    private static final byte WILL_DONE = 13;
    private static final byte DISCONNECTED = 14;
    private static final byte SETTLED = 15;
    private static final byte STATE = 16;
    private static final byte SAVED = 17;
    private static final byte CLOSED = 18;
    private static final byte FILTERS_START = 19;
    private static final byte FILTER_STARTS_REACHED = 20;
    private static final byte FORMS = 21;
    private static final byte STATE_WITH_FORMS = 22;

    /** Holds {@link StoredSession#begunAfterLoss}, followed by a state of another kind. */
    private static final byte STATE_AFTER_LOSS = 23;

    private final GroupMembers members;

    /**
     * Creates the codec.
     *
     * @param members updated whenever a session's subscriptions change
     */
    SessionEvents(GroupMembers members) {
        this.members = members;
    }

    // Encoding events.

    /**
     * Returns the event of a connection's start.
     *
     * @param begunAfterLoss for a new session, see {@link StoredSession#begunAfterLoss}; else -1
     */
    static ByteBuf opened(
            long incarnation,
            long expirySeconds,
            Principal principal,
            String host,
            byte @Nullable [] will,
            long willDelaySeconds,
            int begunAfterLoss) {
        ByteBuf out = Unpooled.buffer().writeByte(OPENED);
        out.writeLong(incarnation).writeLong(expirySeconds);
        writePrincipal(out, principal);
        writeText(out, host);
        writeBlob(out, will);
        out.writeLong(willDelaySeconds);
        return begunAfterLoss < 0 ? out : out.writeInt(begunAfterLoss);
    }

    static ByteBuf subscribed(Subscription subscription, Map<PartitionKey, Long> from) {
        ByteBuf out = Unpooled.buffer().writeByte(SUBSCRIBED);
        writeSubscription(out, subscription);
        out.writeInt(from.size());
        from.forEach((partition, offset) -> writePartition(out, partition).writeLong(offset));
        return out;
    }

    static ByteBuf filtersStart(FilterStarts starts) {
        ByteBuf out = Unpooled.buffer().writeByte(FILTERS_START);
        starts.write(out);
        return out;
    }

    static ByteBuf filterStartsReached() {
        return Unpooled.buffer().writeByte(FILTER_STARTS_REACHED);
    }

    static ByteBuf forms(String filter, int forms) {
        ByteBuf out = Unpooled.buffer().writeByte(FORMS);
        writeText(out, filter);
        return out.writeByte(forms);
    }

    static ByteBuf unsubscribed(String filter) {
        ByteBuf out = Unpooled.buffer().writeByte(UNSUBSCRIBED);
        writeText(out, filter);
        return out;
    }

    static ByteBuf positions(Map<PartitionKey, LogPosition> positions) {
        ByteBuf out = Unpooled.buffer().writeByte(POSITIONS);
        writePositions(out, positions);
        return out;
    }

    /** Returns an event that replaces all positions. */
    static ByteBuf saved(SavedPositions positions) {
        ByteBuf out = Unpooled.buffer().writeByte(SAVED);
        positions.write(out);
        return out;
    }

    /** Returns an event that sets a position only if it is {@link StoredSession#UNSETTLED}. */
    static ByteBuf settled(PartitionKey partition, long offset) {
        ByteBuf out = Unpooled.buffer().writeByte(SETTLED);
        writePartition(out, partition);
        return out.writeLong(offset);
    }

    static ByteBuf outbound(
            int id, byte state, int qos, @Nullable PartitionKey partition, LogPosition place) {
        ByteBuf out = Unpooled.buffer().writeByte(OUTBOUND).writeShort(id);
        writeOutbound(out, new Outbound(state, qos, partition, place));
        return out;
    }

    /** Returns an event for an outbound retained message. */
    static ByteBuf outbound(int id, byte state, int qos, RetainedPlace retained) {
        ByteBuf out = outbound(id, state, qos, null, LogPosition.at(-1));
        writeRetained(out, Map.of(id, retained));
        return out;
    }

    static ByteBuf received(int id) {
        return Unpooled.buffer().writeByte(RECEIVED).writeShort(id);
    }

    static ByteBuf completed(int id) {
        return Unpooled.buffer().writeByte(COMPLETED).writeShort(id);
    }

    /**
     * Returns an event for an inbound exactly-once publish.
     *
     * @param id the packet identifier, or 0 if the publish was refused, which still consumes its
     *     sequence number
     */
    static ByteBuf inbound(int id, long sequence, PartitionKey partition, long offset) {
        ByteBuf out = Unpooled.buffer().writeByte(INBOUND).writeShort(id).writeLong(sequence);
        writePartition(out, partition);
        return out.writeLong(offset);
    }

    static ByteBuf skipped(long sequence) {
        return inbound(0, sequence, NO_PARTITION, -1);
    }

    /** Returns the events that give up the exactly-once publishes which a failover has lost. */
    static List<ByteBuf> skippedGaps(@Nullable StoredSession session) {
        return session == null || session.seenBeyond().isEmpty()
                ? List.of()
                : LongStream.range(session.seen + 1, session.lastSequence())
                        .filter(it -> !session.saw(it))
                        .mapToObj(SessionEvents::skipped)
                        .toList();
    }

    static ByteBuf released(int id) {
        return Unpooled.buffer().writeByte(RELEASED).writeShort(id);
    }

    static ByteBuf closed(
            long atMillis, SavedPositions positions, int lastIdentifier, InFlight inFlight) {
        ByteBuf out = Unpooled.buffer().writeByte(CLOSED).writeLong(atMillis);
        positions.write(out);
        out.writeShort(lastIdentifier).writeInt(inFlight.size());
        inFlight.each(
                (id, state, qos, partition, place) -> {
                    out.writeShort(id);
                    writeOutbound(out, new Outbound(state, qos, partition, place));
                });
        writeRetained(out, inFlight.retained());
        return out;
    }

    static ByteBuf expiry(long seconds) {
        return Unpooled.buffer().writeByte(EXPIRY).writeLong(seconds);
    }

    static ByteBuf willDone() {
        return Unpooled.buffer().writeByte(WILL_DONE);
    }

    /**
     * Returns an event for a connection that ended without saving its messages in flight.
     *
     * @param sent whether the connection may have delivered messages
     */
    static ByteBuf disconnected(long atMillis, boolean sent) {
        return Unpooled.buffer().writeByte(DISCONNECTED).writeLong(atMillis).writeBoolean(sent);
    }

    // Applying events.

    @Override
    public @Nullable StoredSession apply(
            String key, @Nullable StoredSession current, @Nullable ByteBuf event) {
        if (event == null) {
            members.replaced(key, current, null);
            return null;
        }
        ByteBuf in = event.duplicate();
        byte kind = in.readByte();
        if (isSnapshot(event)) {
            StoredSession whole = decode(key, event);
            members.replaced(key, current, whole);
            return whole;
        }
        if (kind == OPENED) {
            return applyOpened(current == null ? new StoredSession() : current, in);
        }
        if (current == null) {
            return null; // The event precedes the full state or follows a deletion.
        }
        applyTo(key, current, kind, in);
        return current;
    }

    private static StoredSession applyOpened(StoredSession session, ByteBuf in) {
        session.incarnation = in.readLong();
        session.expirySeconds = in.readLong();
        session.principal = readPrincipal(in);
        session.host = SessionFields.sharedHost(readText(in));
        session.will = readBlob(in);
        session.willDelaySeconds = in.readLong();
        if (in.isReadable()) {
            session.begunAfterLoss = in.readInt();
        }
        session.disconnectedAtMillis = StoredSession.CONNECTED;
        session.closeGaps();
        return session;
    }

    private void applyTo(String key, StoredSession session, byte kind, ByteBuf in) {
        switch (kind) {
            case SUBSCRIBED -> {
                Subscription subscription = readSubscription(in);
                String filter = subscription.filter().text();
                Subscription replaced = session.subscriptions.put(filter, subscription);
                members.joined(key, subscription);
                if (replaced != null) {
                    members.left(key, replaced);
                }
                for (int i = in.readInt(); i > 0; i--) {
                    session.positions.put(readPartition(in), new Position(in.readLong()));
                }
            }
            case UNSUBSCRIBED -> {
                Subscription removed = session.subscriptions.remove(readText(in));
                if (removed != null) {
                    members.left(key, removed);
                    session.filterForms.remove(removed.filter().text());
                    session.filterStarts.remove(removed.filter().text());
                }
            }
            case FORMS -> session.filterForms.put(readText(in), in.readByte());
            case FILTERS_START -> session.filterStarts.read(in);
            case FILTER_STARTS_REACHED -> session.filterStarts.clear();
            case POSITIONS -> applyPositions(session, in);
            case OUTBOUND -> {
                session.putOutbound(in.readUnsignedShort(), readOutbound(in));
                readRetained(session, in);
            }
            case RECEIVED -> received(session, in.readUnsignedShort());
            case COMPLETED -> session.removeOutbound(in.readUnsignedShort());
            case INBOUND -> applyInbound(session, in);
            case RELEASED -> session.removeInbound(in.readUnsignedShort());
            case SAVED -> session.replacePositions(SavedPositions.read(in));
            case CLOSED, FIXED_WIDTH_CLOSED -> applyClosed(session, kind, in);
            case EXPIRY -> session.expirySeconds = in.readLong();
            case WILL_DONE -> session.will = null;
            case SETTLED -> applySettled(session, in);
            case DISCONNECTED -> applyDisconnected(session, in);
            default -> throw new IllegalStateException("session event of unknown kind " + kind);
        }
    }

    private static void applyDisconnected(StoredSession session, ByteBuf in) {
        session.disconnectedAtMillis = in.readLong();
        if (in.isReadable() && in.readBoolean()) { // Release 0.3 did not write this flag.
            session.cutOffAtMillis = session.disconnectedAtMillis;
        }
    }

    private static void applyPositions(StoredSession session, ByteBuf in) {
        for (int i = in.readInt(); i > 0; i--) {
            session.position(readPartition(in)).moveTo(readPlace(in));
        }
    }

    private static void applySettled(StoredSession session, ByteBuf in) {
        Position position = session.positions.get(readPartition(in));
        if (position != null && position.offset == StoredSession.UNSETTLED) {
            position.offset = in.readLong();
        }
    }

    private static void received(StoredSession session, int id) {
        Outbound known = session.outbound().get(id);
        if (known == null) {
            return;
        }
        PartitionKey partition = known.partition();
        session.putOutbound(id, known.as(InFlight.RECEIVED));
        if (partition != null) {
            session.position(partition).finish(known.place());
        }
    }

    /**
     * Applies an inbound event. Recovery and the session may both record the same publish; the
     * first event wins.
     */
    private static void applyInbound(StoredSession session, ByteBuf in) {
        int id = in.readUnsignedShort();
        long sequence = in.readLong();
        boolean isNew = !session.saw(sequence);
        session.see(sequence);
        if (isNew && id != 0) {
            session.putInbound(id, new Place(readPartition(in), in.readLong()));
        }
    }

    private static void applyClosed(StoredSession session, byte kind, ByteBuf in) {
        session.disconnectedAtMillis = in.readLong();
        if (kind == CLOSED) {
            session.replacePositions(SavedPositions.read(in));
        } else {
            applyPositions(session, in);
        }
        session.lastIdentifier = in.readUnsignedShort();
        session.clearOutbound();
        for (int i = in.readInt(); i > 0; i--) {
            session.putOutbound(in.readUnsignedShort(), readOutbound(in));
        }
        readRetained(session, in);
    }

    @Override
    public boolean isSnapshot(ByteBuf event) {
        byte kind = event.getByte(event.readerIndex());
        return kind == STATE
                || kind == STATE_WITH_FORMS
                || kind == STATE_AFTER_LOSS
                || kind == FIXED_WIDTH_STATE;
    }

    @Override
    public boolean begins(ByteBuf event) {
        return event.getByte(event.readerIndex()) == OPENED || isSnapshot(event);
    }

    @Override
    public boolean isIdle(StoredSession session) {
        return session.disconnectedAtMillis != StoredSession.CONNECTED;
    }

    /**
     * Returns true if the session must stay in memory: it is connected, or recovery, a partition
     * that gets a leader, or a shared subscription group may look for it, or it has an exclusive
     * claim.
     */
    @Override
    public boolean mustStayInMemory(StoredSession session) {
        return session.disconnectedAtMillis == StoredSession.CONNECTED
                || !session.inbound().isEmpty()
                || session.unsettled()
                || session.sharesOrClaims()
                || !session.takenOver().isEmpty();
    }

    @Override
    public void tally(StoredSession session, int sign, long[] sums) {
        SessionGauges.tally(session, sign, sums);
    }

    @Override
    public long deadlineMillis(StoredSession session) {
        return session.disconnectedAtMillis == StoredSession.CONNECTED
                ? Long.MAX_VALUE
                : Math.min(session.expiryAtMillis(), session.willAtMillis());
    }

    @Override
    public String afterDamage() {
        return "Clients of the affected sessions may receive QoS 1 and 2 messages again or lose a"
                + " subscription; have them connect once with Clean Start";
    }

    @Override
    public boolean encode(String key, StoredSession session, ByteBuf out) {
        if (session.begunAfterLoss >= 0) {
            out.writeByte(STATE_AFTER_LOSS).writeInt(session.begunAfterLoss);
        }
        if (session.filterForms.isEmpty()) {
            out.writeByte(STATE);
        } else {
            session.filterForms.write(out.writeByte(STATE_WITH_FORMS));
        }
        SessionStateFormat.write(session, out);
        return true;
    }

    @Override
    public StoredSession decode(String key, ByteBuf whole) {
        ByteBuf in = whole.duplicate();
        byte kind = in.readByte();
        if (kind == STATE_AFTER_LOSS) {
            int lostEpoch = in.readInt();
            StoredSession session = decode(key, in);
            session.begunAfterLoss = lostEpoch;
            return session;
        }
        if (kind == STATE_WITH_FORMS) {
            var forms = new FilterForms();
            forms.read(in);
            StoredSession session = SessionStateFormat.read(in);
            session.filterForms.putAll(forms);
            return session;
        }
        return kind == STATE ? SessionStateFormat.read(in) : SessionStateFormat.readFixedWidth(in);
    }
}
