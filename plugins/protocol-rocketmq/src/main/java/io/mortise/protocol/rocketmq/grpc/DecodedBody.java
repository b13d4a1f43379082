// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import com.google.protobuf.ByteString;

import io.mortise.protocol.rocketmq.grpc.wire.Message;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/**
 * The body of a producer's message in the form in which it is stored.
 *
 * @param declaresGzip true if the body declares GZIP but cannot be decompressed, so that it is
 *     stored unchanged
 * @param chargedBytes the size that counts towards the request's limit. It includes the output of a
 *     failed decompression, so that one request cannot cause unlimited work
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
record DecodedBody(byte[] bytes, boolean declaresGzip, int chargedBytes) {
    private static final int CHUNK_BYTES = 8192;

    /**
     * Decompresses a gzip or zlib body; some clients declare zlib as GZIP. Decompression stops once
     * the body exceeds {@code maxBytes}, so the caller must check {@link #chargedBytes}.
     */
    static DecodedBody of(Message message, int maxBytes) {
        ByteString body = message.body();
        if (!message.gzip() || body.isEmpty()) {
            return new DecodedBody(body.toByteArray(), false, body.size());
        }
        var plain = new ByteArrayOutputStream();
        try (InputStream in =
                body.byteAt(0) == 0x1F
                        ? new GZIPInputStream(body.newInput())
                        : new InflaterInputStream(body.newInput())) {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int read = 0; read >= 0 && plain.size() <= maxBytes; read = in.read(chunk)) {
                plain.write(chunk, 0, read);
            }
            return new DecodedBody(plain.toByteArray(), false, plain.size());
        } catch (IOException notCompressed) {
            return new DecodedBody(body.toByteArray(), true, Math.max(body.size(), plain.size()));
        }
    }
}
