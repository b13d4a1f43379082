// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static io.mortise.kernel.session.SessionFields.readBlob;
import static io.mortise.kernel.session.SessionFields.readOutbound;
import static io.mortise.kernel.session.SessionFields.readPartition;
import static io.mortise.kernel.session.SessionFields.readPlace;
import static io.mortise.kernel.session.SessionFields.readPrincipal;
import static io.mortise.kernel.session.SessionFields.readRetained;
import static io.mortise.kernel.session.SessionFields.readSubscription;
import static io.mortise.kernel.session.SessionFields.readText;
import static io.mortise.kernel.session.SessionFields.writeOutbound;
import static io.mortise.kernel.session.SessionFields.writePartition;
import static io.mortise.kernel.session.SessionFields.writePlace;
import static io.mortise.kernel.session.SessionFields.writeRetained;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.Varint;
import io.mortise.kernel.session.StoredSession.Place;
import io.mortise.kernel.session.StoredSession.Position;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;

/**
 * Serializes a whole {@link StoredSession}. A disconnected session is kept on the heap in this
 * format, so numbers have a variable length and the parts that are usually empty cost one byte.
 */
final class SessionStateFormat {
    private static final int QOS_MASK = 0x03;
    private static final int NO_LOCAL = 0x04;
    private static final int RETAIN_AS_PUBLISHED = 0x08;
    private static final int RETAIN_HANDLING_SHIFT = 4;
    private static final RetainHandling[] RETAIN_HANDLINGS = RetainHandling.values();

    private SessionStateFormat() {}

    static void write(StoredSession session, ByteBuf out) {
        Varint.writeLong(out, session.number);
        Varint.writeLong(out, session.slots);
        out.writeLong(session.incarnation);
        Varint.writeLong(out, session.expirySeconds);
        Varint.writeLong(out, session.disconnectedAtMillis);
        writeString(out, session.principal.tenant().name());
        writeString(out, session.principal.name());
        out.writeBoolean(session.principal.anonymous());
        writeString(out, session.host);
        writeBytes(out, session.will);
        Varint.writeLong(out, session.willDelaySeconds);
        Varint.writeLong(out, session.lastIdentifier);
        Varint.writeLong(out, session.subscriptions.size());
        session.subscriptions.values().forEach(subscription -> write(subscription, out));
        session.savedPositions().write(out);
        writeFinished(session, out);
        out.writeBoolean(hasExchanges(session));
        if (hasExchanges(session)) {
            writeExchanges(session, out);
        }
        session.filterStarts.write(out);
    }

    static StoredSession read(ByteBuf in) {
        StoredSession session = new StoredSession();
        session.number = Varint.readLong(in);
        session.slots = readInt(in);
        session.incarnation = in.readLong();
        session.expirySeconds = Varint.readLong(in);
        session.disconnectedAtMillis = Varint.readLong(in);
        session.principal =
                SessionFields.shared(
                        new Principal(
                                new TenantId(readString(in)), readString(in), in.readBoolean()));
        session.host = readString(in);
        session.will = readBytes(in);
        session.willDelaySeconds = Varint.readLong(in);
        session.lastIdentifier = readInt(in);
        for (int i = readInt(in); i > 0; i--) {
            Subscription subscription = SessionFields.shared(subscription(in));
            session.subscriptions.put(subscription.filter().text(), subscription);
        }
        session.replacePositions(SavedPositions.read(in));
        for (int i = readInt(in); i > 0; i--) {
            session.position(readPartition(in)).finish(readPlace(in));
        }
        if (in.readBoolean()) {
            readExchanges(session, in);
        }
        session.filterStarts.read(in);
        return session;
    }

    private static void write(Subscription subscription, ByteBuf out) {
        writeString(out, subscription.filter().text());
        out.writeByte(
                subscription.maximumQos()
                        | (subscription.noLocal() ? NO_LOCAL : 0)
                        | (subscription.exclusive() ? SessionFields.EXCLUSIVE : 0)
                        | (subscription.retainAsPublished() ? RETAIN_AS_PUBLISHED : 0)
                        | (subscription.retainHandling().ordinal() << RETAIN_HANDLING_SHIFT));
        Varint.writeLong(out, subscription.identifier());
    }

    private static Subscription subscription(ByteBuf in) {
        AddressFilter filter = new AddressFilter(readString(in));
        int options = in.readByte();
        return new Subscription(
                filter,
                options & QOS_MASK,
                (options & NO_LOCAL) != 0,
                (options & RETAIN_AS_PUBLISHED) != 0,
                RETAIN_HANDLINGS[(options & ~SessionFields.EXCLUSIVE) >> RETAIN_HANDLING_SHIFT],
                readInt(in),
                (options & SessionFields.EXCLUSIVE) != 0);
    }

    private static void writeFinished(StoredSession session, ByteBuf out) {
        long count = 0;
        for (Position position : session.positions.values()) {
            count += position.finished().size();
        }
        Varint.writeLong(out, count);
        session.positions.forEach(
                (partition, position) ->
                        position.finished()
                                .forEach(
                                        place ->
                                                writePlace(writePartition(out, partition), place)));
    }

    /** Returns true if the session has any state of QoS 1 or 2 exchanges with the client. */
    private static boolean hasExchanges(StoredSession session) {
        return !session.outbound().isEmpty()
                || !session.inbound().isEmpty()
                || session.lastSequence() != 0
                || session.cutOffAtMillis != Long.MIN_VALUE;
    }

    private static void writeExchanges(StoredSession session, ByteBuf out) {
        out.writeInt(session.outbound().size());
        session.outbound().forEach((id, outbound) -> writeOutbound(out.writeShort(id), outbound));
        encodeInbound(session, out);
        out.writeLong(session.cutOffAtMillis);
        writeRetained(out, retained(session));
    }

    /** Reads the format that releases up to 0.4.0 wrote. */
    static StoredSession readFixedWidth(ByteBuf in) {
        StoredSession session = new StoredSession();
        session.number = in.readLong();
        session.slots = in.readInt();
        session.incarnation = in.readLong();
        session.expirySeconds = in.readLong();
        session.disconnectedAtMillis = in.readLong();
        session.principal = readPrincipal(in);
        session.host = readText(in);
        session.will = readBlob(in);
        session.willDelaySeconds = in.readLong();
        session.lastIdentifier = in.readUnsignedShort();
        for (int i = in.readInt(); i > 0; i--) {
            Subscription subscription = readSubscription(in);
            session.subscriptions.put(subscription.filter().text(), subscription);
        }
        for (int i = in.readInt(); i > 0; i--) {
            Position position = session.position(readPartition(in));
            position.moveTo(readPlace(in));
            for (int k = in.readInt(); k > 0; k--) {
                position.finish(readPlace(in));
            }
        }
        readExchanges(session, in);
        return session;
    }

    private static void readExchanges(StoredSession session, ByteBuf in) {
        for (int i = in.readInt(); i > 0; i--) {
            session.putOutbound(in.readUnsignedShort(), readOutbound(in));
        }
        readInbound(session, in);
        if (in.isReadable()) { // The format of release 0.3 ends here.
            session.cutOffAtMillis = in.readLong();
            readRetained(session, in);
        }
    }

    private static Map<Integer, RetainedPlace> retained(StoredSession session) {
        Map<Integer, RetainedPlace> found = new TreeMap<>();
        session.outbound()
                .forEach(
                        (id, outbound) -> {
                            if (outbound.retained() != null) {
                                found.put(id, outbound.retained());
                            }
                        });
        return found;
    }

    private static void encodeInbound(StoredSession session, ByteBuf out) {
        out.writeInt(session.inbound().size());
        session.inbound()
                .forEach(
                        (id, place) -> {
                            out.writeShort(id);
                            writePartition(out, place.partition());
                            out.writeLong(place.offset());
                        });
        out.writeLong(session.seen).writeInt(session.seenBeyond().size());
        session.seenBeyond().forEach(out::writeLong);
    }

    private static void readInbound(StoredSession session, ByteBuf in) {
        for (int i = in.readInt(); i > 0; i--) {
            session.putInbound(in.readUnsignedShort(), new Place(readPartition(in), in.readLong()));
        }
        session.seen = in.readLong();
        for (int i = in.readInt(); i > 0; i--) {
            session.see(in.readLong());
        }
    }

    private static int readInt(ByteBuf in) {
        return Math.toIntExact(Varint.readLong(in));
    }

    private static void writeString(ByteBuf out, String text) {
        writeBytes(out, text.getBytes(UTF_8));
    }

    private static String readString(ByteBuf in) {
        return in.readCharSequence(readInt(in), UTF_8).toString();
    }

    private static void writeBytes(ByteBuf out, byte @Nullable [] bytes) {
        Varint.writeLong(out, bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.writeBytes(bytes);
        }
    }

    private static byte @Nullable [] readBytes(ByteBuf in) {
        int length = readInt(in);
        return length < 0 ? null : ByteBufUtil.getBytes(in.readSlice(length));
    }
}
