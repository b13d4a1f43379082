// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.core;

import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.count.ArrivalStats;
import io.mortise.kernel.queue.count.NoteBudget;
import io.mortise.kernel.queue.count.QueueCounters;
import io.mortise.kernel.queue.count.QueueLimits;
import io.mortise.kernel.queue.executor.IdleCheckpoint;
import io.mortise.kernel.queue.executor.QueueExecutor;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.queue.offset.OffsetTable;
import io.mortise.kernel.queue.store.QueueEvents;
import io.mortise.kernel.queue.store.StoredQueue;
import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Owns the state that all partitions of one queue share: its declaration, start offsets, counts and
 * dispatchers. The state changes only through the methods of this class. A queue is resting (it has
 * no counts and no dispatcher), working or ended. Confined to the queue's executor ({@link
 * QueueExecutor}) unless a method states otherwise.
 */
public final class QueueState {
    /** The number of returns from which a message is unlikely to be processed. */
    private static final int MANY_RETURNS = 5;

    /** The part of the queue that reads the logs and knows its partitions and filters. */
    public interface Owner extends CatchUpReader.Receiver, QueueStateWriter.Snapshots {
        /** Runs {@code then} when the queue has read all records that are visible now. */
        void upToDate(Runnable then);

        /**
         * Like {@link #upToDate}, but also waits for the records that have offsets and are not
         * durable yet, such as the markers of a completed commit.
         */
        void afterAppended(Runnable then);

        /** Returns true if one of the queue's filters may match records of the topic. */
        boolean mayMatchIn(Topic topic);

        /** Visits the dead letters of each partition that has had any. */
        void eachDeadLetterSource(Consumer<MessageSource> visitor);
    }

    private final Owner owner;
    private final QueueExecutor executor;

    /** The topic of a topic queue, or null if the queue reads wherever its filters match. */
    private final @Nullable QueueSource source;

    private final QueueStateWriter writer;
    private final IdleCheckpoint idleCheckpoint;
    private volatile QueueSpec spec;

    // Null while the queue is resting.
    private volatile @Nullable QueueLimits limits;
    private volatile int repeatedDeliveries;
    private @Nullable Dispatcher dispatcher;

    private int deliveryHolds;

    /** The dispatcher for dead-letter consumers. */
    private @Nullable Dispatcher deadLetterDispatcher;

    private @Nullable ArrivalStats intake;

    /** The start offsets of a topic queue, by partition index. */
    private Map<Integer, Long> starts = Map.of();

    private volatile long uncommittedFrom = StoredQueue.COMMITTED_ONLY;
    private boolean ageRequested;
    private boolean ended;

    /** Null unless the queue drops unreadable messages. */
    private volatile @Nullable UnreadableMessages unreadable;

    /** Null until it is needed. Guarded by this. */
    private @Nullable NoteBudget noteBudget;

    /** Null unless the queue keeps groups of messages with one consumer each. */
    private volatile @Nullable String groupIdentifier;

    public QueueState(
            Owner owner,
            String key,
            QueueSpec spec,
            @Nullable QueueSource source,
            QueueExecutor executor) {
        this.owner = owner;
        this.source = source;
        this.spec = spec;
        this.executor = executor;
        this.writer = new QueueStateWriter(executor, key, spec.durable(), owner);
        this.idleCheckpoint = executor.idleCheckpoint(key);
    }

    // Transitions.

    /** Takes over the state that recovery has read from the state log. */
    public void restore(StoredQueue stored) {
        writer.resume();
        starts = stored.starts;
        readUncommittedFrom(stored.uncommittedFrom);
    }

    /** Applies new options to the counts and the consumers. */
    public void changeOptions(QueueOptions options) {
        QueueSpec was = spec;
        spec = new QueueSpec(was.tenant(), was.name(), was.durable(), options, was.attributes());
        limits().change(options);
        dispatcher().consumers().change(was.options(), options);
        if (was.options().messageTtlMillis() != options.messageTtlMillis()) {
            dispatcher().scans().timeToLiveChanged();
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher
                    .consumers()
                    .change(
                            was.options().withSingleActiveConsumer(false),
                            options.withSingleActiveConsumer(false));
        }
    }

    /**
     * Frees the counts and the dispatcher of a queue that has no messages.
     *
     * @return false if a consumer or a pending dispatch run prevents it
     */
    public boolean rest() {
        if (dispatcher != null && !dispatcher.unused()) {
            return false;
        }
        dispatcher = null;
        limits = null;
        ageRequested = false;
        return true;
    }

    /** Marks the queue as ended and closes all consumers with the given reason. */
    public void end(Refusal reason) {
        ended = true;
        unreadable = null; // It would keep a plugin's classes while anyone refers to this queue.
        if (dispatcher != null) {
            dispatcher.end(reason);
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher.end(reason);
        }
    }

    /** Sets whether dispatch runs must read the first ready messages to learn their age. */
    public void requestAge(boolean requested) {
        ageRequested = requested;
        if (requested) {
            dispatcher().allChanged();
        }
    }

    /** Sends the messages of the current dispatch run to the consumers' event loops. */
    public void flush() {
        if (dispatcher != null) {
            dispatcher.consumers().flush();
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher.consumers().flush();
        }
    }

    /**
     * Encodes a snapshot of the queue's durable state.
     *
     * @param partitions writes the number of the queue's partitions and the state of each
     */
    public ByteBuf snapshot(Collection<String> filters, Consumer<ByteBuf> partitions) {
        return QueueEvents.state(spec, source, starts, uncommittedFrom, filters, partitions);
    }

    public Owner owner() {
        return owner;
    }

    public boolean isResting() {
        return limits == null;
    }

    boolean isAgeRequested() {
        return ageRequested;
    }

    public QueueExecutor executor() {
        return executor;
    }

    public QueueStateWriter writer() {
        return writer;
    }

    /** Returns the shared checkpoint of this queue's positions in idle partitions. */
    public IdleCheckpoint idleCheckpoint() {
        return idleCheckpoint;
    }

    public QueueCounters counters() {
        return executor.counters();
    }

    /** Returns the queue's declaration with its current options. Thread-safe. */
    public QueueSpec spec() {
        return spec;
    }

    public QueueOptions options() {
        return spec.options();
    }

    public boolean ended() {
        return ended;
    }

    /** Returns the wall-clock time of the current dispatch run. */
    public long nowMillis() {
        return executor.delivery().nowMillis();
    }

    /**
     * Returns true if messages leave in append order. Queues over a topic and queues that are
     * ordered by key promise no order across partitions, and take them in turn.
     */
    public boolean isFifo() {
        return source == null && !options().orderedByKey();
    }

    /** Returns true for a {@link TopicQueue}. */
    public boolean overTopic() {
        return source != null;
    }

    /** Returns true if messages of the given partition can belong to this queue. */
    public boolean reads(PartitionKey partition) {
        return source == null
                || source.topic().equals(partition.topic()) && source.includes(partition.index());
    }

    /**
     * Returns true if retention must wait for this queue. It does not wait for topic queues or for
     * the broker's internal queues, which behave like sessions.
     */
    public boolean retains() {
        return !ended && source == null && !belongsToBroker();
    }

    /** Returns true for the queue of a shared subscription, until it ends. */
    public boolean isSharedSubscription() {
        return !ended && source == null && belongsToBroker();
    }

    private boolean belongsToBroker() {
        return spec.name().startsWith("$") && !spec.name().startsWith(QueueSpec.HIDDEN_PREFIX);
    }

    /**
     * Returns the offset from which a queue of one partition takes transactional records at once.
     * It takes those below when they commit.
     */
    public long uncommittedFrom() {
        return uncommittedFrom;
    }

    public boolean readsUncommitted() {
        return uncommittedFrom != StoredQueue.COMMITTED_ONLY;
    }

    /** Sets {@link #uncommittedFrom()}, which is stored only with a snapshot. */
    public void readUncommittedFrom(long offset) {
        uncommittedFrom = offset;
        executor.delivery().readUncommitted(owner, readsUncommitted());
    }

    /**
     * Returns a partition's start offset. Earlier records do not belong to the queue, even if their
     * transaction commits later.
     */
    public long start(PartitionKey partition) {
        return starts.getOrDefault(partition.index(), 0L);
    }

    /** Sets a partition's start offset, which is stored only with a snapshot. */
    public void startAt(PartitionKey partition, long offset) {
        starts = starts.isEmpty() ? new HashMap<>(2) : starts;
        starts.put(partition.index(), offset);
    }

    public QueueLimits limits() {
        QueueLimits known = limits;
        if (known == null) {
            known = new QueueLimits(spec(), counters());
            limits = known;
        }
        return known;
    }

    /** Returns true if the queue accepts new messages. Thread-safe. */
    public boolean accepts() {
        QueueLimits known = limits;
        return (known == null ? new QueueLimits(spec(), counters()) : known).accepts();
    }

    /** Returns true if no message may be delivered now. See {@link QueueLimits#full}. */
    public boolean full() {
        return deliveryHolds > 0 || limits().full();
    }

    /** Stops all deliveries until {@link #releaseDeliveries}. Holds nest. */
    public void holdDeliveries() {
        deliveryHolds++;
    }

    /** Ends one {@link #holdDeliveries}. */
    public void releaseDeliveries() {
        deliveryHolds--;
        if (dispatcher != null) {
            dispatcher.allChanged();
            dispatcher.scheduleDispatch();
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher.allChanged();
            deadLetterDispatcher.scheduleDispatch();
        }
    }

    public ArrivalStats intake() {
        ArrivalStats known = intake;
        if (known == null) {
            known = new ArrivalStats();
            intake = known;
        }
        return known;
    }

    /** Returns a recent value of {@link QueueLimits#backlog}. May be called on any thread. */
    public long estimatedBacklog() {
        QueueLimits known = limits;
        return known == null ? 0 : Math.max(0, known.backlog());
    }

    /** Returns a recent count of the ready messages. May be called on any thread. */
    public long estimatedReady() {
        QueueLimits known = limits;
        return known == null ? 0 : Math.max(0, known.ready());
    }

    /** Returns a recent count of the unsettled messages. May be called on any thread. */
    public long estimatedInFlight() {
        QueueLimits known = limits;
        return known == null ? 0 : Math.max(0, known.inFlight());
    }

    /** Counts the delivery of a message that has been returned a number of times. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the queue's executor writes the field.
    public void redelivered(int returns) {
        counters().redelivered.add(1);
        if (returns >= MANY_RETURNS) {
            repeatedDeliveries++;
        }
    }

    /** Counts the deliveries after {@link #MANY_RETURNS} returns. May be called on any thread. */
    public int repeatedDeliveries() {
        return repeatedDeliveries;
    }

    /** Returns a recent count of the messages that have arrived. May be called on any thread. */
    public long estimatedArrivals() {
        ArrivalStats known = intake;
        return known == null ? 0 : known.messages();
    }

    /** Returns a recent value of {@link ArrivalStats#recovered}. May be called on any thread. */
    public long estimatedRecovered() {
        ArrivalStats known = intake;
        return known == null ? 0 : known.recovered();
    }

    public Dispatcher dispatcher() {
        Dispatcher known = dispatcher;
        if (known == null) {
            boolean single = options().singleActiveConsumer();
            known = new Dispatcher(this, new Consumers(single, counters()));
            dispatcher = known;
        }
        return known;
    }

    public Dispatcher deadLetterDispatcher() {
        Dispatcher known = deadLetterDispatcher;
        if (known == null) {
            known = new Dispatcher(this, new Consumers(false, counters()));
            deadLetterDispatcher = known;
            owner.eachDeadLetterSource(known::waits);
        }
        return known;
    }

    /** Returns the number of push consumers. */
    public int consumers() {
        return dispatcher == null ? 0 : dispatcher.consumers().count();
    }

    /**
     * Called when a partition has a new first message, which reads in progress must not overtake.
     */
    void firstMessageChanged() {
        if (dispatcher != null) {
            dispatcher.firstMessageChanged();
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher.firstMessageChanged();
        }
    }

    /**
     * Drops the messages that would be delivered first while the queue exceeds its length limit. It
     * waits while a partition may have older messages that the queue has not read.
     */
    public void trim() {
        if (limits().overflows()
                && isFifo()
                && dispatcher().hasSeveralSources()
                && dispatcher().isSearching()) {
            return;
        }
        while (limits().overflows()) {
            MessageSource head = dispatcher().head();
            if (head == null) {
                return;
            }
            if (head.headArrival() == OffsetTable.NONE
                    && isFifo()
                    && dispatcher().hasSeveralSources()) {
                dispatcher().scheduleDispatch(); // They arrived before the limit was set, so their
                // order has to be read.
                return;
            }
            head.dropHead();
        }
    }

    /** See {@link io.mortise.spi.queue.Queue#dropUnreadable}. May be called by any thread. */
    public void dropUnreadable(Predicate<StoredMessage> readable) {
        unreadable = new UnreadableMessages(owner().toString(), counters().denied, readable);
    }

    /** May be called by any thread. */
    public synchronized NoteBudget noteBudget() {
        noteBudget = noteBudget == null ? new NoteBudget() : noteBudget;
        return noteBudget;
    }

    /** See {@link io.mortise.spi.queue.Queue#groupBy}. May be called by any thread. */
    public void groupBy(String identifier) {
        groupIdentifier = identifier;
    }

    /** Returns the group of a message, or null if it has none or the queue has no groups. */
    MessageGroups.@Nullable Group groupOf(RecordView record) {
        String identifier = groupIdentifier;
        Object name = identifier == null ? null : CompiledSelector.valueOf(identifier, record);
        return name == null ? null : new MessageGroups.Group(name.toString().hashCode());
    }

    /** Returns true, and counts the message, if the caller must drop it as unreadable. */
    public boolean drops(RecordView record) {
        UnreadableMessages filter = unreadable;
        return filter != null && filter.drops(record);
    }
}
