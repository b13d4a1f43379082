// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.message;

import io.mortise.kernel.record.BatchBuilder;
import io.mortise.kernel.record.HeaderCursor;
import io.mortise.kernel.record.RecordCursor;
import io.mortise.spi.broker.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Encodes a message that is kept outside its topic's log, such as a will, a retained message or an
 * unstored message. The encoding is a single-record batch whose key is the complete address.
 */
public final class SingleMessage {
    static final byte[] NO_TOPIC = {'m', 'q', 't', 't'};

    private SingleMessage() {}

    /**
     * Encodes a message into a heap buffer that {@link RecordView#load(ByteBuf, long)} can read.
     *
     * @param message the borrowed message
     */
    public static ByteBuf encode(Message message, long timestampMillis) {
        MessageHeaders headers = new MessageHeaders();
        headers.encode(message, null, null);
        byte[] address = message.address().bytes();
        ByteBuf out = Unpooled.buffer(128 + address.length + message.payload().readableBytes());
        BatchBuilder builder = new BatchBuilder();
        builder.begin(out);
        builder.append(
                timestampMillis,
                address,
                0,
                address.length,
                message.payload(),
                headers.bytes(),
                headers.count());
        builder.finish();
        return out;
    }

    /**
     * Returns the expiry time of an encoded message in epoch milliseconds, or {@link
     * Long#MAX_VALUE} if it never expires.
     */
    public static long expiresAtMillis(ByteBuf single) {
        var record = new RecordCursor();
        record.reset(single, single.readerIndex());
        if (!record.next()) {
            return Long.MAX_VALUE;
        }
        var headers = new HeaderCursor();
        record.headers(headers);
        var reserved = new ReservedHeaders();
        reserved.clear();
        reserved.load(headers, true, record.timestampMillis());
        return reserved.expiresAtMillis(record.timestampMillis());
    }

    /** Decodes the output of {@link #encode}. The payload is a copy that the caller owns. */
    public static Message decode(ByteBuf single, long nowMillis) {
        RecordView view = new RecordView();
        view.load(single, nowMillis);
        Message message =
                new Message(
                        view.address(),
                        Unpooled.copiedBuffer(view.payload()),
                        view.headersWithUtf8Mark(),
                        (byte) view.publishedQos(),
                        view.publishedRetained(),
                        view.publishedExpirySeconds());
        view.clear();
        return message;
    }
}
