// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.feed.CatchUpReader.Outcome;
import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.SubscriberFilter;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.message.LogPosition;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.MessageReader;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Session;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.ShareStrategies;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Unsubscription;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A connected session. Live messages come from the feeds. If the receiver cannot accept one, or its
 * window is full, the session falls back to a {@link CatchUpReader} for that partition. Later
 * messages of other partitions then get readers too, until all readers have caught up. Confined to
 * the session's event loop.
 */
final class OnlineSession
        implements Session,
                ClientSubscriber,
                CatchUpReader.Receiver,
                SessionBackend.Client,
                SessionHolder {
    private final SessionHost host;
    private final SessionBackend backend;
    private final LoopContext context;
    private final SessionRequest request;

    private final Journal journal;
    private final ResumedState resumed;
    private final byte[] clientId;
    private final SessionSubscriptions subscriptions;
    private final InFlight inFlight;
    private final Outgoing outgoing;
    private final ReadingPlaces places;
    private final SessionPublisher publisher;
    private final RetainedDelivery retained;
    private final Subscribing subscribing;
    private final NotedDeliveries noted;
    private final PositionSaver saver;
    private final SharedSubscriptions shared;

    /** Subscription changes that wait for the client's earlier publishes, or null. */
    private @Nullable ArrayDeque<Runnable> pendingChanges;

    private Receiver receiver;
    private boolean started;
    private boolean pumpScheduled;
    private volatile Registration tracking = PluginResources.UNTRACKED;
    private Registration endForStop = PluginResources.UNTRACKED;
    private boolean closed;
    private boolean lettingGo;
    private boolean namesItselfInRecords;
    private End how = End.ABNORMAL;

    OnlineSession(
            SessionHost host,
            SessionBackend backend,
            LoopContext context,
            SessionRequest request,
            Receiver receiver,
            ResumedState resumed) {
        this.host = host;
        this.backend = backend;

        this.context = context;
        this.request = request;
        this.receiver = receiver;
        this.journal = backend.journal();
        this.resumed = resumed;
        this.clientId = request.clientId().getBytes(UTF_8);
        this.inFlight = new InFlight(request.receiveMaximum());
        this.publisher = backend.publisher(this, resumed);
        this.subscriptions =
                new SessionSubscriptions(
                        this, context.delivery, PositionSaver.MAX_PARTITIONS_WITHOUT_TABLE);
        this.noted = new NotedDeliveries(this, inFlight, journal);
        this.outgoing =
                new Outgoing(
                        receiver, host.counters(), context.turn, journal, inFlight, noted, resumed);
        this.places = new ReadingPlaces(this, subscriptions, resumed, journal);
        this.retained = new RetainedDelivery(this, journal, inFlight, places, publisher.sequence());
        this.shared =
                new SharedSubscriptions(
                        this,
                        backend.groups(),
                        inFlight,
                        new SharedExactlyOnce(this, journal, noted, this::letGo));
        this.saver = new PositionSaver(this, places, resumed, journal, host);
        this.subscribing =
                new Subscribing(
                        this,
                        subscriptions,
                        shared,
                        places,
                        saver,
                        retained,
                        backend,
                        host,
                        resumed.subscriptions());
    }

    // Identity and accessors.

    @Override
    public boolean present() {
        return resumed.present();
    }

    @Override
    public Principal principal() {
        return request.principal();
    }

    @Override
    public String host() {
        return request.host();
    }

    @Override
    public String id() {
        return request.clientId();
    }

    @Override
    public byte[] clientId() {
        return clientId;
    }

    @Override
    public byte @Nullable [] origin() {
        return namesItselfInRecords || subscriptions.anyNoLocal() || shared.hadNoLocal()
                ? clientId
                : null;
    }

    @Override
    public Collection<SubscriberFilter> filters() {
        return subscriptions.filters();
    }

    @Override
    public boolean keepsPosition() {
        return journal.kept();
    }

    @Override
    public boolean readsInOrder(Feed feed) {
        return subscriptions.mayHold(feed.topic());
    }

    @Override
    public String toString() {
        return "client '" + id() + "'";
    }

    SessionRequest request() {
        return request;
    }

    TenantId tenant() {
        return request.principal().tenant();
    }

    LoopContext context() {
        return context;
    }

    long incarnation() {
        return resumed.incarnation();
    }

    InFlight inFlight() {
        return inFlight;
    }

    Receiver receiver() {
        return receiver;
    }

    boolean blocked() {
        return outgoing.blocked();
    }

    SessionSubscriptions subscriptions() {
        return subscriptions;
    }

    FilterForms filterForms() {
        return resumed.filterForms();
    }

    FilterStarts filterStarts() {
        return resumed.filterStarts();
    }

    @Override
    public CompletableFuture<@Nullable StoredSession> snapshot() {
        var result = new CompletableFuture<@Nullable StoredSession>();
        if (!context.turn.execute(() -> result.complete(started && !closed ? capture() : null))) {
            result.complete(null);
        }
        return result;
    }

    private StoredSession capture() {
        var now = new StoredSession();
        now.principal = principal();
        now.host = host();
        Stream.concat(subscriptions.all().stream(), shared.all().stream())
                .sorted(Comparator.comparing(it -> it.filter().text()))
                .forEach(it -> now.subscriptions.put(it.filter().text(), it));
        now.replacePositions(new SavedPositions(PositionTable.NONE.id(), places.positionsBehind()));
        now.filterStarts.addAll(filterStarts());
        inFlight.each(
                (id, state, qos, partition, place) ->
                        now.putOutbound(
                                id, new StoredSession.Outbound(state, qos, partition, place)));
        return now;
    }

    @Nullable Subscription sharedSubscription(AddressFilter filter) {
        return shared.subscription(filter);
    }

    boolean started() {
        return started;
    }

    boolean closed() {
        return closed;
    }

    /** Returns true if messages of shared subscriptions may be delivered now. */
    boolean takes() {
        return started && !closed && !blocked() && noted.redelivered();
    }

    // Publishing.

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        publisher.publish(message, callback);
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        publisher.publishAuthorized(message, callback);
    }

    @Override
    public void publishExactlyOnce(int identifier, Message message, PublishCallback callback) {
        publisher.publishExactlyOnce(identifier, message, callback);
    }

    @Override
    public void release(int identifier, ReleaseCallback callback) {
        publisher.release(identifier, callback);
    }

    @Override
    public void neverStoreTwice() {
        publisher.neverStoreTwice();
        shared.neverRepeat();
    }

    @Override
    public boolean publishable() {
        return publisher.publishable();
    }

    @Override
    public void publishesAgain() {
        if (!closed) {
            receiver.publishable();
        }
    }

    // Reading a log.

    @Override
    public MessageReader read(Partition partition, long offset, MessageReader.Listener listener) {
        return host.messages()
                .read(
                        partition,
                        offset,
                        context.turn.loop(),
                        message ->
                                listener.deliver(
                                        message.offset(), ((RecordView) message).present(false)));
    }

    // Subscribing.

    @Override
    public void useStrategies(ShareStrategies strategies) {
        shared.useStrategies(strategies);
        namesItselfInRecords = strategies.uses(ShareStrategy.HASH_CLIENT_ID);
    }

    @Override
    public void start() {
        started = true;
        context.delivery.join(this);
        for (Subscription subscription : resumed.subscriptions()) {
            if (subscription.filter().shared()) {
                shared.join(subscription, refusal -> shared.open(subscription.filter()));
            } else {
                subscriptions.add(subscription);
            }
        }
        countSubscriptions();
        places.takeUp(host.tables().newest(tenant()), host.recentLevels(tenant()));
        noted.takeUp(resumed);
        guardIdentifiers(resumed.subscriptions());
        proceed();
    }

    /** See {@link LostDeliveries}. */
    private void guardIdentifiers(List<Subscription> added) {
        if (started
                && resumed.isOlderThanLoss(host.metadata().lostEpoch())
                && LostDeliveries.arePossibleWith(added)) {
            inFlight.releaseBeforeUse(id -> receiver.release(id));
        }
    }

    @Override
    public void opened(Feed feed) {
        if (closed || places.behind(feed) || !subscriptions.mayHold(feed.topic())) {
            return;
        }
        if (places.takeUp(feed)) {
            proceed();
        }
    }

    @Override
    public void subscribe(List<Subscription> asked, SubscribeCallback callback) {
        guardIdentifiers(asked);
        ReplayStarts starts =
                ReplayStarts.find(
                        context.delivery,
                        subscriptions,
                        this::closed,
                        asked,
                        publisher.sequence(),
                        host);
        changeSubscriptions(asked, () -> subscribing.subscribe(asked, starts, callback));
    }

    /** Called when a replay has moved the session's positions back. */
    void rewound() {
        outgoing.replaying(!places.allLive());
    }

    @Override
    public void unsubscribe(List<AddressFilter> filters, UnsubscribeCallback callback) {
        changeSubscriptions(List.of(), () -> subscribing.unsubscribe(filters, callback));
    }

    @Override
    public void withdraw(List<Unsubscription> requests, UnsubscribeCallback callback) {
        changeSubscriptions(List.of(), () -> subscribing.withdraw(requests, callback));
    }

    private void changeSubscriptions(List<Subscription> asked, Runnable change) {
        pendingChanges = pendingChanges == null ? new ArrayDeque<>(1) : pendingChanges;
        pendingChanges.add(change);
        publisher.runInOrder(this, asked, this::applyNextChange);
    }

    private void applyNextChange() {
        if (pendingChanges != null) {
            Runnable change = pendingChanges.remove();
            pendingChanges = pendingChanges.isEmpty() ? null : pendingChanges;
            change.run();
            countSubscriptions();
        }
    }

    /** Updates the gauges with the current number of subscriptions. */
    void countSubscriptions() {
        backend.count(subscriptions.size(), shared.size());
        host.warnings().counted(id(), subscriptions.size(), shared.size());
    }

    // Live delivery.

    @Override
    public void offer(Feed feed, RecordView record, Target target, boolean early) {
        if (closed) {
            return;
        }
        saver.matched(feed);
        boolean ready =
                started && places.allLive() && noted.redelivered() && retained.done() && !blocked();
        Target current = ready ? retained.withoutSuperseded(target, feed, record) : target;
        if (current != null && (!ready || !outgoing.deliver(record, current, feed, false))) {
            fallBehind(feed, record, early);
        }
    }

    @Override
    public void detach(Feed feed, RecordView record) {
        if (!closed) {
            saver.matched(feed);
            fallBehind(feed, record, false);
        }
    }

    /** Leaves a record that the feed is offering to a catch-up reader. */
    private void fallBehind(Feed feed, RecordView record, boolean early) {
        if (places.behind(feed)) {
            places.backlogGrew();
        } else {
            LogPosition next = early ? feed.position() : record.position();
            long qos0Next = early ? record.offset() : Math.max(next.offset(), feed.sequenced());
            places.fallBehind(feed, next, fallBack(qos0Next, record, early));
        }
        proceed();
    }

    /**
     * Returns the offset from which the catch-up reader delivers QoS 0 messages. A QoS 0 message
     * that is offered only when it becomes visible has not been delivered early.
     */
    private long fallBack(long qos0Next, RecordView record, boolean early) {
        return keepsPosition() && !early ? record.visibleAt() : qos0Next;
    }

    @Override
    public void offerUnstored(RecordView record, Target target) {
        if (outgoing.divides(target)) {
            target.parts().forEach(part -> handUnstored(record, part));
        } else {
            handUnstored(record, target);
        }
    }

    private void handUnstored(RecordView record, Target target) {
        if (closed || !started || blocked()) {
            host.counters().droppedQos0.add(1);
            reportSkipped();
        } else {
            boolean retainFlag = target.retainAsPublished() && record.publishedRetained();
            hand(record.present(0, retainFlag, false, 0, target.identifiers()));
        }
    }

    /** See {@link Outgoing#divides}. */
    boolean divides(Target target) {
        return outgoing.divides(target);
    }

    boolean hand(Delivery delivery) {
        return outgoing.hand(delivery);
    }

    @Override
    public void flush() {
        outgoing.endRun();
        if (!closed) {
            receiver.flush();
            shared.delivered();
        }
    }

    /**
     * Counts the offsets that a feed lost, unless the session is behind in that partition and its
     * own reader will reach them.
     */
    @Override
    public void lost(Feed feed, long offsets) {
        if (!places.behind(feed) && subscriptions.mayHold(feed.topic())) {
            onOffsetsLost(offsets);
        }
    }

    // Catch-up delivery.

    @Override
    public void onOffsetsLost(long offsets) {
        if (keepsPosition()) {
            host.counters().overtaken.add(offsets);
        }
        if (offsets > 0) {
            reportSkipped();
        }
    }

    private void reportSkipped() {
        if (!closed) {
            receiver.skipped();
        }
    }

    @Override
    public void afterDeliveries(Runnable task) {
        Runnable ifOpen =
                () -> {
                    if (!closed) {
                        task.run();
                    }
                };
        context.turn.execute(
                () -> {
                    if (!closed) {
                        context.delivery
                                .runner()
                                .afterOffering(this, () -> places.afterBacklog(ifOpen));
                    }
                });
    }

    @Override
    public void proceed() {
        if (!pumpScheduled && !closed) {
            pumpScheduled = true;
            context.turn.loop().execute(this::pump);
        }
    }

    private void pump() {
        pumpScheduled = false;
        if (closed || blocked() || !started) {
            return;
        }
        context.delivery.beginBacklogRun(this);
        noted.run();
        if (noted.redelivered() && !blocked()) {
            if (noted.done()) {
                retained.run();
            }
            if (retained.done()) {
                catchUp();
            }
            shared.proceed();
        }
        context.delivery.endRun();
        if (places.partitionsBehind() <= ResumeThrottle.FREE_PARTITIONS) {
            backend.nearlyCaughtUp();
        }
    }

    private void catchUp() {
        boolean more = places.step();
        saver.checkIdle();
        if (places.allLive()) {
            outgoing.replaying(false);
        }
        if (!keepsPosition() && places.allLive()) {
            filterStarts().clear();
        }
        if (more && !blocked()) {
            proceed();
        }
    }

    @Override
    public Outcome take(CatchUpReader reader, RecordView record, Target target) {
        saver.matched(reader.feed());
        Target begun = begun(target, reader.feed(), record);
        if (begun == null) {
            return Outcome.DONE;
        }
        return places.merge().admits(reader, record)
                ? outgoing.take(reader, record, begun)
                : Outcome.WAIT;
    }

    /**
     * Returns the target without the subscriptions that are newer than the record or have received
     * a newer retained message, or null if none is left.
     */
    private @Nullable Target begun(Target target, Feed feed, RecordView record) {
        Target current = retained.withoutSuperseded(target, feed, record);
        FilterStarts starts = filterStarts();
        return current == null || starts.isEmpty()
                ? current
                : current.restrictedTo(it -> starts.includes(it, feed.key(), record));
    }

    /**
     * Closes the session because its journal cannot be written, so nothing more may be
     * acknowledged.
     */
    @Override
    public void fail(Refusal refusal) {
        end(refusal, End.ABNORMAL);
    }

    @Override
    public DeliveryStage stage(int deliveryId) {
        int slot = delivered(deliveryId);
        if (slot < 0) {
            return DeliveryStage.UNKNOWN;
        }
        if (inFlight.qos(slot) == 1) {
            return DeliveryStage.AWAITS_ACKNOWLEDGEMENT;
        }
        return inFlight.state(slot) == InFlight.RECEIVED
                ? DeliveryStage.AWAITS_COMPLETION
                : DeliveryStage.AWAITS_RECEIPT;
    }

    @Override
    public void acknowledge(int deliveryId) {
        int slot = delivered(deliveryId);
        if (slot < 0) {
            if (inFlight.releaseAnswered(deliveryId)) {
                resumeIfBehind();
            }
            return;
        }
        GroupConsumer group = inFlight.group(slot);
        if (group != null) {
            group.acknowledge(inFlight.tag(slot));
        } else if (inFlight.known(slot)) {
            journal.note(SessionEvents.completed(deliveryId));
        }
        inFlight.remove(slot);
        saver.acknowledged();
        resumeIfBehind();
    }

    /** Returns the slot of an identifier that was sent to the receiver, or -1 if there is none. */
    private int delivered(int deliveryId) {
        int slot = inFlight.find(deliveryId);
        return slot >= 0 && inFlight.state(slot) == InFlight.RESERVED ? -1 : slot;
    }

    private void resumeIfBehind() {
        if (!places.allLive() || !noted.done() || !retained.done()) {
            proceed();
        }
        shared.proceed();
    }

    @Override
    public void received(int deliveryId, ReleaseCallback callback) {
        int slot = delivered(deliveryId);
        if (slot < 0 || inFlight.qos(slot) != 2) {
            context.turn.loop().execute(() -> callback.completed(false, null));
            return;
        }
        inFlight.state(slot, InFlight.RECEIVED);
        journal.note(
                SessionEvents.received(deliveryId), refusal -> callback.completed(true, refusal));
    }

    @Override
    public void resume() {
        if (outgoing.unblock()) {
            resumeIfBehind();
        }
    }

    RetainedMessages retainedMessages() {
        return host.retained();
    }

    // Closing.

    @Override
    public void updateExpiry(long expirySeconds) {
        resumed.expirySeconds(expirySeconds);
        journal.note(SessionEvents.expiry(expirySeconds));
    }

    long expirySeconds() {
        return resumed.expirySeconds();
    }

    @Override
    public void close(End end) {
        end(null, end);
    }

    /**
     * Closes the session.
     *
     * @param reason reported to the receiver; null if the receiver itself closes the session
     */
    void end(@Nullable Refusal reason, End end) {
        if (closed) {
            return;
        }
        while (pendingChanges != null) {
            applyNextChange();
        }
        closed = true;
        tracking.close();
        how = end;
        backend.closing(end);
        if (reason != null) {
            receiver.closed(reason);
            if (reason.reason() == Reason.TAKEN_OVER) {
                host.counters().takenOver.add(1);
            }
        }
        shared.close();
        retained.end();
        if (started) {
            saver.saveAtEnd(inFlight);
            context.delivery.leave(this);
            subscriptions.clear();
        } else {
            saver.notStarted();
        }
        places.end();
        letGo();
    }

    /** Releases the closed session once its publishes and events are settled. */
    private void letGo() {
        if (closed && !lettingGo && !shared.isTransferring()) {
            lettingGo = true;
            publisher.settle(() -> journal.settle(this::ended));
        }
    }

    private void ended() {
        subscribing.releaseClaims();
        backend.ended(how);
    }

    /**
     * Runs {@code ending} on any thread if the receiver's plugin stops and leaves the session open.
     */
    void closeWithPlugin(Consumer<Refusal> ending) {
        endForStop =
                () -> ending.accept(new Refusal(Reason.SHUTTING_DOWN, "the plugin was stopped"));
        tracking = PluginResources.of(receiver).track(Runnable::run, endForStop);
    }

    @Override
    public void rebind(Receiver next) {
        receiver = next;
        outgoing.rebind(next);
        shared.renewSizeLimits();
        if (!closed) {
            tracking.close();
            tracking = PluginResources.of(next).track(Runnable::run, endForStop);
        }
    }

    /** Called in place of closing if the event loop has terminated. */
    void abandoned() {
        tracking.close();
        backend.closing(End.ABNORMAL);
        subscribing.releaseClaims();
    }

    /** See {@link SharedExactlyOnce#isTransferring}. */
    boolean isTransferring() {
        return shared.isTransferring();
    }
}
