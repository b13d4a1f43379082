// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueBrowser;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The part of a consumer or browser that runs on the consumer's event loop. It delivers messages to
 * the listener and forwards the consumer's commands to the queue.
 */
public final class ConsumerEndpoint implements QueueConsumer, QueueBrowser, QueueDelivery {
    private static final int MAX_EXCLUSIONS = 10_000;
    private static final long MAX_RETRY_MILLIS = TimeUnit.DAYS.toMillis(3_650);

    private final ConsumerSpec spec;
    private final QueueListener listener;
    private volatile boolean extendsDeadlines;
    private final ConsumerCommands commands = new ConsumerCommands();

    private final ConcurrentLinkedQueue<Reservation> reservations = new ConcurrentLinkedQueue<>();

    private final ConcurrentLinkedQueue<byte[]> notes = new ConcurrentLinkedQueue<>();

    /** Counts a new note against its queue's limit. Set before the first delivery. */
    private Predicate<byte[]> admitsNote = _ -> false;

    /** The number of further messages that the consumer may exclude. */
    private final AtomicInteger exclusionsLeft = new AtomicInteger();

    /** Messages that a transaction wants to acknowledge. */
    record Reservation(Collection<Long> tags, CompletableFuture<ReservedMessages> answer) {}

    /** Set before the first delivery. */
    private @Nullable Attachment attached;

    private @Nullable RecordView view;
    private @Nullable ByteBuf fields;
    private int refusals;
    private boolean blocked;

    /** True from {@code prefetch(0)} until the prefetch is raised or a recall is issued. */
    private boolean justStopped;

    /** True once the consumer has called {@link #take}. */
    private boolean usesTake;

    private volatile boolean active = true;
    private boolean cancelled;
    private volatile boolean closed;
    private long lastTaken;
    private volatile Registration tracking = PluginResources.UNTRACKED;

    // The current delivery.
    private long tag;
    private int returns;
    private long remaining;
    private boolean givenBack;
    private byte @Nullable [] note;
    private @Nullable PartitionKey partition;
    private @Nullable RecordCopy record;
    private @Nullable DeathReason death;

    public ConsumerEndpoint(ConsumerSpec spec, QueueListener listener) {
        this.spec = spec;
        this.listener = listener;
    }

    public void attach(Attachment attachment) {
        attached = attachment;
    }

    /** Starts delivery after the commands that the event loop's current task issues. */
    public void startAfterCurrentTask() {
        if (!execute(() -> want(ConsumerCommands.Kind.START, 0))) {
            close();
        }
    }

    /** Ties the consumer to its plugin. Call it after the attachment to the queue is scheduled. */
    public void closeWithPlugin() {
        tracking = PluginResources.of(listener).track(spec.loop(), this::close);
        if (closed) {
            tracking.close();
        }
    }

    /** See {@link ReservedMessages#of}. */
    CompletableFuture<ReservedMessages> reserve(Collection<Long> tags) {
        var reservation = new Reservation(tags, new CompletableFuture<>());
        reservations.add(reservation);
        want(ConsumerCommands.Kind.RESERVE, 0);
        return reservation.answer;
    }

    /** Removes the next reservation. Called on the queue's executor once per reserve command. */
    Reservation nextReservation() {
        return reservations.remove();
    }

    /** Removes the next note. Called on the queue's executor once per note command. */
    byte[] nextNote() {
        return notes.remove();
    }

    void allowNotes(Predicate<byte[]> admits) {
        admitsNote = admits;
    }

    void allowExclusions() {
        exclusionsLeft.set(MAX_EXCLUSIONS);
    }

    /** Called when exclusions have ended, or were requested for unknown tags. Thread-safe. */
    void exclusionsEnded(int count) {
        exclusionsLeft.addAndGet(count);
    }

    ConsumerSpec spec() {
        return spec;
    }

    /** Sets whether this is the active consumer of a single-active-consumer queue. Thread-safe. */
    void turn(boolean its) {
        active = its;
    }

    @Override
    public boolean active() {
        return active;
    }

    ConsumerCommands commands() {
        return commands;
    }

    /**
     * Runs a task on the consumer's event loop. Thread-safe.
     *
     * @return false if the event loop has terminated
     */
    boolean execute(Runnable task) {
        try {
            spec.loop().execute(task);
            return true;
        } catch (RejectedExecutionException ended) {
            return false;
        }
    }

    // Calls from the queue.

    /**
     * Delivers a batch to the listener. A batch that was sent before the queue knew of the latest
     * refusal or recall is skipped, because the queue requeues it.
     */
    void show(DeliveryBatch deliveryBatch) {
        if (!mayShow(deliveryBatch)) {
            return;
        }
        RecordView shown = view == null ? new RecordView() : view;
        view = shown;
        int count = deliveryBatch.messages.size();
        remaining = deliveryBatch.remaining;
        for (int i = 0; i < count && mayShow(deliveryBatch); i++) {
            tag = deliveryBatch.firstTag + i;
            returns = deliveryBatch.returns(i);
            givenBack = deliveryBatch.wasGivenBack(i);
            death = deliveryBatch.death(i);
            note = deliveryBatch.note(i);
            partition = deliveryBatch.partition(i);
            record = deliveryBatch.messages.get(i);
            shown.load(record, deliveryBatch.nowMillis);
            lastTaken = tag; // Set first: the listener may cancel during the call.
            if (!listener.deliver(this)) {
                lastTaken--;
                refuse();
                break;
            }
        }
        shown.clear();
        record = null;
        fields = null;
        if (!closed) {
            listener.flush();
            want(ConsumerCommands.Kind.TAKEN, lastTaken);
        }
    }

    private boolean mayShow(DeliveryBatch deliveryBatch) {
        return !closed && !cancelled && deliveryBatch.refusals == refusals;
    }

    private void refuse() {
        if (!closed && !cancelled) {
            refusals++;
            blocked = true;
            want(ConsumerCommands.Kind.REFUSED, lastTaken);
        }
    }

    void overdue(long late) {
        if (!closed) {
            listener.overdue(late);
        }
    }

    void nothingReady(@Nullable Refusal cause) {
        if (closed || cancelled) {
            return;
        }
        if (cause == null) {
            listener.empty();
        } else {
            listener.unavailable(cause);
        }
    }

    void end(Refusal reason) {
        if (!closed) {
            closed = true;
            tracking.close();
            listener.closed(reason);
        }
    }

    // Accessors of the current delivery.

    @Override
    public long tag() {
        return tag;
    }

    @Override
    public long remaining() {
        return remaining;
    }

    @Override
    public boolean redelivered() {
        return returns != 0;
    }

    @Override
    public boolean acquiredBefore() {
        return givenBack || redelivered();
    }

    @Override
    public int returns() {
        return Math.max(0, returns);
    }

    @Override
    public @Nullable DeathReason death() {
        return death;
    }

    @Override
    public byte @Nullable [] note() {
        return note;
    }

    @Override
    public RecordView stored() {
        if (view == null) {
            throw new IllegalStateException(
                    "a delivery is valid only during the listener's deliver callback");
        }
        return view;
    }

    @Override
    public int partition() {
        return partitionKey().index();
    }

    /** Returns the partition that holds the current delivery. */
    public PartitionKey partitionKey() {
        return Objects.requireNonNull(partition);
    }

    @Override
    public ByteBuf recordFields() {
        if (record == null) {
            throw new IllegalStateException(
                    "a delivery is valid only during the listener's deliver callback");
        }
        fields = fields == null ? Unpooled.buffer(record.sizeBytes()) : fields.clear();
        record.writeFields(fields);
        return fields;
    }

    @Override
    public Delivery message() {
        return stored().present(redelivered());
    }

    // Consumer commands.

    private void want(ConsumerCommands.Kind kind, long number) {
        Attachment consumer = attached;
        if (consumer != null && commands.add(kind, number)) {
            consumer.wanted();
        }
    }

    private void settle(ConsumerCommands.Kind kind, long settled) {
        if (!closed) {
            want(kind, settled);
        }
    }

    /**
     * Returns a message to the queue. If the prefetch is 0, the messages in transit are recalled
     * first: the queue dispatched them under an earlier prefetch, and if they arrived after the
     * prefetch is raised again, they would overtake the returned message. One recall is enough,
     * because the queue dispatches nothing more at a prefetch of 0. The answer to a {@link #take}
     * is never recalled, since the queue would not repeat it.
     */
    private void requeue(ConsumerCommands.Kind kind, long returned) {
        if (justStopped && !usesTake && !cancelled && spec.settles()) {
            justStopped = false;
            refusals++;
            settle(ConsumerCommands.Kind.RECALL, lastTaken);
        }
        settle(kind, returned);
    }

    @Override
    public void acknowledge(long settled) {
        settle(ConsumerCommands.Kind.ACKNOWLEDGE, settled);
    }

    @Override
    public void acknowledgeUpTo(long settled) {
        settle(ConsumerCommands.Kind.ACKNOWLEDGE_UP_TO, settled);
    }

    @Override
    public void release(long settled) {
        requeue(ConsumerCommands.Kind.RELEASE, settled);
    }

    @Override
    public void fail(long settled) {
        requeue(ConsumerCommands.Kind.FAIL, settled);
    }

    @Override
    public boolean setNote(long noted, byte[] content) {
        if (closed) {
            return true; // The message has returned, as for any unknown tag.
        }
        if (!admitsNote.test(content)) {
            return false;
        }
        notes.add(content);
        want(ConsumerCommands.Kind.NOTE, noted);
        return true;
    }

    @Override
    public void retryAfter(long settled, long millis, boolean failed) {
        settle(ConsumerCommands.Kind.RENEW_FOR, Math.clamp(millis, 0, MAX_RETRY_MILLIS));
        settle(failed ? ConsumerCommands.Kind.RETRY_FAILED : ConsumerCommands.Kind.RETRY, settled);
    }

    @Override
    public void extendDeadlinesOnProgress() {
        extendsDeadlines = true;
    }

    /** May be called by any thread. */
    boolean extendsDeadlines() {
        return extendsDeadlines;
    }

    @Override
    public void giveBack(long settled) {
        requeue(ConsumerCommands.Kind.GIVE_BACK, settled);
    }

    @Override
    public boolean exclude(long settled, boolean failed) {
        if (exclusionsLeft.get() == 0) {
            return false;
        }
        exclusionsLeft.decrementAndGet(); // Other threads only add to it.
        settle(
                failed ? ConsumerCommands.Kind.EXCLUDE_FAILED : ConsumerCommands.Kind.EXCLUDE,
                settled);
        return true;
    }

    @Override
    public void reject(long settled) {
        settle(ConsumerCommands.Kind.REJECT, settled);
    }

    @Override
    public void renew(long renewed, long millis) {
        if (millis < -1) {
            throw new IllegalArgumentException(
                    "the acknowledgement timeout must be at least -1 ms, but is " + millis);
        }
        settle(ConsumerCommands.Kind.RENEW_FOR, millis);
        settle(ConsumerCommands.Kind.RENEW, renewed);
    }

    @Override
    public void lease(long leased, long token, long millis) {
        if (token < 0 || millis < 1) {
            throw new IllegalArgumentException(
                    "a lease requires a token of at least 0 and a duration of at least 1 ms, but got %d and %d"
                            .formatted(token, millis));
        }
        settle(ConsumerCommands.Kind.RENEW_FOR, millis);
        settle(ConsumerCommands.Kind.LEASE_TOKEN, token);
        settle(ConsumerCommands.Kind.LEASE, leased);
    }

    @Override
    public CompletionStage<Void> settled() {
        return request(Attachment::settled);
    }

    @Override
    public CompletionStage<Void> caughtUp() {
        return request(Attachment::catchUp);
    }

    private CompletionStage<Void> request(BiConsumer<Attachment, Runnable> operation) {
        var done = new CompletableFuture<Void>();
        if (attached == null) {
            done.complete(null);
        } else {
            operation.accept(attached, () -> execute(() -> done.complete(null)));
        }
        return done;
    }

    @Override
    public void prefetch(int messages) {
        if (messages < 0) {
            throw new IllegalArgumentException(
                    "the prefetch limit must not be negative, but is " + messages);
        }
        justStopped = messages == 0;
        settle(ConsumerCommands.Kind.PREFETCH, messages);
    }

    @Override
    public void take() {
        usesTake = true;
        settle(ConsumerCommands.Kind.TAKE, 0);
    }

    @Override
    public void resume() {
        if (blocked) {
            blocked = false;
            settle(ConsumerCommands.Kind.RESUME, 0);
        }
    }

    @Override
    public void cancel() {
        if (!cancelled && !closed) {
            cancelled = true;
            want(ConsumerCommands.Kind.CANCEL, lastTaken);
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            tracking.close();
            want(ConsumerCommands.Kind.CLOSE, lastTaken);
        }
    }
}
