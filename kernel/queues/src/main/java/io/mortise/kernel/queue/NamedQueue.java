// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.DeadLetters;
import io.mortise.kernel.queue.core.Affinity;
import io.mortise.kernel.queue.core.AttachedBrowser;
import io.mortise.kernel.queue.core.AttachedConsumer;
import io.mortise.kernel.queue.core.Attachment;
import io.mortise.kernel.queue.core.ConsumerEndpoint;
import io.mortise.kernel.queue.core.QueueState;
import io.mortise.kernel.queue.core.ReadyQueue;
import io.mortise.kernel.queue.core.Scans;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.kernel.queue.store.StoredQueue;
import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.kernel.traffic.Volume;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.ConsumerSpec;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueBrowser;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueListener;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The thread-safe handle of a queue. It forwards operations to the queue's executor ({@code
 * QueueExecutor}).
 */
public sealed class NamedQueue implements Queue permits SourcedQueue {
    private static final long FIRST_CHECK_NANOS = 10_000_000L;
    private static final long LAST_CHECK_NANOS = 4_000_000_000L;

    private final QueueReader reader;
    private @Nullable DeliveryHorizons horizons;

    // Used only by the caller of takeVolume.
    private long sampledArrivals;
    private long sampledRemovals;

    NamedQueue(QueueReader reader) {
        this.reader = reader;
    }

    QueueState state() {
        return reader.state();
    }

    QueueReader reader() {
        return reader;
    }

    private QueueStateWriter writer() {
        return reader.writer();
    }

    void begin(Collection<QueueFilter> filters, QueueStateWriter.Confirmation then) {
        state().executor().execute(() -> reader.begin(filters, then));
    }

    void resume(StoredQueue stored) {
        state().executor().execute(() -> reader.resume(stored));
    }

    /**
     * Completes when the resumed queue has caught up and freed its readers, or after about 10 s.
     */
    CompletableFuture<Void> caughtUp() {
        var done = new CompletableFuture<Void>();
        state().executor().execute(() -> checkCaughtUp(FIRST_CHECK_NANOS, done));
        return done;
    }

    private void checkCaughtUp(long pauseNanos, CompletableFuture<Void> done) {
        if (reader.backlogs().anyBehind()
                && !reader.backlogs().anyCold()
                && pauseNanos <= LAST_CHECK_NANOS) {
            state().executor()
                    .later(() -> checkCaughtUp(pauseNanos + pauseNanos / 2, done), pauseNanos);
        } else {
            reader.rest();
            done.complete(null);
        }
    }

    /**
     * Writes a snapshot of the queue, for example because the state log was reloaded and may lack
     * the latest changes.
     */
    void noteAgain() {
        state().executor().execute(writer()::writeSnapshot);
    }

    /** See {@code QueueStatistics.oldestMillis}. */
    long oldestMillis() {
        return reader.oldestMillis();
    }

    /** Returns the horizons of a shared subscription. */
    public synchronized DeliveryHorizons horizons() {
        if (horizons == null) {
            horizons = new DeliveryHorizons(reader);
        }
        return horizons;
    }

    void tidy() {
        if (reader.isSharedSubscription()) {
            horizons().tidy();
        }
        state().executor()
                .execute(
                        () -> {
                            if (!state().ended()) {
                                reader.tidy();
                            }
                        });
    }

    /** Calls {@code then} when all earlier operations are durable. */
    void whenDurable(QueueStateWriter.Confirmation then) {
        state().executor().execute(() -> writer().whenDurable(then));
    }

    @Override
    public QueueSpec spec() {
        return state().spec();
    }

    @Override
    public List<QueueFilter> filters() {
        return reader.filters().list();
    }

    private @Nullable Refusal gone() {
        return state().ended()
                ? new Refusal(Reason.UNKNOWN_RESOURCE, "queue '" + spec().name() + "' is deleted")
                : null;
    }

    interface Task<T> {
        void run(RepliedStage<T> reply);
    }

    <T> CompletionStage<T> ask(Executor executor, Task<T> task) {
        RepliedStage<T> reply = new RepliedStage<>(executor);
        state().executor()
                .execute(
                        () -> {
                            Refusal refusal = gone();
                            if (refusal == null) {
                                task.run(reply);
                            } else {
                                reply.refuse(refusal);
                            }
                        });
        return reply.stage();
    }

    /**
     * Completes {@code reply} with {@code value}, or fails it if there is a refusal or the queue
     * was deleted.
     */
    <T> void complete(RepliedStage<T> reply, T value, @Nullable Refusal refusal) {
        reply.complete(value, refusal == null ? gone() : refusal);
    }

    @Override
    public CompletionStage<Void> addFilter(QueueFilter filter, Executor executor) {
        return this.<Void>ask(
                executor,
                reply -> {
                    String fault = CompiledSelector.fault(filter.selector());
                    if (fault == null) {
                        reader.filters().add(filter, it -> complete(reply, null, it));
                    } else {
                        reply.refuse(
                                Reason.INVALID_REQUEST, "queue '" + spec().name() + "': " + fault);
                    }
                });
    }

    @Override
    public CompletionStage<Void> removeFilter(QueueFilter filter, Executor executor) {
        return this.<Void>ask(
                executor,
                reply -> reader.filters().remove(filter, it -> complete(reply, null, it)));
    }

    @Override
    public QueueConsumer consume(ConsumerSpec consumer, QueueListener listener) {
        return consume(consumer, listener, address -> true);
    }

    @Override
    public QueueConsumer consumeReadable(
            ConsumerSpec consumer, QueueListener listener, Predicate<StoredMessage> readable) {
        return attachReadable(consumer, listener, readable, AttachedConsumer::attach);
    }

    @Override
    public void dropUnreadable(Predicate<StoredMessage> readable) {
        state().dropUnreadable(readable);
    }

    @Override
    public void groupBy(String identifier) {
        if (!state().isFifo()) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "a queue that is ordered by key, or reads a whole topic, has no groups");
        }
        state().groupBy(identifier);
    }

    @Override
    public QueueConsumer consumeSelected(
            ConsumerSpec consumer,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            Selector selector) {
        CompiledSelector compiled = compile(selector);
        if (!state().isFifo()) {
            throw new RefusedException(
                    Reason.UNSUPPORTED,
                    "queue '"
                            + spec().name()
                            + "' is ordered by key or reads a whole topic, so its consumers cannot"
                            + " have selectors");
        }
        return attachReadable(
                consumer, listener, readable, it -> Scans.of(state()).attach(compiled, it));
    }

    private QueueConsumer attachReadable(
            ConsumerSpec consumer,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            Consumer<AttachedConsumer> attach) {
        var end = new ConsumerEndpoint(consumer, listener);
        var attached = new AttachedConsumer(state(), false, end, readable::test, null);
        if (state().isFifo()) {
            attached.allowExclusions(Scans::exclude);
        }
        // A consumer without credit attaches with a prefetch of 1 in order to be counted, and then
        // lowers it.
        boolean defersStart = consumer.prefetch() == 1;
        if (defersStart) {
            attached.awaitStart();
        }
        connect(end, attached, () -> attach.accept(attached));
        if (defersStart) {
            end.startAfterCurrentTask();
        }
        return end;
    }

    @Override
    public QueueBrowser browse(
            Executor loop,
            QueueListener listener,
            Predicate<StoredMessage> readable,
            @Nullable Selector selector) {
        Predicate<StoredMessage> selects =
                selector == null ? _ -> true : compile(selector)::selects;
        var end = new ConsumerEndpoint(new ConsumerSpec(loop, 0, 0, false), listener);
        var browser = new AttachedBrowser(state(), end, selects.and(readable));
        connect(end, browser, browser::attach);
        return end;
    }

    /** Parses a selector, or throws a {@link RefusedException} with its syntax error. */
    static CompiledSelector compile(Selector selector) {
        try {
            return new CompiledSelector(selector);
        } catch (IllegalArgumentException invalid) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST, String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Attaches a consumer that receives only the messages whose address passes {@code readable}.
     * The predicate is evaluated on the queue's executor. A message that no consumer accepts stays
     * ready.
     */
    public QueueConsumer consume(
            ConsumerSpec consumer, QueueListener listener, Predicate<Address> readable) {
        return attach(false, consumer, listener, it -> readable.test(it.address()), null);
    }

    /**
     * As {@link #consume(ConsumerSpec, QueueListener, Predicate)}, for a member of a shared
     * subscription.
     */
    public QueueConsumer consume(
            ConsumerSpec consumer,
            QueueListener listener,
            Predicate<RecordView> accepts,
            ShareStrategy strategy,
            String clientId) {
        Affinity affinity =
                strategy == ShareStrategy.ROUND_ROBIN
                        ? null
                        : new Affinity(strategy, clientId.hashCode());
        return attach(false, consumer, listener, accepts, affinity);
    }

    /** Returns the number of push consumers. Only for a consumer's predicate, on the executor. */
    public int consumerCount() {
        return state().dispatcher().consumers().count();
    }

    /** Returns the partition that holds a message which one of these queues is delivering. */
    public static PartitionKey partitionOf(QueueDelivery delivery) {
        return ((ConsumerEndpoint) delivery).partitionKey();
    }

    /**
     * Acknowledges a message of a recovered queue that has no consumers yet. Has no effect if the
     * message was acknowledged before.
     *
     * @return a stage that completes when the acknowledgement is durable
     */
    public CompletionStage<Void> acknowledgeRecovered(
            PartitionKey partition, long offset, Executor executor) {
        return this.<Void>ask(
                executor,
                reply -> {
                    Backlog backlog = reader.backlogs().get(partition);
                    if (backlog != null) {
                        backlog.acknowledgeRecovered(offset);
                    }
                    writer().whenDurable(it -> complete(reply, null, it));
                });
    }

    private QueueConsumer attach(
            boolean toDead,
            ConsumerSpec consumer,
            QueueListener listener,
            Predicate<RecordView> accepts,
            @Nullable Affinity affinity) {
        ConsumerEndpoint end = new ConsumerEndpoint(consumer, listener);
        AttachedConsumer attached = new AttachedConsumer(state(), toDead, end, accepts, affinity);
        connect(end, attached, attached::attach);
        return end;
    }

    private void connect(ConsumerEndpoint end, Attachment attached, Runnable attach) {
        end.attach(attached);
        state().executor()
                .execute(
                        () -> {
                            Refusal refusal = gone();
                            if (refusal == null) {
                                attach.run();
                            } else {
                                attached.end(refusal);
                            }
                        });
        end.closeWithPlugin();
    }

    @Override
    public QueueConsumer consumeDead(ConsumerSpec consumer, QueueListener listener) {
        return attach(true, consumer, listener, _ -> true, null);
    }

    @Override
    public boolean accepts() {
        return state().accepts();
    }

    @Override
    public CompletionStage<Void> change(QueueOptions options, Executor executor) {
        return this.<Void>ask(
                executor,
                reply -> {
                    if (state().overTopic()
                            || options.orderedByKey() == spec().options().orderedByKey()) {
                        reader.change(options, it -> complete(reply, null, it));
                    } else {
                        reply.refuse(
                                Reason.INVALID_REQUEST,
                                "queue '"
                                        + spec().name()
                                        + "': ordering by key cannot be changed after the queue is"
                                        + " created");
                    }
                });
    }

    @Override
    public CompletionStage<QueueCounts> counts(Executor executor) {
        return ask(
                executor,
                reply -> reader.statistics().take(counts -> complete(reply, counts, null)));
    }

    @Override
    public <T> CompletionStage<Optional<T>> peek(
            Function<StoredMessage, T> mapper, Executor executor) {
        // Taking the statistics finds the age of each partition's first message.
        return this.<CompletionStage<Optional<T>>>ask(
                        Runnable::run,
                        reply ->
                                reader.statistics()
                                        .take(
                                                _ ->
                                                        complete(
                                                                reply,
                                                                OldestMessage.read(reader, mapper),
                                                                null)))
                .thenCompose(Function.identity())
                .whenCompleteAsync((_, _) -> {}, executor);
    }

    /**
     * Like {@link #counts}, but omits the messages that the queue has yet to find in the object
     * store.
     */
    public CompletionStage<QueueCounts> knownCounts(Executor executor) {
        return ask(
                executor,
                reply -> {
                    if (reader.backlogs().anyCold()) {
                        complete(reply, reader.statistics().counts(), null);
                    } else {
                        reader.statistics().take(counts -> complete(reply, counts, null));
                    }
                });
    }

    /**
     * Returns a view of the ready messages, including all that were acknowledged to their
     * publishers before this call.
     */
    public CompletionStage<WaitingMessages> waiting(Executor executor) {
        return ask(
                executor,
                reply ->
                        reader.upToDate(
                                () ->
                                        complete(
                                                reply,
                                                new WaitingMessages(
                                                        this,
                                                        reader,
                                                        WaitingMessages.ranges(reader)),
                                                null)));
    }

    /** Returns a view of those messages of a preview that are still ready. */
    public CompletionStage<WaitingMessages> waiting(List<ReadyRange> bounds, Executor executor) {
        return within(
                bounds,
                executor,
                reply -> complete(reply, new WaitingMessages(this, reader, bounds), null));
    }

    /** Returns the ranges of the messages that a purge would drop now. */
    public CompletionStage<List<ReadyRange>> readyRanges(Executor executor) {
        return ask(
                executor,
                reply ->
                        reader.upToDate(
                                () ->
                                        complete(
                                                reply,
                                                WaitingMessages.withUnready(
                                                        reader, WaitingMessages.ranges(reader)),
                                                null)));
    }

    /** Drops those messages of a preview that are still ready, and returns their number. */
    public CompletionStage<Long> purge(List<ReadyRange> bounds, Executor executor) {
        return within(
                bounds,
                executor,
                reply -> {
                    long dropped = 0;
                    for (ReadyRange range : bounds) {
                        ReadyQueue line = WaitingMessages.line(reader, range);
                        dropped += line == null ? 0 : line.remove(range.from(), range.to());
                    }
                    Long answer = dropped;
                    state().dispatcher().scheduleDispatchIfWaiting();
                    writer().whenDurable(it -> complete(reply, answer, it));
                });
    }

    /**
     * Runs a task in the same step as the check that no range has more than its preview counted.
     */
    private <T> CompletionStage<T> within(
            List<ReadyRange> bounds, Executor executor, Task<T> task) {
        return ask(
                executor,
                reply ->
                        reader.upToDate(
                                () -> {
                                    Refusal refusal =
                                            bounds.stream().anyMatch(this::hasGrown)
                                                    ? outdatedPreview()
                                                    : gone();
                                    if (refusal == null) {
                                        task.run(reply);
                                    } else {
                                        reply.refuse(refusal);
                                    }
                                }));
    }

    private boolean hasGrown(ReadyRange range) {
        ReadyQueue line = WaitingMessages.line(reader, range);
        return line != null && range.isExceededBy(line.waiting());
    }

    private Refusal outdatedPreview() {
        return new Refusal(
                Reason.IN_USE,
                "messages that the preview did not count have become ready in queue '%s'; preview again"
                        .formatted(spec().name()));
    }

    /** Returns the number of its ready, unacknowledged, delayed and dead messages in a topic. */
    public CompletionStage<Long> pendingIn(Topic topic, Executor executor) {
        return ask(
                executor,
                reply -> {
                    Runnable count = () -> complete(reply, pendingIn(topic), null);
                    if (reader.filters().mayMatchIn(topic)) {
                        reader.upToDate(count);
                    } else {
                        count.run();
                    }
                });
    }

    private long pendingIn(Topic topic) {
        long pending = 0;
        for (Backlog backlog : reader.backlogs().busy()) {
            if (backlog.key().topic().equals(topic.id())) {
                DeadLetters dead = backlog.deadLetters();
                pending += backlog.active().size() + (dead == null ? 0 : dead.size());
            }
        }
        return pending;
    }

    @Override
    public CompletionStage<Long> purge(Executor executor) {
        return ask(
                executor,
                reply ->
                        reader.upToDate(
                                () -> {
                                    long dropped = reader.purge();
                                    writer().whenDurable(it -> complete(reply, dropped, it));
                                }));
    }

    @Override
    public CompletionStage<Long> delete(boolean ifUnused, boolean ifEmpty, Executor executor) {
        return ask(
                executor,
                reply ->
                        reader.upToDate(
                                () -> {
                                    Refusal refusal = refusal(ifUnused, ifEmpty);
                                    if (refusal == null) {
                                        delete(reply);
                                    } else {
                                        reply.refuse(refusal);
                                    }
                                }));
    }

    /** Returns the messages that a deletion would discard now. */
    public CompletionStage<QueueContents> contents(Executor executor) {
        return ask(
                executor,
                reply ->
                        reader.afterAppended(
                                () -> complete(reply, QueueContents.of(reader), null)));
    }

    /**
     * Like {@link #delete}, after a check that runs in the same step.
     *
     * @param check throws a {@link RefusedException} to keep the queue. It must not block
     */
    public CompletionStage<Long> deleteAfter(Consumer<QueueContents> check, Executor executor) {
        return ask(executor, reply -> reader.afterAppended(() -> deleteAfter(check, reply)));
    }

    private void deleteAfter(Consumer<QueueContents> check, RepliedStage<Long> reply) {
        Refusal gone = gone();
        if (gone != null) {
            reply.refuse(gone);
            return;
        }
        try {
            check.accept(QueueContents.of(reader));
        } catch (RefusedException refused) {
            reply.refuse(refused.refusal());
            return;
        }
        delete(reply);
    }

    private @Nullable Refusal refusal(boolean ifUnused, boolean ifEmpty) {
        QueueCounts counts = reader.statistics().counts();
        if (ifUnused && counts.consumers() > 0) {
            return new Refusal(
                    Reason.IN_USE,
                    "queue '" + spec().name() + "' has " + counts.consumers() + " consumers");
        }
        long messages = counts.ready() + counts.dead();
        if (ifEmpty && messages > 0) {
            return new Refusal(
                    Reason.IN_USE, "queue '" + spec().name() + "' has " + messages + " messages");
        }
        return gone();
    }

    private void delete(RepliedStage<Long> reply) {
        long ready = reader.statistics().counts().ready();
        reader.end(
                new Refusal(Reason.UNKNOWN_RESOURCE, "queue '" + spec().name() + "' is deleted"));
        writer().delete(refusal -> reply.complete(ready, refusal));
    }

    /**
     * Writes pending settlements and closes the queue at shutdown, then runs {@code then} on the
     * queue's executor.
     */
    void close(Refusal reason, Runnable then) {
        state().executor()
                .execute(
                        () -> {
                            state().executor().turn().run();
                            writer().writeDeferred();
                            state().executor().turn().run();
                            writer().end();
                            reader.end(reason);
                            then.run();
                        });
    }

    /**
     * Returns a recent count of the ready, delayed and unacknowledged messages, without waiting.
     */
    public long estimatedBacklog() {
        return reader.state().estimatedBacklog();
    }

    /**
     * Recent counts of a queue.
     *
     * @param repeatedDeliveries the deliveries of messages that had been returned five times or
     *     more. It may overflow
     */
    public record Estimates(long ready, long inFlight, int repeatedDeliveries) {}

    /** Returns recent counts without waiting. */
    public Estimates estimates() {
        QueueState state = reader.state();
        return new Estimates(
                state.estimatedReady(), state.estimatedInFlight(), state.repeatedDeliveries());
    }

    /**
     * Returns the numbers of messages that have entered and left the queue since the last call,
     * without waiting. Must not be called concurrently.
     */
    public Volume takeVolume() {
        long counted = reader.state().estimatedArrivals();
        long removals = counted - estimatedBacklog();
        // The counts are not read atomically, so their difference can decrease.
        long arrivals = Math.max(sampledArrivals, counted - reader.state().estimatedRecovered());
        var volume =
                new Volume(
                        arrivals - sampledArrivals, 0, Math.max(0, removals - sampledRemovals), 0);
        sampledArrivals = arrivals;
        sampledRemovals = removals;
        return volume;
    }
}
