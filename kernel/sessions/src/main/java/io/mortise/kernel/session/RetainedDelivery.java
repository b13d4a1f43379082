// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Streams the retained messages that subscriptions requested, as fast as the session accepts them.
 * They are sent before all live messages, so the last message that a subscriber receives for an
 * address is the newest. The session holds one page of search results per subscription, and the
 * bytes of a few messages. Messages that are unsent when the connection ends are not sent later
 * (MQTT 5.0, 3.3.1.3). Confined to the session's event loop.
 */
final class RetainedDelivery {
    private static final int[] NO_IDENTIFIERS = {};
    private static final int MAX_ITEMS = 64;

    /** The maximum number of bytes to read ahead from disk. At least one message is always read. */
    private static final int LOAD_BYTES = 32 * 1024;

    // Results of examine() other than a QoS.
    private static final int SKIP = -1;
    private static final int NOT_LOADED = -2;

    /** One subscription's request for retained messages. */
    static final class Wish {
        private final Subscription subscription;

        /** False if the client already had the subscription, as is usual after a reconnect. */
        private final boolean isNew;

        private boolean confirmed;

        /** Messages with a higher sequence were published after the subscription became live. */
        private long sequence;

        /** The term of the first page, to which {@link #sequence} belongs. */
        private long term;

        /** True if the current page is from a later active node. */
        private boolean afterFailover;

        private Iterator<RetainedMessage> page = Collections.emptyIterator();

        /**
         * The key at which the search continues after this page, or null if this is the last page.
         */
        private @Nullable String next;

        /** Not null while a page is being fetched, and run when it has arrived. */
        private @Nullable Runnable onPage;

        private Wish(Subscription subscription, boolean isNew) {
            this.subscription = subscription;
            this.isNew = isNew;
        }

        /**
         * Runs a task once the search has begun. A subscription is not confirmed earlier, because
         * the messages that are found supersede older ones.
         */
        void whenSearched(Runnable task) {
            if (onPage == null) {
                task.run();
            } else {
                onPage = task;
            }
        }

        private void continueWith(RetainedIndex.Page found) {
            if (next == null) {
                sequence = found.sequence();
                term = found.term();
            }
            afterFailover = found.term() != term;
            page = found.messages().iterator();
            next = found.next();
        }
    }

    /** One message for one subscription. */
    private static final class Item {
        final RetainedMessage message;
        final Wish wish;

        /** True if it was published after the subscription became live. */
        final boolean later;

        int identifier;
        boolean durable;

        /** The bytes that were loaded for this item; the cache may have dropped them since. */
        byte @Nullable [] loaded;

        boolean gone;

        Item(RetainedMessage message, Wish wish, boolean later) {
            this.later = later;
            this.message = message;
            this.wish = wish;
        }
    }

    private final OnlineSession session;
    private final Journal journal;
    private final InFlight inFlight;
    private final ReadingPlaces places;
    private final PublishSequence requests;

    /** Exists only during {@link #run}, because it is large. */
    private @Nullable RecordView view;

    /** The next messages to send. */
    private final ArrayDeque<Item> items = new ArrayDeque<>(0);

    /** The unfinished searches, in order; null if no search was ever started. */
    private @Nullable LinkedHashMap<AddressFilter, Wish> searches;

    /** Null while no retained message was sent ahead of the session's position. */
    private @Nullable SupersededRecords superseded;

    private boolean loading;

    /**
     * The searches whose first page is being fetched. The client's later publishes wait for them,
     * or they could be found as retained messages.
     */
    private int beginning;

    RetainedDelivery(
            OnlineSession session,
            Journal journal,
            InFlight inFlight,
            ReadingPlaces places,
            PublishSequence requests) {
        this.requests = requests;
        this.session = session;
        this.places = places;
        this.journal = journal;
        this.inFlight = inFlight;
    }

    /**
     * Starts the search for the retained messages of a subscription that has just become live. Live
     * messages wait until these are sent.
     *
     * @return the request, which the caller must pass to {@link #confirmed} or {@link #refused}
     */
    Wish take(Subscription subscription, boolean isNew) {
        Wish wish = new Wish(subscription, isNew);
        RetainHandling handling = subscription.retainHandling();
        if (handling == RetainHandling.SEND || handling == RetainHandling.SEND_IF_NEW && isNew) {
            search(wish);
            if (wish.onPage != null || wish.page.hasNext() || wish.next != null) {
                searches = searches == null ? new LinkedHashMap<>() : searches;
                searches.putLast(subscription.filter(), wish); // replaces an unfinished search
                fill();
            }
        }
        return wish;
    }

    private void search(Wish wish) {
        RetainedIndex.Page found =
                session.retainedMessages()
                        .matching(
                                session.tenant(),
                                wish.subscription.filter(),
                                wish.next,
                                session.context().turn,
                                page -> fetched(wish, page));
        if (found == null) {
            wish.onPage = () -> {};
            if (wish.next == null && beginning++ == 0) {
                requests.hold();
            }
        } else {
            wish.continueWith(found);
        }
    }

    private void fetched(Wish wish, RetainedIndex.Page page) {
        Runnable then = Objects.requireNonNull(wish.onPage);
        wish.onPage = null;
        boolean first = wish.next == null;
        wish.continueWith(page);
        then.run();
        if (first && beginning > 0 && --beginning == 0) {
            requests.release();
        }
        session.proceed();
    }

    private boolean awaitsPage() {
        return searches != null
                && !searches.isEmpty()
                && searches.firstEntry().getValue().onPage != null;
    }

    /** Refills the items to send, searching at most one more page. */
    private void fill() {
        boolean searched = false;
        while (searches != null
                && !searches.isEmpty()
                && items.size() < MAX_ITEMS
                && !awaitsPage()) {
            Wish wish = searches.firstEntry().getValue();
            if (wish.page.hasNext()) {
                RetainedMessage message = wish.page.next();
                items.add(new Item(message, wish, isLater(message, wish)));
            } else if (wish.next == null) {
                searches.pollFirstEntry();
            } else if (searched) {
                return;
            } else {
                searched = true;
                search(wish);
            }
        }
    }

    /**
     * Returns true if a message was published after the subscription became live. A later active
     * node has sequence 0 for all that it has recovered, which may be earlier or later. Those that
     * the subscription has yet to read in their partition then count as later.
     */
    private boolean isLater(RetainedMessage message, Wish wish) {
        if (!wish.afterFailover) {
            return message.sequence > wish.sequence;
        }

        String filter = wish.subscription.filter().text();
        return isUnread(message)
                && message.offset() >= session.filterStarts().offset(filter, message.partition());
    }

    /** Returns true if the session's position is not after the message's record. */
    private boolean isUnread(RetainedMessage message) {
        Feed feed =
                SysTopics.made(message)
                        ? null
                        : session.context().delivery.feeds().of(message.partition());
        return feed != null && places.position(feed).offset() <= message.offset();
    }

    /** Allows sending, once the subscription has been confirmed to the client. */
    void confirmed(Wish wish) {
        wish.confirmed = true;
        if (!done()) {
            session.proceed();
        }
    }

    /** Discards the request of a subscription that was refused. */
    void refused(Wish wish) {
        if (!done()) {
            searches.remove(wish.subscription.filter(), wish);
            items.removeIf(each -> each.wish.equals(wish));
            session.proceed();
        }
    }

    /**
     * Discards the unsent messages of a removed filter, except those that already have an
     * identifier.
     */
    void unsubscribed(AddressFilter filter) {
        if (!done()) {
            searches.remove(filter);
            items.removeIf(
                    each -> each.identifier == 0 && each.wish.subscription.filter().equals(filter));
            session.proceed();
        }
    }

    boolean done() {
        return searches == null || (searches.isEmpty() && items.isEmpty());
    }

    /** See {@link SupersededRecords#filter}. */
    @Nullable Target withoutSuperseded(Target target, Feed feed, RecordView record) {
        if (superseded == null) {
            return target;
        }
        Target remaining = superseded.filter(target, feed, record);
        superseded = superseded.isEmpty() ? null : superseded;
        return remaining;
    }

    /** Remembers a message that was sent if the session has yet to read its record. */
    private void supersedeEarlierRecords(Item item) {
        if (isUnread(item.message)) {
            superseded = superseded == null ? new SupersededRecords() : superseded;
            superseded.add(item.message, item.wish.subscription, item.wish.isNew && !item.later);
        }
    }

    /** Discards all unsent messages when the connection has ended. */
    void end() {
        items.forEach(this::forget);
        items.clear();
        searches = null;
        if (beginning > 0) {
            beginning = 0;
            requests.release();
        }
    }

    /** Frees the identifier of an item that was never sent. */
    private void forget(Item item) {
        if (item.identifier != 0) {
            inFlight.remove(inFlight.find(item.identifier));
        }
    }

    /** Sends as many messages as the session accepts. */
    void run() {
        fill();
        while (!items.isEmpty() && send(items.element())) {
            items.remove();
        }
        if (!items.isEmpty()) {
            reserveAhead();
        } else if (!done() && !awaitsPage()) {
            session.proceed();
        }
        if (view != null) {
            view.clear();
            view = null;
        }
    }

    /** Sends or skips an item. Returns false if the item must wait. */
    private boolean send(Item item) {
        if (!item.wish.confirmed) {
            return false;
        }
        int qos = examine(item);
        if (qos == NOT_LOADED) {
            load();
            return false;
        }
        if (qos == SKIP) {
            finish(item);
            return true;
        }
        if (qos > 0 && item.identifier == 0 && !reserve(item, qos)) {
            return false;
        }
        return (!noted(qos) || item.durable) && hand(item, qos);
    }

    /** Loads a message into the view, and returns the QoS to send it at, SKIP or NOT_LOADED. */
    private int examine(Item item) {
        RetainedMessage message = item.message;
        if (SysTopics.made(
                message)) { // Live $SYS updates do not wait for it, so it may be outdated.
            message = session.retainedMessages().current(session.tenant(), message);
        }
        byte[] bytes = item.loaded == null ? message.bytes : item.loaded;
        if (bytes == null) {
            return item.gone ? SKIP : NOT_LOADED;
        }
        view = view == null ? new RecordView() : view;
        view.load(Unpooled.wrappedBuffer(bytes), session.context().delivery.nowMillis());
        Subscription subscription = item.wish.subscription;
        int qos = Math.min(view.publishedQos(), subscription.maximumQos());
        // At QoS 0 the live message may be dropped, because it waits behind the retained ones.
        boolean comesLive = item.later && qos > 0 && !subscription.noLocal();
        boolean wanted =
                !comesLive
                        && !view.expired()
                        && SubscribeRules.mayRead(
                                session, session.context().delivery, message.address());
        return wanted ? qos : SKIP;
    }

    /** Starts loading the first items, unless the session could not send them anyway. */
    private void load() {
        if (loading || (inFlight.full() && items.element().identifier == 0)) {
            return;
        }
        List<Item> wanted = new ArrayList<>();
        long bytes = 0;
        for (Item item : items) {
            bytes += item.message.sizeBytes();
            if (!wanted.isEmpty() && bytes > LOAD_BYTES) {
                break;
            }
            wanted.add(item);
        }
        loading = true;
        session.retainedMessages()
                .load(
                        wanted.stream().map(item -> item.message).toList(),
                        session.context().turn,
                        loaded -> loaded(wanted, loaded));
    }

    private void loaded(List<Item> wanted, List<byte @Nullable []> loaded) {
        for (int i = 0; i < loaded.size(); i++) {
            wanted.get(i).loaded = loaded.get(i);
            wanted.get(i).gone = loaded.get(i) == null;
        }
        Runnable resume =
                () -> {
                    loading = false;
                    session.proceed();
                };
        if (loaded.isEmpty()) {
            session.context().delivery.later(resume);
        } else {
            resume.run();
        }
    }

    /**
     * Returns true if a message's identifier must be durable before it is delivered at this QoS.
     */
    private boolean noted(int qos) {
        return qos == 2 && journal.kept();
    }

    private void finish(Item item) {
        forget(item);
        if (item.identifier != 0) {
            journal.note(SessionEvents.completed(item.identifier));
        }
    }

    /**
     * Reserves and journals the identifiers of the following items while the first item's
     * identifier is being written.
     */
    private void reserveAhead() {
        if (items.element().identifier == 0) {
            return;
        }
        for (Item item : items) {
            if (item.identifier != 0) {
                continue;
            }
            if (!item.wish.confirmed || !noted(examine(item)) || !reserve(item, 2)) {
                return;
            }
        }
    }

    /** Reserves an identifier for an item. Returns false if the in-flight window is full. */
    private boolean reserve(Item item, int qos) {
        if (inFlight.full()) {
            return false;
        }
        RetainedMessage message = item.message;
        RetainedPlace place =
                new RetainedPlace(
                        message.address(), message.partition(), message.epoch(), message.offset());
        item.identifier = inFlight.addRetained(InFlight.RESERVED, qos, place);
        if (noted(qos)) {
            journal.note(
                    SessionEvents.outbound(item.identifier, InFlight.SENT, 2, place),
                    refusal -> {
                        item.durable = true;
                        if (refusal == null) {
                            session.proceed();
                        } else {
                            session.fail(refusal);
                        }
                    });
        }
        return true;
    }

    private boolean hand(Item item, int qos) {
        int subscription = item.wish.subscription.identifier();
        int[] identifiers = subscription == 0 ? NO_IDENTIFIERS : new int[] {subscription};
        boolean taken =
                session.hand(
                        Objects.requireNonNull(view)
                                .present(qos, true, false, item.identifier, identifiers));
        if (!taken) {
            item.loaded = null; // A stalled subscriber must not pin a large message.
            return false;
        }
        supersedeEarlierRecords(item);
        if (qos > 0) {
            int slot = inFlight.find(item.identifier);
            inFlight.state(slot, InFlight.SENT);
            if (qos == 1 && item.wish.isNew && journal.kept()) {
                RetainedPlace place = inFlight.retained().get(item.identifier);
                inFlight.noted(item.identifier);
                journal.note(
                        SessionEvents.outbound(
                                item.identifier, InFlight.SENT, 1, Objects.requireNonNull(place)));
            }
        }
        return true;
    }
}
