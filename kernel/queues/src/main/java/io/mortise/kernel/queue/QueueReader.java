// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue;

import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.feed.CatchUpReader.Outcome;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.StoredQueue.PartitionState;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSource;
import io.mortise.spi.queue.QueueSpec;
import io.mortise.spi.queue.TopicQueue;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The core of one queue. The feeds of its {@link QueueFilters} supply the messages, one {@link
 * Backlog} per partition tracks those that remain, and its {@link Dispatcher} assigns them to
 * consumers. Confined to the queue's executor ({@link QueueExecutor}).
 */
final class QueueReader implements CatchUpReader.Receiver {
    private final QueueExecutor executor;

    /** The topic of a topic queue, or null if the queue reads wherever its filters match. */
    private final @Nullable QueueSource source;

    private final QueueStateWriter notes;
    private final IdleCheckpoint idleMark;
    private final QueueFilters filters;
    private final Backlogs backlogs = new Backlogs(this);

    // Null while there are neither messages nor consumers.
    private volatile @Nullable QueueLimits limits;
    private volatile @Nullable QueueStatistics statistics;
    private @Nullable Dispatcher dispatcher;

    /** The dispatcher for dead-letter consumers. */
    private @Nullable Dispatcher deadLetterDispatcher;

    private volatile QueueSpec spec;
    private @Nullable ArrivalStats intake;
    private boolean ended;

    /** The start offsets of a topic queue, by partition index. */
    private Map<Integer, Long> starts = Map.of();

    private volatile long uncommittedFrom = StoredQueue.COMMITTED_ONLY;

    QueueReader(String key, QueueSpec spec, @Nullable QueueSource source, QueueExecutor lane) {
        this.source = source;
        this.spec = spec;
        this.executor = lane;
        this.notes = new QueueStateWriter(this, key, spec.durable());
        this.idleMark = lane.idleMark(key);
        this.filters = new QueueFilters(this);
    }

    QueueExecutor executor() {
        return executor;
    }

    QueueStateWriter notes() {
        return notes;
    }

    /** Returns the shared checkpoint of this queue's positions in idle partitions. */
    IdleCheckpoint idleMark() {
        return idleMark;
    }

    QueueCounters counters() {
        return executor.counters();
    }

    QueueFilters filters() {
        return filters;
    }

    QueueLimits limits() {
        QueueLimits known = limits;
        if (known == null) {
            known = new QueueLimits(options(), counters());
            limits = known;
        }
        return known;
    }

    /** Returns true if the queue accepts new messages. Thread-safe. */
    boolean accepts() {
        QueueLimits known = limits;
        return (known == null ? new QueueLimits(options(), counters()) : known).accepts();
    }

    Dispatcher dispatcher() {
        Dispatcher known = dispatcher;
        if (known == null) {
            boolean single = options().singleActiveConsumer();
            known = new Dispatcher(this, new Consumers(single, counters()));
            dispatcher = known;
        }
        return known;
    }

    ArrivalStats intake() {
        ArrivalStats known = intake;
        if (known == null) {
            known = new ArrivalStats();
            intake = known;
        }
        return known;
    }

    /** Returns the number of push consumers. */
    int consumers() {
        return dispatcher == null ? 0 : dispatcher.consumers().count();
    }

    Dispatcher deadLetterDispatcher() {
        Dispatcher known = deadLetterDispatcher;
        if (known == null) {
            known = new Dispatcher(this, new Consumers(false, counters()));
            deadLetterDispatcher = known;
            for (Backlog each : backlogs.busy()) {
                DeadLetters dead = each.deadLetters();
                if (dead != null) {
                    known.waits(dead);
                }
            }
        }
        return known;
    }

    /** Returns the queue's declaration with its current options. Thread-safe. */
    QueueSpec spec() {
        return spec;
    }

    QueueOptions options() {
        return spec.options();
    }

    boolean ended() {
        return ended;
    }

    /** Returns the wall-clock time of the current dispatch run. */
    long nowMillis() {
        return executor.delivery().nowMillis();
    }

    /**
     * Returns true if messages leave in append order. Queues over a topic and queues that are
     * ordered by key promise no order across partitions, and take them in turn.
     */
    boolean isFifo() {
        return source == null && !options().orderedByKey();
    }

    @Override
    public String toString() {
        return "queue '" + spec.name() + "'";
    }

    // Properties that the feeds query.

    @Override
    public boolean readsInOrder(Feed feed) {
        return isFifo() && backlogs.contains(feed.key());
    }

    @Override
    public boolean handlesExpiry() {
        return true;
    }

    @Override
    public boolean keepsPosition() {
        return true;
    }

    // Creation and recovery.

    /** Starts a new queue and calls {@code then} once it is ready and, if durable, stored. */
    void begin(Collection<AddressFilter> first, QueueStateWriter.Confirmation then) {
        join();
        filters.begin(first, () -> notes.begin(then));
    }

    /**
     * Starts a new topic queue and calls {@code then} once it is ready and, if durable, stored.
     *
     * @param everything a filter that matches every address of the topic
     * @param wanted the start offset of each partition, by index
     */
    void begin(
            AddressFilter everything,
            Map<Integer, Long> wanted,
            QueueStateWriter.Confirmation then) {
        join();
        filters.resume(List.of(everything.text()));
        for (Feed feed : filters.feeds()) {
            if (reads(feed.key())) {
                seek(feed, wanted.getOrDefault(feed.key().index(), TopicQueue.EARLIEST));
            }
        }
        notes.begin(then);
    }

    /** See {@link TopicQueue#seek}. */
    void seek(Feed feed, long offset) {
        Partition log = feed.partition();
        long end =
                offset == TopicQueue.LATEST && !readsUncommitted()
                        ? log.lastStableOffset()
                        : log.highWatermark();
        Backlog backlog = backlog(feed.key());
        long start = Math.max(log.logStartOffset(), Math.min(offset, end));
        startAt(feed.key(), start);
        if (readsUncommitted()) {
            readUncommittedFrom(0);
        }
        backlog.seek(feed, start);
        dispatchIfPending(backlog);
    }

    /**
     * Returns the offset from which a queue of one partition takes transactional records at once.
     * It takes those below when they commit.
     */
    long uncommittedFrom() {
        return uncommittedFrom;
    }

    boolean readsUncommitted() {
        return uncommittedFrom != StoredQueue.COMMITTED_ONLY;
    }

    /** Sets {@link #uncommittedFrom()}, which is stored only with a {@link #state} snapshot. */
    void readUncommittedFrom(long offset) {
        uncommittedFrom = offset;
        executor.delivery().readUncommitted(this, readsUncommitted());
    }

    /**
     * Returns a partition's start offset. Earlier records do not belong to the queue, even if their
     * transaction commits later.
     */
    long start(PartitionKey partition) {
        return starts.getOrDefault(partition.index(), 0L);
    }

    /** Sets a partition's start offset, which is stored only with a {@link #state} snapshot. */
    void startAt(PartitionKey partition, long offset) {
        starts = starts.isEmpty() ? new HashMap<>(2) : starts;
        starts.put(partition.index(), offset);
    }

    /** Returns true for a {@link TopicQueue}. */
    boolean overTopic() {
        return source != null;
    }

    /** Returns true if messages of the given partition can belong to this queue. */
    boolean reads(PartitionKey partition) {
        return source == null
                || source.topic().equals(partition.topic()) && source.includes(partition.index());
    }

    private void join() {
        executor.delivery().join(this);
        executor.holds().join(this);
    }

    /** Resumes the queue from its stored state. */
    void resume(StoredQueue stored) {
        notes.resume();
        starts = stored.starts;
        readUncommittedFrom(stored.uncommittedFrom);
        stored.places.forEach(this::resume);
        join();
        if (retains()) {
            stored.places.keySet().forEach(executor.holds()::need);
        }
        filters.resume(stored.filters);
        for (Feed feed : filters.feeds()) {
            takeUp(feed);
        }
        backlogs.busy().forEach(this::dispatchIfPending);
        if (options().maxBytes() >= 0) {
            backlogs.busy().forEach(SizeBackfill::begin);
        }
        trim();
        rest();
    }

    private void resume(PartitionKey partition, PartitionState place) {
        idleMark.apply(partition, place);
        PartitionChanges changes = backlogs.get(partition, place).changes();
        if (place.idle) {
            changes.notedIdle(place.looked);
        } else {
            changes.noted(0, place.looked);
        }
    }

    /** Schedules a dispatch run if a partition has pending work. */
    private void dispatchIfPending(Backlog backlog) {
        if (backlog.active().waits()) {
            dispatcher().waits(backlog.active());
            dispatcher().scheduleDispatch();
        }
    }

    @Override
    public void opened(Feed feed) {
        if (filters.mayMatchIn(feed.topic())) {
            takeUp(feed);
        }
    }

    /**
     * Starts or resumes reading a feed. An unknown partition was created after the filters were
     * added, so it is read from its start.
     */
    private void takeUp(Feed feed) {
        if (!reads(feed.key())) {
            return;
        }
        Backlog known = backlogs.get(feed.key());
        if (known == null) {
            known = backlog(feed.key());
            known.progress().follow(feed, feed.partition().logStartOffset());
            notes.dirty(known);
        } else if (!feed.equals(known.progress().feed())) {
            if (known.progress().unsettled()
                    || known.progress().looked() > ReadPosition.end(feed.partition())) {
                notes.dirty(known);
            }
            known.progress().follow(feed, known.resumeAt(feed.partition()));
            known.progress().skipUnwanted();
        }
        follows(feed);
        dispatchIfPending(known);
    }

    private void follows(Feed feed) {
        if (retains()) {
            executor.holds().need(feed.key());
        }
    }

    /** Returns a partition's backlog, creating it if necessary. */
    Backlog backlog(PartitionKey partition) {
        return backlogs.get(partition, new PartitionState());
    }

    /**
     * Returns a partition's backlog for a new filter. Reading starts at the feed's position unless
     * the queue already follows that feed.
     */
    Backlog beginHere(Feed feed) {
        Backlog backlog = backlog(feed.key());
        if (!feed.equals(backlog.progress().feed())) {
            backlog.progress().follow(feed, feed.committed());
            follows(feed);
        }
        return backlog;
    }

    /** Returns the backlogs of the topics in which a filter may match. */
    List<Backlog> backlogs(AddressFilter filter) {
        List<Backlog> found = new ArrayList<>();
        for (Backlog each : backlogs.all()) {
            Feed feed = each.progress().feed();
            if (feed == null || TopicSelection.mayHold(feed.topic(), filter)) {
                found.add(each);
            }
        }
        return found;
    }

    // Retention.

    /**
     * Returns true if retention must wait for this queue. It does not wait for topic queues or for
     * the broker's internal queues, which behave like sessions.
     */
    boolean retains() {
        return !ended && source == null && !spec.name().startsWith("$");
    }

    /** Returns the queue's state in all known partitions. */
    Backlogs backlogs() {
        return backlogs;
    }

    /** Returns the backlog for a partition that only receives copied stragglers. */
    Backlog stragglers(PartitionKey partition) {
        executor.holds().need(partition);
        PartitionState place = new PartitionState();
        place.looked = Long.MAX_VALUE;
        return backlogs.get(partition, place);
    }

    // Incoming records.

    @Override
    public void offer(Feed feed, RecordView record, Target target, boolean early) {
        Backlog backlog = backlogs.get(feed.key());
        boolean wanted = backlog != null && !early && !backlog.progress().behind() && !ended;
        if (wanted && isNew(backlog, record)) {
            intake().count(record);
            backlog.active().arrive(record, true);
            if (backlog.active().listed && dispatcher().consumers().room()) {
                dispatcher().scheduleDispatch();
            }
        }
    }

    @Override
    public Outcome take(CatchUpReader reader, RecordView record, Target target) {
        Backlog backlog = backlogs.get(reader.feed().key());
        boolean wanted = backlog != null && !backlog.doneBefore(record.offset());
        if (wanted && isNew(backlog, record)) {
            intake().count(record);
            backlog.active().arrive(record, false);
        }
        return Outcome.DONE;
    }

    /**
     * Returns true if a record belongs to the queue and is not a duplicate. After a truncation, a
     * log may commit a record again that a consumer already has.
     */
    private boolean isNew(Backlog backlog, RecordView record) {
        long offset = record.offset();
        boolean again =
                record.visibleAt() != offset
                        && (offset >= uncommittedFrom || backlog.active().inFlight().has(offset));
        return !again
                && !record.isRefusedBy(spec.name())
                && !backlog.progress().beforeStart(offset)
                && filters.own(backlog, record);
    }

    @Override
    public void onOffsetsLost(long offsets) {
        // Not counted: it is unknown which of these records belonged to the queue.
    }

    @Override
    public void flush() {
        if (dispatcher != null) {
            dispatcher.consumers().flush();
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher.consumers().flush();
        }
        limits().endRun(backlogs.busy());
    }

    @Override
    public void proceed() {
        dispatcher().scheduleDispatch();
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

    /** Drops the oldest messages while the queue exceeds its length limit. */
    void trim() {
        while (limits().overflows()) {
            ActiveMessages oldest = dispatcher().oldest();
            if (oldest == null) {
                return;
            }
            if (oldest.oldestArrival() == OffsetTable.NONE
                    && isFifo()
                    && dispatcher().hasSeveralSources()) {
                proceed(); // They arrived before the limit was set, so their order has to be read.
                return;
            }
            oldest.dropOldest();
        }
    }

    /** See {@link QueueLimits#full}. */
    boolean full() {
        return limits().full();
    }

    // Queries and administration.

    QueueStatistics statistics() {
        QueueStatistics known = statistics;
        if (known == null) {
            known = new QueueStatistics(this);
            statistics = known;
        }
        return known;
    }

    /** See {@link QueueStatistics#oldestMillis}. Thread-safe. */
    long oldestMillis() {
        QueueStatistics known = statistics;
        return known == null ? -1 : known.oldestMillis();
    }

    /** Runs {@code then} when the queue has read all records that are visible now. */
    void upToDate(Runnable then) {
        ProgressBarrier look = new ProgressBarrier(this);
        for (Backlog each : backlogs.current()) {
            Feed feed = each.progress().feed();
            if (feed != null) {
                look.at(each, feed.visibleEnd());
            }
        }
        look.then(then);
        look.run();
    }

    long purge() {
        long dropped = 0;
        for (Backlog each : backlogs.busy()) {
            dropped += each.active().lines().remove(0, Long.MAX_VALUE);
        }
        return dropped;
    }

    /** See {@link io.mortise.spi.queue.Queue#change}. */
    void change(QueueOptions options, QueueStateWriter.Confirmation then) {
        QueueSpec was = spec;
        spec = new QueueSpec(was.tenant(), was.name(), was.durable(), options, was.attributes());
        limits().change(options);
        dispatcher().consumers().change(was.options(), options);
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher
                    .consumers()
                    .change(
                            was.options().withSingleActiveConsumer(false),
                            options.withSingleActiveConsumer(false));
        }
        backlogs.busy().forEach(each -> each.active().change());
        if (was.options().maxBytes() < 0 && options.maxBytes() >= 0) {
            backlogs.busy().forEach(SizeBackfill::begin);
        }
        trim();
        dispatcher().scheduleDispatch();
        notes.note(QueueEvents.options(options), then);
    }

    // Persistence.

    /** Encodes a snapshot of the queue's durable state. */
    ByteBuf state() {
        return QueueEvents.state(
                spec, source, starts, uncommittedFrom, filters.grownTexts(), backlogs);
    }

    /**
     * Performs periodic maintenance: stores read positions to shorten recovery, and removes the
     * state of deleted topics.
     */
    void tidy() {
        backlogs.tidy();
        backlogs.busy().removeIf(this::over);
        for (Backlog each : backlogs.busy()) {
            if (each.lookDue()) {
                notes.dirty(each);
            }
            each.active().trim();
        }
        if (limits != null) {
            statistics().look();
        }
        rest();
    }

    /**
     * Stores the partitions that are no longer idle, before an {@link IdleCheckpoint} advances past
     * their messages.
     */
    void noteWoken() {
        for (Backlog each : backlogs.busy()) {
            if (each.wokeUp()) {
                notes.dirty(each);
            }
        }
    }

    /** Frees the structures for messages and consumers if the queue has none. */
    void rest() {
        if (filters.grown()) {
            backlogs.rest();
        }
        if (backlogs.busy().isEmpty() && (dispatcher == null || dispatcher.unused())) {
            dispatcher = null;
            limits = null;
            statistics = null;
        }
    }

    private boolean over(Backlog backlog) {
        boolean deleted = executor.services().topics().find(backlog.key().topic()) == null;
        boolean over = deleted || backlog.spent();
        if (over) {
            backlog.lose();
            dispatcher().forget(backlog.active());
            notes.dirty(backlog);
        }
        return over;
    }

    /** Stops reading and closes all consumers with the given reason. */
    void end(Refusal reason) {
        if (ended) {
            return;
        }
        ended = true;
        if (dispatcher != null) {
            dispatcher.end(reason);
        }
        if (deadLetterDispatcher != null) {
            deadLetterDispatcher.end(reason);
        }
        filters.end();
        executor.delivery().leave(this);
        backlogs.end();
    }
}
