// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.listener;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** HTTP and WebSocket by hand, for what no library sends. */
final class RawWebSocket implements AutoCloseable {
    /** Of MQTT 3.1.1, without client id and credentials. */
    static final byte[] CONNECT = HexFormat.of().parseHex("100c00044d51545404020000" + "0000");

    private static final Pattern LENGTH = Pattern.compile("(?i)content-length: *([0-9]+)");

    private final Socket socket;
    private final DataInputStream in;

    RawWebSocket(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setSoTimeout(30_000);
        in = new DataInputStream(socket.getInputStream());
    }

    /** The answer to one handshake. */
    static String answer(int port, String target, String... headers) throws IOException {
        try (var client = new RawWebSocket(port)) {
            return client.send(upgrade(target, headers)).response();
        }
    }

    /** As Firefox writes it, with the key of RFC 6455's example. */
    static String upgrade(String target, String... headers) {
        String more = String.join("\r\n", headers) + (headers.length == 0 ? "" : "\r\n");
        return ("GET " + target + " HTTP/1.1\r\n")
                + (more.contains("Host:") ? "" : "Host: localhost\r\n")
                + (more.contains("-Protocol:") ? "" : "Sec-WebSocket-Protocol: mqtt\r\n")
                + "Connection: keep-alive, Upgrade\r\nUpgrade: websocket\r\n"
                + "Sec-WebSocket-Extensions: permessage-deflate\r\nSec-WebSocket-Version: 13\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
                + more
                + "\r\n";
    }

    /** A binary frame, masked with zeros. */
    static byte[] frame(byte[] payload) {
        return ByteBuffer.allocate(14 + payload.length)
                .put((byte) 0x82)
                .put((byte) 0xFF)
                .putLong(payload.length)
                .putInt(0)
                .put(payload)
                .array();
    }

    RawWebSocket send(String text) throws IOException {
        return send(text.getBytes(US_ASCII));
    }

    RawWebSocket send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Head and body of the next HTTP response. */
    String response() throws IOException {
        var text = new StringBuilder();
        while (text.indexOf("\r\n\r\n") < 0) {
            text.append((char) in.readUnsignedByte());
        }
        Matcher length = LENGTH.matcher(text);
        int bytes = length.find() ? Integer.parseInt(length.group(1)) : 0;
        return text + new String(in.readNBytes(bytes), US_ASCII);
    }

    /** The next frame, a short one, with its header, in hexadecimal. */
    String nextFrame() throws IOException {
        byte[] header = in.readNBytes(2);
        return HexFormat.of().formatHex(header)
                + HexFormat.of().formatHex(in.readNBytes(header[1]));
    }

    /** Upgrades, and connects without credentials. */
    RawWebSocket connect() throws IOException {
        assertThat(send(upgrade("/mqtt")).response()).startsWith("HTTP/1.1 101 ");
        assertThat(send(frame(CONNECT)).nextFrame()).isEqualTo("8204" + "20020000");
        return this;
    }

    /** Whether the broker closes it without another byte. */
    boolean ends() throws IOException {
        try {
            return in.read() == -1;
        } catch (java.net.SocketException reset) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
