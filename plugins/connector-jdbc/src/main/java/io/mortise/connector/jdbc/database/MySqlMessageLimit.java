// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.database;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.sql.Connection;

/**
 * Limits the size of a message, such as a row, that MySQL's driver reads. The driver checks each
 * packet of up to 16 MiB, but joins any number of them, so one large row could exhaust the heap.
 */
final class MySqlMessageLimit extends InputStream {
    private static final Logger LOG = LoggerFactory.getLogger(MySqlMessageLimit.class);

    /** A packet of this length is continued by the next one. */
    private static final int FULL_PACKET = 0xff_ffff;

    private static final int LENGTH_BYTES = 3;
    private static final int HEADER_BYTES = 4;

    /** A quarter of the heap and at most 1 GiB, which is also the limit of MariaDB's driver. */
    private static final long MAX_BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() / 4, FULL_PACKET, 1L << 30);

    private final InputStream in;
    private final long maxBytes;
    private int headerBytesRead;
    private int packetLength;
    private int payloadLeft;
    private long messageLength;

    /** Thrown by every read after a message has exceeded the limit. */
    static final class ExceededException extends IOException {
        private static final long serialVersionUID = 1L;

        ExceededException(long maxBytes) {
            super(
                    "the server sent a row or message of more than "
                            + maxBytes
                            + " bytes; the limit is a quarter of the broker's heap, and at most"
                            + " 1 GiB");
        }
    }

    /** Wraps a stream that is positioned at the start of a packet. */
    MySqlMessageLimit(InputStream in, long maxBytes) {
        this.in = in;
        this.maxBytes = maxBytes;
    }

    /**
     * Applies the limit to an idle connection of MySQL's driver, after decryption and
     * decompression. Uses reflection, because users install that driver themselves.
     */
    static void apply(Connection connection) {
        try {
            Object socket =
                    get(get(get(connection, "getSession"), "getProtocol"), "getSocketConnection");
            InputStream input = (InputStream) get(socket, "getMysqlInput");
            Class<?> type = socket.getClass().getMethod("getMysqlInput").getReturnType();
            Object limited =
                    type.getConstructor(InputStream.class)
                            .newInstance(new MySqlMessageLimit(input, MAX_BYTES));
            socket.getClass().getMethod("setMysqlInput", type).invoke(socket, limited);
        } catch (ReflectiveOperationException e) {
            LOG.warn(
                    "Cannot limit the size of rows with this version of MySQL's driver: {}",
                    e.toString());
        }
    }

    private static Object get(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        requireWithinLimit();
        int count = in.read(bytes, offset, length);
        int at = 0;
        while (at < count) {
            if (payloadLeft > 0) {
                int payload = Math.min(payloadLeft, count - at);
                payloadLeft -= payload;
                at += payload;
            } else {
                headerByte(bytes[offset + at]);
                at++;
            }
        }
        return count;
    }

    private void headerByte(byte value) throws ExceededException {
        if (headerBytesRead == 0) {
            if (packetLength != FULL_PACKET) {
                messageLength = 0;
            }
            packetLength = 0;
        }
        if (headerBytesRead < LENGTH_BYTES) {
            packetLength |= Byte.toUnsignedInt(value) << (Byte.SIZE * headerBytesRead);
        }
        headerBytesRead++;
        if (headerBytesRead == HEADER_BYTES) {
            headerBytesRead = 0;
            payloadLeft = packetLength;
            messageLength += packetLength;
            requireWithinLimit();
        }
    }

    private void requireWithinLimit() throws ExceededException {
        if (messageLength > maxBytes) {
            throw new ExceededException(maxBytes);
        }
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
