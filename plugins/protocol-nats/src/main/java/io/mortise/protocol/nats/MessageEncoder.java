// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connections.Outbox;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.record.Header;
import io.mortise.spi.record.HeaderNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.List;

/** Writes MSG and HMSG. A message is loaded once, and written for each sid. Not thread-safe. */
final class MessageEncoder {
    private static final byte[] NONE = {};
    private static final byte[] MSG = "MSG ".getBytes(US_ASCII);
    private static final byte[] HMSG = "HMSG ".getBytes(US_ASCII);
    private static final short CRLF = 0x0D0A;

    /**
     * The length of a subject and its reply subject together. Clients disconnect at a control line
     * above 4 KB.
     */
    static final int MAX_SUBJECT_BYTES = 4_000;

    /** An upper bound for the verb, sizes and separators of a control line. */
    private static final int FIXED_LINE_BYTES = 32;

    private final SubjectCache subjects;
    private final Metrics.Counter skippedHeaders;
    private final ByteBuf block = Unpooled.buffer();
    private byte[] subject = NONE;
    private byte[] reply = NONE;
    private byte[] line = new byte[256];
    private int lineBytes;

    MessageEncoder(SubjectCache subjects, Metrics.Counter skippedHeaders) {
        this.subjects = subjects;
        this.skippedHeaders = skippedHeaders;
    }

    /** Returns true if the subject of a message fits a control line. Thread-safe. */
    static boolean fits(StoredMessage message) {
        Address address = message.address();
        return address.bytes().length < MAX_SUBJECT_BYTES / 8
                || Subjects.subject(address.toString()).getBytes(UTF_8).length <= MAX_SUBJECT_BYTES;
    }

    void load(StoredMessage message, boolean withHeaders) {
        begin(message.address());
        ByteBuf status = withHeaders ? message.reserved(HeaderBlocks.STATUS) : null;
        List<Header> headers = message.headers();
        if (status == null && headers.isEmpty()) {
            return;
        }
        block.writeCharSequence(HeaderBlocks.VERSION, US_ASCII);
        if (status != null) {
            block.writeBytes(status, status.readerIndex(), status.readableBytes());
        }
        block.writeShort(CRLF);
        for (int i = 0; i < headers.size(); i++) {
            Header header = headers.get(i);
            if (!takeAsReply(header) && withHeaders && !HeaderBlocks.encode(header, block)) {
                skippedHeaders.add(1);
            }
        }
        if (block.readableBytes() == HeaderBlocks.VERSION.length() + Short.BYTES) {
            block.clear();
        } else {
            block.writeShort(CRLF);
        }
    }

    /** Loads the status that tells a requester that its subject has no responders. */
    void loadNoResponders(Address inbox) {
        begin(inbox);
        block.writeCharSequence(HeaderBlocks.VERSION + " 503\r\n\r\n", US_ASCII);
    }

    private void begin(Address address) {
        subject = subjects.subject(address);
        reply = NONE;
        block.clear();
    }

    /** A Kafka producer can put any bytes into the header, which must not reach a control line. */
    private boolean takeAsReply(Header header) {
        byte[] value = header.value();
        if (reply.length > 0
                || !header.name().equals(HeaderNames.REPLY_TO)
                || value.length > 3 * MAX_SUBJECT_BYTES
                || Address.fault(value) != null
                || !Subjects.isUtf8(value, 0, value.length)) {
            return false;
        }
        String address = new String(value, UTF_8);
        if (Subjects.hasControlCharacter(address)) {
            return false;
        }
        byte[] encoded = Subjects.subject(address).getBytes(UTF_8);
        reply = subject.length + encoded.length <= MAX_SUBJECT_BYTES ? encoded : NONE;
        return reply.length > 0;
    }

    /** Writes the loaded message with a payload, which is borrowed. */
    void write(Outbox outbox, byte[] sid, ByteBuf payload) {
        int headerBytes = block.readableBytes();
        int payloadBytes = payload.readableBytes();
        buildLine(sid, headerBytes, headerBytes + payloadBytes);
        boolean copied = payloadBytes <= Outbox.COPY_BYTES;
        ByteBuf out =
                outbox.reserve(lineBytes + headerBytes + (copied ? payloadBytes + Short.BYTES : 0));
        out.writeBytes(line, 0, lineBytes);
        if (headerBytes > 0) {
            out.writeBytes(block, 0, headerBytes);
        }
        if (copied) {
            out.writeBytes(payload, payload.readerIndex(), payloadBytes).writeShort(CRLF);
        } else {
            outbox.append(payload.retainedSlice());
            outbox.reserve(Short.BYTES).writeShort(CRLF);
        }
    }

    /** Returns the length of the control line and the headers that were written last. */
    int headBytes() {
        return lineBytes + block.readableBytes();
    }

    private void buildLine(byte[] sid, int headerBytes, int totalBytes) {
        int maxBytes = FIXED_LINE_BYTES + subject.length + sid.length + reply.length;
        if (line.length < maxBytes) {
            line = new byte[maxBytes];
        }
        lineBytes = 0;
        append(headerBytes > 0 ? HMSG : MSG);
        appendWord(subject);
        appendWord(sid);
        if (reply.length > 0) {
            appendWord(reply);
        }
        if (headerBytes > 0) {
            appendNumber(headerBytes);
            line[lineBytes++] = ' ';
        }
        appendNumber(totalBytes);
        line[lineBytes++] = '\r';
        line[lineBytes++] = '\n';
    }

    private void append(byte[] bytes) {
        System.arraycopy(bytes, 0, line, lineBytes, bytes.length);
        lineBytes += bytes.length;
    }

    private void appendWord(byte[] word) {
        append(word);
        line[lineBytes++] = ' ';
    }

    private void appendNumber(int number) {
        if (number >= 10) {
            appendNumber(number / 10);
        }
        line[lineBytes++] = (byte) ('0' + number % 10);
    }
}
