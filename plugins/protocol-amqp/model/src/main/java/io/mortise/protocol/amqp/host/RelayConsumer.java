// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.amqp.host;

import static java.util.Objects.requireNonNull;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.protocol.amqp.mapping.RelayedCopy;
import io.mortise.spi.Refusal;
import io.mortise.spi.Remedy;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.record.Header;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Copies the messages of the {@link RelayQueue} to the queues and streams that do not read them
 * themselves. A message is acknowledged when all its copies are durable, so a crash can repeat it
 * but not lose it. Confined to the lane of the publisher.
 *
 * <p>If the broker is unavailable, all messages wait and keep their order. If only the settings of
 * a target's topic refuse a copy, that target is <em>blocked</em>, and the others continue. The
 * message is <em>held</em>: it stays unacknowledged, with a note of its missing copies. So does
 * each later message for that target. Only the first copy for a blocked target stays in memory, and
 * is retried. When it succeeds, a new consumer replaces this one. The queue then delivers the held
 * messages again in their order, before all others, as it does after a restart.
 *
 * <p>A refusal arrives only after later copies have been appended. To keep those from passing, no
 * message is accepted while a copy that its topic {@linkplain #mayRefuse may refuse} is unanswered.
 * A retry stops at such a copy too. If a partition is unavailable, the broker refuses all copies
 * that were appended to it before the first refusal has arrived.
 */
final class RelayConsumer implements QueueListener {
    private static final int PREFETCH = 2_048;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PROBE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The limit of {@link QueueConsumer#setNote} for one note. */
    private static final int MAX_NOTE_BYTES = 8 << 10;

    /** Less than the queue's limit for all notes, so that there is room to replace one. */
    private static final long MAX_TOTAL_NOTE_BYTES = 3 << 20;

    /** The bytes that the queue counts for a note, in addition to its content. */
    private static final int NOTE_OVERHEAD_BYTES = 80;

    /** The limit for the payloads that stay in memory for blocked targets. */
    private static final long MAX_PROBE_BYTES = 32 << 20;

    private final VirtualHost host;
    private final InternalPublisher publisher;
    private final ProtocolContext context;
    private final Events events;
    private final QueueConsumer consumer;
    private final RelayRouter router;

    /** The copies that were refused for now, and wait for their next attempt. */
    private final List<Copy> refused = new ArrayList<>();

    /** The first missing copy of each blocked target. */
    private final Map<String, Copy> blocked = new HashMap<>();

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private long accepted;

    /** The number of unanswered appends and scheduled settlements. */
    private int pending;

    private int heldCount;

    /** The bytes of the notes that exist, or that accepted messages may need. */
    private long noteBytes;

    private long probeDelayNanos = RETRY_NANOS;
    private boolean probeScheduled;
    private boolean retryScheduled;
    private boolean paused;
    private State state = State.RUNNING;

    /** True while no message is accepted, because it could pass a copy that is not yet durable. */
    private boolean awaitsCopies;

    private enum State {
        RUNNING,
        /** A blocked target has accepted its first copy. Accepted messages are being finished. */
        UNBLOCKED,
        CLOSING
    }

    /** Callbacks for the owner of the consumer, invoked on the lane. */
    interface Events {
        /** Called once for each message, when it is first acknowledged or held. */
        void routed();

        /** Called for each refused attempt to append a copy. */
        void refused();

        /** Called when the consumer has closed so that a new one gets its held messages. */
        void unblocked(RelayConsumer consumer);

        /** Called if the broker closes the consumer. */
        void ended(RelayConsumer consumer, Throwable reason);
    }

    /** A message with copies that are not yet durable. */
    private static final class Original {
        private final long tag;
        private final long sequence;
        private final CopyPlan plan;
        private final int reservedNoteBytes;

        /** The note that the queue has, or null. */
        private @Nullable CopyPlan noted;

        /** The copies that wait for a blocked target, until the message is held. */
        private final List<Copy> waiting = new ArrayList<>(0);

        private int openCopies;

        Original(
                long tag,
                long sequence,
                CopyPlan plan,
                int reservedNoteBytes,
                @Nullable CopyPlan noted) {
            this.tag = tag;
            this.sequence = sequence;
            this.plan = plan;
            this.reservedNoteBytes = reservedNoteBytes;
            this.noted = noted;
        }
    }

    /** A copy for one target. It owns one reference to the payload, for a further attempt. */
    private record Copy(Original original, String target, Message message) {
        void release() {
            message.payload().release();
        }
    }

    /** Starts consuming. */
    RelayConsumer(
            VirtualHost host,
            Queue queue,
            InternalPublisher publisher,
            ProtocolContext context,
            Events events) {
        this.host = host;
        this.publisher = publisher;
        this.context = context;
        this.events = events;
        this.router = new RelayRouter(host, context.clock());
        this.consumer = queue.consume(new ConsumerSpec(publisher.lane(), PREFETCH, 0, true), this);
    }

    /** Returns the number of held messages, which the queue counts as in flight. */
    int heldCount() {
        return heldCount;
    }

    @Override
    public boolean deliver(QueueDelivery delivery) {
        paused = !accepts() || !accept(delivery);
        return !paused;
    }

    private boolean accepts() {
        return state == State.RUNNING && !awaitsCopies && publisher.takes();
    }

    /** Returns false if the message would have to be held, and there is no room for that. */
    private boolean accept(QueueDelivery delivery) {
        StoredMessage message = delivery.stored();
        byte[] note = delivery.note();
        CopyPlan noted = note == null ? null : CopyPlan.fromNote(note);
        RelayRouter.Result route =
                noted == null ? router.route(message) : new RelayRouter.Result(noted);
        CopyPlan plan = noted == null ? route.plan() : noted.filter(router::exists);
        List<Header> headers = plan.isEmpty() ? List.of() : RelayedCopy.headers(message);
        CopyPlan atRisk =
                plan.filter(
                        it -> blocked.containsKey(it) || mayRefuse(it, message.payload(), headers));
        int needed = atRisk.isEmpty() ? 0 : atRisk.toNote().length;
        if (atRisk.targets().stream().anyMatch(blocked::containsKey)
                && !(hasRoomToBlock(atRisk) && (noted != null || hasRoom(needed)))) {
            return false;
        }
        route.addToHistories().run();
        var original =
                new Original(
                        delivery.tag(),
                        ++accepted,
                        plan,
                        needed == 0 ? 0 : needed + NOTE_OVERHEAD_BYTES,
                        noted);
        noteBytes += original.reservedNoteBytes;
        for (String target : plan.targets()) {
            Copy copy = copy(original, target, message, headers);
            if (blocked.containsKey(target)) {
                original.waiting.add(copy);
            } else {
                awaitsCopies |= atRisk.targets().contains(target);
                original.openCopies++;
                append(copy, refusal -> appended(copy, refusal));
            }
        }
        if (original.openCopies == 0) {
            // The consumer knows the tag only after this call has returned.
            pending++;
            publisher
                    .lane()
                    .execute(
                            () -> {
                                settle(original);
                                completed();
                            });
        }
        return true;
    }

    private boolean hasRoom(int bytes) {
        return bytes <= MAX_NOTE_BYTES && noteBytes + bytes <= MAX_TOTAL_NOTE_BYTES;
    }

    private boolean hasRoomToBlock(CopyPlan plan) {
        return blocked.keySet().containsAll(plan.targets()) || probeBytes() <= MAX_PROBE_BYTES;
    }

    /** Returns false if the current settings of a target's topic allow a borrowed payload. */
    private boolean mayRefuse(String target, ByteBuf payload, List<Header> headers) {
        String name = Addresses.topicOfShared(router.addressOf(target).toString());
        Topic topic = context.broker().topics().find(host.tenant(), name);
        return topic == null
                || payload.readableBytes() > Integer.parseInt(topic.config("max.message.bytes"))
                || topic.checkValue(payload.duplicate(), headers) != null;
    }

    private Copy copy(
            Original original, String target, StoredMessage message, List<Header> headers) {
        var copy =
                new Message(
                        router.addressOf(target),
                        message.payload().retainedDuplicate(),
                        RelayRouter.headers(original.plan, target, headers),
                        (byte) 1,
                        false,
                        message.remainingExpirySeconds());
        return new Copy(original, target, copy);
    }

    private void append(Copy copy, PublishCallback outcome) {
        Message it = copy.message();
        var attempt =
                new Message(
                        it.address(),
                        it.payload().retainedDuplicate(),
                        it.headers(),
                        it.qos(),
                        it.retained(),
                        it.expirySeconds());
        pending++;
        publisher
                .publisher()
                .publishAuthorized(
                        attempt,
                        refusal -> {
                            outcome.completed(refusal);
                            completed();
                        });
    }

    private void appended(Copy copy, @Nullable Refusal refusal) {
        if (refusal == null || !router.exists(copy.target())) {
            copy.release();
            finish(copy.original());
            return;
        }
        events.refused();
        awaitsCopies = true;
        if (refusal.reason().remedy() == Remedy.FIX_REQUEST) {
            host.warnings().copyRefused(copy.target(), refusal.message());
            copy.original().waiting.add(copy);
            finish(copy.original());
        } else {
            refused.add(copy);
        }
    }

    /** Ends a pending operation, and takes the next step after the last one. */
    private void completed() {
        if (--pending > 0) {
            return;
        }
        if (state == State.CLOSING) {
            stop();
        } else if (!refused.isEmpty()) {
            scheduleRetry();
        } else if (state == State.UNBLOCKED) {
            close().thenRunAsync(() -> events.unblocked(this), publisher.lane());
        } else {
            awaitsCopies = false;
            resume();
        }
    }

    private void finish(Original original) {
        if (--original.openCopies == 0) {
            settle(original);
        }
    }

    private void settle(Original original) {
        boolean wasHeld = original.noted != null;
        if (original.waiting.isEmpty()) {
            consumer.acknowledge(original.tag);
            noteBytes -= original.reservedNoteBytes;
        } else if (!hold(original)) {
            original.openCopies = original.waiting.size();
            refused.addAll(original.waiting);
            original.waiting.clear();
            awaitsCopies = true;
            return;
        }
        if (!wasHeld) {
            events.routed();
        }
    }

    /**
     * Holds a message and blocks the targets that lack it. Returns false if there is no room. A
     * message for a blocked target is always held, because {@link #accept} has checked its room.
     */
    private boolean hold(Original original) {
        Set<String> missing =
                original.waiting.stream().map(Copy::target).collect(Collectors.toSet());
        CopyPlan plan = original.plan.filter(missing::contains);
        boolean isBehindHeld = missing.stream().anyMatch(blocked::containsKey);
        if (!isBehindHeld && !hasRoomToBlock(plan)) {
            return false;
        }
        boolean isNoted =
                plan.equals(original.noted) || consumer.setNote(original.tag, plan.toNote());
        if (!isNoted && !isBehindHeld) {
            return false;
        }
        original.noted = plan;
        original.waiting.forEach(it -> blocked.merge(it.target(), it, RelayConsumer::keepEarlier));
        original.waiting.clear();
        consumer.prefetch(PREFETCH + ++heldCount);
        scheduleProbe();
        return true;
    }

    private static Copy keepEarlier(Copy a, Copy b) {
        boolean isFirst = a.original().sequence < b.original().sequence;
        (isFirst ? b : a).release();
        return isFirst ? a : b;
    }

    /** Returns the size of the payloads in {@link #blocked}. The copies of a message share one. */
    private long probeBytes() {
        Map<Original, Integer> sizes = new HashMap<>();
        blocked.values()
                .forEach(it -> sizes.put(it.original(), it.message().payload().readableBytes()));
        return sizes.values().stream().mapToLong(it -> it).sum();
    }

    private void scheduleProbe() {
        if (!probeScheduled) {
            probeScheduled = true;
            later(this::probe, probeDelayNanos);
            probeDelayNanos = Math.min(MAX_PROBE_NANOS, 2 * probeDelayNanos);
        }
    }

    /** Retries the first copy of each blocked target. The next round follows the last answer. */
    private void probe() {
        if (state != State.RUNNING) {
            return;
        }
        List<Copy> copies = List.copyOf(blocked.values());
        var open = new AtomicInteger(copies.size());
        pending++;
        for (Copy copy : copies) {
            PublishCallback outcome =
                    refusal -> {
                        probed(copy, refusal);
                        if (open.decrementAndGet() == 0) {
                            probeScheduled = false;
                            scheduleProbe();
                        }
                    };
            if (!router.exists(copy.target())) {
                outcome.completed(null);
            } else {
                append(copy, outcome);
            }
        }
        completed();
    }

    private void probed(Copy copy, @Nullable Refusal refusal) {
        if (refusal != null) {
            events.refused();
            return;
        }
        Original original = copy.original();
        CopyPlan rest = requireNonNull(original.noted).filter(it -> !it.equals(copy.target()));
        original.noted = rest;
        if (rest.isEmpty()) {
            consumer.acknowledge(original.tag);
            heldCount--;
        } else {
            var _ =
                    consumer.setNote(
                            original.tag, rest.toNote()); // Failure can only repeat the copy.
        }
        if (state == State.RUNNING) {
            state = State.UNBLOCKED;
        }
    }

    private void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            later(this::repeatRefused, RETRY_NANOS);
        }
    }

    /** Retries the refused copies in order, up to the first message that may block a target. */
    private void repeatRefused() {
        retryScheduled = false;
        if (state == State.CLOSING) {
            return;
        }
        List<Copy> copies =
                refused.stream()
                        .sorted(Comparator.comparingLong(it -> it.original().sequence))
                        .toList();
        refused.clear();
        long lastSequence = Long.MAX_VALUE;
        pending++;
        for (Copy copy : copies) {
            Original original = copy.original();
            if (original.sequence > lastSequence) {
                refused.add(copy);
            } else if (blocked.containsKey(copy.target())) {
                original.waiting.add(copy);
                finish(original);
            } else {
                Message it = copy.message();
                if (!original.waiting.isEmpty()
                        || mayRefuse(copy.target(), it.payload(), it.headers())) {
                    lastSequence = original.sequence;
                }
                append(copy, refusal -> appended(copy, refusal));
            }
        }
        completed();
    }

    /** Continues after backpressure or a refusal, unless copies are still waiting. */
    void resume() {
        if (paused && accepts()) {
            paused = false;
            consumer.resume();
        }
    }

    private void later(Runnable task, long nanos) {
        context.scheduler().schedule(() -> publisher.lane().execute(task), nanos);
    }

    /**
     * Stops consuming, and completes when the appended copies are durably acknowledged. Never
     * fails.
     */
    CompletionStage<Void> close() {
        boolean stops = state != State.CLOSING && pending == 0;
        state = State.CLOSING;
        if (stops) {
            stop();
        }
        return stopped;
    }

    /** The originals of refused and held copies stay in the queue. */
    private void stop() {
        for (Copy copy : refused) {
            copy.release();
            copy.original().waiting.forEach(Copy::release);
            copy.original().waiting.clear();
        }
        refused.clear();
        blocked.values().forEach(Copy::release);
        blocked.clear();
        consumer.settled()
                .whenComplete(
                        (_, _) -> {
                            heldCount = 0;
                            consumer.close();
                            stopped.complete(null);
                        });
    }

    @Override
    public void closed(Refusal reason) {
        close();
        stopped.complete(null);
        events.ended(this, reason.asException());
    }
}
