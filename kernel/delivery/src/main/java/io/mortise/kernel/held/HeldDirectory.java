// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.held;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.spi.TopicId;
import io.mortise.spi.broker.HeldMessages.Held;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Lists and cancels delayed messages of any owner for the admin API. Messages that wait for the
 * outcome of a transaction are counted, but neither listed nor cancelled.
 *
 * <p>Thread-safe and non-blocking. Stages complete on a kernel thread that must not be blocked, or
 * fail with a {@link io.mortise.spi.RefusedException}. After a start they wait until the log of
 * held messages has been replayed. The caller checks permissions.
 */
public final class HeldDirectory {
    /** The maximum number of messages on a page. */
    public static final int MAX_PAGE_MESSAGES = 1_000;

    /** The next due time of a topic that has no delayed messages. */
    public static final long NOT_DUE = -1;

    private static final long MAX_PAGE_BYTES = 8 << 20;

    private final BrokerHeldMessages held;
    private final Topics topics;

    /**
     * The held messages of one topic.
     *
     * @param delayed the number of messages that have a due time
     * @param undecided the number of messages that wait for the outcome of a transaction
     * @param nextDueMillis the earliest due time since 1970, or {@link #NOT_DUE}
     */
    public record Summary(Topic topic, long delayed, long undecided, long nextDueMillis) {}

    /**
     * The delayed messages of one topic at one time.
     *
     * @param endId greater than their ids, and not greater than that of any later message
     */
    public record Extent(long count, long endId) {}

    /** A position in the list of a topic's delayed messages. */
    public record Position(long dueMillis, long id) {}

    /**
     * A delayed message.
     *
     * @param content the content, or null if it was not requested, or if the message is damaged or
     *     no longer held
     */
    public record Delayed(long id, int partition, long dueMillis, @Nullable Held content) {}

    /**
     * One page of a topic's delayed messages.
     *
     * @param next the position at which the next page begins, or null if this is the last page
     */
    public record Page(List<Delayed> messages, @Nullable Position next) {}

    HeldDirectory(BrokerHeldMessages held, Topics topics) {
        this.held = held;
        this.topics = topics;
    }

    /** Returns a summary for each topic of any tenant that has held messages, ordered by name. */
    public CompletionStage<List<Summary>> summaries() {
        return held.ifAny(List.of(), holding -> completedFuture(summaries(holding.index())));
    }

    private List<Summary> summaries(HeldIndex index) {
        List<Summary> all = new ArrayList<>();
        for (TopicId id : index.topics()) {
            Topic topic = topics.find(id);
            if (topic != null) {
                all.add(summary(index, topic));
            }
        }
        all.sort(Comparator.comparing(it -> it.topic().name()));
        return all;
    }

    /** Returns the summary of one topic. */
    public CompletionStage<Summary> summary(Topic topic) {
        return held.ifAny(
                new Summary(topic, 0, 0, NOT_DUE),
                holding -> completedFuture(summary(holding.index(), topic)));
    }

    /** Returns the extent of a topic's delayed messages. */
    public CompletionStage<Extent> extent(Topic topic) {
        return held.ifAny(
                new Extent(0, 0),
                holding ->
                        completedFuture(
                                new Extent(
                                        summary(holding.index(), topic).delayed(),
                                        holding.nextId())));
    }

    private static Summary summary(HeldIndex index, Topic topic) {
        long next = NOT_DUE;
        for (PartitionKey partition : index.partitions(topic.id())) {
            Entry first = index.firstDue(partition);
            if (first != null && (next == NOT_DUE || first.dueMillis() < next)) {
                next = first.dueMillis();
            }
        }
        long undecided = index.undecidedCount(topic.id());
        return new Summary(topic, index.size(topic.id()) - undecided, undecided, next);
    }

    /**
     * Lists delayed messages in the order of their due times.
     *
     * @param after the {@link Page#next} of the previous page, or null for the first page
     * @param limit clamped to the range from 1 to {@link #MAX_PAGE_MESSAGES}
     * @param withContent whether to read the messages; then a page ends after about 8 MB
     */
    public CompletionStage<Page> list(
            Topic topic, @Nullable Position after, int limit, boolean withContent) {
        Position from = after == null ? new Position(-1, -1) : after;
        int size = Math.clamp(limit, 1, MAX_PAGE_MESSAGES);
        return held.ifAny(
                new Page(List.of(), null),
                holding -> {
                    List<Entry> found =
                            holding.index()
                                    .delayedAfter(topic.id(), from.dueMillis, from.id, size + 1);
                    List<Entry> shown = found.subList(0, Math.min(size, found.size()));
                    if (!withContent) {
                        return completedFuture(page(shown, found.size(), Map.of()));
                    }
                    List<Entry> read = withinPageBytes(shown);
                    return holding.contents(read).thenApply(it -> page(read, found.size(), it));
                });
    }

    private static List<Entry> withinPageBytes(List<Entry> entries) {
        int count = 0;
        for (long bytes = 0; count < entries.size() && bytes < MAX_PAGE_BYTES; count++) {
            bytes += entries.get(count).bytes();
        }
        return entries.subList(0, count);
    }

    private static Page page(List<Entry> shown, int found, Map<Long, Held> contents) {
        List<Delayed> messages = new ArrayList<>();
        for (Entry it : shown) {
            int partition = it.partition().index();
            messages.add(new Delayed(it.id(), partition, it.dueMillis(), contents.get(it.id())));
        }
        Position next =
                found > shown.size()
                        ? new Position(shown.getLast().dueMillis(), shown.getLast().id())
                        : null;
        return new Page(messages, next);
    }

    /** Returns a delayed message with its content, or null if the topic has none with this id. */
    public CompletionStage<@Nullable Held> read(Topic topic, long id) {
        return held.ifAny(null, holding -> holding.content(delayed(holding, topic, id)));
    }

    /**
     * Cancels one delayed message.
     *
     * @return true once the cancellation is durable; false if the topic has no such message, or if
     *     it is already being appended
     */
    public CompletionStage<Boolean> cancel(Topic topic, long id) {
        return held.ifAny(false, holding -> holding.cancel(delayed(holding, topic, id)));
    }

    /**
     * Cancels the delayed messages that a topic has now. Messages that become due before they are
     * reached are still appended. After a failure, some of the messages may have been cancelled.
     *
     * @param endId messages with this or a greater id stay
     * @return the number of cancelled messages, once the cancellation is durable
     */
    public CompletionStage<Long> cancelAll(Topic topic, long endId) {
        return held.ifAny(
                0L,
                holding -> Purge.run(holding, topic.id(), it -> it.delayed() && it.id() < endId));
    }

    private static @Nullable Entry delayed(HeldMessageStore holding, Topic topic, long id) {
        Entry entry = holding.index().find(id);
        return entry != null && entry.delayed() && entry.partition().topic().equals(topic.id())
                ? entry
                : null;
    }
}
