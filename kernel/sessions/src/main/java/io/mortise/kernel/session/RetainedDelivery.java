// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.RecordView;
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
 * Streams the retained messages that subscriptions asked for, as fast as the session takes them.
 * They go before all live messages, so the last message that a subscriber gets of an address is the
 * newest. The session holds one page of the search for each subscription, and the bytes of a few
 * messages. What the connection's end leaves unsent is not sent later (MQTT 5.0, 3.3.1.3). Used on
 * the session's loop.
 */
final class RetainedDelivery {
    private static final int[] NO_IDENTIFIERS = {};
    private static final int MAX_ITEMS = 64;

    /** How much is read from the disk ahead of sending; one message is always read. */
    private static final int LOAD_BYTES = 32 * 1024;

    // Results of examine() other than a QoS.
    private static final int SKIP = -1;
    private static final int NOT_LOADED = -2;

    /** One subscription's wish. */
    static final class Wish {
        private final Subscription subscription;

        /** Who subscribes again to what it has does so after every reconnect. */
        private final boolean isNew;

        private boolean confirmed;

        /** Messages with a higher sequence were published after the subscription became live. */
        private long sequence;

        private Iterator<RetainedMessage> page = Collections.emptyIterator();

        /** Where the search continues after this page; null if it is the last. */
        private @Nullable String next;

        private Wish(Subscription subscription, boolean isNew) {
            this.subscription = subscription;
            this.isNew = isNew;
        }

        private void continueWith(RetainedIndex.Page found) {
            page = found.messages().iterator();
            next = found.next();
        }
    }

    /** One message for one subscription. */
    private static final class Item {
        final RetainedMessage message;
        final Wish wish;
        int identifier;
        boolean durable;

        /** The bytes that were loaded for this item; the cache may have dropped them since. */
        byte @Nullable [] loaded;

        boolean gone;

        Item(RetainedMessage message, Wish wish) {
            this.message = message;
            this.wish = wish;
        }
    }

    private final OnlineSession session;
    private final Journal journal;
    private final InFlight inFlight;
    private final RecordView view = new RecordView();

    /** The next messages to send. */
    private final ArrayDeque<Item> items = new ArrayDeque<>(0);

    /** The searches that have more to add to the items, in order; null if there never was one. */
    private @Nullable LinkedHashMap<AddressFilter, Wish> searches;

    private boolean loading;

    RetainedDelivery(OnlineSession session, Journal journal, InFlight inFlight) {
        this.session = session;
        this.journal = journal;
        this.inFlight = inFlight;
    }

    /**
     * Takes what a subscription wants to have, which is live since just now. What comes live waits
     * from now on.
     *
     * @return to be {@link #confirmed} or {@link #refused}
     */
    Wish take(Subscription subscription, boolean isNew) {
        Wish wish = new Wish(subscription, isNew);
        RetainHandling handling = subscription.retainHandling();
        if (handling == RetainHandling.SEND || handling == RetainHandling.SEND_IF_NEW && isNew) {
            RetainedIndex.Page first =
                    session.retainedMessages()
                            .matching(session.tenant(), subscription.filter(), null);
            if (!first.messages().isEmpty() || first.next() != null) {
                wish.sequence = first.sequence();
                wish.continueWith(first);
                searches = searches == null ? new LinkedHashMap<>() : searches;
                searches.putLast(subscription.filter(), wish); // replaces one that is unfinished
                fill();
            }
        }
        return wish;
    }

    /** Adds items, and searches for at most one more page. */
    private void fill() {
        boolean searched = false;
        while (searches != null && !searches.isEmpty() && items.size() < MAX_ITEMS) {
            Wish wish = searches.firstEntry().getValue();
            if (wish.page.hasNext()) {
                items.add(new Item(wish.page.next(), wish));
            } else if (wish.next == null) {
                searches.pollFirstEntry();
            } else if (searched) {
                return;
            } else {
                searched = true;
                wish.continueWith(
                        session.retainedMessages()
                                .matching(session.tenant(), wish.subscription.filter(), wish.next));
            }
        }
    }

    /** The client knows that it is subscribed. */
    void confirmed(Wish wish) {
        wish.confirmed = true;
        if (!done()) {
            session.goOn();
        }
    }

    /** There is no such subscription. */
    void refused(Wish wish) {
        if (!done()) {
            searches.remove(wish.subscription.filter(), wish);
            items.removeIf(each -> each.wish.equals(wish));
            session.goOn();
        }
    }

    /** Nobody wants what a filter matches any more; what was begun goes on. */
    void unsubscribed(AddressFilter filter) {
        if (!done()) {
            searches.remove(filter);
            items.removeIf(
                    each -> each.identifier == 0 && each.wish.subscription.filter().equals(filter));
            session.goOn();
        }
    }

    boolean done() {
        return searches == null || (searches.isEmpty() && items.isEmpty());
    }

    /** The connection has ended. */
    void end() {
        items.forEach(this::forget);
        items.clear();
        searches = null;
    }

    /** Its identifier was never used. */
    private void forget(Item item) {
        if (item.identifier != 0) {
            inFlight.remove(inFlight.find(item.identifier));
        }
    }

    /** Sends as many as the session takes. */
    void run() {
        fill();
        while (!items.isEmpty() && send(items.element())) {
            items.remove();
        }
        if (!items.isEmpty()) {
            reserveAhead();
        } else if (!done()) {
            session.goOn();
        }
        view.clear();
    }

    /**
     * @return false if it must wait
     */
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
        if (SysTopics.made(message)) { // changes do not wait behind it, so it may be outdated
            message =
                    Objects.requireNonNull(
                            session.retainedMessages().at(session.tenant(), message.address()));
        }
        byte[] bytes = item.loaded == null ? message.bytes : item.loaded;
        if (bytes == null) {
            return item.gone ? SKIP : NOT_LOADED;
        }
        view.load(Unpooled.wrappedBuffer(bytes), session.context().delivery.nowMillis());
        Subscription subscription = item.wish.subscription;
        int qos = Math.min(view.publishedQos(), subscription.maximumQos());
        // At QoS 0 the live message may be dropped, because it waits behind the retained ones.
        boolean comesLive =
                message.sequence > item.wish.sequence && qos > 0 && !subscription.noLocal();
        boolean wanted =
                !comesLive
                        && !view.expired()
                        && SubscribeRules.mayRead(
                                session, session.context().delivery, message.address());
        return wanted ? qos : SKIP;
    }

    /** Starts to read the first items, unless the session could not send them anyway. */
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
                    session.goOn();
                };
        if (loaded.isEmpty()) {
            session.context().delivery.later(resume);
        } else {
            resume.run();
        }
    }

    /** Whether its identifier must be noted before it is delivered. */
    private boolean noted(int qos) {
        return qos == 2 && journal.kept();
    }

    private void finish(Item item) {
        forget(item);
        if (item.identifier != 0) {
            journal.note(SessionEvents.completed(item.identifier));
        }
    }

    /** While the first one's identifier is being noted, so are those behind it. */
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

    /**
     * @return false if there is no room
     */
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
                            session.goOn();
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
        boolean taken = session.hand(view.present(qos, true, false, item.identifier, identifiers));
        if (!taken) {
            item.loaded = null; // a subscriber that does not read must not hold a large message
        } else if (qos > 0) {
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
        return taken;
    }
}
