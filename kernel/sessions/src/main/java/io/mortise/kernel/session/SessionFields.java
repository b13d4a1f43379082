// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.session.StoredSession.Outbound;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.UUID;

/**
 * The fixed-width fields of session events: big endian, with a 32-bit length before strings and
 * byte arrays.
 */
final class SessionFields {
    /**
     * Written in place of an offset to indicate that two offsets follow: that of a commit marker
     * and that of a record in its transaction.
     */
    private static final long IN_TRANSACTION = -2;

    /** The flag of an exclusive subscription, in the byte that holds its retain handling. */
    static final byte EXCLUSIVE = 0x40;

    private static final RetainHandling[] RETAIN_HANDLINGS = RetainHandling.values();

    static final PartitionKey NO_PARTITION = new PartitionKey(new TopicId(new UUID(0, 0)), 0);

    private static final RecentValues<TenantId> TENANTS = new RecentValues<>();
    private static final RecentValues<Principal> PRINCIPALS = new RecentValues<>();
    private static final RecentValues<PartitionKey> PARTITIONS = new RecentValues<>();

    private static final RecentValues<Subscription> SUBSCRIPTIONS = new RecentValues<>();
    private static final RecentValues<String> HOSTS = new RecentValues<>();

    private SessionFields() {}

    /** Returns an equal key, which other sessions may also reference. */
    static PartitionKey shared(PartitionKey partition) {
        return PARTITIONS.share(partition);
    }

    static Principal shared(Principal principal) {
        return PRINCIPALS.share(
                new Principal(
                        TENANTS.share(principal.tenant()),
                        principal.name(),
                        principal.anonymous()));
    }

    static Subscription shared(Subscription subscription) {
        return subscription.filter().text().length() > RecentValues.MAX_TEXT_CHARS
                ? subscription
                : SUBSCRIPTIONS.share(subscription);
    }

    static String sharedHost(String host) {
        return HOSTS.share(host);
    }

    static ByteBuf writeTopic(ByteBuf out, TopicId topic) {
        UUID uuid = topic.uuid();
        return out.writeLong(uuid.getMostSignificantBits())
                .writeLong(uuid.getLeastSignificantBits());
    }

    static TopicId readTopic(ByteBuf in) {
        return new TopicId(new UUID(in.readLong(), in.readLong()));
    }

    static ByteBuf writePartition(ByteBuf out, PartitionKey partition) {
        return partition.write(out);
    }

    static PartitionKey readPartition(ByteBuf in) {
        return shared(PartitionKey.read(in));
    }

    static void writePositions(ByteBuf out, Map<PartitionKey, LogPosition> positions) {
        out.writeInt(positions.size());
        positions.forEach((partition, place) -> writePlace(writePartition(out, partition), place));
    }

    /** Writes a position: a single offset, unless the position is inside a transaction. */
    static void writePlace(ByteBuf out, LogPosition place) {
        if (place.inTransaction()) {
            out.writeLong(IN_TRANSACTION).writeLong(place.offset()).writeLong(place.within());
        } else {
            out.writeLong(place.offset());
        }
    }

    static LogPosition readPlace(ByteBuf in) {
        long first = in.readLong();
        return first == IN_TRANSACTION
                ? new LogPosition(in.readLong(), in.readLong())
                : LogPosition.at(first);
    }

    static void writeOutbound(ByteBuf out, Outbound outbound) {
        PartitionKey partition = outbound.partition();
        out.writeByte(outbound.state()).writeByte(outbound.qos());
        writePartition(out, partition == null ? NO_PARTITION : partition);
        writePlace(out, outbound.place());
    }

    static Outbound readOutbound(ByteBuf in) {
        byte state = in.readByte();
        int qos = in.readByte();
        PartitionKey partition = readPartition(in);
        boolean none = partition.equals(NO_PARTITION);
        return new Outbound(state, qos, none ? null : partition, readPlace(in));
    }

    /**
     * Writes the locations of retained messages. They come last because release 0.3 did not write
     * them.
     */
    static void writeRetained(ByteBuf out, Map<Integer, RetainedPlace> places) {
        out.writeInt(places.size());
        places.forEach(
                (id, place) -> {
                    out.writeShort(id);
                    writeText(out, place.address());
                    writePartition(out, place.partition());
                    out.writeInt(place.epoch()).writeLong(place.offset());
                });
    }

    static void readRetained(StoredSession session, ByteBuf in) {
        for (int i = in.isReadable() ? in.readInt() : 0; i > 0; i--) {
            int id = in.readUnsignedShort();
            RetainedPlace place =
                    new RetainedPlace(readText(in), readPartition(in), in.readInt(), in.readLong());
            Outbound known = session.outbound().get(id);
            if (known != null) {
                session.putOutbound(id, known.of(place));
            }
        }
    }

    static void writeSubscription(ByteBuf out, Subscription subscription) {
        writeText(out, subscription.filter().text());
        out.writeByte(subscription.maximumQos());
        out.writeBoolean(subscription.noLocal()).writeBoolean(subscription.retainAsPublished());
        out.writeByte(
                subscription.retainHandling().ordinal()
                        | (subscription.exclusive() ? EXCLUSIVE : 0));
        out.writeInt(subscription.identifier());
    }

    static Subscription readSubscription(ByteBuf in) {
        var filter = new AddressFilter(readText(in));
        int qos = in.readByte();
        boolean noLocal = in.readBoolean();
        boolean retainAsPublished = in.readBoolean();
        int handling = in.readByte();
        return shared(
                new Subscription(
                        filter,
                        qos,
                        noLocal,
                        retainAsPublished,
                        RETAIN_HANDLINGS[handling & ~EXCLUSIVE],
                        in.readInt(),
                        (handling & EXCLUSIVE) != 0));
    }

    static void writePrincipal(ByteBuf out, Principal principal) {
        writeText(out, principal.tenant().name());
        writeText(out, principal.name());
        out.writeBoolean(principal.anonymous());
    }

    static Principal readPrincipal(ByteBuf in) {
        return shared(new Principal(new TenantId(readText(in)), readText(in), in.readBoolean()));
    }

    static void writeText(ByteBuf out, String text) {
        writeBlob(out, text.getBytes(UTF_8));
    }

    static String readText(ByteBuf in) {
        byte[] bytes = readBlob(in);
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    static void writeBlob(ByteBuf out, byte @Nullable [] bytes) {
        out.writeInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.writeBytes(bytes);
        }
    }

    static byte @Nullable [] readBlob(ByteBuf in) {
        int length = in.readInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }
}
