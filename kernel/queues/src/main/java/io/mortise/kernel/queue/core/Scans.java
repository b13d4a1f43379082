// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.queue.core;

import io.mortise.kernel.selector.CompiledSelector;
import io.mortise.spi.Refusal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The selectors and browsers of one queue. Confined to the queue's executor ({@code
 * QueueExecutor}).
 */
public final class Scans {
    /** The number of selectors without consumers whose positions are kept. */
    private static final int MAX_UNUSED = 16;

    private static final Comparator<Selection> LONGEST_WAITING =
            Comparator.comparingLong(Selection::turn);

    private final QueueState queue;
    private final List<Selection> selections = new ArrayList<>(0);

    /** The selections without members, least recently used first. */
    private final List<Selection> unused = new ArrayList<>(0);

    private final List<AttachedBrowser> browsers = new ArrayList<>(0);

    Scans(QueueState queue) {
        this.queue = queue;
    }

    /** Returns true if a browser or a consumer with a selector is attached. */
    boolean isActive() {
        return !selections.isEmpty() || hasBrowsers();
    }

    public boolean hasBrowsers() {
        return !browsers.isEmpty();
    }

    /** Adds a consumer to the selection of its selector, which is created if necessary. */
    Selection join(CompiledSelector selector, AttachedConsumer consumer) {
        Selection selection =
                Stream.concat(selections.stream(), unused.stream())
                        .filter(it -> it.text().equals(selector.selector().text()))
                        .findAny()
                        .orElseGet(() -> new Selection(queue, selector));
        if (!selections.contains(selection)) {
            unused.remove(selection);
            selections.add(selection);
        }
        selection.add(consumer);
        return selection;
    }

    void leave(Selection selection, AttachedConsumer consumer) {
        if (selection.remove(consumer)) {
            selection.scan().suspend();
            selections.remove(selection);
            unused.add(selection);
        }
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

    /** Runs each scan once, and returns true if another run should follow immediately. */
    boolean run(List<ReadyQueue> lines) {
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

    /**
     * Called when a partition has a new first message, which reads in progress must not overtake.
     */
    void firstMessageChanged() {
        selections.forEach(it -> it.scan().suspend());
        browsers.forEach(it -> it.scan().suspend());
    }

    /** Has the browsers look again at the messages that they passed as expired. */
    void timeToLiveChanged() {
        browsers.forEach(it -> it.scan().clear());
    }

    /** Called when a message has left the active messages. */
    public void forget(MessageSource source, long offset) {
        for (int i = 0; i < browsers.size(); i++) {
            browsers.get(i).forget(source, offset);
        }
    }

    /** Called when an active message was copied to another offset. */
    public void moved(MessageSource from, long offset, MessageSource to, long there) {
        browsers.forEach(it -> it.moved(from, offset, to, there));
    }

    /** Stops all scans and closes the browsers, because the queue has ended. */
    void end(Refusal reason) {
        Stream.concat(selections.stream(), unused.stream()).forEach(it -> it.scan().clear());
        selections.clear();
        unused.clear();
        List.copyOf(browsers).forEach(it -> it.end(reason));
    }
}
