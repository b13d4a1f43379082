// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.kafka.codec.RequestHeader;
import io.mortise.protocol.kafka.codec.ResponseFrame;
import io.mortise.spi.broker.Tracing;
import io.netty.buffer.ByteBuf;

import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A request that is being handled. Its message may hold views of the frame, which is retained until
 * the response or {@link #releaseFrame}. A connection sends responses in request order, regardless
 * of the order in which they complete.
 */
public final class Request<Q extends ApiMessage> {
    private static final Logger LOG = LoggerFactory.getLogger(Request.class);

    private final KafkaConnection connection;
    private final Api api;
    private final RequestHeader header;
    private final Q message;
    private final int frameBytes;
    private @Nullable ByteBuf frame;
    private @Nullable Runnable cancellation;
    private @Nullable Runnable deferredStart;
    private @Nullable ResponseFrame response;
    private @Nullable Function<ApiMessage, CompletionStage<Void>> beforeAnswer;
    private @Nullable Throttle throttle;
    private boolean answered;

    Request(KafkaConnection connection, Api api, RequestHeader header, Q message, ByteBuf frame) {
        this.connection = connection;
        this.api = api;
        this.header = header;
        this.message = message;
        this.frame = frame;
        this.frameBytes = frame.capacity();
    }

    /** Returns the connection on which the request arrived. */
    public KafkaConnection connection() {
        return connection;
    }

    /** Returns the request header. */
    public RequestHeader header() {
        return header;
    }

    /** Returns the client's identity for tracing spans. */
    public Tracing.Peer peer() {
        Identity who = connection.identity();
        return new Tracing.Peer("kafka", who.principal().tenant(), header.clientId(), who.host());
    }

    /** Returns the API version of the request and its response. */
    public short version() {
        return header.apiVersion();
    }

    /** Returns the decoded request body. */
    public Q message() {
        return message;
    }

    /**
     * Sends the response and takes ownership of the record slices in it. Must be called once, from
     * any thread.
     */
    public void respond(ApiMessage body) {
        Function<ApiMessage, CompletionStage<Void>> first = beforeAnswer;
        if (first == null) {
            send(body);
        } else {
            first.apply(body).thenRun(() -> send(body));
        }
    }

    /**
     * Sets an action that receives the response and must complete before it is sent. Call on the
     * event loop before the request is handled.
     */
    public void beforeAnswer(Function<ApiMessage, CompletionStage<Void>> action) {
        beforeAnswer = action;
    }

    private void send(ApiMessage body) {
        if (connection.inEventLoop()) {
            encodeOrEnd(body);
        } else {
            connection.execute(() -> encodeOrEnd(body));
        }
    }

    /**
     * Encodes the response, or closes the connection if that fails, because all later responses
     * would be blocked forever.
     */
    private void encodeOrEnd(ApiMessage body) {
        try {
            encode(body);
        } catch (RuntimeException e) {
            // Do not log a failure that the client caused: an error message that quotes a 32 KB
            // name exceeds the maximum string length.
            if (!String.valueOf(e.getMessage()).endsWith("too long to be serialized")) {
                LOG.error(
                        "Cannot encode or send the response to Kafka request {}; closing the "
                                + "connection",
                        header,
                        e);
            }
            connection.fail(api + " cannot be answered: " + e.getMessage());
        }
    }

    /**
     * Completes the request without a response, as Produce with acks=0 requires. Call on the event
     * loop.
     */
    public void respondNothing() {
        answer(null);
    }

    /** Sends a response that the active node has encoded, with its length. Takes the buffer. */
    void respondEncoded(ByteBuf encoded) {
        answer(ResponseFrame.of(encoded));
    }

    /** Returns the whole request without its length. The caller must release it. */
    ByteBuf takeFrame() {
        ByteBuf taken = requireNonNull(frame);
        frame = null;
        return taken;
    }

    /** Releases the frame, which invalidates the message's views of it. Call on the event loop. */
    public void releaseFrame() {
        ByteBuf held = frame;
        frame = null;
        if (held != null) {
            held.release();
        }
    }

    /**
     * Sets the action to run if the connection closes before the response. Call on the event loop.
     */
    public void onCancel(@Nullable Runnable action) {
        cancellation = action;
    }

    /**
     * Runs the rest of the handling on the event loop, when a stage has completed in any way or the
     * time has passed. Does nothing if the connection has closed by then. Call on the event loop.
     */
    public void continueAfter(CompletionStage<?> stage, long timeoutMillis, Runnable rest) {
        var due = new CompletableFuture<Void>();
        Future<?> timer =
                connection
                        .loop()
                        .schedule(() -> due.complete(null), timeoutMillis, TimeUnit.MILLISECONDS);
        stage.whenComplete((_, _) -> due.complete(null));
        due.thenRun(
                () ->
                        connection.execute(
                                () -> {
                                    timer.cancel(false);
                                    if (!connection.closed()) {
                                        rest.run();
                                    }
                                }));
    }

    /** Applies the client's quotas to the response. */
    void throttleBy(Throttle quotas) {
        throttle = quotas;
    }

    private void encode(ApiMessage body) {
        if (throttle != null) {
            throttle.answering(body, header.apiVersion());
        }
        answer(
                ResponseFrame.encode(
                        connection.allocator(),
                        header.correlationId(),
                        api.responseHeaderVersion(header.apiVersion()),
                        body,
                        header.apiVersion()));
    }

    private void answer(@Nullable ResponseFrame frameToSend) {
        if (answered) {
            throw new IllegalStateException(api + " was answered twice");
        }
        answered = true;
        cancellation = null;
        releaseFrame();
        if (!connection.closed()) {
            response = frameToSend;
            connection.onAnswered();
        } else if (frameToSend != null) {
            frameToSend.release();
        }
    }

    /** Keeps the task that starts this request until {@link #startIfDeferred} is called. */
    void defer(Runnable start) {
        deferredStart = start;
    }

    void startIfDeferred() {
        if (deferredStart != null) {
            connection.execute(deferredStart);
            deferredStart = null;
        }
    }

    boolean isAnswered() {
        return answered;
    }

    /** Returns the size of the request without its length. */
    public int frameBytes() {
        return frameBytes;
    }

    @Nullable ResponseFrame takeResponse() {
        ResponseFrame taken = response;
        response = null;
        return taken;
    }

    /** Cancels the request and releases its buffers because the connection has closed. */
    void cancel() {
        Runnable action = cancellation;
        cancellation = null;
        if (action != null) {
            action.run();
        }
        releaseFrame();
        ResponseFrame unsent = takeResponse();
        if (unsent != null) {
            unsent.release();
        }
    }
}
