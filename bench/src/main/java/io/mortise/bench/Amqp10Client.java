// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.decoders.ProtonDecoderFactory;
import org.apache.qpid.protonj2.codec.encoders.ProtonEncoderFactory;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.End;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Performative;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.SenderSettleMode;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/**
 * A blocking AMQP 1.0 client with one link. Its output is buffered until it has to wait for input.
 */
final class Amqp10Client implements AutoCloseable {
    private static final int MAX_FRAME_BYTES = 65_536;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final Encoder encoder = ProtonEncoderFactory.create();
    private final Decoder decoder = ProtonDecoderFactory.create();
    private final byte[] frame = new byte[MAX_FRAME_BYTES];
    private final int firstTransferId;
    private final int firstDeliveryCount;

    /** Logs in as guest, and attaches a link to a queue. */
    Amqp10Client(int port, Role role, String queue) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        out =
                new DataOutputStream(
                        new BufferedOutputStream(socket.getOutputStream(), MAX_FRAME_BYTES));
        in =
                new DataInputStream(
                        new BufferedInputStream(
                                new FilterInputStream(socket.getInputStream()) {
                                    @Override
                                    public int read(byte[] bytes, int offset, int length)
                                            throws IOException {
                                        flush();
                                        return super.read(bytes, offset, length);
                                    }
                                },
                                MAX_FRAME_BYTES));
        exchangeHeaders(3);
        readFrame();
        writeFrame(
                1,
                encode(
                        ProtonEncoderFactory.createSasl(),
                        new SaslInit()
                                .setMechanism(Symbol.valueOf("PLAIN"))
                                .setInitialResponse(new Binary("\0guest\0guest".getBytes(UTF_8)))),
                new byte[0]);
        readFrame();
        exchangeHeaders(0);
        send(new Open().setContainerId(role.name()).setMaxFrameSize(MAX_FRAME_BYTES));
        next();
        send(
                new Begin()
                        .setNextOutgoingId(0)
                        .setIncomingWindow(Integer.MAX_VALUE)
                        .setOutgoingWindow(Integer.MAX_VALUE));
        firstTransferId = (int) ((Begin) next()).getNextOutgoingId();
        Symbol capability = Symbol.valueOf("queue");
        send(
                new Attach()
                        .setName(role.name())
                        .setHandle(0)
                        .setRole(role)
                        .setSenderSettleMode(SenderSettleMode.UNSETTLED)
                        .setInitialDeliveryCount(0)
                        .setSource(new Source().setAddress(queue).setCapabilities(capability))
                        .setTarget(new Target().setAddress(queue).setCapabilities(capability)));
        firstDeliveryCount = (int) ((Attach) next()).getInitialDeliveryCount();
    }

    private void exchangeHeaders(int protocol) throws IOException {
        out.write(new byte[] {'A', 'M', 'Q', 'P', (byte) protocol, 1, 0, 0});
        in.readLong();
    }

    static byte[] encode(Encoder encoder, Object... values) {
        ProtonBuffer bytes = new ProtonByteArrayBuffer();
        for (Object value : values) {
            encoder.writeObject(bytes, encoder.getCachedEncoderState(), value);
        }
        return ProtonBufferUtils.toByteArray(bytes);
    }

    void send(Performative performative, byte... payload) throws IOException {
        writeFrame(0, encode(encoder, performative), payload);
    }

    /** Grants credit after a number of messages, each of which had one frame. */
    void grant(int received, int credit) throws IOException {
        send(
                new Flow()
                        .setNextIncomingId(Integer.toUnsignedLong(firstTransferId + received))
                        .setIncomingWindow(Integer.MAX_VALUE)
                        .setNextOutgoingId(0)
                        .setOutgoingWindow(Integer.MAX_VALUE)
                        .setHandle(0)
                        .setDeliveryCount(Integer.toUnsignedLong(firstDeliveryCount + received))
                        .setLinkCredit(credit));
    }

    private void writeFrame(int type, byte[] body, byte[] payload) throws IOException {
        out.writeInt(8 + body.length + payload.length);
        out.writeInt(2 << 24 | type << 16);
        out.write(body);
        out.write(payload);
    }

    void flush() throws IOException {
        out.flush();
    }

    private int readFrame() throws IOException {
        int length = in.readInt() - 8;
        in.readInt();
        in.readFully(frame, 0, length);
        return length;
    }

    /** Returns the next performative. The end of the link fails the run. */
    Object next() throws IOException {
        int length = readFrame();
        if (length == 0) {
            return next();
        }
        Object performative =
                decoder.readObject(
                        new ProtonByteArrayBuffer(frame).setWriteOffset(length),
                        decoder.getCachedDecoderState());
        if (performative instanceof Detach
                || performative instanceof End
                || performative instanceof Close) {
            throw new IOException(performative.toString());
        }
        return performative;
    }

    /** Closes the connection after the broker has read all frames. */
    @Override
    public void close() throws IOException {
        try (socket) {
            send(new Close());
            readFrame();
        }
    }
}
