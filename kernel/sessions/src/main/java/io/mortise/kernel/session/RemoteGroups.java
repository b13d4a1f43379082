// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.session.GroupFrames.Command;
import io.mortise.kernel.session.GroupFrames.GroupCommand;
import io.mortise.kernel.session.GroupFrames.Join;
import io.mortise.kernel.session.GroupFrames.JoinNoLocal;
import io.mortise.kernel.session.GroupFrames.Left;
import io.mortise.kernel.session.GroupFrames.Lost;
import io.mortise.kernel.session.GroupFrames.Offer;
import io.mortise.kernel.session.GroupFrames.OfferUnstored;
import io.mortise.kernel.session.GroupFrames.ToMember;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A session's shared subscriptions on a broker node; see {@link LentMemberships}. */
final class RemoteGroups implements SessionGroups {
    /**
     * How long a member may have no room before its messages go back to the group. Returning them
     * at once would cost a round trip for each message of a busy member.
     */
    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private enum Flow {
        OPEN,
        /** The credit is withdrawn, but messages may still be on their way. */
        PAUSING,
        PAUSED
    }

    private final SessionRequests requests;
    private final DeliveryServices services;
    private final Map<Integer, Membership> memberships = new HashMap<>();
    private final Set<AddressFilter> filters = new HashSet<>();

    /** Returns true if the active node knows {@link JoinNoLocal}. */
    private final BooleanSupplier upgraded;

    private int lastId;

    RemoteGroups(SessionRequests requests, DeliveryServices services, BooleanSupplier upgraded) {
        this.upgraded = upgraded;
        this.requests = requests;
        this.services = services;
    }

    @Override
    public void join(AddressFilter filter, SessionGroups.Joining member) {
        var membership = new Membership(++lastId, member);
        memberships.put(membership.id, membership);
        filters.add(filter);
        var join =
                new Join(
                        requests.session(),
                        membership.id,
                        filter,
                        member.strategy(),
                        member.neverRepeats());
        requests.call(
                member.noLocal() && upgraded.getAsBoolean() ? new JoinNoLocal(join) : join,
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
        requests.send(new Left(requests.session(), filter));
    }

    /** Returns the groups that the session has joined and not left. */
    List<AddressFilter> filters() {
        return List.copyOf(filters);
    }

    void received(ToMember frame) {
        Membership membership = memberships.get(frame.member());
        if (membership == null) {
            return;
        }
        switch (frame) {
            case Offer offer -> {
                membership.offered.add(offer);
                membership.schedule();
            }
            case OfferUnstored offer -> membership.member.deliverUnstored(offer.single());
            case Lost _ -> membership.lost();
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
        private final ArrayDeque<Offer> offered = new ArrayDeque<>(0);
        private final RecordView view = new RecordView();
        private long sizeLimit = Long.MAX_VALUE;
        private Flow flow = Flow.OPEN;
        private int usedBytes;

        /** The number of offers at the head of the queue that the session has had no room for. */
        private int delayed;

        private boolean hasRoom = true;
        private boolean resumed;
        private boolean watching;
        private boolean joined;
        private boolean cancelled;
        private boolean scheduled;

        Membership(int id, SessionGroups.Joining member) {
            this.id = id;
            this.member = member;
            this.accepts = member.acceptance();
        }

        private void command(GroupCommand command, long value, Runnable then) {
            requests.call(
                    new Command(requests.session(), id, command, value), (_, _) -> then.run());
        }

        private void command(GroupCommand command, long value) {
            command(command, value, () -> {});
        }

        @Override
        public void resume() {
            hasRoom = true;
            resumed = true;
            schedule();
        }

        @Override
        public boolean saturated() {
            hasRoom = false;
            if (!watching && flow == Flow.OPEN) {
                watching = true;
                resumed = false;
                var turn = new LoopTurn(member.request().loop(), services.buffers());
                services.scheduler().schedule(() -> turn.execute(this::checkStall), STALL_NANOS);
            }
            return true;
        }

        private void checkStall() {
            watching = false;
            if (hasRoom || cancelled || !memberships.containsKey(id)) {
                return;
            }
            if (resumed || !joined) {
                saturated();
            } else {
                pause();
            }
        }

        /**
         * Withdraws the credit and returns the offers. No offer is delivered until the response, so
         * that none overtakes a returned one.
         */
        private void pause() {
            flow = Flow.PAUSING;
            command(
                    GroupCommand.CREDIT,
                    -LentMemberships.CREDIT_BYTES,
                    () -> {
                        flow = Flow.PAUSED;
                        deliver();
                    });
            deliver();
        }

        private void schedule() {
            if (!scheduled) {
                scheduled = true;
                member.request()
                        .loop()
                        .execute(
                                () -> {
                                    scheduled = false;
                                    deliver();
                                });
            }
        }

        private void deliver() {
            for (Offer next = offered.peek();
                    next != null && deliver(next);
                    next = offered.peek()) {
                usedBytes += next.copy().sizeBytes();
                offered.poll();
                delayed--;
            }
            delayed = offered.size();
            if (delayed > 0) {
                saturated();
            }
            view.clear();
            member.flush();
            if (flow == Flow.PAUSED && hasRoom) {
                flow = Flow.OPEN;
                usedBytes += LentMemberships.CREDIT_BYTES;
            }
            if (flow == Flow.OPEN && usedBytes >= LentMemberships.CREDIT_BYTES / 4) {
                command(GroupCommand.CREDIT, usedBytes);
                usedBytes = 0;
            }
        }

        /** Returns false if the offer must wait for room. */
        private boolean deliver(Offer offer) {
            view.load(offer.copy(), services.clock().wallMillis());
            // Only the queue discards an expired message, so that no clock of a broker node does.
            boolean wanted = !cancelled && flow == Flow.OPEN && !(delayed > 0 && view.expired());
            if (wanted && accepts.test(view)) {
                return member.deliver(view, offer.partition(), offer.tag());
            }
            if (wanted && mayRead()) { // Only this node knows what is too large for its client.
                sizeLimit = Math.min(sizeLimit, SessionWire.sizeOf(view));
                command(GroupCommand.LIMIT_SIZE, sizeLimit);
            }
            release(offer.tag());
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
            schedule();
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
