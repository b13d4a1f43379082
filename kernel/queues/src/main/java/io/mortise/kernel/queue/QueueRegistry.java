// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.lookup.PendingRange;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.queue.count.QueueCounters;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.queue.offset.QueuedMessage;
import io.mortise.kernel.queue.reader.PartitionNeeds;
import io.mortise.kernel.queue.reader.QueueReader;
import io.mortise.kernel.queue.reader.QueueRetentionHolds;
import io.mortise.kernel.queue.store.QueueEvents;
import io.mortise.kernel.queue.store.QueueRecord;
import io.mortise.kernel.queue.store.RecoveryIndexing;
import io.mortise.kernel.queue.store.StoredQueue;
import io.mortise.kernel.routing.TopicNames;
import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.kernel.state.StateCounters;
import io.mortise.kernel.state.StateLog;
import io.mortise.kernel.state.StateRecords;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.queue.Queue;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.queue.Selector;
import io.mortise.spi.queue.TopicQueues;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The queues of this node. {@link #start} recovers the stored queues; declarations are refused
 * before that and after {@link #close}. Thread-safe.
 */
public final class QueueRegistry implements Queues, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRegistry.class);

    /** The name prefix that is reserved for the broker's internal queues. */
    private static final String OWN = "$";

    private static final int MIN_EXECUTORS = 4;

    /** The approximate total number of partitions in one batch of resumed queues. */
    private static final int RESUMED_PLACES = 8_192;

    private static final long TIDY_NANOS = 10_000_000_000L;
    private static final long CLOSE_SECONDS = 5;

    private record ExecutorKey(TenantId tenant, int index) {}

    private final DeliveryServices services;
    private final int executorsPerTenant;
    private final QueueCounters counters;
    private final QueueEvents events = new QueueEvents();
    private final StateLog<QueueRecord> log;

    /** The retention holds of each executor, through which the executors are reached. */
    private final Map<ExecutorKey, QueueRetentionHolds> holds = new ConcurrentHashMap<>();

    private final Map<String, NamedQueue> queues = new ConcurrentHashMap<>();
    private final SourcedQueues topicQueues;
    private volatile BooleanSupplier crashMark = () -> false;
    private volatile boolean followsCrash;
    private volatile boolean open;
    private @Nullable Registration tidying;

    /**
     * Creates a registry that is empty until {@link #start} is called.
     *
     * @param parallelism the number of threads that a tenant's queues should be able to use. Each
     *     executor gets the same number of shards, so it is rounded down to a power of two
     */
    public QueueRegistry(DeliveryServices services, Metrics metrics, int parallelism) {
        this.executorsPerTenant =
                Integer.highestOneBit(Math.clamp(parallelism, MIN_EXECUTORS, StateRecords.SHARDS));
        this.services = services;
        this.topicQueues = new SourcedQueues(this, services.topics());
        this.counters = new QueueCounters(metrics, this::oldestSeconds);
        this.log = new StateLog<>(TopicNames.QUEUES, events, services, new StateCounters(metrics));
    }

    /**
     * Sets the mark that durable queues store until a clean stop. It returns true if an earlier run
     * has left it. Call this before {@link #start}.
     */
    public void detectCrashesWith(BooleanSupplier mark) {
        crashMark = mark;
    }

    /** Returns true if any message from before this start may have been delivered. */
    public boolean followsCrash() {
        return followsCrash;
    }

    /** Returns the log that a passive node may follow before {@link #start}. */
    public StateLog<?> stateLog() {
        return log;
    }

    /** Recovers the stored queues. The stage completes when queues may be declared. */
    public CompletionStage<Void> start() {
        return start(CompletableFuture.completedFuture(List.of()));
    }

    /**
     * Recovers the stored queues and applies the acknowledgements of transactions that committed
     * before the restart. The stage completes when those are durable too.
     */
    public CompletionStage<Void> start(CompletionStage<List<QueuedMessage>> acknowledged) {
        return log.open()
                .thenCompose(_ -> RecoveryIndexing.run(log, services))
                .thenCompose(_ -> acknowledged)
                .thenCompose(this::begin);
    }

    private CompletionStage<Void> begin(List<QueuedMessage> acknowledged) {
        Map<String, List<QueuedMessage>> byQueue =
                acknowledged.stream().collect(Collectors.groupingBy(QueuedMessage::queue));
        events.live(this::noteAgain);
        SequencedMap<String, StoredQueue> stored = new LinkedHashMap<>();
        for (StateLog.Shard<QueueRecord> shard : log.shards()) {
            log.each(
                    shard,
                    (key, record) -> {
                        StoredQueue queue = record.take();
                        if (queue != null) {
                            byQueue.getOrDefault(key, List.of()).forEach(queue::acknowledge);
                            stored.put(key, queue);
                        }
                    });
        }
        followsCrash = !stored.isEmpty() && crashMark.getAsBoolean();
        log.onReload(shard -> {}, this::noteAgain);
        return resume(stored)
                .thenCompose(_ -> noted(byQueue.keySet()))
                .thenRun(
                        () -> {
                            tidying = services.scheduler().repeat(this::tidy, TIDY_NANOS);
                            open = true;
                        });
    }

    /** Returns a stage that completes when every stored queue has been resumed. */
    private CompletionStage<Void> resumed() {
        return CompletableFuture.allOf(
                holds.values().stream()
                        .map(it -> CompletableFuture.runAsync(() -> {}, it.executor()::execute))
                        .toArray(CompletableFuture<?>[]::new));
    }

    /** Writes a snapshot of each given queue and completes when all are durable. */
    private CompletionStage<Void> noted(Collection<String> keys) {
        List<CompletableFuture<Void>> all = new ArrayList<>();
        for (NamedQueue queue : keys.stream().map(queues::get).filter(Objects::nonNull).toList()) {
            var durable = new CompletableFuture<Void>();
            queue.noteAgain();
            queue.whenDurable(_ -> durable.complete(null));
            all.add(durable);
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
    }

    /**
     * Resumes a few queues at a time, because each needs a reader for every partition in which it
     * is behind.
     */
    private CompletionStage<Void> resume(SequencedMap<String, StoredQueue> remaining) {
        List<NamedQueue> batch = new ArrayList<>();
        int places = 0;
        while (!remaining.isEmpty() && places < RESUMED_PLACES) {
            Map.Entry<String, StoredQueue> next = remaining.pollFirstEntry();
            StoredQueue stored = next.getValue();
            places += stored.places.size();
            NamedQueue made = make(next.getKey(), stored.spec, stored.source);
            queues.put(next.getKey(), made);
            made.resume(stored);
            batch.add(made);
        }
        if (remaining.isEmpty()) {
            return resumed();
        }
        return CompletableFuture.allOf(
                        batch.stream()
                                .map(NamedQueue::caughtUp)
                                .toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(_ -> resume(remaining), services.scheduler()::execute);
    }

    /**
     * Returns the heap that a start needs beyond what the running queues take. These share their
     * lists of idle partitions, while a stored queue has an offset for each.
     */
    public long recoveryBytes() {
        return counters.recoveryBytes.sum();
    }

    private void noteAgain(String key) {
        NamedQueue queue = queues.get(key);
        if (queue != null) { // Otherwise the queue was deleted.
            queue.noteAgain();
        }
    }

    private void noteAgain(StateLog.Shard<QueueRecord> shard) {
        queues.forEach(
                (key, queue) -> {
                    if (log.shard(key).equals(shard)) {
                        queue.noteAgain();
                    }
                });
    }

    private double oldestSeconds() {
        long now = services.clock().wallMillis();
        long oldest = now;
        for (NamedQueue each : queues.values()) {
            long since = each.oldestMillis();
            oldest = since < 0 ? oldest : Math.min(oldest, since);
        }
        return (now - oldest) / 1000.0;
    }

    private void tidy() {
        queues.values().forEach(NamedQueue::tidy);
        for (QueueRetentionHolds each : holds.values()) {
            each.executor().execute(each::move);
            each.executor().execute(each::moveIdleCheckpoints);
        }
        log.tidy();
    }

    private NamedQueue make(String key, QueueSpec spec, @Nullable QueueSource source) {
        ExecutorKey at = new ExecutorKey(spec.tenant(), log.shard(key).index % executorsPerTenant);
        QueueRetentionHolds shared =
                holds.computeIfAbsent(
                        at,
                        any ->
                                new QueueRetentionHolds(
                                        new QueueExecutor(
                                                services,
                                                spec.tenant(),
                                                log,
                                                counters,
                                                followsCrash,
                                                queues::remove)));
        QueueReader reader = new QueueReader(key, spec, source, shared);
        return source == null ? new NamedQueue(reader) : new SourcedQueue(reader, source);
    }

    @Override
    public CompletionStage<Declared> declare(
            QueueSpec spec, Collection<AddressFilter> filters, Executor executor) {
        return declareSelecting(spec, withoutSelectors(filters), executor);
    }

    @Override
    public CompletionStage<Declared> declareSelecting(
            QueueSpec spec, Collection<QueueFilter> filters, Executor executor) {
        String fault =
                spec.name().startsWith(OWN) && !spec.name().startsWith(QueueSpec.HIDDEN_PREFIX)
                        ? "names that begin with $ are reserved for the broker"
                        : selectorFault(filters);
        if (fault != null) {
            RepliedStage<Declared> reply = new RepliedStage<>(executor);
            reply.refuse(Reason.INVALID_REQUEST, "queue '" + spec.name() + "': " + fault);
            return reply.stage();
        }
        return declareChecked(spec, List.copyOf(filters), executor);
    }

    private static @Nullable String selectorFault(Collection<QueueFilter> filters) {
        return filters.stream()
                .map(filter -> CompiledSelector.fault(filter.selector()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static List<QueueFilter> withoutSelectors(Collection<AddressFilter> filters) {
        return filters.stream().map(QueueFilter::new).toList();
    }

    @Override
    public void validate(Selector selector) {
        var _ = NamedQueue.compile(selector);
    }

    /** Declares a queue, also allowing the names that are reserved for the broker. */
    public CompletionStage<Declared> declareAny(
            QueueSpec spec, Collection<AddressFilter> filters, Executor executor) {
        return declareChecked(spec, withoutSelectors(filters), executor);
    }

    private CompletionStage<Declared> declareChecked(
            QueueSpec spec, List<QueueFilter> filters, Executor executor) {
        return declare(
                spec.name(), spec, null, (made, then) -> made.begin(filters, then), executor);
    }

    /**
     * Returns an existing queue or creates it.
     *
     * @param name the name under which the queue is registered
     * @param begin starts the queue if it is new
     */
    CompletionStage<Declared> declare(
            String name,
            QueueSpec spec,
            @Nullable QueueSource source,
            BiConsumer<NamedQueue, QueueStateWriter.Confirmation> begin,
            Executor executor) {
        RepliedStage<Declared> reply = new RepliedStage<>(executor);
        if (!open) {
            reply.refuse(
                    Reason.NOT_READY,
                    "queues are unavailable because the broker is starting or stopping");
            return reply.stage();
        }
        if (!ledHere(spec.tenant(), name)) {
            reply.refuse(Reason.NOT_LEADER, "queue '" + spec.name() + "' belongs to another node");
            return reply.stage();
        }
        if (spec.durable()) {
            var _ = crashMark.getAsBoolean();
        }
        boolean[] created = new boolean[1];
        NamedQueue queue =
                queues.computeIfAbsent(
                        StateLog.key(spec.tenant(), name),
                        key -> {
                            NamedQueue made = make(key, spec, source);
                            begin.accept(made, it -> reply.complete(new Declared(made, true), it));
                            created[0] = true;
                            return made;
                        });
        if (!created[0]) {
            queue.whenDurable(refusal -> reply.complete(new Declared(queue, false), refusal));
        }
        return reply.stage();
    }

    /**
     * Collects the offsets that the queues need in the given partitions.
     *
     * @return true if {@code needs} is complete; false while queues are being recovered or closed
     */
    public CompletionStage<Boolean> survey(Map<PartitionKey, PartitionNeeds> needs) {
        if (!open || !log.readable()) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (QueueRetentionHolds each : holds.values()) {
            done = done.thenComposeAsync(_ -> each.survey(needs), each.executor()::execute);
        }
        return done.handle((_, failure) -> failure == null && open);
    }

    /**
     * Adds what shared subscriptions need to some ranges, which no other thread may use until the
     * stage completes.
     */
    public CompletionStage<Void> surveyGroups(Map<PartitionKey, PendingRange> ranges) {
        return onEachExecutor(it -> it.surveyGroups(ranges));
    }

    /**
     * Like {@link #surveyGroups}, for the queues of every kind.
     *
     * @return true if the result is complete; false while queues are being recovered or closed
     */
    public CompletionStage<Boolean> surveyAll(Map<PartitionKey, PendingRange> ranges) {
        return open && log.readable()
                ? onEachExecutor(it -> it.surveyAll(ranges)).thenApply(_ -> open)
                : CompletableFuture.completedFuture(false);
    }

    private CompletionStage<Void> onEachExecutor(Consumer<QueueRetentionHolds> step) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (QueueRetentionHolds each : holds.values()) {
            done = done.thenRunAsync(() -> step.accept(each), each.executor()::execute);
        }
        return done;
    }

    /** Returns true if queues may be declared. */
    boolean open() {
        return open;
    }

    @Override
    public TopicQueues topicQueues() {
        return topicQueues;
    }

    @Override
    public boolean ledHere(TenantId tenant, String name) {
        return log.leads(StateLog.key(tenant, name));
    }

    @Override
    public @Nullable NamedQueue find(TenantId tenant, String name) {
        return queues.get(StateLog.key(tenant, name));
    }

    @Override
    public Collection<Queue> all(TenantId tenant) {
        return every().stream()
                .filter(it -> it.spec().tenant().equals(tenant))
                .filter(it -> !(it instanceof SourcedQueue) && !it.spec().name().startsWith(OWN))
                .map(Queue.class::cast)
                .toList();
    }

    /** Returns the queues of all tenants, including the broker's internal queues. */
    public List<NamedQueue> every() {
        return new ArrayList<>(queues.values());
    }

    /**
     * Closes all queues and notifies their consumers of the shutdown. Waits a limited time for
     * pending changes to be written.
     */
    @Override
    public void close() throws InterruptedException {
        open = false;
        if (tidying != null) {
            tidying.close();
        }
        List<NamedQueue> left = every();
        CountDownLatch closing = new CountDownLatch(left.size());
        Refusal reason = new Refusal(Reason.SHUTTING_DOWN, "the broker is shutting down");
        left.forEach(it -> it.close(reason, closing::countDown));
        boolean closed = closing.await(CLOSE_SECONDS, TimeUnit.SECONDS);
        if (!closed) {
            LOG.warn(
                    "Some queues did not close within {} s; their latest acknowledgements may not"
                            + " be stored, so those messages may be redelivered",
                    CLOSE_SECONDS);
        }
        log.close();
        counters.close();
    }
}
