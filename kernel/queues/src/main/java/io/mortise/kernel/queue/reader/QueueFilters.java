// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.queue.reader;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Feeds;
import io.mortise.kernel.delivery.feed.SubscriberFilter;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.backlog.Backlog;
import io.mortise.kernel.queue.backlog.BacklogEvents;
import io.mortise.kernel.queue.backlog.ProgressBarrier;
import io.mortise.kernel.queue.executor.QueueStateWriter;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.Selector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The filters of one queue. Feeds offer the matching records, and a record belongs to the queue if
 * the filter existed when it was published. Confined to the queue's executor ({@code
 * QueueExecutor}). Only {@link #list} may be called from other threads.
 */
public final class QueueFilters {
    private final QueueReader queue;

    /**
     * In the order in which they were added. Immutable while there is only one, to save heap.
     * Changed under this object's lock, for {@link #list}.
     */
    private Map<QueueFilter, Held> filters = Map.of();

    /** New filters whose feeds may still offer records published before the filter was added. */
    private Map<Held, ProgressBarrier> young = Map.of();

    /** The number of filters that have a selector. */
    private int selectors;

    /** The number of filters that begin with a wildcard. */
    private int leadingWildcards;

    /** A subscribed filter with its optional selector. */
    private record Held(SubscriberFilter bound, @Nullable CompiledSelector selector) {
        AddressFilter addresses() {
            return bound.filter();
        }

        QueueFilter filter() {
            return new QueueFilter(addresses(), selector == null ? null : selector.selector());
        }

        String text() {
            return FilterTexts.write(filter());
        }
    }

    QueueFilters(QueueReader queue) {
        this.queue = queue;
    }

    /** Returns the current filters. Thread-safe. */
    public synchronized List<QueueFilter> list() {
        return List.copyOf(filters.keySet());
    }

    /**
     * Returns the stored form of the filters that are fully in effect. The others are stored once
     * they are.
     */
    List<String> grownTexts() {
        return filters.values().stream()
                .filter(it -> !young.containsKey(it))
                .map(Held::text)
                .toList();
    }

    private DeliveryLoop delivery() {
        return queue.state().executor().delivery();
    }

    /** Restores the stored filters during recovery. */
    void resume(Collection<String> stored) {
        stored.stream().map(FilterTexts::read).forEach(filter -> put(filter, hold(filter)));
    }

    /** Adds the filters of a new queue and runs {@code then} when they are fully in effect. */
    void begin(Collection<QueueFilter> first, Runnable then) {
        ProgressBarrier look = new ProgressBarrier(queue.state());
        List<Held> all = new ArrayList<>();
        new LinkedHashSet<>(first).forEach(it -> all.add(add(it, look)));
        look.then(
                () -> {
                    all.forEach(this::grown);
                    then.run();
                    queue.rest();
                });
        look.run();
    }

    private Held hold(QueueFilter filter) {
        Selector selector = filter.selector();
        return new Held(
                delivery().subscribe(queue, filter.addresses()),
                selector == null ? null : new CompiledSelector(selector));
    }

    private synchronized void put(QueueFilter filter, Held held) {
        if (filters.isEmpty()) {
            filters = Map.of(filter, held);
        } else {
            mutableFilters().put(filter, held);
        }
        selectors += held.selector == null ? 0 : 1;
        leadingWildcards += TopicSelection.beginsWithWildcard(held.addresses()) ? 1 : 0;
    }

    private synchronized void drop(Held held) {
        mutableFilters().remove(held.filter());
        selectors -= held.selector == null ? 0 : 1;
        leadingWildcards -= TopicSelection.beginsWithWildcard(held.addresses()) ? 1 : 0;
    }

    private Map<QueueFilter, Held> mutableFilters() {
        filters = filters instanceof LinkedHashMap ? filters : new LinkedHashMap<>(filters);
        return filters;
    }

    /** Returns the feeds of the topics in which any filter may match. */
    public Set<Feed> feeds() {
        Set<Feed> found = new LinkedHashSet<>();
        filters.values().forEach(each -> delivery().feeds().addMatching(each.addresses(), found));
        return found;
    }

    /** Returns true if any filter may match records of a topic. */
    public boolean mayMatchIn(Topic topic) {
        for (Held each : filters.values()) {
            if (TopicSelection.mayHold(topic, each.addresses())) {
                return true;
            }
        }
        return false;
    }

    /** See {@link io.mortise.spi.queue.Queue#addFilter}. */
    public void add(QueueFilter filter, QueueStateWriter.Confirmation then) {
        Held known = filters.get(filter);
        ProgressBarrier growing = known == null ? null : young.get(known);
        if (growing != null) {
            growing.then(() -> queue.writer().whenDurable(then));
        } else if (known != null) {
            queue.writer().whenDurable(then);
        } else {
            ProgressBarrier look = new ProgressBarrier(queue.state());
            Held added = add(filter, look);
            look.then(
                    () -> {
                        grown(added);
                        queue.writer()
                                .note(
                                        BacklogEvents.filterAdded(
                                                added.text(), queue.backlogs(added.addresses())),
                                        then);
                        queue.rest();
                    });
            look.run();
        }
    }

    private Held add(QueueFilter filter, ProgressBarrier look) {
        Held added = hold(filter);
        delivery().feeds().absent(filter.addresses(), this::beginWhenLed);
        put(filter, added);
        Set<Feed> feeds = new LinkedHashSet<>();
        delivery().feeds().addMatching(filter.addresses(), feeds);
        for (Feed feed : feeds) {
            look.at(queue.beginHere(feed), Feeds.subscriptionStart(feed.partition()));
        }
        young = young.isEmpty() ? new HashMap<>() : young;
        young.put(added, look);
        return added;
    }

    /** Defers a filter's start in a partition without a leader, whose end offset is unknown. */
    private void beginWhenLed(Topic topic, PartitionKey partition) {
        if (!mayMatchIn(topic)) { // Otherwise the queue already has a position.
            queue.backlog(partition).progress().unsettle();
        }
    }

    private void grown(Held filter) {
        young.remove(filter);
        young = young.isEmpty() ? Map.of() : young;
    }

    /** See {@link io.mortise.spi.queue.Queue#removeFilter}. */
    public void remove(QueueFilter filter, QueueStateWriter.Confirmation then) {
        queue.upToDate(
                () -> {
                    Held held = filters.get(filter);
                    if (held == null) {
                        queue.writer().whenDurable(then);
                        return;
                    }
                    drop(held);
                    delivery().unsubscribe(held.bound);
                    queue.writer()
                            .note(
                                    BacklogEvents.filterRemoved(
                                            held.text(), queue.backlogs(held.addresses())),
                                    then);
                });
    }

    /** Returns true if all filters are fully in effect. */
    boolean grown() {
        return young.isEmpty();
    }

    /**
     * Returns true if a record matches a filter, including its selector, that existed when the
     * record was published. A filter that begins with a wildcard matches no copies.
     */
    boolean own(Backlog backlog, RecordView record) {
        boolean hidden = leadingWildcards > 0 && record.isCopy();
        if (young.isEmpty() && selectors == 0 && !hidden) {
            return true;
        }
        String address = record.address().toString();
        for (Held each : filters.values()) {
            ProgressBarrier growing = young.get(each);
            boolean holds = growing == null || record.visibleAt() >= growing.until(backlog);
            if (holds
                    && !(hidden && TopicSelection.beginsWithWildcard(each.addresses()))
                    && FilterText.matches(each.addresses().text(), address)
                    && (each.selector == null || each.selector.selects(record))) {
                return true;
            }
        }
        return false;
    }

    /** Unsubscribes all filters. */
    void end() {
        filters.values().forEach(each -> delivery().unsubscribe(each.bound));
        synchronized (this) {
            filters = Map.of();
        }
    }
}
