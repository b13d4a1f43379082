// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.peer.PeerException;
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
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The requests of {@link FrameKind#BUNDLE}. A response is one byte that is 0 for success, and then
 * the result or the reason.
 */
final class BundleProtocol {
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    private static final int CHUNK_BYTES = 1 << 20;
    private static final long SIGNATURE = -1;

    /**
     * Asks a node to stage an entry if there is one, and otherwise for a part of a jar or for its
     * signature.
     */
    record BundleRequest(String hash, long position, @Nullable PluginEntry stage) {}

    /** Reports a failed upgrade. Release 0.8.0 takes it for a request of that jar. */
    record FailureReport(String hash, FailedUpgrade failure) {}

    /** Asks a node to stage shared jars, from feature level 20 on. */
    record JarsRequest(List<String> jars) {}

    /** Sends an encoded request to one node, and returns its response. */
    interface Transport {
        CompletionStage<byte[]> send(byte[] request);
    }

    private BundleProtocol() {}

    static Transport to(PeerClient member) {
        return request -> member.request(FrameKind.BUNDLE, request);
    }

    /** Returns the refusal of a command because one node refuses a bundle or jar. */
    static RefusedException refusedBy(int nodeId, String title, RefusedException refused) {
        return new RefusedException(
                Reason.INVALID_REQUEST,
                "nothing was changed, because node %d refuses %s: %s"
                        .formatted(nodeId, title, refused.refusal().message()));
    }

    /** Answers another node. Blocks. */
    static byte[] respond(MemberBundles bundles, byte[] encoded) {
        try {
            JsonNode request = JSON.readTree(encoded);
            if (request.has("failure")) {
                bundles.upgradeFailed(JSON.treeToValue(request, FailureReport.class).failure());
                return response(0, ByteBuffer.allocate(0));
            } else if (request.has("jars")) {
                bundles.stageJars(JSON.treeToValue(request, JarsRequest.class).jars());
                return response(0, ByteBuffer.allocate(0));
            }
            return response(0, handle(bundles, JSON.treeToValue(request, BundleRequest.class)));
        } catch (RefusedException refused) {
            return response(1, UTF_8.encode(refused.refusal().message()));
        } catch (IOException failed) {
            return response(1, UTF_8.encode(PlainFailure.text(failed)));
        }
    }

    private static ByteBuffer handle(MemberBundles bundles, BundleRequest request)
            throws IOException {
        if (request.stage() != null) {
            bundles.stage(request.stage());
            return ByteBuffer.allocate(0);
        }
        return request.position() == SIGNATURE
                ? ByteBuffer.wrap(
                        Objects.requireNonNullElse(bundles.signature(request.hash()), new byte[0]))
                : bundles.read(request.hash(), request.position(), CHUNK_BYTES);
    }

    private static byte[] response(int outcome, ByteBuffer body) {
        return ByteBuffer.allocate(1 + body.remaining()).put((byte) outcome).put(body).array();
    }

    /** Has a node fetch and check a bundle. Blocks. */
    static void stage(Transport node, PluginEntry entry) throws IOException {
        call(node, new BundleRequest(entry.hash(), 0, entry));
    }

    /** Has a node fetch shared jars. Blocks. */
    static void stageJars(PeerClient node, List<String> jars) throws IOException {
        call(to(node), new JarsRequest(jars));
    }

    /** Tells a node of a failed upgrade. Blocks. */
    static void report(PeerClient node, FailedUpgrade failure) throws IOException {
        call(to(node), new FailureReport(failure.hash(), failure));
    }

    /** Passes a node's bundle to a receiver. Blocks. */
    static @Nullable BundleFile fetch(PeerClient node, String hash, BundlePeers.Receiver receiver)
            throws IOException {
        byte[] signature = call(to(node), new BundleRequest(hash, SIGNATURE, null));
        return receiver.receive(
                new RemoteJar(node, hash), signature.length == 0 ? null : signature);
    }

    /**
     * Throws a {@link RefusedException} if the node refuses, and an IOException if it does not
     * answer.
     */
    private static byte[] call(Transport node, Record request) throws IOException {
        byte[] response;
        try {
            response = node.send(JSON.writeValueAsBytes(request)).toCompletableFuture().join();
        } catch (CompletionException failed) {
            throw new IOException(PeerException.of(failed).getMessage(), failed);
        }
        byte[] body = Arrays.copyOfRange(response, 1, response.length);
        if (response[0] != 0) {
            throw new RefusedException(Reason.INVALID_REQUEST, new String(body, UTF_8));
        }
        return body;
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
                                call(to(node), new BundleRequest(hash, position, null)));
                position += chunk.available();
            }
            return chunk;
        }
    }
}
