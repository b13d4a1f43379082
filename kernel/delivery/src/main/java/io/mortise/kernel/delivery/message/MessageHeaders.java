// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.record.HeaderEncoder;
import io.mortise.spi.broker.Message;
import io.mortise.spi.connector.PublisherHeaders;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.mortise.spi.security.Principal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Encodes the stored headers of a message: the user's headers, and the broker's reserved headers
 * for values that differ from the default. An instance is reused for successive messages. Not
 * thread-safe.
 */
public final class MessageHeaders {
    private static final byte[] QOS = HeaderNames.QOS.getBytes(US_ASCII);
    private static final byte[] RETAINED = HeaderNames.RETAINED.getBytes(US_ASCII);
    private static final byte[] EXPIRY = HeaderNames.EXPIRY.getBytes(US_ASCII);
    private static final byte[] ORIGIN = HeaderNames.ORIGIN.getBytes(US_ASCII);
    private static final byte[] EXACTLY_ONCE = HeaderNames.EXACTLY_ONCE.getBytes(US_ASCII);
    private static final byte[] CLIENT_ID = PublisherHeaders.CLIENT_ID.getBytes(US_ASCII);
    private static final byte[] USER_NAME = PublisherHeaders.USER_NAME.getBytes(US_ASCII);
    private static final byte[] NOTHING = {};
    private static final byte[][] QOS_VALUES = {{0}, {1}, {2}};

    private final ByteBuf bytes = Unpooled.buffer(64);
    private int count;
    private long dueMillis;

    /**
     * Encodes the headers of {@code message}.
     *
     * @param origin the publisher's client id if readers need it, or null
     * @param exactlyOnce the identity of an exactly-once publish, or null
     */
    public void encode(Message message, byte @Nullable [] origin, byte @Nullable [] exactlyOnce) {
        bytes.clear();
        count = 0;
        dueMillis = 0;
        if (message.qos() != 1) {
            add(QOS, QOS_VALUES[message.qos()]);
        }
        if (message.retained()) {
            add(RETAINED, NOTHING);
        }
        if (message.expirySeconds() >= 0) {
            add(EXPIRY, fourBytes(message.expirySeconds()));
        }
        if (origin != null) {
            add(ORIGIN, origin);
        }
        if (exactlyOnce != null) {
            add(EXACTLY_ONCE, exactlyOnce);
        }
        List<Header> own = message.headers();
        for (int i = 0; i < own.size(); i++) {
            Header header = own.get(i);
            HeaderEncoder.write(bytes, header.name(), header.value());
            if (header.name().equals(HeaderNames.DUE) && header.value().length == Long.BYTES) {
                dueMillis = bytes.getLong(bytes.writerIndex() - Long.BYTES);
            }
        }
        count += own.size();
    }

    /**
     * Adds the publisher's identity to the encoded headers.
     *
     * @param clientId empty if the client has none
     */
    public void addPublisher(String clientId, Principal principal) {
        if (!clientId.isEmpty()) {
            add(CLIENT_ID, clientId.getBytes(UTF_8));
        }
        if (!principal.anonymous()) {
            add(USER_NAME, principal.name().getBytes(UTF_8));
        }
    }

    /** Adds a due time to the headers of a message that has none. */
    public void addDue(long millis) {
        dueMillis = millis;
        add(HeaderNames.DUE.getBytes(US_ASCII), Unpooled.copyLong(millis).array());
    }

    private void add(byte[] name, byte[] value) {
        HeaderEncoder.write(bytes, name, value);
        count++;
    }

    private static byte[] fourBytes(long unsigned) {
        int value = (int) unsigned;
        return new byte[] {
            (byte) (value >>> 24), (byte) (value >>> 16), (byte) (value >>> 8), (byte) value
        };
    }

    /** Returns the encoded headers. The buffer is valid until the next call to {@link #encode}. */
    public ByteBuf bytes() {
        return bytes;
    }

    /** Returns the message's due time in milliseconds since the epoch, or 0 if it has none. */
    public long dueMillis() {
        return dueMillis;
    }

    /** Returns the number of encoded headers. */
    public int count() {
        return count;
    }
}
