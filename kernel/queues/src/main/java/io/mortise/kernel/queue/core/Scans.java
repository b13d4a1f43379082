// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.spi.Refusal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The selectors and browsers of one queue. Confined to the queue's executor ({@code
 * QueueExecutor}).
 */
public final class Scans implements Dispatcher.Scanner {
    /** The number of selectors without consumers whose positions are kept. */
    private static final int MAX_UNUSED = 16;

    private static final Comparator<Selection> LONGEST_WAITING =
            Comparator.comparingLong(Selection::turn);

    private final QueueState queue;
    private final List<Selection> selections = new ArrayList<>(0);

    /** The selections without members, least recently used first. */
    private final List<Selection> unused = new ArrayList<>(0);

    private final List<AttachedBrowser> browsers = new ArrayList<>(0);

    /**
     * The messages that each consumer has excluded. It has an entry from its first exclusion on.
     */
    private final Map<AttachedConsumer, MessageSet> exclusions = new HashMap<>(0);

    private Scans(QueueState queue) {
        this.queue = queue;
    }

    /** Returns the scans of a queue, which are created on first use. */
    public static Scans of(QueueState queue) {
        if (queue.dispatcher().scans() instanceof Scans known) {
            return known;
        }
        var created = new Scans(queue);
        queue.dispatcher().setScans(created);
        return created;
    }

    @Override
    public boolean isActive() {
        return !selections.isEmpty() || !browsers.isEmpty();
    }

    @Override
    public boolean tracksMessages() {
        return !browsers.isEmpty() || !exclusions.isEmpty();
    }

    /** Attaches a consumer to the selection of its selector, which is created if necessary. */
    public void attach(CompiledSelector selector, AttachedConsumer consumer) {
        Selection selection =
                Stream.concat(selections.stream(), unused.stream())
                        .filter(it -> it.isSharedFor(selector))
                        .findAny()
                        .orElseGet(() -> new Selection(queue, selector, null));
        if (!selections.contains(selection)) {
            unused.remove(selection);
            selections.add(selection);
        }
        selection.add(consumer);
        consumer.attach(selection);
    }

    /** Implements {@link AttachedConsumer.Excluder}. */
    public static void exclude(AttachedConsumer consumer, MessageSource source, long offset) {
        of(source.queue()).excludedBy(consumer).add(source, offset);
    }

    /** Returns a consumer's exclusions. The first call gives it a selection of its own. */
    private MessageSet excludedBy(AttachedConsumer consumer) {
        MessageSet excluded = exclusions.get(consumer);
        if (excluded == null) {
            excluded = new MessageSet();
            CompiledSelector selector =
                    consumer.selection() instanceof Selection shared ? shared.selector() : null;
            var own = new Selection(queue, selector, excluded);
            own.add(consumer);
            consumer.moveTo(own);
            selections.add(own);
            exclusions.put(consumer, excluded);
        }
        return excluded;
    }

    /** Called when a selection's last member has left. A shared one keeps its positions. */
    void retire(Selection selection, AttachedConsumer lastMember) {
        selection.scan().suspend();
        selections.remove(selection);
        if (exclusions.remove(lastMember) != null) {
            selection.scan().clear();
            return;
        }
        unused.add(selection);
        if (unused.size() > MAX_UNUSED) {
            unused.removeFirst().scan().clear();
        }
    }

    void add(AttachedBrowser browser) {
        browsers.add(browser);
    }

    void remove(AttachedBrowser browser) {
        browsers.remove(browser);
    }

    @Override
    public boolean run(List<ReadyQueue> lines) {
        Dispatcher dispatcher = queue.dispatcher();
        if (queue.limits().overflows()
                || (dispatcher.hasSeveralSources() && dispatcher.isSearching())) {
            firstMessageChanged(); // The first message is yet to be dropped or found.
            return false;
        }
        long ready = queue.limits().ready();
        boolean more = false;
        selections.sort(LONGEST_WAITING); // so that overlapping selectors take turns
        for (Selection selection : List.copyOf(selections)) {
            more |= selection.run(lines);
        }
        for (AttachedBrowser browser : browsers) {
            more |= browser.scan().run(lines);
        }
        return more || ready != queue.limits().ready();
    }

    @Override
    public void firstMessageChanged() {
        selections.forEach(it -> it.scan().suspend());
        browsers.forEach(it -> it.scan().suspend());
    }

    @Override
    public void timeToLiveChanged() {
        browsers.forEach(it -> it.scan().clear());
    }

    @Override
    public void forget(MessageSource source, long offset) {
        for (int i = 0; i < browsers.size(); i++) {
            browsers.get(i).forget(source, offset);
        }
        if (!exclusions.isEmpty()) {
            for (Map.Entry<AttachedConsumer, MessageSet> each : exclusions.entrySet()) {
                if (each.getValue().remove(source, offset)) {
                    each.getKey().end().exclusionsEnded(1);
                }
            }
        }
    }

    @Override
    public void forgetAll(MessageSource source) {
        exclusions.forEach(
                (consumer, excluded) ->
                        consumer.end().exclusionsEnded((int) excluded.removeAll(source)));
    }

    @Override
    public void moved(MessageSource from, long offset, MessageSource to, long there) {
        browsers.forEach(it -> it.moved(from, offset, to, there));
        exclusions.values().forEach(it -> it.move(from, offset, to, there));
    }

    @Override
    public void end(Refusal reason) {
        Stream.concat(selections.stream(), unused.stream()).forEach(it -> it.scan().clear());
        selections.clear();
        unused.clear();
        exclusions.clear();
        List.copyOf(browsers).forEach(it -> it.end(reason));
    }
}
