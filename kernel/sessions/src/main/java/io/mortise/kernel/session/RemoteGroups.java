// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.link.Op;
import io.mortise.kernel.link.Wire;
import io.mortise.kernel.session.SessionWire.GroupCommand;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.netty.buffer.ByteBuf;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** A session's shared subscriptions on a broker node; see {@link LentMemberships}. */
final class RemoteGroups implements SessionGroups {
    private record Offered(long tag, PartitionKey partition, RecordCopy copy) {}

    private final SessionRequests requests;
    private final DeliveryServices services;
    private final Map<Integer, Membership> memberships = new HashMap<>();
    private final Set<AddressFilter> filters = new HashSet<>();
    private int lastId;

    RemoteGroups(SessionRequests requests, DeliveryServices services) {
        this.requests = requests;
        this.services = services;
    }

    @Override
    public void join(AddressFilter filter, SessionGroups.Joining member) {
        var membership = new Membership(++lastId, member);
        memberships.put(membership.id, membership);
        filters.add(filter);
        requests.call(
                Op.GROUP_JOIN,
                Wire.putText(
                        SessionWire.putFilter(membership.body(), filter), member.strategy().name()),
                (_, refusal) -> {
                    membership.joined = true;
                    if (refusal != null) {
                        membership.close();
                    }
                    member.completed(refusal);
                });
        member.consumer(membership);
    }

    /** The active node does this with the join. */
    @Override
    public Registration joinUnstored(AddressFilter filter, SessionGroups.Joining member) {
        return () -> {};
    }

    @Override
    public void left(TenantId tenant, AddressFilter filter) {
        filters.remove(filter);
        requests.send(Op.GROUP_LEFT, SessionWire.putFilter(requests.body(), filter));
    }

    /** Returns the groups that the session has joined and not left. */
    List<AddressFilter> filters() {
        return List.copyOf(filters);
    }

    void received(Op op, ByteBuf body) {
        Membership membership = memberships.get(body.readInt());
        if (membership == null) {
            return;
        }
        switch (op) {
            case GROUP_DELIVERY -> {
                membership.offered.add(
                        new Offered(
                                body.readLong(), PartitionKey.read(body), RecordCopy.read(body)));
                membership.resume();
            }
            case GROUP_UNSTORED -> membership.member.deliverUnstored(body);
            default -> membership.lost();
        }
    }

    /** Called when the stream has closed. The groups deliver the unacknowledged messages again. */
    void rejoin() {
        List.copyOf(memberships.values()).forEach(Membership::lost);
    }

    private final class Membership implements GroupConsumer {
        private final int id;
        private final SessionGroups.Joining member;
        private final Predicate<RecordView> accepts;
        private final ArrayDeque<Offered> offered = new ArrayDeque<>(0);
        private final RecordView view = new RecordView();
        private long sizeLimit = Long.MAX_VALUE;
        private int usedBytes;
        private boolean joined;
        private boolean cancelled;
        private boolean scheduled;

        Membership(int id, SessionGroups.Joining member) {
            this.id = id;
            this.member = member;
            this.accepts = member.acceptance();
        }

        ByteBuf body() {
            return requests.body().writeInt(id);
        }

        private void command(GroupCommand command, long value, Runnable then) {
            requests.call(
                    Op.GROUP_COMMAND,
                    SessionWire.putCommand(body(), command).writeLong(value),
                    (_, _) -> then.run());
        }

        private void command(GroupCommand command, long value) {
            command(command, value, () -> {});
        }

        @Override
        public void resume() {
            if (!scheduled) {
                scheduled = true;
                member.request().loop().execute(this::deliver);
            }
        }

        private void deliver() {
            scheduled = false;
            for (Offered next = offered.peek();
                    next != null && deliver(next);
                    next = offered.peek()) {
                usedBytes += next.copy.sizeBytes();
                offered.poll();
            }
            view.clear();
            member.flush();
            if (usedBytes >= LentMemberships.CREDIT_BYTES / 4) {
                command(GroupCommand.CREDIT, usedBytes);
                usedBytes = 0;
            }
        }

        private boolean deliver(Offered message) {
            view.load(message.copy, services.clock().wallMillis());
            if (!cancelled && accepts.test(view)) {
                return member.deliver(view, message.partition, message.tag);
            }
            if (!cancelled && mayRead()) { // Only this node knows what is too large for its client.
                sizeLimit = Math.min(sizeLimit, SessionWire.sizeOf(view));
                command(GroupCommand.LIMIT_SIZE, sizeLimit);
            }
            release(message.tag);
            return true;
        }

        private boolean mayRead() {
            SessionRequest request = member.request();
            return services.security()
                    .allowed(
                            new ClientIdentity(
                                    request.principal(), request.host(), request.clientId()),
                            Operation.READ,
                            ResourceType.TOPIC,
                            view.address().toString());
        }

        void lost() {
            if (joined) {
                close();
                member.lost();
            }
        }

        @Override
        public void acknowledge(long tag) {
            command(GroupCommand.ACKNOWLEDGE, tag);
        }

        @Override
        public void release(long tag) {
            command(GroupCommand.RELEASE, tag);
        }

        @Override
        public void whenSettled(Runnable task) {
            command(GroupCommand.AWAIT_SETTLED, 0, task);
        }

        @Override
        public void cancel() {
            cancelled = true;
            command(GroupCommand.CANCEL, 0);
            resume();
        }

        @Override
        public void close() {
            offered.clear();
            if (memberships.remove(id) != null) {
                command(GroupCommand.CLOSE, 0);
            }
        }
    }
}
