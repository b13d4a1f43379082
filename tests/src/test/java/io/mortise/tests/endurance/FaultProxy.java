// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.TcpProxy;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** A TCP proxy on loopback that makes a server seem broken. One thread calls its methods. */
final class FaultProxy implements AutoCloseable {
    /** What befalls open connections and new ones. */
    enum Fault {
        /** They are closed, and refused. */
        DOWN,
        /** No byte passes. */
        STALL,
        /** Twenty bytes a second pass each way. */
        TRICKLE,
        /** Nothing reaches the server; the client gets random bytes or text, then the end. */
        GARBAGE
    }

    private static final String HOST = "127.0.0.1";
    private static final int STEP_MILLIS = 500;
    private static final int STEP_BYTES = 10;

    private final int serverPort;
    private final Random random;
    private final TcpProxy proxy;
    private volatile @Nullable Fault fault;

    FaultProxy(int serverPort, long seed) throws IOException {
        this.serverPort = serverPort;
        random = new Random(seed);
        proxy = new TcpProxy(this::serve);
    }

    int port() {
        return proxy.port();
    }

    /** Has the fault until the result is closed. */
    AutoCloseable begin(Fault begun) throws IOException {
        if (begun == Fault.DOWN) {
            proxy.close();
            return proxy::reopen;
        }
        fault = begun;
        if (begun == Fault.GARBAGE) {
            proxy.links().forEach(link -> link.start(this::babble));
        }
        return () -> fault = null;
    }

    private void serve(TcpProxy.Link link) throws IOException, InterruptedException {
        awaitNoStall();
        if (fault == Fault.GARBAGE) {
            babble(link);
        } else {
            link.connect(serverPort).forward(new FaultFilter(), new FaultFilter());
        }
    }

    private final class FaultFilter implements TcpProxy.Filter {
        @Override
        public void write(byte[] bytes, int count, OutputStream to)
                throws IOException, InterruptedException {
            advertiseProxy(bytes, count);
            for (int sent = 0; sent < count && fault != Fault.GARBAGE; ) {
                awaitNoStall();
                int step = count - sent;
                if (fault == Fault.TRICKLE) {
                    TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
                    step = Math.min(step, STEP_BYTES);
                }
                to.write(bytes, sent, step);
                sent += step;
            }
        }

        @Override
        public void end() throws InterruptedException {
            awaitNoStall();
        }
    }

    private void awaitNoStall() throws InterruptedException {
        while (fault == Fault.STALL) {
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
        }
    }

    /** Kafka tells its clients where to connect, which would lead them around the proxy. */
    private void advertiseProxy(byte[] bytes, int count) {
        byte[] address =
                ByteBuffer.allocate(HOST.length() + Integer.BYTES)
                        .put(HOST.getBytes(UTF_8))
                        .putInt(serverPort)
                        .array();
        for (int at = 0; at + address.length <= count; at++) {
            if (bytes[at] == address[0]
                    && Arrays.equals(bytes, at, at + address.length, address, 0, address.length)) {
                ByteBuffer.wrap(bytes).putInt(at + HOST.length(), port());
            }
        }
    }

    private void babble(TcpProxy.Link link) throws IOException, InterruptedException {
        byte[] bytes = "Service is being moved, come back later\r\n".repeat(100).getBytes(UTF_8);
        if (random.nextInt(4) > 0) {
            random.nextBytes(bytes);
        }
        for (int step = 0; step < 10; step++) {
            link.toClient().write(bytes);
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
        }
    }

    @Override
    public void close() throws IOException {
        proxy.close();
    }
}
