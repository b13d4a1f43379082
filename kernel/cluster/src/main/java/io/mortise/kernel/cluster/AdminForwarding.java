// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.cluster.peer.FrameKind;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.admin.Administration.Request;
import io.mortise.spi.admin.Administration.Response;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Carries requests of the command line from a passive node to the active one. They come from the
 * owner of a member's data directory, who could read the cluster's key. Thread-safe.
 */
public final class AdminForwarding {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final long CHECK_MILLIS = 100;

    /** Each takes one of the connections that the active node's peer link accepts. */
    private static final int MAX_REQUESTS = 8;

    /** A request without its body. */
    record Head(
            String method, String path, Map<String, String> query, @Nullable String contentType) {}

    private final Semaphore slots = new Semaphore(MAX_REQUESTS);

    /** Makes a node's link pass forwarded requests to its administration. */
    public static void serve(
            PeerLink link, Function<Request, CompletionStage<Response>> administration) {
        link.serveAdministration(bytes -> handle(administration, bytes));
    }

    private static CompletionStage<byte[]> handle(
            Function<Request, CompletionStage<Response>> administration, byte[] bytes) {
        try {
            int headBytes = ByteBuffer.wrap(bytes).getInt();
            Head head = JSON.readValue(bytes, Integer.BYTES, headBytes, Head.class);
            byte[] body = Arrays.copyOfRange(bytes, Integer.BYTES + headBytes, bytes.length);
            return administration
                    .apply(
                            new Request(
                                    head.method(),
                                    head.path(),
                                    head.query(),
                                    head.contentType(),
                                    body))
                    .thenApply(
                            it ->
                                    ByteBuffer.allocate(Short.BYTES + it.body().length)
                                            .putShort((short) it.status())
                                            .put(it.body())
                                            .array());
        } catch (IOException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    /**
     * Sends a request to the active node, and waits for its response.
     *
     * @param stillActive returns false when the wait is to end, because another node is active
     * @throws RefusedException if too many requests are pending, or no response arrives
     */
    Response forward(PeerLink link, Peer active, Request request, BooleanSupplier stillActive) {
        if (!slots.tryAcquire()) {
            throw new RefusedException(
                    Reason.BUSY,
                    MAX_REQUESTS + " requests are already waiting for the active node; try again");
        }
        PeerClient client = link.client(active.host(), active.port() + 1, TIMEOUT);
        try {
            byte[] response =
                    await(
                            client.request(FrameKind.ADMIN, encode(request)).toCompletableFuture(),
                            stillActive);
            return new Response(
                    ByteBuffer.wrap(response).getShort(),
                    Arrays.copyOfRange(response, Short.BYTES, response.length));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw unanswered(active, "this node is stopping");
        } catch (ExecutionException | IOException failed) {
            throw unanswered(
                    active,
                    String.valueOf(
                            (failed.getCause() == null ? failed : failed.getCause()).getMessage()));
        } finally {
            client.disconnect();
            slots.release();
        }
    }

    private static byte[] encode(Request request) throws IOException {
        byte[] head =
                JSON.writeValueAsBytes(
                        new Head(
                                request.method(),
                                request.path(),
                                request.query(),
                                request.contentType()));
        return ByteBuffer.allocate(Integer.BYTES + head.length + request.body().length)
                .putInt(head.length)
                .put(head)
                .put(request.body())
                .array();
    }

    private static byte[] await(CompletableFuture<byte[]> response, BooleanSupplier stillActive)
            throws InterruptedException, ExecutionException, IOException {
        while (true) {
            try {
                return response.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException pending) {
                if (!stillActive.getAsBoolean()) {
                    throw new IOException("it is not active any more");
                }
            }
        }
    }

    private static RefusedException unanswered(Peer active, String why) {
        return new RefusedException(
                Reason.NOT_LEADER,
                "the active node "
                        + active.id()
                        + " did not answer: "
                        + why
                        + ". The request may or may not have taken effect");
    }
}
