// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.loop.ClientPublisher;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.LaneMessage;
import io.mortise.kernel.delivery.publish.MessageLane;
import io.mortise.kernel.delivery.publish.Publisher;
import io.mortise.kernel.session.SessionFrames.Barrier;
import io.mortise.kernel.session.SessionFrames.Outcomes;
import io.mortise.kernel.session.SessionFrames.Publish;
import io.mortise.kernel.session.SessionFrames.Release;
import io.mortise.kernel.session.SessionFrames.Released;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.broker.Session.ReleaseCallback;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.List;

/**
 * Sends a session's publishes from its broker node to the active node, which checks and appends
 * them. Those for packed topics take a {@link MessageLane}. A change between the two ways waits for
 * all answers. If the active node fails, those of QoS 1 may be stored twice; see {@link
 * #repetition}.
 */
final class RemotePublisher implements SessionPublisher {
    private final TenantId tenant;
    private final LoopContext context;
    private final SessionRequests requests;
    private final RemoteClaims claims;

    /**
     * Keeps the order of requests and the backpressure, and checks the quota. Publishes nothing.
     */
    private final ClientPublisher flow;

    /** The identifiers of QoS 2 that the client has not released. */
    private final BitSet unreleased = new BitSet(0);

    /** The number of unanswered retained messages of QoS 1. */
    private int repeatableRetained;

    /** The number of unanswered publishes that the active node appends. */
    private int transmitted;

    /** Null unless a message in a lane is unanswered. */
    private @Nullable LanePublishes inLane;

    /**
     * Continues the request that holds the sequence until the publishes on one way are answered.
     */
    private @Nullable Runnable onAnswered;

    private boolean full;
    private boolean atMostOnce;

    RemotePublisher(
            LoopContext context,
            SessionRequests requests,
            RemoteClaims claims,
            SessionBackend.Client client) {
        this.tenant = client.principal().tenant();
        this.context = context;
        this.requests = requests;
        this.claims = claims;
        this.flow = new ClientPublisher(context, client);
        requests.onProgress(this::checkPressure);
    }

    boolean hasUnreleased() {
        return !unreleased.isEmpty();
    }

    @Override
    public void neverStoreTwice() {
        atMostOnce = true;
    }

    private Repetition repetition(int identifier, Message message) {
        if (message.qos() == 0) {
            return Repetition.NEVER;
        }
        return atMostOnce && identifier == 0 ? Repetition.IF_RECOGNIZED : Repetition.ALWAYS;
    }

    private void progressed() {
        inLane = inLane == null || inLane.isEmpty() ? null : inLane;
        Runnable next = onAnswered;
        if (next != null && inLane == null && transmitted == 0) {
            onAnswered = null;
            next.run();
        }
        checkPressure();
    }

    /** Holds the later requests back until the result has run this one. */
    private Runnable holding(Runnable request) {
        sequence().hold();
        return () -> {
            request.run();
            sequence().release();
        };
    }

    /** Runs a request in its turn, once the active node has answered the messages in a lane. */
    private void afterLane(Runnable request) {
        inOrder(
                () -> {
                    if (inLane == null) {
                        request.run();
                    } else {
                        onAnswered = holding(request);
                    }
                });
    }

    private void checkPressure() {
        if (full != (requests.isFull() || (inLane != null && inLane.isFull()))) {
            full = !full;
            if (full) {
                flow.stalled();
            } else {
                flow.resumed();
            }
        }
    }

    private void inOrder(Runnable request) {
        if (sequence().isWaiting()) {
            sequence().defer(flow, request);
        } else {
            request.run();
        }
    }

    private void send(
            boolean authorized,
            int identifier,
            Message message,
            @Nullable PublishCallback callback) {
        // The active node does not check the quota for a lane. QoS 2 takes no lane, and only the
        // active node recognizes a retransmission, which must not be refused.
        if (identifier != 0 || flow.admit(message, callback)) {
            inOrder(() -> route(authorized, identifier, message, callback));
        }
    }

    private void route(
            boolean authorized,
            int identifier,
            Message message,
            @Nullable PublishCallback callback) {
        DeliveryServices services = context.delivery.services();
        PartitionKey partition =
                Publisher.expectedPartition(services.topics(), tenant, message.address());
        MessageLane lane = authorized || identifier != 0 ? null : chooseLane(partition);
        boolean packed = lane != null && partition != null && lane.packs(partition.topic());
        boolean takesLane = lane != null && (inLane == null || inLane.lane.equals(lane));
        LaneMessage plain =
                takesLane ? LaneMessage.of(services, context.turn, flow, message) : null;
        Runnable again = () -> route(authorized, identifier, message, callback);
        if (plain == null ? inLane != null : transmitted > 0) {
            onAnswered = holding(again);
        } else if (plain != null && lane != null) {
            if (lane.hasRoom(
                    () ->
                            context.turn.execute(
                                    () -> {
                                        again.run();
                                        sequence().release();
                                    }))) {
                addToLane(lane, plain, packed, callback);
                message.payload().release();
            } else {
                sequence().hold();
            }
        } else if (mayBeOverwritten(identifier, message)) {
            requests.whenIdle(holding(again));
        } else {
            transmit(authorized, identifier, message, partition, callback);
        }
    }

    /** Returns the topic's lane, unless the message can follow earlier ones in a slower lane. */
    private @Nullable MessageLane chooseLane(@Nullable PartitionKey partition) {
        for (MessageLane lane : requests.lanes()) {
            if ((partition != null && lane.packs(partition.topic()))
                    || (inLane != null && inLane.lane.equals(lane) && inLane.hasPacked())) {
                return lane;
            }
        }
        return null;
    }

    /**
     * If the lane's stream closes, the message is repeated as a request, which waits for the next
     * one.
     */
    private void addToLane(
            MessageLane lane,
            LaneMessage plain,
            boolean packed,
            @Nullable PublishCallback callback) {
        if (inLane == null) {
            inLane = new LanePublishes(lane, context.turn, this::progressed);
        }
        inLane.add(
                plain,
                packed,
                refusal -> {
                    Message message = plain.message();
                    if (MessageLane.UNSENT.equals(refusal)
                            || (NodeStream.BROKEN.equals(refusal) && isStoredAgain(0, message))) {
                        message.payload().retain(); // The lane may still be reading it.
                        transmit(false, 0, message, plain.partition(), callback);
                    } else if (callback != null) {
                        callback.completed(refusal);
                    }
                });
    }

    /**
     * Returns true for a retained message that a failover would not store again, although it would
     * repeat an earlier one. That one would then be retained.
     */
    private boolean mayBeOverwritten(int identifier, Message message) {
        return repeatableRetained > 0 && message.retained() && !isStoredAgain(identifier, message);
    }

    private boolean isStoredAgain(int identifier, Message message) {
        return identifier == 0 && repetition(identifier, message) == Repetition.ALWAYS;
    }

    private void transmit(
            boolean authorized,
            int identifier,
            Message message,
            @Nullable PartitionKey partition,
            @Nullable PublishCallback callback) {
        int retained = message.retained() && isStoredAgain(identifier, message) ? 1 : 0;
        repeatableRetained += retained;
        transmitted++;
        requests.publish(
                new Publish(
                        requests.session(), flow.origin() != null, authorized, identifier, message),
                partition == null ? tenant : partition,
                repetition(identifier, message),
                refusal -> {
                    transmitted--;
                    repeatableRetained -= retained;
                    if (callback != null) {
                        callback.completed(refusal);
                    }
                    progressed();
                });
    }

    @Override
    public void publish(Message message, @Nullable PublishCallback callback) {
        send(false, 0, message, callback);
    }

    @Override
    public void publishAuthorized(Message message, PublishCallback callback) {
        send(true, 0, message, callback);
    }

    @Override
    public void publishExactlyOnce(int identifier, Message message, PublishCallback callback) {
        unreleased.set(identifier);
        send(
                false,
                identifier,
                message,
                refusal -> {
                    if (refusal != null) {
                        unreleased.clear(identifier);
                    }
                    callback.completed(refusal);
                });
    }

    @Override
    public void release(int identifier, ReleaseCallback callback) {
        unreleased.clear(identifier);
        int before = requests.interruptions();
        inOrder(
                () ->
                        requests.call(
                                new Release(requests.session(), identifier),
                                (body, refusal) ->
                                        callback.completed(
                                                refusal != null
                                                        || Released.read(body).known()
                                                        || requests.interruptions() != before,
                                                refusal)));
    }

    @Override
    public boolean publishable() {
        if (!full) {
            checkPressure();
        }
        return flow.publishable();
    }

    @Override
    public PublishSequence sequence() {
        return flow.sequence();
    }

    @Override
    public void runInOrder(ClientSubscriber subscriber, List<Subscription> asked, Runnable change) {
        afterLane(
                () -> {
                    sequence().hold();
                    List<AddressFilter> exclusive =
                            asked.stream()
                                    .filter(
                                            it ->
                                                    it.exclusive()
                                                            && SubscribeRules.check(
                                                                            subscriber,
                                                                            context.delivery,
                                                                            it)
                                                                    == null)
                                    .map(Subscription::filter)
                                    .toList();
                    claims.reserve(exclusive);
                    requests.call(
                            new Barrier(requests.session(), exclusive),
                            (body, _) -> {
                                claims.answered(exclusive, Outcomes.read(body).refusals());
                                context.delivery
                                        .runner()
                                        .afterOffering(
                                                subscriber,
                                                () -> {
                                                    change.run();
                                                    exclusive.forEach(claims::release);
                                                    sequence().release();
                                                });
                            });
                });
    }

    @Override
    public void settle(Runnable then) {
        afterLane(() -> requests.whenIdle(then));
    }
}
