// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.BatchWalk;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.delivery.read.LogCursor;
import io.mortise.kernel.delivery.read.LogReader;
import io.mortise.kernel.delivery.read.ReadAheadCache;
import io.mortise.kernel.routing.AddressBuffer;
import io.mortise.kernel.routing.FilterText;
import io.mortise.kernel.routing.SubscriptionIndex;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Partition.Visibility;
import io.mortise.spi.broker.Subscription;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The delivery state of one tenant on one event loop: the subscription index and the feeds.
 * Confined to that event loop.
 */
public final class DeliveryLoop {
    private static final int CACHED_MATCHES = 8192;
    private static final int MANY_TARGETS = 64;
    private static final int FEW_FILTERS = 32;

    private final DeliveryServices services;
    private final TenantId tenant;
    private final LoopTurn turn;
    private final Visibility sees;
    private final SubscriptionIndex<SubscriberFilter, Match> index =
            new SubscriptionIndex<>(Match::of, CACHED_MATCHES);
    private final BatchWalk walk;
    private final LogReader reader;
    private final Feeds feeds;
    private final FeedRunner runner;
    private final List<Subscriber> touched = new ArrayList<>();
    private @Nullable Subscriber lastTouched;

    /** The subscribers that keep a position, with their filters. */
    private final Map<Subscriber, Interest> keepers = new HashMap<>();

    private final Set<Subscriber> withoutPosition = new HashSet<>();
    private final Set<Subscriber> uncommittedReaders = new HashSet<>();
    private long nowMillis;

    public DeliveryLoop(
            DeliveryServices services, TenantId tenant, LoopTurn turn, Visibility sees) {
        this.sees = sees;
        this.services = services;
        this.tenant = tenant;
        this.turn = turn;
        this.walk = new BatchWalk(services.decompressed());
        this.reader = new LogReader(turn, services.scheduler(), this::isReadByName);
        this.runner = new FeedRunner(this, services.order());
        this.feeds = new Feeds(this, services.topics());
    }

    /** Returns true if the subscribers of this loop are sessions, and false if they are queues. */
    boolean servesSessions() {
        return sees == Visibility.SEQUENCED;
    }

    /** A session whose filter only begins with a wildcard does not change a topic's retention. */
    private boolean isReadByName(Partition partition) {
        return servesSessions() && feeds.hasFilterNaming(partition.topic());
    }

    /** Returns the tenant whose topics this loop reads. */
    public TenantId tenant() {
        return tenant;
    }

    /**
     * Returns the visibility of the feeds: {@code SEQUENCED} if subscribers without a position are
     * allowed.
     */
    Visibility sees() {
        return sees;
    }

    /** Returns the end-of-iteration task queue of the event loop. */
    public LoopTurn turn() {
        return turn;
    }

    /** Returns the broker services that delivery uses. */
    public DeliveryServices services() {
        return services;
    }

    /** Returns the feeds of this loop. */
    public Feeds feeds() {
        return feeds;
    }

    public FeedRunner runner() {
        return runner;
    }

    public LogReader reader() {
        return reader;
    }

    /** Creates a cursor that uses the read-ahead cache if it reads committed records. */
    public LogCursor cursor(Partition partition, Visibility visibility, LogCursor.Reader owner) {
        ReadAheadCache cache = visibility == Visibility.COMMITTED ? services.readAhead() : null;
        return new LogCursor(reader, cache, partition, visibility, owner);
    }

    public BatchWalk walk() {
        return walk;
    }

    /** Returns the wall-clock time at which the current run began, in milliseconds. */
    public long nowMillis() {
        return nowMillis;
    }

    /** Returns the filters of a subscriber, or null if it keeps no position. */
    @Nullable Interest interest(Subscriber subscriber) {
        return keepers.get(subscriber);
    }

    boolean anyKeepsPosition() {
        return !keepers.isEmpty();
    }

    /** Registers a subscriber that has no subscriptions yet. */
    public void join(Subscriber subscriber) {
        if (subscriber.keepsPosition()) {
            keepers.put(subscriber, new Interest());
        } else {
            withoutPosition.add(subscriber);
        }
    }

    /** Reverses {@link #join}. The caller must remove the subscriptions. */
    public void leave(Subscriber subscriber) {
        keepers.remove(subscriber);
        withoutPosition.remove(subscriber);
        uncommittedReaders.remove(subscriber);
    }

    /**
     * Sets whether a subscriber is offered the records of a transaction at their own offsets, in
     * addition to the offer at the commit. Such a subscriber must accept every offer.
     */
    public void readUncommitted(Subscriber subscriber, boolean enabled) {
        if (enabled) {
            uncommittedReaders.add(subscriber);
        } else {
            uncommittedReaders.remove(subscriber);
        }
    }

    boolean readsUncommitted(Subscriber subscriber) {
        return uncommittedReaders.contains(subscriber);
    }

    boolean anyReadsUncommitted() {
        return !uncommittedReaders.isEmpty();
    }

    void opened(Feed feed) {
        for (Subscriber keeper : keepers.keySet()) {
            keeper.opened(feed);
        }
    }

    void lost(Feed feed, long offsets) {
        for (Subscriber keeper : keepers.keySet()) {
            keeper.lost(feed, offsets);
        }
        List.copyOf(withoutPosition).forEach(subscriber -> subscriber.lost(feed, offsets));
    }

    /** Adds a session's subscription, which takes effect immediately. */
    public SubscriberFilter subscribe(ClientSubscriber subscriber, Subscription subscription) {
        return add(new SubscriberFilter(subscriber, subscription.filter(), subscription));
    }

    /**
     * Adds a filter for a subscriber that is not a session. The filter takes effect immediately.
     */
    public SubscriberFilter subscribe(Subscriber subscriber, AddressFilter filter) {
        return add(new SubscriberFilter(subscriber, filter, null));
    }

    private SubscriberFilter add(SubscriberFilter bound) {
        index.add(bound.filter().text().getBytes(UTF_8), bound);
        Interest interest = keepers.get(bound.subscriber());
        if (interest != null) {
            interest.add(bound.filter());
        }
        feeds.add(bound.filter());
        services.filters().add(tenant, bound.filter());
        return bound;
    }

    /** Removes a subscription. */
    public void unsubscribe(SubscriberFilter bound) {
        if (index.remove(bound.filter().text().getBytes(UTF_8), bound)) {
            services.filters().remove(tenant, bound.filter());
        }
        Interest interest = keepers.get(bound.subscriber());
        if (interest != null) {
            interest.remove(bound.filter());
        }
        feeds.remove(bound.filter());
    }

    /**
     * Begins a run of offers. {@link #endRun} ends the run and flushes the affected subscribers.
     */
    public void beginRun() {
        nowMillis = services.clock().wallMillis();
    }

    /** Begins a run in which a subscriber reads its backlog through a {@link BacklogMerge}. */
    public void beginBacklogRun(Subscriber subscriber) {
        runner.runIfFeedOpened();
        beginRun();
        touched(subscriber);
    }

    /** Marks {@code subscriber} to be flushed at the end of the run. */
    public void touched(Subscriber subscriber) {
        if (!subscriber.equals(lastTouched)) {
            lastTouched = subscriber;
            touched.add(subscriber);
        }
    }

    /** Ends a run of offers and flushes the affected subscribers. */
    public void endRun() {
        lastTouched = null;
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).flush();
        }
        touched.clear();
    }

    Match match(RecordView record) {
        AddressBuffer address = record.addressBytes();
        return prepared(index.match(address.bytes(), address.length()), record);
    }

    private Match prepared(Match match, RecordView record) {
        if (match.targets().length > 0) {
            match.prepare(record, services.security());
        }
        return match;
    }

    /**
     * Returns the subscriber's delivery options for a message, or null if no subscription matches.
     *
     * <p>Each session that resumes outdates the cached matches of its filters. If it rebuilt those
     * that have many subscribers, a fleet that has missed one broadcast would need quadratic time
     * to reconnect.
     */
    public @Nullable Target target(RecordView record, Subscriber subscriber) {
        AddressBuffer address = record.addressBytes();
        Match outdated = index.outdated(address.bytes(), address.length());
        if (outdated != null
                && outdated.targets().length > MANY_TARGETS
                && subscriber instanceof ClientSubscriber client
                && client.filters().size() <= FEW_FILTERS) {
            String text = record.address().toString();
            List<SubscriberFilter> own =
                    client.filters().stream()
                            .filter(it -> FilterText.matches(it.filter().text(), text))
                            .toList();
            return prepared(Match.of(own), record).targetOf(subscriber);
        }
        return match(record).targetOf(subscriber);
    }

    /** Delivers a message that is not stored in a log to the live subscribers of this loop. */
    public void deliverUnstored(ByteBuf single) {
        if (index.size() == 0) {
            return;
        }
        beginRun();
        RecordView view = walk.view();
        view.load(single, nowMillis);
        for (Target target : match(view).targets()) {
            Target effective = target.forMessage(view);
            if (target.allowed() && effective != null) {
                touched(target.subscriber());
                target.subscriber().offerUnstored(view, effective);
            }
        }
        view.clear();
        endRun();
    }

    /** Runs {@code task} on the event loop after the retry delay. */
    public void later(Runnable task) {
        reader.later(task);
    }
}
