// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.nats;

import io.mortise.connections.Outbox;
import io.mortise.protocol.nats.SubscriptionTable.Route;
import io.mortise.protocol.nats.SubscriptionTable.Sid;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Address;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.broker.Subscription.RetainHandling;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Changes the subscriptions of one connection, and writes their messages. Confined to the
 * connection's event loop.
 *
 * <p>Plain subscriptions have QoS 1 and are acknowledged here, because the kernel drops QoS 0
 * deliveries of a session that is far behind. The queue of a group drops nothing at QoS 0.
 */
final class NatsSubscriber implements Receiver {
    private final NatsConnection client;
    private final NatsLoop loop;
    private final NatsServer server;
    private final SubscriptionTable table;
    private final CopyCharges copies;

    /** The filters whose last sid has ended, and which the session still has. */
    private final List<AddressFilter> endedFilters = new ArrayList<>(0);

    private int[] unacknowledgedIds = {};
    private int unacknowledgedCount;

    /** True if the message that is being delivered has been written for a sid. */
    private boolean written;

    NatsSubscriber(NatsConnection client, NatsLoop loop, NatsServer server, CopyCharges copies) {
        this.copies = copies;
        this.client = client;
        this.loop = loop;
        this.server = server;
        this.table = new SubscriptionTable(server.settings().maxSubscriptions());
    }

    // Subscribing

    /** Handles SUB, and passes the error or null to {@code done}. */
    void subscribe(
            String subject,
            @Nullable String group,
            String name,
            Consumer<@Nullable NatsError> done) {
        String plain = Subjects.filter(subject);
        String text = plain == null || group == null ? plain : Subjects.shared(group, plain);
        if (text == null || subject.startsWith("$share.")) {
            done.accept(NatsError.SUBJECT);
            return;
        }
        var filter = new AddressFilter(text);
        // A member without read access would make the group keep undeliverable messages.
        if (group != null && !client.mayRead(filter.within())) {
            done.accept(
                    NatsError.ofSubscription(
                            subject,
                            group,
                            new Refusal(
                                    Reason.NOT_AUTHORIZED,
                                    "a group needs the right to its whole subject")));
            return;
        }
        Runnable add =
                () ->
                        add(
                                name,
                                filter,
                                refusal ->
                                        done.accept(
                                                refusal == null
                                                        ? null
                                                        : NatsError.ofSubscription(
                                                                subject, group, refusal)));
        if (table.contains(filter) || table.sid(name) != null) {
            afterDeliveries(add); // The new sid must not get the filter's earlier messages.
        } else if (server.isOnBrokerNode()) {
            add.run(); // The active node creates the topic for replies with the first of them.
        } else {
            InboxTopic.ensure(server.broker(), client, filter.within(), add);
        }
    }

    private void add(String name, AddressFilter filter, Consumer<@Nullable Refusal> done) {
        if (table.sid(name) != null || !client.isDelivering()) {
            done.accept(null); // nats-server ignores a repeated sid too.
            return;
        }
        boolean known = table.contains(filter);
        Sid sid = known && server.broker().memory().isFull() ? null : table.add(name, filter);
        if (sid == null) {
            done.accept(new Refusal(Reason.QUOTA_EXCEEDED, "too many subscriptions"));
        } else if (known) {
            done.accept(null);
        } else {
            withdrawEndedFilters(() -> {});
            client.session()
                    .subscribe(
                            List.of(subscription(sid.route)),
                            refusals -> {
                                if (refusals.getFirst() != null) {
                                    table.remove(sid);
                                }
                                done.accept(refusals.getFirst());
                            });
        }
    }

    private Subscription subscription(Route route) {
        boolean shared = route.filter.shared();
        return new Subscription(
                route.filter,
                shared ? 0 : 1,
                !client.options().echo(),
                false,
                RetainHandling.DO_NOT_SEND,
                route.identifier);
    }

    /** Handles UNSUB. The subscription ends once it has had {@code maxMessages} in total. */
    void unsubscribe(String name, long maxMessages, Runnable done) {
        afterDeliveries(
                () -> {
                    Sid sid = table.sid(name);
                    if (sid == null) {
                        done.run();
                    } else if (maxMessages > sid.deliveredMessages) {
                        sid.maxMessages = maxMessages;
                        done.run();
                    } else if (sid.route.filter.shared() && sid.route.sids.size() == 1) {
                        server.departures()
                                .depart(
                                        client.principal().tenant(),
                                        sid.route.filter,
                                        loop.executor(),
                                        new DepartingMember(sid, done));
                    } else {
                        remove(sid);
                        withdrawEndedFilters(done);
                    }
                });
    }

    /** Runs a task after the messages so far were delivered, except those of queue groups. */
    void afterDeliveries(Runnable task) {
        server.afterCommitted(
                loop.executor(),
                () -> {
                    if (client.isDelivering()) {
                        client.session().afterDeliveries(task);
                    }
                });
    }

    private void remove(Sid sid) {
        if (table.remove(sid)) {
            endedFilters.add(sid.route.filter);
        }
    }

    private void withdrawEndedFilters(Runnable done) {
        if (endedFilters.isEmpty() || !client.isDelivering()) {
            done.run();
            return;
        }
        List<AddressFilter> filters = List.copyOf(endedFilters);
        endedFilters.clear();
        client.session()
                .unsubscribe(
                        filters,
                        (_, _) -> {
                            client.session()
                                    .resume(); // A message of a group may have been declined
                            // meanwhile.
                            done.run();
                        });
    }

    private final class DepartingMember implements GroupDepartures.Member {
        private final Sid sid;
        private final Runnable done;

        DepartingMember(Sid sid, Runnable done) {
            this.sid = sid;
            this.done = done;
        }

        @Override
        public long deliveredMessages() {
            return sid.deliveredMessages;
        }

        @Override
        public boolean isCongested() {
            return client.isDelivering() && !client.outbox().isWritable();
        }

        @Override
        public void leave() {
            remove(sid);
            withdrawEndedFilters(done);
        }
    }

    // Delivering

    @Override
    public boolean deliver(Delivery delivery) {
        if (!client.isDelivering() || !client.outbox().isWritable()) {
            return false;
        }
        if (MessageEncoder.fits(delivery)) {
            if (!writeToRoutes(delivery)) {
                return false;
            }
        } else {
            loop.countSkippedMessage();
        }
        if (delivery.qos() > 0) {
            acknowledgeLater(delivery.deliveryId());
        }
        return true;
    }

    @Override
    public Predicate<Delivery> sizeLimit() {
        return MessageEncoder::fits;
    }

    private boolean writeToRoutes(Delivery delivery) {
        written = false;
        loop.encoder().load(delivery, client.options().headers());
        for (int identifier : delivery.subscriptionIdentifiers()) {
            Route route = table.route(identifier);
            if (SubscriptionTable.isGroup(identifier)) {
                // A declined message goes to another member.
                return route != null && write(route.nextMember(), delivery.payload());
            }
            if (route != null) {
                writeToAll(route, delivery.payload());
            }
        }
        return true;
    }

    /** Returns true if the client has a subscription that would get status 503 for this inbox. */
    boolean hasInbox(Address inbox) {
        return table.ofInbox(inbox) != null;
    }

    /** Sends status 503 to the client's own inbox. Returns false if it has no such subscription. */
    boolean sendNoResponders(Address inbox) {
        Sid sid = table.ofInbox(inbox);
        loop.encoder().loadNoResponders(inbox);
        return sid != null && write(sid, Unpooled.EMPTY_BUFFER);
    }

    /** Iterates backwards, because a sid is removed with its last message. */
    private void writeToAll(Route route, ByteBuf payload) {
        for (int i = route.sids.size() - 1; i >= 0; i--) {
            if (write(route.sids.get(i), payload) && written) {
                chargeCopy(payload.readableBytes());
            }
            written = true;
        }
    }

    /** The copies of a large payload share its memory. */
    private void chargeCopy(int payloadBytes) {
        int headBytes = loop.encoder().headBytes();
        copies.chargeRate(client.principal().tenant(), (long) headBytes + payloadBytes);
        if (!client.outbox().isWritable()
                && !copies.chargeMemory(headBytes + Math.min(payloadBytes, Outbox.COPY_BYTES))) {
            client.endAsSlowConsumer();
            var _ = client.connection().channel().close(); // Frees the memory without a delay.
        }
    }

    private boolean write(Sid sid, ByteBuf payload) {
        if (!client.checkPendingBytes()) {
            return false;
        }
        loop.encoder().write(client.outbox(), sid.bytes, payload);
        loop.countDelivery();
        sid.deliveredMessages++;
        if (sid.deliveredMessages >= sid.maxMessages) {
            remove(sid);
        }
        return true;
    }

    private void acknowledgeLater(int deliveryId) {
        if (unacknowledgedCount == unacknowledgedIds.length) {
            unacknowledgedIds =
                    Arrays.copyOf(unacknowledgedIds, Math.max(8, 2 * unacknowledgedCount));
        }
        unacknowledgedIds[unacknowledgedCount++] = deliveryId;
        client.settleLater();
    }

    /** Makes the calls to the session that must not be made during a delivery. */
    void settle() {
        for (int i = 0; i < unacknowledgedCount; i++) {
            client.session().acknowledge(unacknowledgedIds[i]);
        }
        unacknowledgedCount = 0;
        withdrawEndedFilters(() -> {});
    }

    @Override
    public void flush() {
        // The outbox is flushed at the end of each turn of the event loop.
    }

    @Override
    public void skipped() {
        client.endAsSlowConsumer();
    }

    @Override
    public void release(int deliveryId) {
        // No subscription has QoS 2.
    }

    @Override
    public void publishable() {
        client.resumeCommands();
    }

    @Override
    public void closed(Refusal reason) {
        client.end(NatsError.of(reason));
    }
}
