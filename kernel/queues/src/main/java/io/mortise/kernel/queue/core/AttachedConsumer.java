// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.offset.Timed;
import io.mortise.kernel.timer.TimerService;
import io.mortise.kernel.timer.TimerWheel;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.queue.ConsumerSpec;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Predicate;

/**
 * The queue-side state of one consumer, as used by the {@link Dispatcher}. Confined to the queue's
 * executor ({@code QueueExecutor}).
 */
public final class AttachedConsumer extends Attachment
        implements ConsumerCommands.Visitor, Timed, MessageGroups.Member {
    /** The maximum number of messages sent to a consumer's event loop but not yet accepted. */
    private static final int MAX_UNDER_WAY = 512;

    private static final long MAX_BYTES_UNDER_WAY = 256 * 1024;

    private final QueueState queue;
    private final boolean forDead;
    private final ConsumerEndpoint end;
    private final Predicate<RecordView> accepts;
    private final @Nullable Affinity affinity;
    private final UnsettledMessages unsettled = new UnsettledMessages();
    private final ArrayDeque<DeliveryBatch> underWay = new ArrayDeque<>(2);
    private @Nullable DeliveryBatch filling;
    private int prefetch;

    /**
     * The number of single-message requests; {@code answered} counts those that got a message or an
     * empty result.
     */
    private long asked;

    private long answered;

    /**
     * Single-message requests up to this number have searched the log and may get an empty result.
     */
    private long lookedUp;

    /** True if a message that this consumer accepts was skipped while it requested none. */
    private boolean missedSkipped;

    /** The duration for the next {@link ConsumerCommands.Kind#RENEW}, lease or retry command. */
    private long renewMillis;

    private long leaseToken;

    /** The time at which the oldest message with a deadline was last settled. */
    private long progressMillis = Long.MIN_VALUE;

    private long bytesUnderWay;
    private long lastTag;
    private long takenTag;
    private int refusals;
    private boolean paused;
    private boolean cancelled;
    private boolean closed;
    private boolean awaitsStart;

    /** Null unless the consumer has a selector or has excluded a message. */
    private @Nullable SelectorGroup selection;

    /** Null if the consumer cannot exclude messages. */
    private @Nullable Excluder excluder;

    /**
     * True if a message that only others may read has stopped the dispatch since the last request
     * to catch up.
     */
    private boolean obstructed;

    /** True if this consumer is in the list of consumers that have capacity. */
    boolean listed;

    /** The value of {@link Consumers#nextTurn} when the listener last accepted messages. */
    long turn;

    /** True if this consumer has resumed after it refused messages on its turn. */
    boolean resumed;

    /**
     * Creates the queue-side state of a consumer.
     *
     * @param forDead true if the consumer receives dead letters
     * @param accepts tests whether the consumer may read a message and can take its size
     * @param affinity null if consumers take turns
     */
    public AttachedConsumer(
            QueueState queue,
            boolean forDead,
            ConsumerEndpoint end,
            Predicate<RecordView> accepts,
            @Nullable Affinity affinity) {
        super(queue.executor(), queue.writer());
        this.affinity = affinity;
        this.queue = queue;
        this.forDead = forDead;
        this.end = end;
        this.accepts = accepts;
        this.prefetch = end.spec().prefetch();
        end.allowNotes(note -> queue.noteBudget().tryAdd(note));
    }

    @Nullable Affinity affinity() {
        return affinity;
    }

    ConsumerSpec spec() {
        return end.spec();
    }

    /** Returns the counterpart that runs on the consumer's event loop. */
    ConsumerEndpoint end() {
        return end;
    }

    private Dispatcher dispatcher() {
        return forDead ? queue.deadLetterDispatcher() : queue.dispatcher();
    }

    /** Registers this consumer with its dispatcher. */
    public void attach() {
        dispatcher().consumers().attach(this);
        dispatcher().offerSkippedAgain();
        dispatcher().scheduleDispatchIfWaiting();
    }

    /** Registers this consumer for the messages that a selector selects. */
    void attach(SelectorGroup group) {
        selection = group;
        dispatcher().consumers().attach(this);
        dispatcher().scheduleDispatchIfWaiting();
    }

    /**
     * Withholds messages until the endpoint's start command. Call it before the consumer is
     * attached.
     */
    public void awaitStart() {
        awaitsStart = true;
    }

    /** Lets the consumer exclude messages. Call it before the consumer is attached. */
    public void allowExclusions(Excluder excluder) {
        this.excluder = excluder;
        end.allowExclusions();
    }

    @Nullable SelectorGroup selection() {
        return selection;
    }

    /** Moves this attached consumer to another group. */
    void moveTo(SelectorGroup group) {
        if (selection == null) {
            dispatcher().consumers().beganSelecting();
        } else {
            selection.leave(this);
        }
        selection = group;
    }

    @Override
    void beginCatchUp(Runnable then) {
        obstructed = false;
        dispatcher().catchUp(this, then);
    }

    @Override
    boolean isSaturated() {
        if (closed || paused || !dispatcher().consumers().isTurnOf(this)) {
            return true;
        }
        // Without settlements, the messages in transit free their capacity when they arrive.
        return (!hasCredit() || queue.full()) && (spec().settles() || !hasInTransit());
    }

    @Override
    boolean isExhausted() {
        return obstructed
                || (selection == null ? dispatcher().nothingReady() : selection.isExhausted());
    }

    /** Returns true if messages were sent that the listener may still decline. */
    boolean hasInTransit() {
        return takenTag < lastTag;
    }

    /** Called if the next message waits for another consumer, and this one cannot take it. */
    void obstruct() {
        answer(null);
        if (!obstructed) {
            obstructed = true;
            dispatcher().scheduleDispatch();
        }
    }

    @Override
    void drain() {
        end.commands().drain(this);
        resumeDispatch();
    }

    /** Resumes dispatching after the consumer may have gained capacity or returned a message. */
    private void resumeDispatch() {
        dispatcher().consumers().changed(this);
        dispatcher().scheduleDispatchIfWaiting();
    }

    @Override
    public void onCommand(ConsumerCommands.Kind kind, long number) {
        if (closed && kind != ConsumerCommands.Kind.RESERVE && kind != ConsumerCommands.Kind.NOTE) {
            return;
        }
        switch (kind) {
            case RESERVE -> reserve(end.nextReservation());
            case ACKNOWLEDGE -> acknowledge(unsettled.find(number));
            case ACKNOWLEDGE_UP_TO -> acknowledgeUpTo(number);
            case RELEASE -> comeBack(unsettled.find(number), ReturnReason.RELEASED);
            case FAIL -> comeBack(unsettled.find(number), ReturnReason.FAILED);
            case GIVE_BACK -> comeBack(unsettled.find(number), ReturnReason.GIVEN_BACK);
            case EXCLUDE -> exclude(unsettled.find(number), ReturnReason.GIVEN_BACK);
            case EXCLUDE_FAILED -> exclude(unsettled.find(number), ReturnReason.FAILED);
            case RETRY -> retry(unsettled.find(number), ReturnReason.GIVEN_BACK);
            case RETRY_FAILED -> retry(unsettled.find(number), ReturnReason.FAILED);
            case NOTE -> setNote(closed ? -1 : unsettled.find(number), end.nextNote());
            case REJECT -> reject(unsettled.find(number));
            case RENEW_FOR -> renewMillis = number;
            case RENEW -> renew(unsettled.find(number), renewMillis);
            case LEASE_TOKEN -> leaseToken = number;
            case LEASE -> lease(unsettled.find(number));
            case TAKEN -> taken(number);
            case REFUSED -> {
                refusals++;
                paused = true;
                takeBack(number);
            }
            case RECALL -> {
                refusals++;
                takeBack(number);
            }
            case RESUME -> {
                paused = false;
                resumed = true;
            }
            case START -> awaitsStart = false;
            case TAKE -> {
                if (selection != null) {
                    selection.retryUnreadable();
                }
                long take = ++asked;
                if (missedSkipped) {
                    missedSkipped = false;
                    dispatcher().offerSkippedAgain();
                }
                queue.owner().upToDate(() -> lookedUp(take));
            }
            case PREFETCH -> prefetch = (int) number;
            case CANCEL -> {
                cancelled = true;
                answered = asked;
                takeBack(number);
                dispatcher().consumers().cancelled(this);
            }
            case CLOSE -> close(number);
        }
    }

    private void acknowledge(int at) {
        if (at >= 0) {
            long offset = unsettled.offset(at);
            settle(at).done(offset);
        }
    }

    private void reject(int at) {
        if (at >= 0) {
            long offset = unsettled.offset(at);
            settle(at).reject(offset);
        }
    }

    private void reserve(ConsumerEndpoint.Reservation wanted) {
        var reserved = new ReservedMessages(queue);
        for (long tag : wanted.tags()) {
            int at = closed ? -1 : unsettled.find(tag);
            if (at < 0) {
                reserved.missed();
            } else {
                long offset = unsettled.offset(at);
                reserved.add(settle(at), offset);
            }
        }
        queue.writer().whenDurable(_ -> wanted.answer().complete(reserved));
    }

    private MessageSource settle(int at) {
        if (unsettled.timer(at) != TimerWheel.NONE
                && end.extendsDeadlines()
                && at == unsettled.oldest()) {
            progressMillis = queue.executor().durations().nowMillis();
        }
        disarm(at);
        return unsettled.remove(at);
    }

    private void acknowledgeUpTo(long tag) {
        int at = unsettled.oldest();
        while (at >= 0 && unsettled.tag(at) <= tag) {
            acknowledge(at);
            at = unsettled.oldest();
        }
    }

    private void comeBack(int at, ReturnReason how) {
        if (at >= 0) {
            long offset = unsettled.offset(at);
            settle(at).requeue(offset, how);
        }
    }

    private void retry(int at, ReturnReason how) {
        if (at >= 0) {
            long offset = unsettled.offset(at);
            settle(at).requeue(offset, how, renewMillis);
        }
    }

    private void setNote(int at, byte[] note) {
        if (at >= 0) {
            unsettled.source(at).setNote(unsettled.offset(at), note);
        } else {
            queue.noteBudget().remove(note);
        }
    }

    private void exclude(int at, ReturnReason how) {
        if (at < 0) {
            end.exclusionsEnded(1);
            return;
        }
        requireNonNull(excluder).exclude(this, unsettled.source(at), unsettled.offset(at));
        comeBack(at, how);
    }

    /** See {@link Consumers#moved}. */
    void moved(MessageSource from, long offset, MessageSource to, long there) {
        unsettled.move(from, offset, to, there);
    }

    /** Revokes this consumer's unsettled messages from {@code source} without requeueing them. */
    void revoke(MessageSource source) {
        for (int at = unsettled.next(0); at >= 0; at = unsettled.next(at + 1)) {
            if (unsettled.source(at).equals(source)) {
                long tag = unsettled.tag(at);
                acknowledge(at);
                end.execute(() -> end.overdue(tag));
            }
        }
        dispatcher().consumers().changed(this);
    }

    // Acknowledgement deadlines.

    private void renew(int at, long millis) {
        if (at >= 0 && millis == 0) {
            comeBack(at, ReturnReason.RELEASED);
        } else if (at >= 0) {
            disarm(at);
            arm(at, millis);
        }
    }

    private void lease(int at) {
        if (at >= 0 && queue.overTopic() && unsettled.source(at).isActive()) {
            long offset = unsettled.offset(at);
            settle(at).lease(offset, leaseToken, renewMillis);
        } else {
            renew(at, renewMillis);
        }
    }

    private void arm(int at, long millis) {
        if (millis >= 0 && spec().settles()) {
            TimerService<Timed> durations = queue.executor().durations();
            unsettled.setTimer(
                    at, durations.add(durations.nowMillis() + millis, this, unsettled.tag(at)));
        }
    }

    private void disarm(int at) {
        int timer = unsettled.timer(at);
        if (timer != TimerWheel.NONE) {
            queue.executor().durations().remove(timer);
            unsettled.setTimer(at, TimerWheel.NONE);
        }
    }

    /** Requeues a message whose acknowledgement deadline has passed, and notifies the consumer. */
    @Override
    public void due(long tag) {
        int at = unsettled.find(tag);
        unsettled.setTimer(at, TimerWheel.NONE);
        long nowMillis = queue.executor().durations().nowMillis();
        long timeoutMillis = queue.options().acknowledgeWithinMillis();
        if (progressMillis > nowMillis - timeoutMillis) {
            arm(at, timeoutMillis - (nowMillis - progressMillis));
            return;
        }
        comeBack(at, ReturnReason.RELEASED);
        end.execute(() -> end.overdue(tag));
        resumeDispatch();
    }

    /** Resets the deadline of all unsettled messages to {@code millis} from now; -1 removes it. */
    void changeWithin(long millis) {
        for (int at = unsettled.next(0); at >= 0; at = unsettled.next(at + 1)) {
            disarm(at);
            arm(at, millis);
        }
    }

    /**
     * Records that the listener accepted all messages up to {@code tag}, so that more may be sent.
     */
    private void taken(long tag) {
        if (tag > takenTag) {
            turn = dispatcher().consumers().nextTurn();
        }
        takenTag = Math.max(takenTag, tag);
        while (!underWay.isEmpty() && underWay.element().lastTag() <= tag) {
            DeliveryBatch shown = underWay.remove();
            bytesUnderWay -= shown.bytes();
            shown.releaseReserved();
        }
        if (!spec().settles()) {
            acknowledgeUpTo(tag);
        }
    }

    /** Requeues the messages that were sent after {@code lastTaken} and never accepted. */
    private void takeBack(long lastTaken) {
        taken(lastTaken);
        int at = unsettled.youngest();
        while (at >= 0 && unsettled.tag(at) > lastTaken) {
            comeBack(at, ReturnReason.UNSEEN);
            at = unsettled.youngest();
        }
        takenTag = lastTag;
        dropUnderWay();
    }

    private void dropUnderWay() {
        underWay.forEach(DeliveryBatch::releaseReserved);
        if (filling != null) {
            filling.releaseReserved();
        }
        underWay.clear();
        bytesUnderWay = 0;
        filling = null;
    }

    private void close(long lastTaken) {
        closed = true;
        takeBack(lastTaken);
        for (int at = unsettled.oldest(); at >= 0; at = unsettled.oldest()) {
            comeBack(at, ReturnReason.FAILED);
        }
        dispatcher().consumers().closed(this);
        if (selection != null) {
            selection.leave(this);
        }
    }

    // Calls from the queue.

    /** Returns true if this consumer has capacity for a message. */
    boolean room() {
        return hasCredit()
                && !paused
                && !awaitsStart
                && lastTag - takenTag < MAX_UNDER_WAY
                && bytesUnderWay < MAX_BYTES_UNDER_WAY;
    }

    /** Returns true if the consumer wants another message, even if its connection is busy. */
    boolean hasCredit() {
        return !closed && (takes() || (!cancelled && unsettled.size() < prefetch));
    }

    boolean accepts(RecordView record) {
        return accepts.test(record);
    }

    /** Notes a skipped message, so that the next single-message request can still get it. */
    void skipped(RecordView record) {
        missedSkipped = missedSkipped || (!counted() && !takes() && accepts(record));
    }

    /** Returns true if a single-message request is pending. */
    boolean takes() {
        return asked > answered;
    }

    /** Returns true if this is a push consumer, which receives messages without requesting each. */
    boolean counted() {
        return !cancelled && spec().prefetch() > 0;
    }

    /** Returns false for a message that this consumer's selector or exclusions pass. */
    boolean selects(MessageSource source, RecordView record) {
        return selection == null || selection.selects(source, record);
    }

    @Override
    public boolean keepsGroups() {
        return !closed
                && (unsettled.size() > 0 || (counted() && dispatcher().consumers().isTurnOf(this)));
    }

    @Override
    public long lastTag() {
        return lastTag;
    }

    @Override
    public boolean isUnsettled(long tag) {
        return unsettled.find(tag) >= 0;
    }

    DeliveryMemory newDeliveryMemory() {
        return new DeliveryMemory(queue.executor(), () -> dispatcher().scheduleDispatch());
    }

    /**
     * Adds a message to the batch that {@link #send} sends next.
     *
     * @param reserved the memory reservation of a large message, or null; ownership is taken
     * @return true if the message is the first of its batch
     */
    boolean give(MessageSource source, RecordView record, @Nullable Registration reserved) {
        long offset = record.offset();
        boolean first = filling == null;
        DeliveryBatch deliveryBatch = filling;
        if (deliveryBatch == null) {
            deliveryBatch =
                    new DeliveryBatch(
                            refusals, lastTag + 1, queue.executor().delivery().nowMillis());
            filling = deliveryBatch;
        }
        if (reserved != null) {
            deliveryBatch.addReserved(reserved);
        }
        RecordCopy copy = record.copy();
        source.addTo(deliveryBatch, copy, offset);
        int returns = source.returns(offset);
        if (returns != 0) {
            queue.redelivered(returns);
        }
        bytesUnderWay += copy.sizeBytes();
        lastTag++;
        answered += takes() ? 1 : 0;
        unsettled.add(lastTag, source, offset);
        arm(unsettled.youngest(), queue.options().acknowledgeWithinMillis());
        source.handOut(offset, this);
        return first;
    }

    /** Sends the batch of the current dispatch run to the consumer's event loop. */
    void send() {
        DeliveryBatch deliveryBatch = filling;
        if (deliveryBatch == null) {
            return;
        }
        deliveryBatch.remaining = queue.limits().ready();
        filling = null;
        underWay.add(deliveryBatch);
        if (!end.execute(() -> end.show(deliveryBatch))) {
            close(takenTag); // The consumer's event loop has terminated.
            dispatcher().scheduleDispatchIfWaiting();
        }
    }

    private void lookedUp(long take) {
        lookedUp = Math.max(lookedUp, take);
        dispatcher().scheduleDispatch();
    }

    /** Returns true if a single-message request has searched the log and is still pending. */
    boolean awaitsAnswer() {
        return answered < lookedUp;
    }

    /** See {@link Consumers#answer}. */
    void answer(@Nullable Refusal refusal) {
        for (; answered < lookedUp; answered++) {
            end.execute(() -> end.nothingReady(refusal));
        }
    }

    @Override
    public void end(Refusal reason) {
        closed = true;
        dropUnderWay();
        changeWithin(-1);
        end.execute(() -> end.end(reason));
    }

    /** Keeps an active message from being offered to a consumer again. */
    public interface Excluder {
        void exclude(AttachedConsumer consumer, MessageSource source, long offset);
    }

    /** The consumers that share a selector, as one of them sees the group. */
    interface SelectorGroup {
        boolean selects(MessageSource source, RecordView record);

        /** Returns true if every ready message has been examined. */
        boolean isExhausted();

        /**
         * Examines the messages again that were passed because no member was allowed to read them.
         */
        void retryUnreadable();

        void leave(AttachedConsumer member);
    }
}
