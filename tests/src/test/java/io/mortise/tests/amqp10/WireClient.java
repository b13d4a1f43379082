// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBuffer;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;

/** An AMQP 1.0 client that sends exactly the frames of a test, with one session on channel 0. */
final class WireClient implements AutoCloseable {
    static final int FIRST_ID = -2;

    private final Socket socket;
    private final DataInputStream in;

    /** Begins just below the point at which serial numbers wrap around. */
    private int nextId = FIRST_ID;

    private int nextIncomingId;
    private int window = Integer.MAX_VALUE;
    private byte[] payload = new byte[0];

    WireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /** Logs in anonymously and begins the session, without waiting for the answers in between. */
    WireClient open(Open open) throws IOException {
        bytes(header(3));
        ProtonBuffer init = new ProtonByteArrayBuffer();
        Encoder sasl = CodecFactory.getSaslEncoder();
        sasl.writeObject(
                init,
                sasl.newEncoderState(),
                new SaslInit().setMechanism(Symbol.valueOf("ANONYMOUS")));
        frame(1, ProtonBufferUtils.toByteArray(init));
        sendOpen(open);
        assertThat(in.readNBytes(8)).isEqualTo(header(3));
        readFrame();
        readFrame();
        return awaitOpen();
    }

    WireClient openWithoutSasl(Open open) throws IOException {
        sendOpen(open);
        return awaitOpen();
    }

    private void sendOpen(Open open) throws IOException {
        bytes(header(0));
        send(open.setContainerId("wire"));
        send(
                new Begin()
                        .setNextOutgoingId(Integer.toUnsignedLong(nextId))
                        .setIncomingWindow(window)
                        .setOutgoingWindow(window));
    }

    private WireClient awaitOpen() throws IOException {
        assertThat(in.readNBytes(8)).isEqualTo(header(0));
        expect(Open.class);
        nextIncomingId = (int) expect(Begin.class).getNextOutgoingId();
        return this;
    }

    static byte[] header(int protocol) {
        return new byte[] {'A', 'M', 'Q', 'P', (byte) protocol, 1, 0, 0};
    }

    /** Encodes values one after the other. A byte array is taken as already encoded. */
    static byte[] encode(Object... values) {
        ProtonBuffer out = new ProtonByteArrayBuffer();
        Encoder encoder = CodecFactory.getEncoder();
        for (Object value : values) {
            if (value instanceof byte[] encoded) {
                out.writeBytes(encoded);
            } else {
                encoder.writeObject(out, encoder.newEncoderState(), value);
            }
        }
        return ProtonBufferUtils.toByteArray(out);
    }

    void bytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    private void frame(int type, byte[] body) throws IOException {
        bytes(
                ByteBuffer.allocate(8 + body.length)
                        .putInt(8 + body.length)
                        .putInt(2 << 24 | type << 16)
                        .put(body)
                        .array());
    }

    void send(Object... values) throws IOException {
        frame(0, encode(values));
    }

    static Attach sender(int handle, Terminus target) {
        return new Attach()
                .setName("link" + handle)
                .setHandle(handle)
                .setRole(Role.SENDER)
                .setInitialDeliveryCount(Integer.toUnsignedLong(FIRST_ID))
                .setSource(new Source())
                .setTarget(target);
    }

    static Attach receiver(int handle, Source source) {
        return new Attach()
                .setName("link" + handle)
                .setHandle(handle)
                .setRole(Role.RECEIVER)
                .setSource(source)
                .setTarget(new Target());
    }

    Attach attach(Attach attach) throws IOException {
        send(attach);
        return expect(Attach.class);
    }

    Transfer transfer(int handle) {
        return new Transfer()
                .setHandle(handle)
                .setDeliveryId(Integer.toUnsignedLong(nextId++))
                .setDeliveryTag(new byte[1])
                .setMessageFormat(0);
    }

    /** Sends a message and returns its outcome. */
    DeliveryState publish(int handle, Object... sections) throws IOException {
        send(transfer(handle), encode(sections));
        return expect(Disposition.class).getState();
    }

    /** Returns a flow that sets the session's incoming window, also for later flows. */
    Flow window(int frames) {
        window = frames;
        return new Flow()
                .setNextIncomingId(Integer.toUnsignedLong(nextIncomingId))
                .setIncomingWindow(window)
                .setNextOutgoingId(Integer.toUnsignedLong(nextId))
                .setOutgoingWindow(Integer.MAX_VALUE);
    }

    Flow credit(int handle, long deliveryCount, long credit) {
        return window(window)
                .setHandle(handle)
                .setDeliveryCount(deliveryCount)
                .setLinkCredit(credit);
    }

    void settle(long deliveryId, DeliveryState state) throws IOException {
        send(
                new Disposition()
                        .setRole(Role.RECEIVER)
                        .setFirst(deliveryId)
                        .setSettled(true)
                        .setState(state));
    }

    /** Returns the body of the next frame, which is empty for a heartbeat. */
    byte[] readFrame() throws IOException {
        int size = in.readInt();
        in.readInt();
        return in.readNBytes(size - 8);
    }

    /**
     * Returns the next performative, which must have the type. Flows are skipped unless one is
     * expected.
     */
    <T> T expect(Class<T> type) throws IOException {
        byte[] frame = readFrame();
        if (frame.length == 0) {
            return expect(type);
        }
        ProtonBuffer body = ProtonByteArrayBufferAllocator.wrapped(frame);
        Object performative = decode(body);
        payload = Arrays.copyOfRange(frame, body.getReadOffset(), frame.length);
        nextIncomingId += performative instanceof Transfer ? 1 : 0;
        if (performative instanceof Flow && type != Flow.class) {
            return expect(type);
        }
        assertThat(performative).isInstanceOf(type);
        return type.cast(performative);
    }

    private static Object decode(ProtonBuffer in) {
        Decoder decoder = CodecFactory.getDecoder();
        return decoder.readObject(in, decoder.newDecoderState());
    }

    /** Returns the payload of the last frame. */
    byte[] payload() {
        return payload;
    }

    /** Returns a section of the message in the last frame. */
    <T> T section(Class<T> type) {
        ProtonBuffer message = ProtonByteArrayBufferAllocator.wrapped(payload);
        return Stream.generate(() -> decode(message))
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Returns all bytes until the broker closes the socket. */
    byte[] rest() throws IOException {
        return in.readAllBytes();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
