// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench.wide;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * The payload of a server's WebSocket frames as a blocking stream, which the JDK's client is not.
 */
final class WebSocketInput extends InputStream {
    private static final String UPGRADE =
            """
            GET /mqtt HTTP/1.1\r
            Host: 127.0.0.1\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Protocol: mqtt\r
            \r
            """;
    private static final int END_OF_HEAD = 0x0D0A0D0A;
    private static final int SHORT_LENGTH = 126;
    private static final int LONG_LENGTH = 127;
    private static final int MASK = 0x55555555;
    private static final int MAX_HEAD_BYTES = 14;

    private final DataInputStream in;
    private long leftInFrame;

    private WebSocketInput(DataInputStream in) {
        this.in = in;
    }

    /** Upgrades a new connection. */
    static InputStream open(Socket socket) throws IOException {
        socket.getOutputStream().write(UPGRADE.getBytes(US_ASCII));
        var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        for (int last = 0; last != END_OF_HEAD; ) {
            last = last << Byte.SIZE | in.readUnsignedByte();
        }
        return new WebSocketInput(in);
    }

    /** Returns a client's binary frame. */
    static byte[] frame(byte[] payload) {
        var frame = ByteBuffer.allocate(MAX_HEAD_BYTES + payload.length).put((byte) 0x82);
        if (payload.length < SHORT_LENGTH) {
            frame.put((byte) (0x80 | payload.length));
        } else if (payload.length <= 0xFFFF) {
            frame.put((byte) (0x80 | SHORT_LENGTH)).putShort((short) payload.length);
        } else {
            frame.put((byte) (0x80 | LONG_LENGTH)).putLong(payload.length);
        }
        frame.putInt(MASK);
        for (byte plain : payload) {
            frame.put((byte) (plain ^ MASK));
        }
        var bytes = new byte[frame.position()];
        frame.get(0, bytes);
        return bytes;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        while (leftInFrame == 0) {
            int size = in.readUnsignedShort() & LONG_LENGTH;
            leftInFrame =
                    switch (size) {
                        case SHORT_LENGTH -> in.readUnsignedShort();
                        case LONG_LENGTH -> in.readLong();
                        default -> size;
                    };
        }
        int count = in.read(bytes, offset, (int) Math.min(length, leftInFrame));
        leftInFrame -= Math.max(count, 0);
        return count;
    }

    @Override
    public int available() throws IOException {
        return (int) Math.min(leftInFrame, in.available());
    }
}
