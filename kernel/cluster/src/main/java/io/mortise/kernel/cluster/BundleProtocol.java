// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonSubTypes.Type;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerCall;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.metadata.PluginEntry;
import io.mortise.kernel.plugin.BundleFile;
import io.mortise.kernel.plugin.BundlePeers;
import io.mortise.kernel.plugin.BundlePeers.FailedUpgrade;
import io.mortise.kernel.plugin.MemberBundles;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/**
 * The requests of {@link FrameKind#BUNDLE}. A response is one byte that is 0 for success, and then
 * the result or the reason.
 */
final class BundleProtocol {
    static final PeerCall<Request, Response> CALL =
            new PeerCall<>(
                    FrameKind.BUNDLE,
                    PeerCall.Codec.json(Request.class),
                    new PeerCall.Codec<>(Response::encode, Response::decode));

    private static final int CHUNK_BYTES = 1 << 20;
    private static final long SIGNATURE = -1;

    /** A request as JSON, whose type follows from the names of its fields. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({
        @Type(BundleRequest.class),
        @Type(FailureReport.class),
        @Type(JarsRequest.class)
    })
    sealed interface Request {}

    /**
     * Asks a node to stage an entry if there is one, and otherwise for a part of a jar or for its
     * signature.
     */
    record BundleRequest(String hash, long position, @Nullable PluginEntry stage)
            implements Request {}

    /** Reports a failed upgrade. */
    record FailureReport(String hash, FailedUpgrade failure) implements Request {}

    /** Asks a node to stage shared jars. */
    record JarsRequest(List<String> jars) implements Request {}

    /** The result of a request, or the reason of its refusal in UTF-8. */
    record Response(boolean refused, ByteBuffer body) {
        private byte[] encode() {
            return ByteBuffer.allocate(1 + body.remaining())
                    .put((byte) (refused ? 1 : 0))
                    .put(body.duplicate())
                    .array();
        }

        private static Response decode(byte[] payload) {
            return new Response(payload[0] != 0, ByteBuffer.wrap(payload, 1, payload.length - 1));
        }

        /** Returns the result, or throws the {@link RefusedException}. */
        byte[] result() {
            byte[] bytes = new byte[body.remaining()];
            body.duplicate().get(bytes);
            if (refused) {
                throw new RefusedException(Reason.INVALID_REQUEST, new String(bytes, UTF_8));
            }
            return bytes;
        }
    }

    private BundleProtocol() {}

    /** Returns the refusal of a command because one node refuses a bundle or jar. */
    static RefusedException refusedBy(int nodeId, String title, RefusedException refused) {
        return new RefusedException(
                Reason.INVALID_REQUEST,
                "nothing was changed, because node %d refuses %s: %s"
                        .formatted(nodeId, title, refused.refusal().message()));
    }

    /** Answers another node. Blocks. */
    static Response respond(MemberBundles bundles, Request request) {
        try {
            return new Response(false, handle(bundles, request));
        } catch (RefusedException refused) {
            return new Response(true, UTF_8.encode(refused.refusal().message()));
        } catch (IOException failed) {
            return new Response(true, UTF_8.encode(PlainFailure.text(failed)));
        }
    }

    private static ByteBuffer handle(MemberBundles bundles, Request request) throws IOException {
        switch (request) {
            case FailureReport it -> bundles.upgradeFailed(it.failure());
            case JarsRequest it -> bundles.stageJars(it.jars());
            case BundleRequest(String hash, long position, PluginEntry stage) -> {
                if (stage == null) {
                    return position == SIGNATURE
                            ? ByteBuffer.wrap(
                                    Objects.requireNonNullElse(
                                            bundles.signature(hash), new byte[0]))
                            : bundles.read(hash, position, CHUNK_BYTES);
                }
                bundles.stage(stage);
            }
        }
        return ByteBuffer.allocate(0);
    }

    /** Returns the request with which a node fetches and checks a bundle. */
    static Request staging(PluginEntry entry) {
        return new BundleRequest(entry.hash(), 0, entry);
    }

    /** Passes a node's bundle to a receiver. Blocks. */
    static @Nullable BundleFile fetch(PeerClient node, String hash, BundlePeers.Receiver receiver)
            throws IOException {
        byte[] signature = call(node, new BundleRequest(hash, SIGNATURE, null));
        return receiver.receive(
                new RemoteJar(node, hash), signature.length == 0 ? null : signature);
    }

    /**
     * Throws a {@link RefusedException} if the node refuses, and an IOException if it does not
     * answer.
     */
    static byte[] call(PeerClient node, Request request) throws IOException {
        return node.await(CALL, request).result();
    }

    private static final class RemoteJar extends InputStream {
        private final PeerClient node;
        private final String hash;
        private InputStream chunk = InputStream.nullInputStream();
        private long position;

        RemoteJar(PeerClient node, String hash) {
            this.node = node;
            this.hash = hash;
        }

        @Override
        public int read() throws IOException {
            return filled().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return filled().read(target, offset, length);
        }

        private InputStream filled() throws IOException {
            if (chunk.available() == 0) {
                chunk =
                        new ByteArrayInputStream(
                                call(node, new BundleRequest(hash, position, null)));
                position += chunk.available();
            }
            return chunk;
        }
    }
}
