// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.BatchFormat;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.kernel.record.OrderStamp;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.kernel.routing.AddressBuffer;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.ReferenceCounted;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One record of a log as a message. Loaded from a cursor for each record; what is costly to make is
 * made when asked for and shared by the whole fan-out. Used on one loop.
 */
public final class RecordView implements StoredMessage {
    /** Property that carries a record key which is no part of the address. */
    public static final String KEY_PROPERTY = "record-key";

    private static final char ORIGINAL_OFFSET = 's';
    private static final int[] NO_IDENTIFIERS = {};
    private static final int ATTACHMENT_KINDS = 16;
    private static final long MILLIS_PER_SECOND = 1000;

    private final HeaderCursor headerCursor = new HeaderCursor();
    private final OwnHeaders own = new OwnHeaders();
    private final AddressBuffer addressBuffer = new AddressBuffer();
    private final @Nullable ReferenceCounted[] attachments =
            new @Nullable ReferenceCounted[ATTACHMENT_KINDS];
    private boolean attached;

    private ByteBuf buffer = Unpooled.EMPTY_BUFFER;
    private long offset;
    private long visibleAt;
    private long timestampMillis;
    private long orderStamp;
    private long batchMaxTimestamp;
    private int keyIndex;
    private int keyLength;
    private boolean keyInAddress;
    private int valueIndex;
    private int valueLength;
    private int headersIndex;
    private int headersEnd;
    private int headerCount;
    private boolean brokerBuilt;
    private long nowMillis;

    private @Nullable Address address;
    private @Nullable ByteBuf payload;
    private @Nullable List<Header> headers;

    private @Nullable SessionDelivery delivery;

    /**
     * Loads the cursor's current record, whose buffer is borrowed until {@link #clear}.
     *
     * @param topic name of its topic
     * @param catchAll whether the key is the whole address
     * @param fromBroker whether {@code m.*} headers are believed
     * @param now wall time in milliseconds, for expiry
     */
    void load(RecordCursor cursor, byte[] topic, boolean catchAll, boolean fromBroker, long now) {
        clear();
        buffer = cursor.buffer();
        offset = cursor.offset();
        visibleAt = offset;
        timestampMillis = cursor.timestampMillis();
        orderStamp = cursor.orderStamp();
        batchMaxTimestamp = cursor.batchMaxTimestamp();
        keyIndex = cursor.keyIndex();
        keyLength = cursor.keyLength();
        valueIndex = cursor.valueIndex();
        valueLength = cursor.valueLength();
        headersIndex = cursor.headersIndex();
        headersEnd = cursor.endIndex();
        headerCount = cursor.headerCount();
        brokerBuilt = fromBroker;
        nowMillis = now;
        keyInAddress = addressBuffer.set(topic, catchAll, buffer, keyIndex, keyLength);
        loadOwnHeaders();
    }

    /**
     * Loads a message that the broker keeps outside its topic's log, as {@link SingleMessage} wrote
     * it.
     */
    public void load(ByteBuf single, long now) {
        RecordCursor cursor = new RecordCursor();
        cursor.reset(single, single.readerIndex());
        if (!cursor.next()) {
            throw new IllegalArgumentException("no message");
        }
        load(cursor, SingleMessage.NO_TOPIC, true, true, now);
        offset = -1;
        visibleAt = offset;
    }

    /**
     * Loads a record that came from another loop.
     *
     * @param now wall time in milliseconds, for expiry
     */
    public void load(RecordCopy copy, long now) {
        clear();
        buffer = Unpooled.wrappedBuffer(copy.bytes);
        offset = copy.offset;
        visibleAt = offset;
        timestampMillis = copy.timestampMillis;
        orderStamp = OrderStamp.NONE;
        batchMaxTimestamp = timestampMillis;
        keyIndex = 0;
        keyLength = copy.keyLength;
        keyInAddress = copy.keyInAddress;
        valueIndex = copy.valueIndex;
        valueLength = copy.valueLength;
        headersIndex = copy.headersIndex;
        headersEnd = copy.bytes.length;
        headerCount = copy.headerCount;
        brokerBuilt = copy.brokerBuilt;
        nowMillis = now;
        address = copy.address;
        loadOwnHeaders();
    }

    /** The record by itself, to be shown on another loop. */
    public RecordCopy copy() {
        return new RecordCopy(
                ByteBufUtil.getBytes(buffer, keyIndex, headersEnd - keyIndex),
                offset,
                timestampMillis,
                address(),
                keyLength,
                keyInAddress,
                valueIndex - keyIndex,
                valueLength,
                headersIndex - keyIndex,
                headerCount,
                brokerBuilt);
    }

    /**
     * The record as a batch of its own, for a topic where {@linkplain TopicNames#keyIsAddress keys
     * are addresses}; the caller releases it.
     */
    public ByteBuf alone() {
        ByteBuf all = Unpooled.buffer().writeBytes(buffer, headersIndex, headersEnd - headersIndex);
        if (!keyInAddress) {
            HeaderEncoder.write(all, KEY_PROPERTY, bytes(keyIndex, keyLength));
        }
        int count = keyInAddress ? headerCount : headerCount + 1;
        if (orderStamp != OrderStamp.NONE && reserved(ORIGINAL_OFFSET) == null) {
            HeaderEncoder.write(
                    all,
                    HeaderNames.RESERVED_PREFIX + ORIGINAL_OFFSET,
                    Unpooled.copyLong(offset).array());
            count++;
        }
        ByteBuf out = Unpooled.buffer();
        BatchBuilder builder = new BatchBuilder();
        builder.begin(out, brokerBuilt ? BatchFormat.BROKER_BUILT : 0);
        builder.rank((int) (orderStamp & OrderStamp.RANK_MASK));
        builder.append(
                timestampMillis,
                Unpooled.wrappedBuffer(address().bytes()),
                valueLength < 0 ? null : payload(),
                all,
                count);
        if (orderStamp == OrderStamp.NONE) {
            builder.finish();
        } else {
            builder.finishStamped(orderStamp);
        }
        return out;
    }

    /** Returns the offset that the record had before {@link #alone} first copied it. */
    public long originalOffset() {
        ByteBuf original = reserved(ORIGINAL_OFFSET);
        return original == null ? offset : original.getLong(0);
    }

    private void loadOwnHeaders() {
        own.clear();
        if (brokerBuilt && headerCount > 0) {
            headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
            own.load(headerCursor);
        }
    }

    /** Lets go of the record and of what was attached. */
    public void clear() {
        address = null;
        payload = null;
        headers = null;
        buffer = Unpooled.EMPTY_BUFFER;
        headerCursor.reset(buffer, 0, 0, 0);
        if (attached) {
            attached = false;
            for (int i = 0; i < ATTACHMENT_KINDS; i++) {
                ReferenceCounted encoding = attachments[i];
                attachments[i] = null;
                if (encoding != null) {
                    encoding.release();
                }
            }
        }
    }

    /** The message with what differs from one subscriber to the next; valid until the next call. */
    public Delivery present(
            int qos, boolean retainFlag, boolean again, int id, int[] subscriptions) {
        SessionDelivery shown = delivery;
        if (shown == null) {
            shown = new SessionDelivery(this);
            delivery = shown;
        }
        shown.set(qos, retainFlag, again, id, subscriptions);
        return shown;
    }

    /** The same for who is no session: at the quality that it was published with. */
    public Delivery present(boolean again) {
        return present(own.qos, false, again, 0, NO_IDENTIFIERS);
    }

    @Override
    public long offset() {
        return offset;
    }

    /**
     * Where in the log it became visible: at its own offset, or at its transaction's commit marker.
     * Known of what a {@link Feed} or a {@link CatchUpReader} shows.
     */
    public long visibleAt() {
        return visibleAt;
    }

    /** Returns the record's {@link OrderStamp}. */
    public long orderStamp() {
        return orderStamp;
    }

    /**
     * Returns the key by which stored records of different partitions are merged: the stamp, or
     * else the time of the batch. A time in the future sorts first, or it would block its
     * partition.
     */
    public long mergeKey() {
        if (orderStamp != OrderStamp.NONE) {
            return orderStamp;
        }
        boolean plausible = batchMaxTimestamp > 0 && batchMaxTimestamp <= nowMillis;
        return plausible ? OrderStamp.ofMillis(batchMaxTimestamp) : OrderStamp.NONE;
    }

    void committedAt(long marker) {
        visibleAt = marker;
    }

    /** The position of a reader that is to get it next. */
    public LogPosition position() {
        return LogPosition.before(offset, visibleAt);
    }

    /** Quality of service that it was published at. */
    public int publishedQos() {
        return own.qos;
    }

    /** The retain flag as published. */
    public boolean publishedRetained() {
        return own.retained;
    }

    /** Lifetime as published; -1 for ever. */
    long publishedExpirySeconds() {
        return own.lifetimeMillis < 0 ? -1 : inSeconds(own.lifetimeMillis);
    }

    private static long inSeconds(long millis) {
        return Math.ceilDiv(millis, MILLIS_PER_SECOND);
    }

    /** The headers as a protocol's mapping wrote them, to publish the message again. */
    List<Header> headersWithUtf8Mark() {
        if (!own.utf8) {
            return headers();
        }
        List<Header> marked = new ArrayList<>(headers());
        marked.add(new Header(HeaderNames.UTF8_PAYLOAD, new byte[0]));
        return marked;
    }

    /** The address, as bytes. */
    AddressBuffer addressBytes() {
        return addressBuffer;
    }

    /** Sets the address, where a cache has it already. */
    void knownAddress(Address known) {
        address = known;
    }

    /** Whether the session with this client id published it, as far as the record says. */
    public boolean publishedBy(byte[] clientId) {
        if (own.originLength != clientId.length) {
            return false;
        }
        for (int i = 0; i < clientId.length; i++) {
            if (buffer.getByte(own.originIndex + i) != clientId[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns true if the queue was full when the message was published, and refused it. */
    public boolean isRefusedBy(String queue) {
        if (!own.refused) {
            return false;
        }
        byte[] name = queue.getBytes(UTF_8);
        headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
        while (nextReserved('n')) {
            if (Arrays.equals(name, bytes(headerCursor.valueIndex(), headerCursor.valueLength()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether its lifetime is over. */
    public boolean expired() {
        return own.lifetimeMillis >= 0 && nowMillis >= expiresAtMillis();
    }

    /** When its own lifetime is over, in milliseconds since 1970; {@link Long#MAX_VALUE}: never. */
    public long expiresAtMillis() {
        long at = startMillis() + own.lifetimeMillis;
        return own.lifetimeMillis < 0 || at < 0 ? Long.MAX_VALUE : at;
    }

    /** When its time in queues begins: as it was published, or as it is due. */
    public long startMillis() {
        return Math.max(timestampMillis, own.dueMillis);
    }

    /** Queues do not deliver it before, in milliseconds since 1970; 0: at once. */
    public long dueMillis() {
        return own.dueMillis;
    }

    /** Its priority in queues, 0 to 255. */
    public int priority() {
        return own.priority;
    }

    /** The record's key; empty if it has none. */
    public ByteBuffer key() {
        return ByteBuffer.wrap(bytes(keyIndex, keyLength));
    }

    /** The same as an array; null if it has none. */
    byte @Nullable [] keyOrNull() {
        return keyLength < 0 ? null : bytes(keyIndex, keyLength);
    }

    /** Size of the payload. */
    public int payloadBytes() {
        return Math.max(0, valueLength);
    }

    @Override
    public Address address() {
        Address known = address;
        if (known == null) {
            byte[] copy = new byte[addressBuffer.length()];
            System.arraycopy(addressBuffer.bytes(), 0, copy, 0, copy.length);
            known = Address.of(copy);
            address = known;
        }
        return known;
    }

    @Override
    public ByteBuf payload() {
        ByteBuf known = payload;
        if (known == null) {
            known =
                    valueLength <= 0
                            ? Unpooled.EMPTY_BUFFER
                            : buffer.slice(valueIndex, valueLength);
            payload = known;
        }
        return known;
    }

    @Override
    public List<Header> headers() {
        List<Header> known = headers;
        if (known == null) {
            known = headerCount == own.count && keyInAddress ? List.of() : userHeaders();
            headers = known;
        }
        return known;
    }

    @Override
    public @Nullable ByteBuf reserved(char letter) {
        if (own.count == 0) {
            return null;
        }
        headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
        return nextReserved(letter)
                ? buffer.slice(headerCursor.valueIndex(), Math.max(0, headerCursor.valueLength()))
                : null;
    }

    private boolean nextReserved(char letter) {
        while (headerCursor.next()) {
            if (OwnHeaders.is(headerCursor)
                    && buffer.getByte(headerCursor.nameIndex() + 2) == letter) {
                return true;
            }
        }
        return false;
    }

    /** All of it, for a reader without a loop. */
    BrowsedMessage browsed(int partition) {
        return new BrowsedMessage(
                partition,
                offset,
                timestampMillis,
                address().toString(),
                keyOrNull(),
                valueLength < 0 ? null : bytes(valueIndex, valueLength),
                recordHeaders(),
                own.qos,
                own.retained,
                publishedExpirySeconds());
    }

    private List<Header> userHeaders() {
        List<Header> read = recordHeaders();
        if (!keyInAddress) {
            read.add(new Header(KEY_PROPERTY, bytes(keyIndex, keyLength)));
        }
        return read;
    }

    private List<Header> recordHeaders() {
        List<Header> read = new ArrayList<>(headerCount - own.count + 1);
        headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
        while (headerCursor.next()) {
            if (!brokerBuilt || !OwnHeaders.is(headerCursor)) {
                read.add(
                        new Header(
                                buffer.toString(
                                        headerCursor.nameIndex(), headerCursor.nameLength(), UTF_8),
                                bytes(headerCursor.valueIndex(), headerCursor.valueLength())));
            }
        }
        return read;
    }

    private byte[] bytes(int index, int length) {
        return ByteBufUtil.getBytes(buffer, index, Math.max(0, length));
    }

    @Override
    public long remainingExpirySeconds() {
        if (own.lifetimeMillis < 0) {
            return -1;
        }
        long waited = Math.max(0, nowMillis - startMillis());
        return Math.max(1, inSeconds(own.lifetimeMillis - waited));
    }

    @Override
    public boolean utf8Payload() {
        return own.utf8;
    }

    @Override
    public long timestampMillis() {
        return timestampMillis;
    }

    @Override
    public @Nullable ReferenceCounted attachment(int kind) {
        return attachments[kind];
    }

    @Override
    public void attach(int kind, ReferenceCounted encoding) {
        ReferenceCounted old = attachments[kind];
        attachments[kind] = encoding;
        attached = true;
        if (old != null) {
            old.release();
        }
    }
}
