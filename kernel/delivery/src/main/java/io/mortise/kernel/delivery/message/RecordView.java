// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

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
import io.mortise.spi.connector.MessageDeadline;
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
 * A reusable view of one log record as a message. It is loaded from a cursor for each record.
 * Expensive fields are computed on demand and shared by all subscribers. Confined to one event
 * loop.
 */
public final class RecordView implements StoredMessage {
    /** The name of the property that carries a record key that is not part of the address. */
    public static final String KEY_PROPERTY = "record-key";

    private static final char ORIGINAL_OFFSET = 's';
    private static final int[] NO_IDENTIFIERS = {};
    private static final int ATTACHMENT_KINDS = 16;
    private static final long MILLIS_PER_SECOND = 1000;

    private final HeaderCursor headerCursor = new HeaderCursor();
    private final ReservedHeaders own = new ReservedHeaders();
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
    private boolean timestampWasAhead;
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
     * @param topic the name of the record's topic
     * @param catchAll true if the key is the complete address
     * @param fromBroker true if the broker built the batch, so that {@code m.*} headers are trusted
     * @param now the wall-clock time in milliseconds, used for expiry
     */
    void load(RecordCursor cursor, byte[] topic, boolean catchAll, boolean fromBroker, long now) {
        loadRecord(cursor, topic, catchAll, fromBroker, now);
        if (catchAll && (addressBuffer.isReserved() || imitatesClientEvent(topic))) {
            // A producer that chooses its own key must not be able to forge the broker's messages.
            addressBuffer.set(topic);
            keyInAddress = false;
        }
    }

    /** Copies of real events keep their address in the topic of stragglers. */
    private boolean imitatesClientEvent(byte[] topic) {
        return addressBuffer.isClientEvents()
                && TopicNames.CATCH_ALL.equals(new String(topic, UTF_8));
    }

    private void loadRecord(
            RecordCursor cursor, byte[] topic, boolean catchAll, boolean fromBroker, long now) {
        clear();
        buffer = cursor.buffer();
        offset = cursor.offset();
        visibleAt = offset;
        timestampMillis = cursor.timestampMillis();
        orderStamp = cursor.orderStamp();
        batchMaxTimestamp = cursor.batchMaxTimestamp();
        timestampWasAhead = cursor.timestampWasAhead();
        keyIndex = cursor.keyIndex();
        keyLength = cursor.keyLength();
        valueIndex = cursor.valueIndex();
        valueLength = cursor.valueLength();
        headersIndex = cursor.headersIndex();
        headersEnd = cursor.endIndex();
        headerCount = cursor.headerCount();
        brokerBuilt = fromBroker;
        nowMillis = now;
        keyInAddress = addressBuffer.set(topic, catchAll, cursor::copyKey, keyLength);
        loadOwnHeaders();
    }

    /**
     * Loads a message that was encoded by {@link SingleMessage} and is kept outside its topic's
     * log.
     */
    public void load(ByteBuf single, long now) {
        RecordCursor cursor = new RecordCursor();
        cursor.reset(single, single.readerIndex());
        if (!cursor.next()) {
            throw new IllegalArgumentException("the single-message batch contains no record");
        }
        loadRecord(cursor, SingleMessage.NO_TOPIC, true, true, now);
        offset = -1;
        visibleAt = offset;
    }

    /**
     * Loads a record that was copied on another event loop.
     *
     * @param now the wall-clock time in milliseconds, used for expiry
     */
    public void load(RecordCopy copy, long now) {
        clear();
        buffer = Unpooled.wrappedBuffer(copy.bytes);
        offset = copy.offset;
        visibleAt = offset;
        timestampMillis = copy.timestampMillis;
        orderStamp = OrderStamp.NONE;
        batchMaxTimestamp = timestampMillis;
        timestampWasAhead = false;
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

    /** Returns a standalone copy of the record for use on another event loop. */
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
     * Encodes the record as a single-record batch for a topic whose {@linkplain
     * TopicNames#keyIsAddress keys are addresses}. The caller must release the buffer.
     */
    public ByteBuf toSingleRecordBatch() {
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

    /**
     * Returns the offset that the record had before {@link #toSingleRecordBatch} first copied it.
     */
    public long originalOffset() {
        ByteBuf original = reserved(ORIGINAL_OFFSET);
        return original == null ? offset : original.getLong(0);
    }

    private void loadOwnHeaders() {
        own.clear();
        if (headerCount > 0) {
            headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
            own.load(headerCursor, brokerBuilt, timestampMillis);
        }
    }

    /** Drops the reference to the record and releases the attachments. */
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

    /**
     * Returns the message with one subscriber's delivery attributes. The result is valid until the
     * next call.
     */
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

    /** Returns the message for a subscriber that is not a session, at the QoS of the publish. */
    public Delivery present(boolean again) {
        return present(own.qos, false, again, 0, NO_IDENTIFIERS);
    }

    @Override
    public long offset() {
        return offset;
    }

    /**
     * Returns the offset at which the record became visible: its own offset, or that of its
     * transaction's commit marker. Only valid for records from a {@code Feed} or a {@code
     * CatchUpReader}.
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
     * else the batch timestamp. A timestamp that is or was in the future sorts before all others,
     * because the later records of its partition would otherwise be overtaken.
     */
    public long mergeKey() {
        if (orderStamp != OrderStamp.NONE) {
            return orderStamp;
        }
        long millis = Math.clamp(batchMaxTimestamp, 0, nowMillis);
        return timestampWasAhead || millis < batchMaxTimestamp
                ? millis
                : OrderStamp.ofMillis(millis);
    }

    public void committedAt(long marker) {
        visibleAt = marker;
    }

    /** Returns the position immediately before this record. */
    public LogPosition position() {
        return LogPosition.before(offset, visibleAt);
    }

    /** Returns the QoS of the publish. */
    public int publishedQos() {
        return own.qos;
    }

    /** Returns the retain flag of the publish. */
    public boolean publishedRetained() {
        return own.retained;
    }

    /** Returns the lifetime as published, or -1 if the message never expires. */
    long publishedExpirySeconds() {
        return own.lifetimeMillis < 0 ? -1 : inSeconds(own.lifetimeMillis);
    }

    private static long inSeconds(long millis) {
        return Math.ceilDiv(millis, MILLIS_PER_SECOND);
    }

    /**
     * Returns the headers including the UTF-8 payload marker, as needed to publish the message
     * again.
     */
    List<Header> headersWithUtf8Mark() {
        if (!own.utf8) {
            return headers();
        }
        List<Header> marked = new ArrayList<>(headers());
        marked.add(new Header(HeaderNames.UTF8_PAYLOAD, new byte[0]));
        return marked;
    }

    /** Returns the address as bytes. */
    public AddressBuffer addressBytes() {
        return addressBuffer;
    }

    /** Sets the address to a cached instance, which avoids an allocation. */
    public void knownAddress(Address known) {
        address = known;
    }

    /** Returns true if the record names this client id as its publisher. */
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

    /** Returns true if the message is also stored at another address, where wildcards find it. */
    public boolean isCopy() {
        return own.copy;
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

    /** Returns true if the message has expired. */
    public boolean expired() {
        return own.lifetimeMillis >= 0 && nowMillis >= expiresAtMillis();
    }

    /**
     * Returns the message's own expiry time in milliseconds since the epoch, or {@link
     * Long#MAX_VALUE} if it never expires.
     */
    public long expiresAtMillis() {
        return own.expiresAtMillis(timestampMillis);
    }

    /** Returns the message's own time to live, or {@link Long#MAX_VALUE} if it never expires. */
    public long lifetimeMillis() {
        return own.lifetimeMillis < 0 ? Long.MAX_VALUE : own.lifetimeMillis;
    }

    /**
     * Returns the time from which the message's age is measured: the later of its timestamp and its
     * due time.
     */
    public long startMillis() {
        return Math.max(timestampMillis, own.dueMillis);
    }

    /**
     * Returns the time before which queues do not deliver the message, in milliseconds since the
     * epoch, or 0 if it is due immediately.
     */
    public long dueMillis() {
        return own.dueMillis;
    }

    /** Returns the message's priority in queues, from 0 to 255, or {@code absent}. */
    public int priority(int absent) {
        return own.priority < 0 ? absent : own.priority;
    }

    /** Returns the record key, or an empty buffer if there is none. */
    public ByteBuffer key() {
        return ByteBuffer.wrap(bytes(keyIndex, keyLength));
    }

    /** Returns the record key, or null if there is none. */
    public byte @Nullable [] keyOrNull() {
        return keyLength < 0 ? null : bytes(keyIndex, keyLength);
    }

    /** Returns the size of the payload in bytes. */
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
        if (!own.mayHave(letter)) {
            return null;
        }
        headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
        return nextReserved(letter)
                ? buffer.slice(headerCursor.valueIndex(), Math.max(0, headerCursor.valueLength()))
                : null;
    }

    private boolean nextReserved(char letter) {
        while (headerCursor.next()) {
            if (ReservedHeaders.letter(headerCursor) == letter) {
                return true;
            }
        }
        return false;
    }

    /** Returns a complete copy of the message for use outside an event loop. */
    public BrowsedMessage browsed(int partition) {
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
        // Each protocol shows the deadline as its own expiry, which a dead letter loses.
        List<Header> read =
                own.hasDeadline() ? MessageDeadline.without(recordHeaders()) : recordHeaders();
        if (!keyInAddress) {
            read.add(new Header(KEY_PROPERTY, bytes(keyIndex, keyLength)));
        }
        return read;
    }

    private List<Header> recordHeaders() {
        List<Header> read = new ArrayList<>(headerCount - own.count + 1);
        headerCursor.reset(buffer, headersIndex, headersEnd, headerCount);
        while (headerCursor.next()) {
            if (!brokerBuilt || ReservedHeaders.letter(headerCursor) == ReservedHeaders.NONE) {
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
        if (own.hasDeadline()) {
            return Math.max(1, inSeconds(expiresAtMillis() - nowMillis));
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
