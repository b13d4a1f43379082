// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.delivery.CatchUpReader;
import io.mortise.kernel.delivery.CatchUpReader.Outcome;
import io.mortise.kernel.delivery.ClientPublisher;
import io.mortise.kernel.delivery.ClientSubscriber;
import io.mortise.kernel.delivery.Feed;
import io.mortise.kernel.delivery.LogPosition;
import io.mortise.kernel.delivery.LoopContext;
import io.mortise.kernel.delivery.PartitionKey;
import io.mortise.kernel.delivery.RecordView;
import io.mortise.kernel.delivery.Target;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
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
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * One connected session. Live messages come from the feeds; where the receiver cannot take one, or
 * its window is full, the session falls back to a {@link CatchUpReader} for that partition. Later
 * messages of other partitions then get readers too, until all have caught up. Used on its loop.
 */
final class OnlineSession
        implements Session, ClientSubscriber, CatchUpReader.Taker, ClientPublisher.Client {
    /** Told that the session has let go of its loop's feeds. */
    @FunctionalInterface
    interface EndListener {
        void ended(OnlineSession session, End end);
    }

    private final SessionHost host;
    private final EndListener endListener;

    /** Called whenever the session is found to be behind in only a few partitions. */
    private final Runnable onNearlyCaughtUp;

    private final LoopContext context;
    private final SessionRequest request;
    private final Receiver receiver;
    private final Journal journal;
    private final ResumedState resumed;
    private final byte[] clientId;
    private final SessionSubscriptions subscriptions;
    private final InFlight inFlight;
    private final Outgoing outgoing;
    private final ReadingPlaces places;
    private final ClientPublisher publisher;
    private final InboundPublishes inbound;
    private final RetainedDelivery retained;
    private final Subscribing subscribing;
    private final NotedDeliveries noted;
    private final PositionSaver saver;
    private final SharedSubscriptions shared;
    private final SessionGauges.Connected counted;

    /** Changes of subscriptions that wait for the client's earlier publishes. */
    private final ArrayDeque<Runnable> pendingChanges = new ArrayDeque<>(0);

    private boolean started;
    private boolean pumpScheduled;
    private boolean closed;
    private boolean lettingGo;
    private End how = End.ABNORMAL;

    OnlineSession(
            SessionHost host,
            EndListener endListener,
            Runnable onNearlyCaughtUp,
            LoopContext context,
            SessionRequest request,
            Receiver receiver,
            Journal journal,
            ResumedState resumed) {
        this.host = host;
        this.endListener = endListener;
        this.onNearlyCaughtUp = onNearlyCaughtUp;
        this.context = context;
        this.request = request;
        this.receiver = receiver;
        this.journal = journal;
        this.resumed = resumed;
        this.clientId = request.clientId().getBytes(UTF_8);
        this.inFlight = new InFlight(request.receiveMaximum());
        this.publisher = new ClientPublisher(context, this);
        this.inbound =
                new InboundPublishes(host, context, journal, publisher, resumed, this::letGo);
        this.subscriptions = new SessionSubscriptions(this, context.delivery);
        this.noted = new NotedDeliveries(this, inFlight, journal);
        this.outgoing = new Outgoing(receiver, host.counters(), journal, inFlight, noted, resumed);
        this.places = new ReadingPlaces(this, subscriptions, resumed, journal);
        this.retained = new RetainedDelivery(this, journal, inFlight);
        this.shared = new SharedSubscriptions(this, host.groups(), inFlight);
        this.saver = new PositionSaver(this, places, resumed, journal, host.tables());
        this.subscribing =
                new Subscribing(
                        this,
                        subscriptions,
                        shared,
                        places,
                        saver,
                        retained,
                        journal,
                        host,
                        resumed.subscriptions());

        this.counted = host.gauges().connected();
    }

    // Who it is.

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
        return subscriptions.anyNoLocal() ? clientId : null;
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

    FilterStarts filterStarts() {
        return resumed.filterStarts();
    }

    /** Its subscriptions, shared ones too, by their filters. */
    List<Subscription> subscribedTo() {
        List<Subscription> all = new ArrayList<>(subscriptions.all());
        all.addAll(shared.all());
        all.sort(Comparator.comparing(it -> it.filter().text()));
        return all;
    }

    boolean started() {
        return started;
    }

    boolean closed() {
        return closed;
    }

    /** Whether messages of its groups may be delivered now. */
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
        inbound.publish(request.clientId(), identifier, message, callback);
    }

    @Override
    public void release(int identifier, ReleaseCallback callback) {
        inbound.release(identifier, callback);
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
        places.takeUp(host.tables().newest(tenant()));
        noted.takeUp(resumed);
        goOn();
    }

    @Override
    public void opened(Feed feed) {
        if (closed || places.behind(feed) || !subscriptions.mayHold(feed.topic())) {
            return;
        }
        if (places.takeUp(feed)) {
            goOn();
        }
    }

    /** Returns the positions in all partitions in which the session is behind. */
    Map<PartitionKey, LogPosition> positionsBehind() {
        return places.positionsBehind();
    }

    @Override
    public void subscribe(List<Subscription> asked, SubscribeCallback callback) {
        changeSubscriptions(() -> subscribing.subscribe(asked, callback));
    }

    @Override
    public void unsubscribe(List<AddressFilter> filters, UnsubscribeCallback callback) {
        changeSubscriptions(() -> subscribing.unsubscribe(filters, callback));
    }

    private void changeSubscriptions(Runnable change) {
        pendingChanges.add(change);
        publisher.runInOrder(this, this::applyNextChange);
    }

    private void applyNextChange() {
        Runnable change = pendingChanges.poll();
        if (change != null) {
            change.run();
            countSubscriptions();
        }
    }

    /** Tells the gauges how many there are now. */
    void countSubscriptions() {
        counted.subscriptions(subscriptions.size(), shared.size());
    }

    /** It is not counted as connected any more. */
    void uncount() {
        counted.close();
    }

    // Delivery, live.

    @Override
    public void offer(Feed feed, RecordView record, Target target, boolean early) {
        if (closed) {
            return;
        }
        saver.matched(feed);
        if (!places.allLive() && places.behind(feed)) {
            places.backlogGrew();
            goOn();
            return;
        }
        boolean taken =
                started && places.allLive() && noted.redelivered() && retained.done() && !blocked();
        if (!taken || !outgoing.deliver(record, target, feed, false)) {
            LogPosition next = early ? feed.position() : record.position();
            long qos0Next = early ? record.offset() : Math.max(next.offset(), feed.sequenced());
            places.fallBehind(feed, next, fallBack(qos0Next, record, early));
            goOn();
        }
    }

    /** A QoS 0 message that comes with what is visible was not delivered ahead. */
    private long fallBack(long qos0Next, RecordView record, boolean early) {
        return keepsPosition() && !early ? record.visibleAt() : qos0Next;
    }

    @Override
    public void offerUnstored(RecordView record, Target target) {
        if (closed || !started || blocked()) {
            host.counters().droppedQos0.add(1);
        } else {
            boolean retainFlag = target.retainAsPublished() && record.publishedRetained();
            hand(record.present(0, retainFlag, false, 0, target.identifiers()));
        }
    }

    boolean hand(Delivery delivery) {
        return outgoing.hand(delivery);
    }

    @Override
    public void flush() {
        if (!closed) {
            receiver.flush();
        }
    }

    /** Where it is behind, its own reader comes to them. */
    @Override
    public void lost(Feed feed, long offsets) {
        if (!places.behind(feed) && subscriptions.mayHold(feed.topic())) {
            overtaken(offsets);
        }
    }

    // Delivery, behind.

    @Override
    public void overtaken(long offsets) {
        if (keepsPosition()) {
            host.counters().overtaken.add(offsets);
        }
    }

    @Override
    public void goOn() {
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
            shared.goOn();
        }
        context.delivery.endRun();
        if (places.partitionsBehind() <= ResumeThrottle.FREE_PARTITIONS) {
            onNearlyCaughtUp.run();
        }
    }

    private void catchUp() {
        boolean more = places.step();
        saver.checkIdle();
        if (!keepsPosition() && places.allLive()) {
            filterStarts().clear();
        }
        if (more && !blocked()) {
            goOn();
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

    /** Leaves out the subscriptions that are newer than the record; null if all are. */
    private @Nullable Target begun(Target target, Feed feed, RecordView record) {
        FilterStarts starts = filterStarts();
        return starts.isEmpty()
                ? target
                : target.restrictedTo(it -> starts.includes(it, feed.key(), record));
    }

    /** The journal cannot be written: the connection must not promise anything more. */
    void fail(Refusal refusal) {
        end(refusal, End.ABNORMAL);
    }

    @Override
    public void acknowledge(int deliveryId) {
        int slot = delivered(deliveryId);
        if (slot < 0) {
            return;
        }
        QueueConsumer group = inFlight.group(slot);
        if (group != null) {
            group.acknowledge(inFlight.tag(slot));
        } else if (inFlight.known(slot)) {
            journal.note(SessionEvents.completed(deliveryId));
        }
        inFlight.remove(slot);
        saver.acknowledged();
        goOnIfBehind();
    }

    /** Where an identifier's entry is that the receiver can know of, or -1. */
    private int delivered(int deliveryId) {
        int slot = inFlight.find(deliveryId);
        return slot >= 0 && inFlight.state(slot) == InFlight.RESERVED ? -1 : slot;
    }

    private void goOnIfBehind() {
        if (!places.allLive() || !noted.done() || !retained.done()) {
            goOn();
        }
        shared.goOn();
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
            goOnIfBehind();
        }
    }

    RetainedMessages retainedMessages() {
        return host.retained();
    }

    // The end.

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
     * @param reason told to the receiver, if it does not know itself
     */
    void end(@Nullable Refusal reason, End end) {
        if (closed) {
            return;
        }
        while (!pendingChanges.isEmpty()) {
            applyNextChange();
        }
        closed = true;
        how = end;
        uncount();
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

    /**
     * The next connection must find what this one published in its place, or refused: otherwise it
     * would overtake it, and take a repeat for something new.
     */
    private void letGo() {
        if (closed && !lettingGo && inbound.underWay() == 0) {
            lettingGo = true;
            publisher.settle(() -> journal.settle(() -> endListener.ended(this, how)));
        }
    }
}
