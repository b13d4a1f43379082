// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.stream.Collectors.toSet;

import io.mortise.kernel.delivery.feed.DeliveryLoop;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.routing.TopicSelection;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Session.SubscribeCallback;
import io.mortise.spi.broker.Session.UnsubscribeCallback;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.broker.Unsubscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Handles the subscribe and unsubscribe requests of one connected session: validates and applies
 * them, and confirms them once they are durable. Confined to the session's event loop.
 */
final class Subscribing {
    /** The maximum number of subscriptions of one session, including shared ones. */
    static final int MAX_SUBSCRIPTIONS = 100_000;

    /** A replay is refused while a session has this many starts that it has not read up to. */
    static final int MAX_UNREACHED_STARTS = 64;

    // A consumer without a persistent session gets a few short filters even when the heap is full.
    // They end with its connection, and connections are limited.
    private static final int EXEMPT_SUBSCRIPTIONS = 16;
    private static final int EXEMPT_FILTER_LENGTH = 256;

    private final OnlineSession session;
    private final SessionSubscriptions subscriptions;
    private final SharedSubscriptions shared;
    private final ReadingPlaces places;
    private final PositionSaver saver;
    private final RetainedDelivery retained;
    private final Journal journal;
    private final SessionBackend backend;
    private final SessionHost host;
    private final SharedTables tables;
    private final ExclusiveSubscriptions exclusive;

    /**
     * The subscriptions that an earlier connection stored and this one has not changed. Clients
     * usually request them again, and such a request is confirmed immediately. Otherwise a client
     * that has received all it wanted might close with the confirmation unread, and TCP would then
     * drop its last acknowledgements (RFC 1122, 4.2.2.13).
     */
    private final Map<AddressFilter, Subscription> noted;

    Subscribing(
            OnlineSession session,
            SessionSubscriptions subscriptions,
            SharedSubscriptions shared,
            ReadingPlaces places,
            PositionSaver saver,
            RetainedDelivery retained,
            SessionBackend backend,
            SessionHost host,
            List<Subscription> noted) {
        this.session = session;
        this.subscriptions = subscriptions;
        this.shared = shared;
        this.places = places;
        this.saver = saver;
        this.retained = retained;
        this.journal = backend.journal();
        this.backend = backend;
        this.host = host;
        this.tables = host.tables();
        this.exclusive = new ExclusiveSubscriptions(backend, noted);
        this.noted = noted.isEmpty() ? Collections.emptyMap() : HashMap.newHashMap(noted.size());
        noted.forEach(subscription -> this.noted.put(subscription.filter(), subscription));
    }

    void releaseClaims() {
        exclusive.close();
    }

    /**
     * Handles a subscribe request.
     *
     * @param starts the offsets of its replays, or null if it has none
     */
    void subscribe(
            List<Subscription> asked, @Nullable ReplayStarts starts, SubscribeCallback callback) {
        List<@Nullable Refusal> refusals = new ArrayList<>();
        List<Subscription> granted = new ArrayList<>();
        int total = subscriptions.size() + shared.size();
        for (Subscription subscription : asked) {
            Refusal refusal =
                    SubscribeRules.check(session, session.context().delivery, subscription);
            AddressFilter filter = subscription.filter();
            boolean isNew = !subscriptions.contains(filter) && !shared.contains(filter);
            if (refusal == null && isNew) {
                refusal = admit(subscription, total);
            }
            if (refusal == null
                    && starts != null
                    && subscription.replay() != null
                    && !continues(subscription)) {
                refusal = starts.refusal(subscription);
                refusal = refusal == null ? admitReplay() : refusal;
            }
            if (refusal == null && subscription.exclusive()) {
                refusal = exclusive.claim(filter);
            }
            total += refusal == null && isNew ? 1 : 0;
            refusals.add(refusal);
            if (refusal == null) {
                granted.add(subscription);
            }
        }
        dropReplacedByExclusive(granted);
        Confirmations all =
                new Confirmations(
                        session.context().turn.loop(),
                        granted.size(),
                        failed ->
                                callback.completed(
                                        failed == null ? refusals : all(refusals, failed)));
        if (subscriptions.size() > 0) {
            noteStarts(granted);
        }
        for (Subscription subscription : granted) {
            if (subscription.filter().shared()) {
                share(subscription, all);
            } else if (subscription.replay() == null) {
                subscribe(subscription, null, all);
            }
        }
        // Replays come last, so that the other filters of the request keep their own beginning.
        for (Subscription subscription : granted) {
            if (subscription.replay() != null) {
                subscribe(subscription, starts, all);
            }
        }
    }

    /**
     * Returns true if an earlier connection has made this subscription, so that nothing changes.
     */
    private boolean continues(Subscription requested) {
        return Rewind.withoutReplay(requested).equals(noted.get(requested.filter()));
    }

    private @Nullable Refusal admitReplay() {
        if (journal.kept() && session.started() && !session.filterStarts().isEmpty()) {
            saver.save(false); // Drops the starts that have been reached.
        }
        if (session.filterStarts().distinctStarts() >= MAX_UNREACHED_STARTS) {
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    "client '"
                            + session.id()
                            + "' has "
                            + MAX_UNREACHED_STARTS
                            + " replays or new subscriptions that have not caught up");
        }
        return host.admit("a replay", journal.kept());
    }

    /**
     * Begins a replay. Its events precede that of the subscription, so a crash between them leaves
     * no subscription without its history.
     *
     * @param from the offsets at which the subscription would begin without a replay
     * @return the offsets to save with the subscription
     */
    private Map<PartitionKey, Long> rewind(
            Subscription replay, ReplayStarts starts, Map<PartitionKey, Long> from) {
        noteInFlight(replay.filter());
        Map<PartitionKey, Long> offsets =
                new Rewind(
                                session.context().delivery.feeds(),
                                subscriptions,
                                session.filterStarts(),
                                places::rewind)
                        .run(replay, starts, feed -> backlogStart(replay.filter().text(), feed));
        session.rewound();
        if (journal.kept()) {
            journal.note(SessionEvents.filtersStart(session.filterStarts()));
            saver.save(true);
        }
        Map<PartitionKey, Long> rewound = new HashMap<>(from);
        rewound.replaceAll((partition, end) -> Math.min(end, offsets.getOrDefault(partition, end)));
        return rewound;
    }

    /** Returns where a filter's backlog begins, if it was also requested without a replay. */
    private long backlogStart(String filter, Feed feed) {
        return (session.filterForms().get(filter) & FilterForms.PLAIN) == 0
                ? Long.MAX_VALUE
                : Math.max(
                        places.position(feed).offset(),
                        session.filterStarts().offset(filter, feed.key()));
    }

    /**
     * Removes the subscriptions that a later exclusive one of the same request replaces. Applying
     * them would end the claim that was just granted.
     */
    private static void dropReplacedByExclusive(List<Subscription> granted) {
        Set<AddressFilter> claimed = new HashSet<>();
        for (int i = granted.size() - 1; i >= 0; i--) {
            Subscription subscription = granted.get(i);
            if (subscription.exclusive()) {
                claimed.add(subscription.filter());
            } else if (claimed.contains(subscription.filter())) {
                granted.remove(i);
            }
        }
    }

    /**
     * Records the start offsets of new filters in the partitions that the session already reads.
     */
    private void noteStarts(List<Subscription> granted) {
        List<AddressFilter> added =
                granted.stream()
                        .map(Subscription::filter)
                        .filter(filter -> !filter.shared() && !subscriptions.contains(filter))
                        .toList();
        Map<PartitionKey, Long> offsets = places.unreadEnds(possiblyUnread(added));
        if (!offsets.isEmpty()) {
            FilterStarts starts = new FilterStarts();
            starts.add(added.stream().map(AddressFilter::text).toList(), offsets);
            session.filterStarts().addAll(starts);
            journal.note(SessionEvents.filtersStart(starts));
            saver.saveAgainAfterSearch();
        }
    }

    /** Returns at least those partitions with unread records in which the filters may match. */
    private Set<PartitionKey> possiblyUnread(List<AddressFilter> filters) {
        Set<String> firstLevels = filters.stream().map(TopicSelection::firstLevel).collect(toSet());
        if (firstLevels.stream().noneMatch(TopicSelection::isWildcard)) {
            return subscriptions.partitions(false, firstLevels);
        }
        if (!subscriptions.coversManyTopics()) {
            return subscriptions.partitions();
        }
        PositionTable newest = tables.newest(session.tenant());
        if (journal.kept() && session.started()) {
            saver.save(false); // The saved positions may refer to an older table.
        }
        return places.possiblyDifferentFrom(newest);
    }

    private @Nullable Refusal admit(Subscription subscription, int existing) {
        AddressFilter filter = subscription.filter();
        if (existing >= MAX_SUBSCRIPTIONS) {
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    "client '"
                            + session.id()
                            + "' has "
                            + MAX_SUBSCRIPTIONS
                            + " subscriptions, which is the limit; use wildcards or several"
                            + " clients");
        }
        boolean exempt =
                !journal.kept()
                        && !filter.shared()
                        && existing < EXEMPT_SUBSCRIPTIONS
                        && filter.text().length() <= EXEMPT_FILTER_LENGTH;
        boolean stored = journal.kept() || filter.shared() || subscription.exclusive();
        Refusal full = exempt ? null : host.admit("a new subscription", stored);
        return full == null && journal.kept()
                ? host.admitStoredSubscription(session.tenant(), filter.text())
                : full;
    }

    /** Adds a shared subscription. It receives no retained messages (MQTT 5.0, 4.8.2). */
    private void share(Subscription subscription, Confirmations all) {
        shared.join(
                subscription,
                refusal -> {
                    if (refusal == null && !session.closed()) {
                        journal.note(
                                SessionEvents.subscribed(subscription, Map.of()),
                                failed -> {
                                    all.completed(failed);
                                    shared.open(subscription.filter());
                                });
                    } else {
                        all.completed(refusal);
                    }
                });
    }

    private static List<@Nullable Refusal> all(List<@Nullable Refusal> refusals, Refusal failed) {
        List<@Nullable Refusal> every = new ArrayList<>();
        for (Refusal refusal : refusals) {
            every.add(refusal == null ? failed : refusal);
        }
        return every;
    }

    private void subscribe(
            Subscription requested, @Nullable ReplayStarts starts, Confirmations all) {
        Subscription subscription = Rewind.withoutReplay(requested);
        boolean isNew = subscriptions.add(subscription);
        boolean unchanged = continues(requested);
        boolean formAdded = addForm(requested, isNew || unchanged);
        if (!unchanged) {
            saver.subscribed();
        }
        Map<PartitionKey, Long> ends = isNew ? begin(subscription.filter()) : Map.of();
        Map<PartitionKey, Long> from =
                starts == null || unchanged ? ends : rewind(requested, starts, ends);
        RetainedDelivery.Wish wish = retained.take(subscription, isNew);
        Journal.Confirmation confirm =
                refusal -> {
                    all.completed(refusal);
                    if (journal.kept()) {
                        backend.noted(from);
                    }
                    if (refusal == null) {
                        retained.confirmed(wish);
                    } else {
                        retained.refused(wish);
                    }
                    if (starts != null) {
                        session.proceed();
                    }
                };
        Journal.Confirmation then = refusal -> wish.whenSearched(() -> confirm.completed(refusal));
        if (unchanged && !formAdded) {
            session.context().turn.loop().execute(() -> then.completed(null));
        } else {
            noted.remove(subscription.filter());
            journal.note(
                    SessionEvents.subscribed(subscription, from),
                    subscription.exclusive() ? then : exclusive.end(subscription.filter(), then));
        }
    }

    /**
     * Begins to read the partitions that no earlier subscription could match in.
     *
     * @return the offsets to save with the subscription
     */
    private Map<PartitionKey, Long> begin(AddressFilter filter) {
        if (subscriptions.hadWildcardBefore(filter)) {
            return Map.of();
        }
        DeliveryLoop delivery = session.context().delivery;
        boolean wide = subscriptions.coversManyTopics() && session.started();
        Set<PartitionKey> partitions =
                wide
                        ? places.possiblyDifferentFrom(tables.newest(session.tenant()))
                        : subscriptions.partitions(filter);
        boolean saveAll =
                journal.kept()
                        && session.started()
                        && (wide || partitions.size() > PositionSaver.MAX_PARTITIONS_WITHOUT_TABLE);
        Map<PartitionKey, Long> from = new HashMap<>();
        for (PartitionKey partition : partitions) {
            Topic topic = delivery.services().topics().find(partition.topic());
            if (topic != null
                    && delivery.feeds().isKnown(partition)
                    && !subscriptions.hadLiteralBefore(filter, topic)) {
                Feed feed = delivery.feeds().of(partition);
                long start = feed == null ? StoredSession.UNSETTLED : places.beginHere(feed);
                if (journal.kept() && (feed == null || !saveAll)) {
                    from.put(partition, start);
                }
            }
        }
        places.began(from);
        if (saveAll) {
            saver.save(true);
        }
        return from;
    }

    /**
     * Journals the QoS 1 messages in flight that a removed or replaying filter may match, because
     * they would not be read from the log again after a crash.
     */
    private void noteInFlight(AddressFilter filter) {
        if (!journal.kept() || filter.shared()) {
            return;
        }
        Topics topics = session.context().delivery.services().topics();
        InFlight inFlight = session.inFlight();
        inFlight.each(
                (id, state, qos, partition, place) -> {
                    Topic topic = partition == null ? null : topics.find(partition.topic());
                    if (qos == 1 && topic != null && TopicSelection.mayHold(topic, filter)) {
                        inFlight.noted(id);
                        journal.note(SessionEvents.outbound(id, state, qos, partition, place));
                    }
                });
    }

    /**
     * Records whether a request has a replay, and returns true if that is a change.
     *
     * @param onlyRequest true if an unlisted filter had no other request before
     */
    private boolean addForm(Subscription requested, boolean onlyRequest) {
        int listed = session.filterForms().get(requested.filter().text());
        int form = requested.replay() == null ? FilterForms.PLAIN : FilterForms.REPLAY;
        int forms =
                listed
                        | form
                        | (listed == FilterForms.UNLISTED && !onlyRequest ? FilterForms.PLAIN : 0);
        boolean changed = forms != listed && forms != FilterForms.PLAIN;
        if (changed) {
            setForms(requested.filter(), forms, _ -> {});
        }
        return changed;
    }

    private void setForms(AddressFilter filter, int forms, Journal.Confirmation then) {
        session.filterForms().put(filter.text(), forms);
        journal.note(SessionEvents.forms(filter.text(), forms), then);
    }

    /** Ends the subscriptions for which no other request remains. */
    void withdraw(List<Unsubscription> requests, UnsubscribeCallback callback) {
        List<Boolean> existed = new ArrayList<>();
        Set<AddressFilter> ending = new LinkedHashSet<>();
        var all =
                new Confirmations(
                        session.context().turn.loop(),
                        requests.size() + 1,
                        failed -> callback.completed(existed, failed));
        for (Unsubscription request : requests) {
            AddressFilter filter = request.filter();
            boolean found =
                    !request.asWritten().equals(filter)
                            && subscriptions.contains(request.asWritten())
                            && ending.add(request.asWritten());
            if (session.filterForms().get(filter.text())
                    == (FilterForms.PLAIN | FilterForms.REPLAY)) {
                found = true;
                setForms(
                        filter,
                        request.replay() ? FilterForms.PLAIN : FilterForms.REPLAY,
                        all::completed);
            } else {
                found |= isSubscribed(request) && ending.add(filter);
                all.completed(null);
            }
            existed.add(found);
        }
        unsubscribe(List.copyOf(ending), (_, failed) -> all.completed(failed));
    }

    private boolean isSubscribed(Unsubscription request) {
        Subscription subscription = subscriptions.find(request.filter());
        if (subscription == null || !request.replay()) {
            return subscription != null || shared.contains(request.filter());
        }
        int forms = session.filterForms().get(request.filter().text());
        // A replay that 0.6.0 stored is unlisted, and can only be told by its retain handling.
        return forms == FilterForms.REPLAY
                || (forms == FilterForms.UNLISTED
                        && subscription.retainHandling()
                                == Subscription.RetainHandling.DO_NOT_SEND);
    }

    void unsubscribe(List<AddressFilter> filters, UnsubscribeCallback callback) {
        List<Boolean> existed = new ArrayList<>();
        List<AddressFilter> removed = new ArrayList<>();
        for (AddressFilter filter : filters) {
            boolean there = filter.shared() ? shared.leave(filter) : subscriptions.remove(filter);
            existed.add(there);
            noted.remove(filter);
            retained.unsubscribed(filter);
            if (there) {
                removed.add(filter);
                session.filterStarts().remove(filter.text());
                session.filterForms().remove(filter.text());
            }
        }
        Confirmations all =
                new Confirmations(
                        session.context().turn.loop(),
                        removed.size(),
                        failed -> callback.completed(existed, failed));
        for (AddressFilter filter : removed) {
            noteInFlight(filter);
            journal.note(
                    SessionEvents.unsubscribed(filter.text()),
                    exclusive.end(filter, all::completed));
        }
        places.forgetUnwanted();
    }
}
