// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.session;

import io.mortise.protocol.kafka.codec.RequestHeader;
import io.mortise.protocol.kafka.codec.ResponseFrame;
import io.mortise.spi.broker.Tracing;
import io.netty.buffer.ByteBuf;

import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * One request being answered. Its message may hold views of the frame, which lives until the answer
 * or {@link #releaseFrame}. Answers of one connection leave in the order of its requests, whatever
 * order they are given in.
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

    /** Who asks. */
    public KafkaConnection connection() {
        return connection;
    }

    /** Key, version, client id. */
    public RequestHeader header() {
        return header;
    }

    /** The client as spans name it. */
    public Tracing.Peer peer() {
        Identity who = connection.identity();
        return new Tracing.Peer("kafka", who.principal().tenant(), header.clientId(), who.host());
    }

    /** Version of request and response. */
    public short version() {
        return header.apiVersion();
    }

    /** What is asked. */
    public Q message() {
        return message;
    }

    /** Answers, from any thread, once. Takes record slices within. */
    public void respond(ApiMessage body) {
        Function<ApiMessage, CompletionStage<Void>> first = beforeAnswer;
        if (first == null) {
            send(body);
        } else {
            first.apply(body).thenRun(() -> send(body));
        }
    }

    /**
     * Has the answer wait for something that is done with it. Event loop, before the request is
     * handled.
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

    /** Behind a request that cannot be answered, all later ones would wait for ever. */
    private void encodeOrEnd(ApiMessage body) {
        try {
            encode(body);
        } catch (RuntimeException e) {
            // The client's own doing: a message that quotes a name of 32 KB fits no string.
            if (!String.valueOf(e.getMessage()).endsWith("too long to be serialized")) {
                LOG.error("kafka request cannot be answered: {}", header, e);
            }
            connection.fail(api + " cannot be answered: " + e.getMessage());
        }
    }

    /** Answers nothing, as produce with acks=0 wants. Event loop. */
    public void respondNothing() {
        answer(null);
    }

    /** The message's views are not needed any more. Event loop. */
    public void releaseFrame() {
        ByteBuf held = frame;
        frame = null;
        if (held != null) {
            held.release();
        }
    }

    /** What to do when the connection ends before the answer. Event loop. */
    public void onCancel(@Nullable Runnable action) {
        cancellation = action;
    }

    /** Its client has quotas. */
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

    int frameBytes() {
        return frameBytes;
    }

    @Nullable ResponseFrame takeResponse() {
        ResponseFrame taken = response;
        response = null;
        return taken;
    }

    /** The connection is gone. */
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
