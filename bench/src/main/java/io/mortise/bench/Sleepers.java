// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.Locale;

/**
 * Measures how persistent sessions catch up on a topic to which many other devices have written.
 * Device N publishes to PREFIX/site/hall/line/N, and all devices publish equally often. A session
 * whose filter names its device lets the broker skip all other records. A filter with {@code +} for
 * the three middle levels matches the same messages, but makes the broker read all records. Uses
 * one connection at a time.
 */
public final class Sleepers {
    private static final int PAYLOAD_BYTES = 64;
    private static final int WINDOW = 1_000;
    private static final int CONNECT = 0x10;
    private static final int PUBLISH = 0x32;
    private static final int PUBACK = 0x40;
    private static final int SUBSCRIBE = 0x82;
    private static final int DISCONNECT = 0xE0;

    private final int port;
    private final int pid;
    private final String prefix;
    private final int devices;
    private final int records;

    private Sleepers(Options options, String prefix, int records) {
        this.port = options.number("port");
        this.pid = options.number("pid");
        this.prefix = prefix;
        this.records = records;
        this.devices = options.number("devices");
    }

    /** Runs the benchmark and prints one line, {@code RESULT key=value ...}. */
    public static void main(String[] arguments) throws IOException {
        Options options = new Options(arguments);
        int records = options.number("records");
        String prefix = options.text("prefix");
        int sessions = options.number("sessions", 100);
        new Sleepers(options, prefix + "-warm", records / 4).run(sessions); // JIT warm-up
        System.out.println("RESULT " + new Sleepers(options, prefix, records).run(sessions));
    }

    private String run(int sessions) throws IOException {
        int scanning = Math.max(1, sessions / 20);
        for (int i = 0; i < scanning; i++) {
            fallAsleep("scan" + i, "+/+/+/" + i);
        }
        for (int i = 0; i <= sessions; i++) {
            fallAsleep("name" + i, "site/hall/line/" + i);
        }
        publish();
        return wake("scan", 0, scanning) + wake("name", 0, 1) + wake("name", 1, 1 + sessions);
    }

    /**
     * Reconnects the sessions one at a time, and reports the catch-up time and the broker's CPU
     * time per session.
     */
    private String wake(String name, int from, int to) throws IOException {
        double[] millis = new double[to - from];
        double cpu = ProcessUsage.cpuSeconds(pid);
        for (int i = from; i < to; i++) {
            long begun = System.nanoTime();
            try (Wire wire = new Wire(name + i)) {
                for (int left = records / devices; left > 0; left--) {
                    wire.acknowledge(wire.await(PUBLISH));
                }
                millis[i - from] = (System.nanoTime() - begun) / 1e6;
            }
        }
        double each = (ProcessUsage.cpuSeconds(pid) - cpu) * 1e3 / millis.length;
        Arrays.sort(millis);
        String label = name.equals("scan") ? "scan" : from == 0 ? "first" : "next";
        return String.format(
                Locale.ROOT,
                "%s_ms=%.2f %s_cpu_ms=%.2f ",
                label,
                millis[millis.length / 2],
                label,
                each);
    }

    private void fallAsleep(String client, String levels) throws IOException {
        try (Wire wire = new Wire(client)) {
            byte[] filter = (prefix + "/" + levels).getBytes(US_ASCII);
            wire.begin(SUBSCRIBE, 5 + filter.length);
            wire.out.writeShort(1);
            wire.text(filter);
            wire.out.writeByte(1);
            wire.out.flush();
            wire.await(0x90);
        }
    }

    /** Publishes the records, cycling through the devices. */
    private void publish() throws IOException {
        byte[] payload = new byte[PAYLOAD_BYTES];
        try (Wire wire = new Wire("publisher")) {
            int acknowledged = 0;
            for (int i = 0; i < records; i++) {
                byte[] topic = (prefix + "/site/hall/line/" + i % devices).getBytes(US_ASCII);
                wire.begin(PUBLISH, 4 + topic.length + payload.length);
                wire.text(topic);
                wire.out.writeShort(1 + i % WINDOW);
                wire.out.write(payload);
                if ((i + 1) % (WINDOW / 2) == 0) {
                    wire.out.flush();
                    for (; acknowledged < i + 1 - WINDOW / 2; acknowledged++) {
                        wire.await(PUBACK);
                    }
                }
            }
            wire.out.flush();
            for (; acknowledged < records; acknowledged++) {
                wire.await(PUBACK);
            }
        }
    }

    /** An MQTT 3.1.1 connection with a persistent session. */
    private final class Wire implements AutoCloseable {
        private final Socket socket = new Socket("127.0.0.1", port);
        private final DataInputStream in =
                new DataInputStream(
                        new java.io.BufferedInputStream(socket.getInputStream(), 65_536));
        final DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 65_536));

        Wire(String client) throws IOException {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(60_000);
            byte[] id = (prefix + "-" + client).getBytes(US_ASCII);
            begin(CONNECT, 12 + id.length);
            text("MQTT".getBytes(US_ASCII));
            out.writeByte(4);
            out.writeByte(0);
            out.writeShort(0);
            text(id);
            out.flush();
            await(0x20);
        }

        void begin(int type, int length) throws IOException {
            out.writeByte(type);
            int rest = length;
            while (rest >= 0x80) {
                out.writeByte(rest & 0x7F | 0x80);
                rest >>= 7;
            }
            out.writeByte(rest);
        }

        void text(byte[] text) throws IOException {
            out.writeShort(text.length);
            out.write(text);
        }

        /** Returns the body of the next packet, which must be of the given type. */
        byte[] await(int type) throws IOException {
            int first = in.readUnsignedByte();
            if (first >> 4 != type >> 4) {
                throw new IOException("received packet " + first + ", expected " + type);
            }
            int length = 0;
            int digit;
            int shift = 0;
            do {
                digit = in.readUnsignedByte();
                length |= (digit & 0x7F) << shift;
                shift += 7;
            } while (digit >= 0x80);
            return in.readNBytes(length);
        }

        void acknowledge(byte[] publish) throws IOException {
            int at = 2 + ((publish[0] & 0xFF) << 8 | publish[1] & 0xFF);
            begin(PUBACK, 2);
            out.write(publish, at, 2);
            out.flush();
        }

        @Override
        public void close() throws IOException {
            begin(DISCONNECT, 0);
            out.flush();
            socket.close();
        }
    }
}
