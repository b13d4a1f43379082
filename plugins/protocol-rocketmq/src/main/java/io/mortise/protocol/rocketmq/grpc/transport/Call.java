// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/** A gRPC call, which is one HTTP/2 stream. Confined to the connection's event loop. */
public final class Call {
    /** The size of the prefix of each message: a compression flag and the length. */
    static final int PREFIX_BYTES = 5;

    private static final AsciiString OK = AsciiString.cached("200");
    private static final AsciiString GRPC_STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString GRPC_TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final int MAX_DESCRIPTION_BYTES = 1024;

    private final GrpcConnection connection;
    private final int stream;
    private final Http2Headers headers;
    private @Nullable Runnable onEnd;
    private boolean begun;
    private boolean ended;

    Call(GrpcConnection connection, int stream, Http2Headers headers) {
        this.connection = connection;
        this.stream = stream;
        this.headers = headers;
    }

    /** Returns the service and method in the form {@code /package.Service/Method}. */
    public String path() {
        return String.valueOf(headers.path());
    }

    /** Returns a request header, or an empty string if it is absent. */
    public String header(AsciiString name) {
        CharSequence value = headers.get(name);
        return value == null ? "" : value.toString();
    }

    /**
     * Returns the client's timeout, measured from the start of the call, or {@link Long#MAX_VALUE}
     * if it set none.
     */
    public long timeoutMillis() {
        String text = header(GRPC_TIMEOUT);
        int last = text.length() - 1;
        try {
            long amount = Long.parseUnsignedLong(text, 0, Math.max(0, last), 10);
            return switch (text.charAt(last)) {
                case 'H' -> TimeUnit.HOURS.toMillis(amount);
                case 'M' -> TimeUnit.MINUTES.toMillis(amount);
                case 'S' -> TimeUnit.SECONDS.toMillis(amount);
                case 'm' -> amount;
                case 'u' -> TimeUnit.MICROSECONDS.toMillis(amount);
                case 'n' -> TimeUnit.NANOSECONDS.toMillis(amount);
                default -> Long.MAX_VALUE;
            };
        } catch (NumberFormatException none) {
            return Long.MAX_VALUE;
        }
    }

    /**
     * Returns true if the call was finished, was cancelled by the client, or lost its connection.
     */
    public boolean ended() {
        return ended;
    }

    /**
     * Sets the task that runs once when the call has {@linkplain #ended ended}. Replaces any
     * earlier task.
     */
    public void onEnd(Runnable task) {
        if (ended) {
            task.run();
        } else {
            onEnd = task;
        }
    }

    /**
     * Sends a message, unless the call has ended. The caller must not modify the array afterwards.
     */
    public void send(byte[] message) {
        if (ended) {
            return;
        }
        if (!begun) {
            begun = true;
            connection.write(stream, responseHeaders(), false);
        }
        connection.write(stream, message);
    }

    /** Ends the call with status OK, unless it has already ended. */
    public void finish() {
        finish(GrpcStatus.OK, "");
    }

    /** Ends the call with the given status, unless it has already ended. */
    public void finish(GrpcStatus status, String description) {
        if (ended) {
            return;
        }
        Http2Headers trailers = begun ? new DefaultHttp2Headers(false, 2) : responseHeaders();
        trailers.add(GRPC_STATUS, status.code());
        if (!description.isEmpty()) {
            trailers.add("grpc-message", percentEncoded(description));
        }
        end();
        connection.write(stream, trailers, true);
    }

    void end() {
        Runnable task = onEnd;
        ended = true;
        onEnd = null;
        if (task != null) {
            task.run();
        }
    }

    private static Http2Headers responseHeaders() {
        return new DefaultHttp2Headers(false, 4)
                .status(OK)
                .add(GrpcConnection.CONTENT_TYPE, GrpcConnection.GRPC);
    }

    private static String percentEncoded(String text) {
        var encoded = new StringBuilder();
        byte[] bytes = text.getBytes(UTF_8);
        for (int i = 0; i < Math.min(bytes.length, MAX_DESCRIPTION_BYTES); i++) {
            if (bytes[i] >= ' ' && bytes[i] <= '~' && bytes[i] != '%') {
                encoded.append((char) bytes[i]);
            } else {
                encoded.append('%').append(HexFormat.of().toHexDigits(bytes[i]));
            }
        }
        return encoded.toString();
    }
}
