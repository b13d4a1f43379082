// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.SerialExecutor;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.ExemptHolding;
import io.mortise.kernel.delivery.publish.RetainedSink;
import io.mortise.kernel.held.HeldLogLoader.Opened;
import io.mortise.kernel.held.HeldRecords.Stored;
import io.mortise.kernel.partition.LogDiscards;
import io.mortise.kernel.partition.TransactionalPartition;
import io.mortise.kernel.partition.settings.LinkOwner;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.HeldMessage;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.plugin.Metrics;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The broker's implementation of {@link HeldMessages}. Validates calls and runs them on one serial
 * executor, where they wait while the log is being replayed. The log is created when the first
 * message is held. Thread-safe and non-blocking.
 */
public final class BrokerHeldMessages implements HeldMessages, ExemptHolding, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerHeldMessages.class);
    private static final long MAX_BYTES_AT_ONCE = 32 << 20;
    private static final long MAX_UNWRITTEN_BYTES = 64 << 20;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final DeliveryServices services;
    private final Supplier<CompletionStage<Long>> producerIds;
    private final HeldLimits limits;
    private final Executor serialExecutor;
    private final Registration deletions;
    private final AtomicLong unwrittenBytes = new AtomicLong();

    /**
     * Calls that wait for the log to open. This and the following fields are confined to the serial
     * executor.
     */
    private final ArrayDeque<Call<?>> waiting = new ArrayDeque<>();

    /** Volatile because the metric reads it from another thread. */
    private volatile @Nullable HeldMessageStore holding;

    private @Nullable RetainedSink retained;
    private boolean opening;
    private boolean warned;

    /** The refusal for all further calls, or null while calls are served. */
    private @Nullable Refusal over;

    /** The messages of one call. */
    private record Batch(
            String owner,
            Topic topic,
            int partition,
            List<HeldMessage> messages,
            long bytes,
            @Nullable Once once,
            boolean exempt) {
        Batch {
            messages = List.copyOf(messages);
        }

        boolean isDuplicate(HeldMessageStore holding) {
            return once != null && holding.knows(once);
        }
    }

    private record Call<T>(
            Function<HeldMessageStore, CompletionStage<T>> work, CompletableFuture<T> answer) {
        void run(HeldMessageStore on) {
            completedFuture(on)
                    .thenCompose(work)
                    .whenComplete(
                            (value, failed) -> {
                                if (failed == null) {
                                    answer.complete(value);
                                } else {
                                    answer.completeExceptionally(Stages.cause(failed));
                                }
                            });
        }
    }

    /**
     * Creates the service, which writes nothing before {@link #resume} or its first call.
     *
     * @param producerIds supplies a new, unique producer id on each call
     */
    public BrokerHeldMessages(
            DeliveryServices services,
            Supplier<CompletionStage<Long>> producerIds,
            HeldLimits limits,
            Metrics metrics) {
        this.limits = limits;
        this.services = services;
        this.producerIds = producerIds;
        this.serialExecutor = new SerialExecutor(services.scheduler()::execute);
        this.deletions = services.topics().onChange(serialExecutor, new Deletions());
        metrics.gauge(
                "mortise_held_messages",
                "Messages that wait until they are due or committed",
                this::size);
    }

    /** Loads the held messages of an earlier run in the background. */
    public void resume() {
        if (any()) {
            serialExecutor.execute(this::open);
        }
    }

    /**
     * Begins to append due MQTT and AMQP messages. Call it once the append order and the retained
     * messages have been recovered.
     */
    public void startRounds(RetainedSink sink) {
        serialExecutor.execute(
                () -> {
                    retained = sink;
                    HeldMessageStore now = holding;
                    if (now != null) {
                        now.startRounds(sink);
                    }
                });
    }

    /** Returns the view of held messages for the admin API. */
    public HeldDirectory directory() {
        return new HeldDirectory(this, services.topics());
    }

    /** Returns the size of a tenant's held messages, as its quota counts it. */
    public long bytesOf(TenantId tenant) {
        HeldMessageStore now = holding;
        return now == null ? 0 : now.index().bytes(tenant);
    }

    private double size() {
        HeldMessageStore now = holding;
        return now == null ? 0 : now.index().size();
    }

    private boolean any() {
        return services.topics().find(TenantId.DEFAULT, HeldLogLoader.TOPIC) != null;
    }

    @Override
    public CompletionStage<Long> hold(
            String owner,
            Topic topic,
            int partition,
            List<HeldMessage> messages,
            @Nullable Once once) {
        long bytes = messages.stream().mapToLong(HeldRecords::bytes).sum();
        return hold(new Batch(owner, topic, partition, messages, bytes, once, false));
    }

    @Override
    public CompletionStage<Long> holdExempt(
            String owner, Topic topic, int partition, HeldMessage message) {
        long bytes = HeldRecords.bytes(message);
        return hold(new Batch(owner, topic, partition, List.of(message), bytes, null, true));
    }

    @Override
    public @Nullable Refusal checkQuota(TenantId tenant) {
        return limits.quotaRefusal(bytesOf(tenant), tenant);
    }

    private CompletionStage<Long> hold(Batch batch) {
        Refusal refusal =
                refusal(batch.topic(), batch.partition(), batch.messages(), batch.bytes());
        return refusal == null
                ? store(batch, false)
                : CompletableFuture.failedFuture(refusal.asException());
    }

    @Override
    public CompletionStage<Admitted> admit(
            String owner,
            Topic topic,
            int partition,
            List<HeldMessage> messages,
            @Nullable Once once) {
        long bytes = messages.stream().mapToLong(HeldRecords::bytes).sum();
        Refusal refusal = refusal(topic, partition, messages, bytes);
        if (refusal != null) {
            return CompletableFuture.failedFuture(refusal.asException());
        }
        var batch = new Batch(owner, topic, partition, messages, bytes, once, false);
        return call(
                holding -> {
                    if (!batch.isDuplicate(holding)) {
                        checkLimits(holding, batch);
                    }
                    return completedFuture(() -> store(batch, true));
                });
    }

    private CompletionStage<Long> store(Batch batch, boolean admitted) {
        long bytes = batch.bytes();
        unwrittenBytes.addAndGet(bytes);
        CompletableFuture<Long> answer = call(holding -> store(holding, batch, admitted));
        answer.whenComplete((_, _) -> unwrittenBytes.addAndGet(-bytes));
        return answer;
    }

    private CompletionStage<Long> store(HeldMessageStore holding, Batch batch, boolean admitted) {
        if (batch.isDuplicate(holding)) {
            return holding.durable().thenApply(_ -> -1L);
        }
        Topic topic = batch.topic();
        if (services.topics().find(topic.id()) == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_TOPIC, "topic '" + topic.name() + "' was deleted");
        }
        if (!admitted) {
            checkLimits(holding, batch);
        }
        var to = new PartitionKey(topic.id(), batch.partition());
        long now = services.clock().wallMillis();
        return holding.hold(
                batch.messages().stream()
                        .map(it -> new Stored(batch.owner(), to, now, it))
                        .toList(),
                batch.once());
    }

    private void checkLimits(HeldMessageStore holding, Batch batch) {
        Topic topic = batch.topic();
        List<HeldMessage> messages = batch.messages();
        String link = LinkOwner.of(topic);
        if (link != null) { // The link has taken the topic while this call was waiting.
            throw LinkOwner.readOnly(topic.name(), link).asException();
        }
        LogDiscards.requireUnsealed(topic.partition(batch.partition()));
        String fullDisk = holding.fullDisk();
        if (fullDisk != null) {
            throw new RefusedException(
                    Reason.STORAGE_UNAVAILABLE,
                    "held messages for topic '"
                            + topic.name()
                            + "' cannot be written: "
                            + fullDisk);
        }
        long undecided =
                messages.stream().filter(it -> it.dueMillis() == HeldMessage.UNDECIDED).count();
        Refusal refusal = limits.refusal(holding.index(), topic, messages.size(), undecided);
        if (refusal == null && !batch.exempt()) {
            refusal = limits.quotaRefusal(holding.index().bytes(topic.tenant()), topic.tenant());
        }
        if (refusal == null && (undecided > 0 || HeldLimits.hasMany(holding.index(), topic))) {
            refusal = services.memory().admit("a delayed or uncommitted message");
        }
        if (refusal != null) {
            throw refusal.asException();
        }
    }

    private @Nullable Refusal refusal(
            Topic topic, int partition, List<HeldMessage> messages, long bytes) {
        if (partition < 0 || partition >= topic.partitionCount()) {
            return new Refusal(
                    Reason.INVALID_REQUEST, topic.name() + " has no partition " + partition);
        }
        String link = LinkOwner.of(topic);
        if (link != null) {
            return LinkOwner.readOnly(topic.name(), link);
        }
        if (!(topic.partition(partition) instanceof TransactionalPartition log)) {
            return new Refusal(
                    Reason.NOT_READY,
                    "partition " + topic.name() + "-" + partition + " is not open");
        }
        int most = log.maxPayloadBytes();
        for (HeldMessage message : messages) {
            int size = HeldRecords.length(message.value());
            if (size > most) {
                return new Refusal(
                        Reason.TOO_LARGE,
                        "Message of " + size + " bytes; max.message.bytes is " + most);
            }
            if (message.dueMillis() != HeldMessage.UNDECIDED && tooLate(message.dueMillis())) {
                return tooLate();
            }
        }
        if (bytes > MAX_BYTES_AT_ONCE) {
            return new Refusal(
                    Reason.TOO_LARGE,
                    bytes
                            + " bytes of delayed messages in one request exceed the maximum of "
                            + MAX_BYTES_AT_ONCE);
        }
        return unwrittenBytes.get() > MAX_UNWRITTEN_BYTES
                ? new Refusal(
                        Reason.BUSY,
                        "too many delayed messages are waiting to be written; retry later")
                : null;
    }

    private boolean tooLate(long dueMillis) {
        return dueMillis > services.clock().wallMillis() + MAX_DELAY_MILLIS;
    }

    private static Refusal tooLate() {
        return new Refusal(
                Reason.INVALID_REQUEST, "a message cannot be delayed by more than 366 days");
    }

    @Override
    public CompletionStage<Boolean> release(String owner, long id, long dueMillis) {
        if (tooLate(dueMillis)) {
            return CompletableFuture.failedFuture(tooLate().asException());
        }
        return ifAny(
                false,
                holding -> {
                    Entry entry = holding.find(owner, id);
                    boolean open = entry != null && entry.undecided();
                    if (open) {
                        holding.decide(entry, dueMillis);
                    }
                    return holding.durable().thenApply(_ -> open);
                });
    }

    @Override
    public CompletionStage<Boolean> cancel(String owner, long id) {
        return ifAny(false, holding -> holding.cancel(holding.find(owner, id)));
    }

    @Override
    public CompletionStage<@Nullable Held> read(String owner, long id) {
        return ifAny(null, holding -> holding.content(holding.find(owner, id)));
    }

    @Override
    public CompletionStage<Long> count(Topic topic) {
        return ifAny(0L, holding -> completedFuture(holding.index().size(topic.id())));
    }

    @Override
    public CompletionStage<List<Long>> undecided(String owner) {
        return ifAny(
                List.of(),
                holding -> {
                    List<Long> ids = holding.index().undecided(owner);
                    return holding.durable().thenApply(_ -> ids);
                });
    }

    /**
     * Runs {@code work} if the log exists, and otherwise returns {@code otherwise} without creating
     * the log.
     */
    <T extends @Nullable Object> CompletionStage<T> ifAny(
            T otherwise, Function<HeldMessageStore, CompletionStage<T>> work) {
        return any() ? call(work) : completedFuture(otherwise);
    }

    private <T> CompletableFuture<T> call(Function<HeldMessageStore, CompletionStage<T>> work) {
        var call = new Call<>(work, new CompletableFuture<>());
        serialExecutor.execute(
                () -> {
                    HeldMessageStore now = holding;
                    if (now != null) {
                        call.run(now);
                    } else if (over != null) {
                        call.answer.completeExceptionally(over.asException());
                    } else {
                        waiting.add(call);
                        open();
                    }
                });
        return call.answer;
    }

    private void open() {
        if (!opening && holding == null && over == null) {
            opening = true;
            HeldLogLoader.open(services).whenCompleteAsync(this::opened, serialExecutor);
        }
    }

    private void opened(@Nullable Opened read, @Nullable Throwable failed) {
        opening = false;
        if (over != null) {
            return;
        }
        if (read == null) {
            notOpened(Stages.cause(failed));
            return;
        }
        warned = false;
        var log = new HeldLog(read.partition(), read.epoch(), serialExecutor, _ -> readAgain());
        var now =
                new HeldMessageStore(
                        services, producerIds, serialExecutor, read.partition(), log, read.state());
        holding = now;
        now.start();
        if (retained != null) {
            now.startRounds(retained);
        }
        while (!waiting.isEmpty() && holding != null) {
            waiting.remove().run(now);
        }
    }

    private void notOpened(Throwable cause) {
        if (!warned) {
            warned = true;
            LOG.warn(
                    "Cannot open the log of held messages; delayed messages are neither accepted"
                            + " nor delivered until it opens: {}",
                    cause.getMessage());
        }
        if (cause instanceof RefusedException it && it.refusal().reason() == Reason.UNSUPPORTED) {
            over = it.refusal();
        }
        failWaiting(cause);
        if (any()) {
            readAgain();
        }
    }

    private void failWaiting(Throwable cause) {
        while (!waiting.isEmpty()) {
            waiting.remove().answer.completeExceptionally(cause);
        }
    }

    /**
     * Replays the log after a write failure, because only the log shows which records were stored.
     */
    private void readAgain() {
        stopHolding();
        if (over == null) {
            services.scheduler().schedule(() -> serialExecutor.execute(this::open), PAUSE_NANOS);
        }
    }

    private void stopHolding() {
        HeldMessageStore now = holding;
        if (now != null) {
            now.close();
        }
        holding = null;
    }

    /**
     * Stops holding and appending messages. Appends in progress are recovered at the next start.
     */
    @Override
    public void close() {
        deletions.close();
        serialExecutor.execute(
                () -> {
                    over = new Refusal(Reason.SHUTTING_DOWN, "the broker is stopping");
                    stopHolding();
                    failWaiting(over.asException());
                });
    }

    private final class Deletions implements Topics.TopicListener {
        @Override
        public void changed(Topic topic) {
            // Nothing to do, because partitions are never removed from a topic.
        }

        @Override
        public void deleted(Topic topic) {
            HeldMessageStore now = holding;
            if (now != null) {
                long held = now.index().size(topic.id());
                if (held > 0) {
                    LOG.warn(
                            "Topic '{}' of tenant '{}' was deleted with {} delayed or uncommitted"
                                    + " messages",
                            topic.name(),
                            topic.tenant().name(),
                            held);
                }
                now.dropOfDeletedTopics();
            }
        }
    }
}
