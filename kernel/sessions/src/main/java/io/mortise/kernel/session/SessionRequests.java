// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.link.NodeStream;
import io.mortise.kernel.link.Op;
import io.mortise.spi.Refusal;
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
 * next stream. Confined to the session's event loop.
 */
final class SessionRequests {
    private static final int MAX_BYTES = 1 << 20;
    private static final int OVERHEAD_BYTES = 200;

    private static final class Request {
        private final Op op;
        private final ByteBuf body;
        private final boolean repeatable;
        private final NodeStream.Callback callback;
        private boolean answered;

        Request(Op op, ByteBuf body, boolean repeatable, NodeStream.Callback callback) {
            this.op = op;
            this.body = body;
            this.repeatable = repeatable;
            this.callback = callback;
        }

        int sizeBytes() {
            return OVERHEAD_BYTES + body.readableBytes();
        }
    }

    private final long number;
    private final SendWindow window;
    private final Predicate<Runnable> loop;
    private final ArrayDeque<Request> unsent = new ArrayDeque<>(0);
    private final ArrayDeque<Request> sent = new ArrayDeque<>(0);
    private final ArrayDeque<Runnable> onIdle = new ArrayDeque<>(0);
    private @Nullable NodeStream stream;
    private @Nullable Refusal failure;
    private Runnable onProgress = () -> {};
    private long bytes;
    private int interruptions;
    private boolean awaitsWindow;

    /**
     * Creates a queue without a stream.
     *
     * @param loop runs a task on the event loop, and returns false if that has terminated
     */
    SessionRequests(long number, SendWindow window, Predicate<Runnable> loop) {
        this.number = number;
        this.window = window;
        this.loop = loop;
    }

    /** Returns the beginning of a request. */
    ByteBuf body() {
        return body(0);
    }

    ByteBuf body(int expectedBytes) {
        return Unpooled.buffer(64 + expectedBytes).writeLong(number);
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
        return bytes > MAX_BYTES || (bytes > 0 && window.isFull());
    }

    /** Sets the task that runs after each response. */
    void onProgress(Runnable task) {
        onProgress = task;
    }

    void send(Op op, ByteBuf body) {
        call(op, body, (_, _) -> {});
    }

    void call(Op op, ByteBuf body, NodeStream.Callback callback) {
        call(op, body, true, callback);
    }

    /**
     * Queues a request. The callback is called once, in a later task.
     *
     * @param repeatable false to fail the request if its stream closes after it was sent
     */
    void call(Op op, ByteBuf body, boolean repeatable, NodeStream.Callback callback) {
        Refusal failed = failure;
        if (failed != null) {
            var _ = loop.test(() -> callback.completed(Unpooled.EMPTY_BUFFER, failed));
            return;
        }
        var request = new Request(op, body, repeatable, callback);
        count(request.sizeBytes());
        unsent.add(request);
        transmit();
    }

    private void count(long change) {
        bytes += change;
        window.queued(change);
    }

    private void transmit() {
        while (stream != null && !awaitsWindow && !unsent.isEmpty()) {
            int reserved = unsent.element().sizeBytes();
            awaitsWindow =
                    !window.reserve(
                            reserved,
                            () -> {
                                if (!loop.test(() -> granted(reserved))) {
                                    window.release(reserved);
                                }
                            });
            if (!awaitsWindow) {
                transmitFirst(stream, reserved);
            }
        }
    }

    private void granted(int reserved) {
        awaitsWindow = false;
        if (stream == null || unsent.isEmpty()) {
            window.release(reserved);
        } else {
            transmitFirst(stream, reserved);
        }
        transmit();
    }

    private void transmitFirst(NodeStream on, int reserved) {
        if (on.isClosed()) {
            stream = null;
            window.release(reserved);
            return;
        }
        Request request = unsent.remove();
        sent.add(request);
        on.call(
                request.op,
                request.body,
                (body, refusal) -> {
                    window.release(reserved);
                    if (!NodeStream.BROKEN.equals(refusal)) {
                        var _ = loop.test(() -> answered(request, body, refusal));
                    }
                });
    }

    private void answered(Request request, ByteBuf body, @Nullable Refusal refusal) {
        if (!request.answered) {
            request.answered = true;
            while (!sent.isEmpty() && sent.element().answered) {
                count(-sent.remove().sizeBytes());
            }
            request.callback.completed(body, refusal);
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
        while (!onIdle.isEmpty() && bytes == 0 && (stream != null || failure != null)) {
            onIdle.remove().run();
        }
    }

    /**
     * Prepares to repeat the unanswered requests. All responses of the last stream must have
     * arrived.
     */
    void interrupt() {
        stream = null;
        interruptions++;
        List<Request> dropped = new ArrayList<>(0);
        for (Request request = sent.pollLast(); request != null; request = sent.pollLast()) {
            if (request.repeatable && !request.answered) {
                unsent.addFirst(request);
            } else {
                count(-request.sizeBytes());
                dropped.add(request);
            }
        }
        dropped.reversed().forEach(it -> answered(it, Unpooled.EMPTY_BUFFER, NodeStream.BROKEN));
    }

    void resume(NodeStream next) {
        stream = next;
        transmit();
        checkIdle();
    }

    /** Fails the unanswered and all later requests. */
    void fail(Refusal why) {
        failure = why;
        List<Request> all = Stream.concat(sent.stream(), unsent.stream()).toList();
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
