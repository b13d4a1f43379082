// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.kernel.session.SessionFrames.Answered;
import io.mortise.kernel.session.SessionFrames.Change;
import io.mortise.kernel.session.SessionFrames.Numbered;
import io.mortise.kernel.session.SessionFrames.Publish;
import io.mortise.kernel.session.SessionFrames.PublishRun;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.PublishCallback;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The unanswered requests of one session on a broker node. They are sent in order, and again on the
 * next stream. Changes have numbers, by which the same active node recognizes a repetition.
 * Publishes wait in an {@link OpenRun} for the end of the event loop's current task, or for another
 * request. Confined to the session's event loop.
 */
final class SessionRequests {
    private static final int MAX_BYTES = 1 << 20;
    private static final int OVERHEAD_BYTES = 200;

    /** The responses that the active node may keep for a repetition while the session is idle. */
    private static final int MAX_KEPT_RESPONSES = 16;

    private static final class Call {
        private final long number;
        private final Encoded request;
        private final int sizeBytes;
        private final Object destination;
        private final Repetition repetition;
        private final NodeStream.Callback callback;
        private boolean answered;

        /** The stream on which the request awaits its response, or null. */
        private @Nullable NodeStream sentOn;

        /** True once a stream has closed without telling whether the request took effect. */
        private boolean inDoubt;

        Call(
                long number,
                Request request,
                int messages,
                Object destination,
                Repetition repetition,
                NodeStream.Callback callback) {
            this.number = number;
            this.request = Encoded.request(request);
            this.sizeBytes = messages * OVERHEAD_BYTES + this.request.bytes().readableBytes();
            this.destination = destination;
            this.repetition = repetition;
            this.callback = callback;
        }

        int sizeBytes() {
            return sizeBytes;
        }
    }

    private final long session;
    private final Integer shard;
    private final BorrowedSessions node;
    private final Predicate<Runnable> loop;
    private final ArrayDeque<Call> unsent = new ArrayDeque<>(0);
    private final ArrayDeque<Call> sent = new ArrayDeque<>(0);
    private final ArrayDeque<Runnable> onIdle = new ArrayDeque<>(0);
    private @Nullable NodeStream stream;
    private @Nullable OpenRun run;
    private @Nullable Refusal failure;
    private Runnable onProgress = () -> {};
    private @Nullable Runnable onFirstRequest;
    private long bytes;
    private long lastNumber;
    private int keptResponses;
    private int interruptions;
    private boolean awaitsWindow;

    /**
     * Creates a queue without a stream.
     *
     * @param shard the session's shard in the session log
     * @param loop runs a task on the event loop, and returns false if that has terminated
     */
    SessionRequests(long session, int shard, BorrowedSessions node, Predicate<Runnable> loop) {
        this.session = session;
        this.shard = shard;
        this.node = node;
        this.loop = loop;
    }

    /** Returns the session's number on the active node. */
    long session() {
        return session;
    }

    /**
     * Returns the lanes of the stream on which the active node has accepted the session, slowest
     * first.
     */
    List<MessageLane> lanes() {
        return stream == null || stream.isClosed() || failure != null
                ? List.of()
                : node.lanesOf(stream);
    }

    /** Returns a number that changes whenever requests are repeated. */
    int interruptions() {
        return interruptions;
    }

    /**
     * Returns true if the client should pause. The session then has a request that will be
     * answered.
     */
    boolean isFull() {
        return bytes > MAX_BYTES || (bytes > 0 && node.limits.isFull());
    }

    /** Sets the task that runs after each response. */
    void onProgress(Runnable task) {
        onProgress = task;
    }

    /** Runs a task at once if a request is unanswered, and otherwise once after the next one. */
    void onFirstRequest(Runnable task) {
        if (bytes > 0) {
            task.run();
        } else {
            onFirstRequest = task;
        }
    }

    void send(SessionFrame request) {
        call(request, (_, _) -> {});
    }

    void call(SessionFrame request, NodeStream.Callback callback) {
        endRun();
        call(request, shard, Repetition.ALWAYS, callback);
    }

    /** Queues a publish, and takes over its payload. See {@link OpenRun} for the parameters. */
    void publish(
            Publish publish, Object destination, Repetition repetition, PublishCallback callback) {
        if (run != null && run.add(publish, destination, repetition, callback)) {
            if (run.isFull()) {
                endRun();
            }
            return;
        }
        endRun();
        run = new OpenRun(publish, destination, repetition, callback);
        if (run.isFull() || failure != null || !node.isUpgraded() || !loop.test(this::endRun)) {
            endRun();
        }
    }

    private void endRun() {
        OpenRun ended = run;
        if (ended != null) {
            run = null;
            call(ended.request(), ended.destination(), ended.repetition(), ended::answered);
            ended.releaseMessages();
        }
    }

    /**
     * Encodes and queues a request. The callback is called once, in a later task.
     *
     * @param destination what the request waits for on the active node; see {@link SharedWindow}
     */
    private void call(
            SessionFrame request,
            Object destination,
            Repetition repetition,
            NodeStream.Callback callback) {
        Refusal failed = failure;
        if (failed != null) {
            var _ = loop.test(() -> callback.completed(Unpooled.EMPTY_BUFFER, failed));
            return;
        }
        long number = ++lastNumber;
        int messages = request instanceof PublishRun it ? it.publishes().size() : 1;
        var call =
                new Call(
                        number,
                        withNumber(number, request),
                        messages,
                        destination,
                        repetition,
                        callback);
        count(call.sizeBytes());
        unsent.add(call);
        transmit();
        if (onFirstRequest != null) {
            var _ = loop.test(onFirstRequest);
            onFirstRequest = null;
        }
    }

    private Request withNumber(long number, SessionFrame request) {
        if (!(request instanceof Change change)) {
            return request;
        }
        Call oldest = sent.isEmpty() ? unsent.peek() : sent.element();
        if (oldest == null) {
            keptResponses = 0;
        }
        return new Numbered(number, oldest == null ? number : oldest.number, change);
    }

    private void count(long change) {
        bytes += change;
        node.limits.queued(change);
    }

    private void transmit() {
        SharedWindow window = node.limits.window;
        while (stream != null && !awaitsWindow && !unsent.isEmpty()) {
            Object destination = unsent.element().destination;
            int size = unsent.element().sizeBytes();
            Runnable release = () -> window.release(destination, size);
            awaitsWindow =
                    !window.reserve(
                            destination,
                            size,
                            () -> {
                                if (!loop.test(() -> granted(release))) {
                                    release.run();
                                }
                            });
            if (!awaitsWindow) {
                transmitFirst(stream, release);
            }
        }
    }

    private void granted(Runnable release) {
        awaitsWindow = false;
        if (stream == null || unsent.isEmpty()) {
            release.run();
        } else {
            transmitFirst(stream, release);
        }
        transmit();
    }

    private void transmitFirst(NodeStream on, Runnable release) {
        if (on.isClosed()) {
            stream = null;
            release.run();
            return;
        }
        Call call = unsent.remove();
        call.sentOn = on;
        sent.add(call);
        on.call(
                call.request,
                (body, refusal) -> {
                    release.run();
                    if (!NodeStream.BROKEN.equals(refusal)) {
                        var _ = loop.test(() -> answered(call, body, refusal));
                    }
                });
    }

    private void answered(Call call, ByteBuf body, @Nullable Refusal refusal) {
        if (!call.answered) {
            call.answered = true;
            while (!sent.isEmpty() && sent.element().answered) {
                count(-sent.remove().sizeBytes());
            }
            if (call.request.op() == Op.NUMBERED && (refusal != null || body.isReadable())) {
                keptResponses++;
            }
            call.callback.completed(body, refusal);
            onProgress.run();
            checkIdle();
        }
    }

    /** Runs a task once all requests are answered. */
    void whenIdle(Runnable task) {
        onIdle.add(task);
        checkIdle();
    }

    private void checkIdle() {
        if (keptResponses > MAX_KEPT_RESPONSES && bytes == 0 && stream != null) {
            keptResponses = 0;
            stream.send(new Answered(session, lastNumber + 1));
        }
        while (!onIdle.isEmpty()
                && bytes == 0
                && run == null
                && (stream != null || failure != null)) {
            onIdle.remove().run();
        }
    }

    /**
     * Prepares to repeat the unanswered requests, and fails those that must not take effect twice.
     * All responses of the last stream must have arrived.
     *
     * @param sameActiveNode true if the next stream leads to the last one's active node
     */
    void interrupt(boolean sameActiveNode) {
        stream = null;
        interruptions++;
        List<Call> all = Stream.concat(sent.stream(), unsent.stream()).toList();
        sent.clear();
        unsent.clear();
        List<Call> dropped = new ArrayList<>(0);
        for (Call call : all) {
            call.inDoubt |= call.sentOn != null && !call.sentOn.isDrained();
            call.sentOn = null;
            if (call.answered || (call.inDoubt && !call.repetition.allows(sameActiveNode))) {
                count(-call.sizeBytes());
                dropped.add(call);
            } else {
                unsent.add(call);
            }
        }
        dropped.forEach(it -> answered(it, Unpooled.EMPTY_BUFFER, NodeStream.BROKEN));
    }

    void resume(NodeStream next) {
        stream = next;
        transmit();
        checkIdle();
    }

    /** Fails the unanswered and all later requests. */
    void fail(Refusal why) {
        stream = null;
        endRun();
        failure = why;
        List<Call> all = Stream.concat(sent.stream(), unsent.stream()).toList();
        discard();
        all.forEach(it -> answered(it, Unpooled.EMPTY_BUFFER, why));
        checkIdle();
    }

    /** Drops all requests without calling back. */
    void discard() {
        sent.clear();
        unsent.clear();
        count(-bytes);
    }
}
