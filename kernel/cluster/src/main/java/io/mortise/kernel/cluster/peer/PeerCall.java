// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.peer;

import io.mortise.kernel.metadata.NodeJson;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;

/**
 * One kind of request on the peer link, with the encodings of the request and its response. A node
 * answers it with {@link PeerLink#serve}, and sends it with {@link PeerClient#call}.
 *
 * @param <Q> the request
 * @param <R> the response
 */
public record PeerCall<Q, R>(FrameKind kind, Codec<Q> request, Codec<R> response) {
    /** Decodes a payload. */
    public interface Reader<T> {
        T read(byte[] payload) throws IOException;
    }

    /** Converts between a value and a payload. */
    public record Codec<T>(Function<T, byte[]> writer, Reader<T> reader) {
        public static final Codec<byte[]> BYTES = new Codec<>(it -> it, it -> it);

        public static <T> Codec<T> json(Class<T> type) {
            return new Codec<>(NodeJson::encode, it -> NodeJson.read(it, type));
        }

        public byte[] encode(T value) {
            return writer.apply(value);
        }

        /** Throws an {@link UncheckedIOException} if the payload is invalid. */
        public T decode(byte[] payload) {
            try {
                return reader.read(payload);
            } catch (IOException invalid) {
                throw new UncheckedIOException(invalid);
            }
        }
    }

    /** Returns a call whose request and response are JSON. */
    public static <Q, R> PeerCall<Q, R> json(FrameKind kind, Class<Q> request, Class<R> response) {
        return new PeerCall<>(kind, Codec.json(request), Codec.json(response));
    }

    /** Returns a call whose payloads the caller and the handler encode themselves. */
    public static PeerCall<byte[], byte[]> raw(FrameKind kind) {
        return new PeerCall<>(kind, Codec.BYTES, Codec.BYTES);
    }

    /** Passes an encoded request to a handler, and returns the encoded response. */
    public byte[] answer(byte[] payload, Function<Q, R> handler) {
        return response.encode(handler.apply(request.decode(payload)));
    }
}
