// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.PublishSequence;
import io.mortise.kernel.delivery.feed.ClientSubscriber;
import io.mortise.kernel.delivery.loop.ClientPublisher;
import io.mortise.kernel.delivery.loop.LoopContext;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.Publisher;
import io.mortise.kernel.session.SessionFrames.Barrier;
import io.mortise.kernel.session.SessionFrames.Claimed;
import io.mortise.kernel.session.SessionFrames.Publish;
import io.mortise.kernel.session.SessionFrames.Release;
import io.mortise.kernel.session.SessionFrames.Released;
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
 * them. After a failover, those of QoS 1 may be stored twice, and those of QoS 0 are not repeated.
 */
final class RemotePublisher implements SessionPublisher {
    private final TenantId tenant;
    private final LoopContext context;
    private final SessionRequests requests;
    private final RemoteClaims claims;

    /** Keeps the order of requests and the backpressure, but publishes nothing. */
    private final ClientPublisher flow;

    /** The identifiers of QoS 2 that the client has not released. */
    private final BitSet unreleased = new BitSet(0);

    /** The number of unanswered retained messages of QoS 1. */
    private int repeatableRetained;

    private boolean full;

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

    private void checkPressure() {
        if (full != requests.isFull()) {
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
        inOrder(
                () -> {
                    if (mayBeOverwritten(identifier, message)) {
                        sequence().hold();
                        requests.whenIdle(
                                () -> {
                                    transmit(authorized, identifier, message, callback);
                                    sequence().release();
                                });
                    } else {
                        transmit(authorized, identifier, message, callback);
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

    private static boolean isStoredAgain(int identifier, Message message) {
        return identifier == 0 && message.qos() > 0;
    }

    private void transmit(
            boolean authorized,
            int identifier,
            Message message,
            @Nullable PublishCallback callback) {
        int retained = message.retained() && isStoredAgain(identifier, message) ? 1 : 0;
        repeatableRetained += retained;
        PartitionKey partition =
                Publisher.expectedPartition(
                        context.delivery.services().topics(), tenant, message.address());
        requests.call(
                new Publish(
                        requests.session(), flow.origin() != null, authorized, identifier, message),
                partition == null ? tenant : partition,
                message.qos() > 0,
                (_, refusal) -> {
                    repeatableRetained -= retained;
                    if (callback != null) {
                        callback.completed(refusal);
                    }
                });
        message.payload().release();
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
        inOrder(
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
                                claims.answered(exclusive, Claimed.read(body).refusals());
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
        inOrder(() -> requests.whenIdle(then));
    }
}
