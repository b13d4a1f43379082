// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.delivery.publish.LaneMessage;
import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.kernel.ingest.IngestFrames.Append;
import io.mortise.kernel.ingest.IngestFrames.Appended;
import io.mortise.kernel.ingest.IngestFrames.Group;
import io.mortise.kernel.ingest.LaneFrame.State;
import io.mortise.kernel.partition.settings.WritePath;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Request;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.PublishCallback;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Collects the appends of all clients of a broker node in frames. It puts several packs at a time,
 * and sends the frames in the order in which it has closed them. A lane ends with its stream.
 * Thread-safe; callbacks run under its lock, and must only hand a task over.
 */
final class Lane implements MessageLane {
    /** The write paths by the number of their lane on the stream. */
    static final List<WritePath> PATHS =
            List.of(WritePath.MEMBERS, WritePath.STORE, WritePath.JOURNAL);

    /** The number of closed frames that may wait in a lane without a place for packs. */
    private static final int MAX_INLINE_FRAMES = 4;

    /** The unanswered bytes at which a lane is full while rewrites are behind. */
    private static final int MAX_SLOWED_BYTES = 8 << 20;

    /** With fewer frames in flight, one without a pack does not wait for further batches. */
    private static final int FEW_FRAMES = 4;

    private static final long INLINE_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int MAX_INLINE_BYTES = 256 << 10;

    /** Frames share the stream with heartbeats and sessions. */
    private static final int MAX_SENT_BYTES = 8 << 20;

    private static final int MAX_SENT_FRAMES = 256;

    /** A frame whose stubs were refused this often goes inline. */
    private static final int MAX_REFUSALS = 2;

    /** While rewrites are behind, a put is followed by a pause of this many times its duration. */
    private static final int PAUSE_FACTOR = 2;

    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final LaneContext context;
    private final WritePath path;
    private final @Nullable PackPlace place;
    private final BiConsumer<Request, NodeStream.Callback> stream;

    // Guarded by this.
    private final TreeMap<Long, LaneFrame> unsent = new TreeMap<>();
    private final Set<LaneFrame> sent = new LinkedHashSet<>();
    private final List<Runnable> awaitingRoom = new ArrayList<>();
    private LaneFrame open = new LaneFrame(0);
    private long openedNanos;
    private long closedBytes;
    private long sentBytes;
    private long nextFallbackNanos;
    private long nextPutNanos;
    private boolean rewritesBehind;
    private boolean closed;

    /** The time of the earliest pending timer, or null. */
    private @Nullable Long wakeNanos;

    /** Creates a lane. Without a place, all its batches are inline. */
    Lane(
            LaneContext context,
            WritePath path,
            @Nullable PackPlace place,
            BiConsumer<Request, NodeStream.Callback> stream) {
        this.context = context;
        this.path = path;
        this.place = place;
        this.stream = stream;
        this.nextFallbackNanos = context.clock().nanoTime();
        this.nextPutNanos = nextFallbackNanos;
    }

    @Override
    public boolean packs(TopicId topic) {
        return context.paths().apply(topic) == path;
    }

    @Override
    public synchronized boolean hasRoom(Runnable otherwise) {
        // A slowed lane must not queue more than it answers within the timeouts of clients.
        long limit =
                place != null && !place.isReady()
                        ? 2 * context.config().fallbackBytesPerSecond()
                        : rewritesBehind ? MAX_SLOWED_BYTES : Long.MAX_VALUE;
        boolean room =
                closed || closedBytes + open.sizeBytes() < Math.min(limit, context.maxBytes());
        if (!room) {
            awaitingRoom.add(otherwise);
        }
        return room;
    }

    @Override
    public synchronized void add(LaneMessage message, PublishCallback done) {
        if (closed) {
            done.completed(UNSENT);
        } else {
            openFrame().add(message, done);
            advance();
        }
    }

    synchronized void add(Submission request) {
        if (closed) {
            request.fail(UNSENT);
        } else {
            openFrame().add(request);
            advance();
        }
    }

    private LaneFrame openFrame() {
        openedNanos = open.sizeBytes() == 0 ? context.clock().nanoTime() : openedNanos;
        return open;
    }

    private synchronized void advance() {
        do {
            prepareFirstFrames();
        } while (!closed && (sendFirstFrame() || closeOpenFrame()));
    }

    private int maxPuts() {
        return rewritesBehind ? 1 : place == null ? MAX_INLINE_FRAMES : place.maxPuts();
    }

    /** A frame that could not proceed anyway stays open until it is full. */
    private boolean closeOpenFrame() {
        PackPlace ready = place != null && place.isReady() ? place : null;
        long lingerNanos =
                ready != null
                        ? ready.lingerNanos(unsent.isEmpty() && sent.isEmpty())
                        : sent.size() < FEW_FRAMES ? 0 : INLINE_LINGER_NANOS;
        boolean due =
                open.sizeBytes()
                                >= (ready != null
                                        ? Math.min(ready.maxPackBytes(), context.maxBytes() / 2)
                                        : MAX_INLINE_BYTES)
                        || (open.sizeBytes() > 0
                                && unsent.size() < maxPuts()
                                && hasCome(openedNanos + lingerNanos));
        if (due) {
            open.finishRound();
            unsent.put(open.number, open);
            closedBytes += open.sizeBytes();
            open = new LaneFrame(open.number + 1);
        }
        return due;
    }

    private void prepareFirstFrames() {
        Iterator<LaneFrame> frames = unsent.values().iterator();
        for (int i = 0; i < maxPuts() && frames.hasNext(); i++) {
            LaneFrame frame = frames.next();
            if (frame.state == State.WAITING && (!rewritesBehind || hasCome(nextPutNanos))) {
                prepare(frame);
            }
        }
    }

    private void prepare(LaneFrame frame) {
        if (place == null) {
            frame.inline(0);
            return;
        }
        List<Group> groups = frame.wholeGroups();
        var pack = new Pack(groups, topic -> context.paths().apply(topic) != WritePath.MEMBERS);
        if (pack.batchBytes() == 0 || !place.isReady() || frame.refusals >= MAX_REFUSALS) {
            frame.inline(pack.batchBytes());
            return;
        }
        frame.state = State.PUTTING;
        long startNanos = context.clock().nanoTime();
        Executor background = context.scheduler()::execute;
        var content = new CompletableFuture<byte[]>();
        var _ =
                content.thenCompose(
                                bytes ->
                                        place.put(bytes)
                                                .thenApplyAsync(
                                                        id -> pack.withStubs(groups, id, bytes),
                                                        background))
                        .whenComplete(
                                (stubs, _) ->
                                        putEnded(frame, stubs, pack.batchBytes(), startNanos));
        // It starts last, so that the put cannot end inside this call.
        var _ = content.completeAsync(pack::content, background);
    }

    private synchronized void putEnded(
            LaneFrame frame, @Nullable List<Group> stubs, int bytes, long startNanos) {
        long now = context.clock().nanoTime();
        nextPutNanos = now + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (now - startNanos));
        if (stubs == null) {
            frame.inline(bytes);
        } else {
            frame.packed(stubs, bytes);
        }
        advance();
    }

    private boolean sendFirstFrame() {
        LaneFrame frame = unsent.isEmpty() ? null : unsent.firstEntry().getValue();
        if (frame == null
                || frame.state != State.READY
                || sentBytes >= MAX_SENT_BYTES
                || sent.size() >= MAX_SENT_FRAMES) {
            return false;
        }
        if (frame.fallbackBytes() > 0) {
            if (!hasCome(nextFallbackNanos)) {
                return false;
            }
            nextFallbackNanos =
                    context.clock().nanoTime()
                            + TimeUnit.SECONDS.toNanos(frame.fallbackBytes())
                                    / context.config().fallbackBytesPerSecond();
        }
        Append request = frame.send(PATHS.indexOf(path));
        unsent.remove(frame.number);
        sent.add(frame);
        sentBytes += frame.sentBytes();
        stream.accept(request, (body, refusal) -> answered(frame, body, refusal));
        return true;
    }

    private synchronized void answered(LaneFrame frame, ByteBuf body, @Nullable Refusal refusal) {
        if (closed || NodeStream.BROKEN.equals(refusal)) {
            close(false);
            return;
        }
        sent.remove(frame);
        sentBytes -= frame.sentBytes();
        if (refusal == null) {
            Appended response = Appended.read(body);
            rewritesBehind = place != null && response.rewritesBehind();
            closedBytes -= frame.sizeBytes();
            frame.complete(response.results(), context.counters(), path);
            signalRoom();
        } else {
            repeat(frame, refusal);
        }
        advance();
    }

    /**
     * The active node has appended nothing of a refused frame, and refuses the later ones until it
     * returns.
     */
    private void repeat(LaneFrame frame, Refusal refusal) {
        unsent.put(frame.number, frame);
        boolean onlyOutOfTurn = refusal.reason() == Reason.OUT_OF_ORDER_SEQUENCE;
        frame.state = onlyOutOfTurn ? State.READY : State.WAITING;
        frame.refusals += onlyOutOfTurn ? 0 : 1;
        if (place != null && refusal.reason() == Reason.REMOTE_UNAVAILABLE) {
            place.failed(refusal.message());
        }
    }

    /** Returns true if a time has come. Otherwise the lane advances then. */
    private boolean hasCome(long nanos) {
        long left = nanos - context.clock().nanoTime();
        if (left > 0 && (wakeNanos == null || nanos - wakeNanos < 0)) {
            wakeNanos = nanos;
            context.scheduler().schedule(() -> wake(nanos), left);
        }
        return left <= 0;
    }

    private synchronized void wake(long nanos) {
        if (wakeNanos != null && wakeNanos == nanos) {
            wakeNanos = null;
            advance();
        }
    }

    private void signalRoom() {
        awaitingRoom.forEach(Runnable::run);
        awaitingRoom.clear();
    }

    /** Fails the unanswered and all later appends. See {@link NodeStream#isDrained}. */
    synchronized void close(boolean drained) {
        if (!closed) {
            closed = true;
            sent.forEach(it -> it.fail(drained));
            unsent.values().forEach(it -> it.fail(drained));
            open.fail(drained);
            sent.clear();
            unsent.clear();
            open = new LaneFrame(0);
            signalRoom();
        }
    }
}
