// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.RecordView;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Objects;

/**
 * Sends the retained messages that subscriptions asked for, as the session can take them. They are
 * those of the place in the logs where the subscription's live messages begin, and go before these:
 * so the last that a subscriber gets of an address is the newest. What the connection's end leaves
 * unsent is not sent later (MQTT 5.0, 3.3.1.3). Used on the session's loop.
 */
final class RetainedDelivery {
    private static final int[] NO_IDENTIFIERS = {};

    /** One subscription's wish. */
    static final class Wish {
        private final Subscription subscription;

        /** Who subscribes again to what it has does so after every reconnect. */
        private final boolean isNew;

        private boolean confirmed;

        private Wish(Subscription subscription, boolean isNew) {
            this.subscription = subscription;
            this.isNew = isNew;
        }
    }

    /** One message for one subscription. */
    private static final class Item {
        final RetainedMessage message;
        final Wish wish;
        int identifier;
        boolean durable;

        Item(RetainedMessage message, Wish wish) {
            this.message = message;
            this.wish = wish;
        }
    }

    private final OnlineSession session;
    private final Journal journal;
    private final InFlight inFlight;
    private final RecordView view = new RecordView();
    private @Nullable ArrayDeque<Item> items;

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
            for (RetainedMessage each :
                    session.retainedMessages().matching(session.tenant(), subscription.filter())) {
                if (items == null) {
                    items = new ArrayDeque<>();
                }
                items.add(new Item(each, wish));
            }
        }
        return wish;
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
        if (items != null && items.removeIf(each -> each.wish.equals(wish))) {
            session.goOn();
        }
    }

    /** Nobody wants what a filter matches any more; what was begun goes on. */
    void unsubscribed(AddressFilter filter) {
        if (items != null
                && items.removeIf(
                        each ->
                                each.identifier == 0
                                        && each.wish.subscription.filter().equals(filter))) {
            session.goOn();
        }
    }

    boolean done() {
        return items == null || items.isEmpty();
    }

    /** The connection has ended. */
    void end() {
        if (items != null) {
            items.forEach(this::forget);
            items = null;
        }
    }

    /** Its identifier was never used. */
    private void forget(Item item) {
        if (item.identifier != 0) {
            inFlight.remove(inFlight.find(item.identifier));
        }
    }

    /** Sends as many as the session takes. */
    void run() {
        while (items != null && !items.isEmpty() && send(items.element())) {
            items.remove();
        }
        reserveAhead();
    }

    /**
     * @return false if it must wait
     */
    private boolean send(Item item) {
        if (!item.wish.confirmed) {
            return false;
        }
        int qos = load(item);
        if (qos < 0) {
            finish(item);
            return true;
        }
        if (qos > 0 && item.identifier == 0 && !reserve(item, qos)) {
            return false;
        }
        return (!noted(qos) || item.durable) && hand(item, qos);
    }

    /**
     * @return the quality to send it at; -1 if it is not to be sent
     */
    private int load(Item item) {
        ByteBuf single = Objects.requireNonNull(item.message.single());
        view.load(single, session.context().delivery.nowMillis());
        if (SysTopics.made(item.message)) { // changes do not wait behind it, so it may be outdated
            RetainedMessage newest =
                    session.retainedMessages().at(session.tenant(), view.address().toString());
            view.load(
                    Objects.requireNonNull(Objects.requireNonNull(newest).single()),
                    session.context().delivery.nowMillis());
        }
        boolean unwanted =
                view.expired()
                        || !SubscribeRules.mayRead(
                                session, session.context().delivery, view.address().toString());
        return unwanted ? -1 : Math.min(view.publishedQos(), item.wish.subscription.maximumQos());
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
        if (items == null || items.isEmpty() || items.element().identifier == 0) {
            return;
        }
        for (Item item : items) {
            if (item.identifier != 0) {
                continue;
            }
            if (!item.wish.confirmed || !noted(load(item)) || !reserve(item, 2)) {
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
                        view.address().toString(),
                        message.partition(),
                        message.epoch(),
                        message.offset());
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
        if (taken && qos > 0) {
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
