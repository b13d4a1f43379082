// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.ShareStrategies;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.broker.Subscription;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/**
 * The shared subscriptions of one connected session. Messages of QoS 1 belong to the group: those
 * that are unacknowledged when the connection ends go to other members. For QoS 2, see {@link
 * SharedExactlyOnce}. Confined to the session's event loop.
 */
final class SharedSubscriptions {
    private static final int[] NO_IDENTIFIERS = {};

    private final OnlineSession session;
    private final SessionGroups groups;
    private final InFlight inFlight;
    private final SharedExactlyOnce exactlyOnce;
    private ShareStrategies strategies = ShareStrategies.DEFAULT;
    private boolean neverRepeats;
    private boolean hadNoLocal;
    private List<Member> members = List.of();

    /** Memberships that have ended but may still have unacknowledged messages. */
    private List<Member> former = Collections.emptyList();

    /** True if a message was rejected and must be offered again when there is capacity. */
    private boolean refused;

    SharedSubscriptions(
            OnlineSession session,
            SessionGroups groups,
            InFlight inFlight,
            SharedExactlyOnce exactlyOnce) {
        this.exactlyOnce = exactlyOnce;
        this.session = session;
        this.groups = groups;
        this.inFlight = inFlight;
    }

    /** Replaces the size tests of an earlier receiver, which would keep its classes in memory. */
    void renewSizeLimits() {
        members.forEach(Member::renewSizeLimits);
        former.forEach(Member::renewSizeLimits);
    }

    void useStrategies(ShareStrategies configured) {
        strategies = configured;
    }

    /** See {@link SessionGroups.Joining#neverRepeats}. */
    void neverRepeat() {
        neverRepeats = true;
    }

    /** Returns true if any subscription so far has excluded the session's own messages. */
    boolean hadNoLocal() {
        return hadNoLocal;
    }

    /** See {@link SharedExactlyOnce#isTransferring}. */
    boolean isTransferring() {
        return exactlyOnce.isTransferring();
    }

    /** Returns the subscription to a group, or null if the session is not a member. */
    @Nullable Subscription subscription(AddressFilter filter) {
        Member member = member(filter);
        return member == null ? null : member.subscription;
    }

    private @Nullable Member member(AddressFilter filter) {
        for (Member each : members) {
            if (each.subscription.filter().equals(filter)) {
                return each;
            }
        }
        return null;
    }

    /**
     * Joins a group, or updates the subscription's options, and then calls {@code then}. Delivery
     * starts when the membership is {@linkplain #open opened}.
     */
    void join(Subscription subscription, Journal.Confirmation then) {
        hadNoLocal |= subscription.noLocal();
        Member known = member(subscription.filter());
        if (known != null) {
            known.subscription = subscription;
            session.context().turn.loop().execute(() -> then.completed(null));
            return;
        }
        if (members.isEmpty()) {
            members = new ArrayList<>(1);
        }
        Member member = new Member(subscription);
        members.add(member);
        member.join(then);
    }

    boolean contains(AddressFilter filter) {
        return filter.shared() && member(filter) != null;
    }

    /** Returns the number of groups that the session is in. */
    int size() {
        return members.size();
    }

    /** Returns the session's shared subscriptions. */
    List<Subscription> all() {
        return members.stream().map(it -> it.subscription).toList();
    }

    /** Starts delivery from a group, once the subscription has been confirmed to the client. */
    void open(AddressFilter filter) {
        Member member = member(filter);
        if (member != null) {
            member.open();
            proceed();
        }
    }

    /**
     * Leaves a group and returns true if the session was a member. The session can still
     * acknowledge the messages that it has received.
     */
    boolean leave(AddressFilter filter) {
        Member member = member(filter);
        if (member == null) {
            return false;
        }
        members.remove(member);
        forgetFinished();
        former = former.isEmpty() ? new ArrayList<>(1) : former;
        former.add(member);
        member.leave();
        return true;
    }

    /** Resumes delivery after a message was acknowledged or the receiver has capacity again. */
    void proceed() {
        if (refused && session.takes() && !inFlight.full()) {
            refused = false;
            for (Member each : members) {
                each.resume();
            }
        }
    }

    /** Called after deliveries, which may have used up the session's capacity. */
    void delivered() {
        if (!members.isEmpty() && (inFlight.full() || session.blocked())) {
            for (Member each : members) {
                refused |= each.consumer != null && each.consumer.saturated();
            }
        }
    }

    /** Leaves all groups when the connection has ended. */
    void close() {
        inFlight.removeShared();
        members.forEach(Member::leave);
        former.forEach(Member::end);
        members = List.of();
        former.clear();
    }

    private void forgetFinished() {
        Set<GroupConsumer> unacknowledged = inFlight.groups();
        for (Iterator<Member> each = former.iterator(); each.hasNext(); ) {
            Member member = each.next();
            if (!unacknowledged.contains(member.consumer)) {
                member.end();
                each.remove();
            }
        }
    }

    /** The session's membership in one group. */
    private final class Member implements SessionGroups.Joining {
        private volatile Subscription subscription;
        private @Nullable Registration unstored;
        private Journal.@Nullable Confirmation joined;
        private @Nullable GroupConsumer consumer;
        private boolean open;
        private boolean left;
        private boolean ended;

        /**
         * The number of QoS 2 messages that the session has accepted but not yet settled with the
         * queue.
         */
        private int unsettledTransfers;

        /** The receiver's tests that are in use, one for each result of {@link #acceptance}. */
        private final List<AtomicReference<@Nullable Predicate<Delivery>>> sizeLimits =
                new ArrayList<>(0);

        Member(Subscription subscription) {
            this.subscription = subscription;
        }

        void join(Journal.Confirmation then) {
            joined = then;
            groups.join(subscription.filter(), this);
        }

        @Override
        public Predicate<RecordView> acceptance() {
            var sizeLimit =
                    new AtomicReference<@Nullable Predicate<Delivery>>(
                            session.receiver().sizeLimit());
            sizeLimits.add(sizeLimit);
            return record ->
                    SubscribeRules.mayRead(
                                    session,
                                    session.context().delivery,
                                    record.address().toString())
                            && fits(sizeLimit.get(), record);
        }

        void renewSizeLimits() {
            sizeLimits.forEach(it -> it.set(session.receiver().sizeLimit()));
        }

        private boolean fits(@Nullable Predicate<Delivery> sizeLimit, RecordView record) {
            return sizeLimit == null
                    || sizeLimit.test(record.present(qos(record), false, false, 0, identifiers()));
        }

        private int qos(RecordView record) {
            return Math.min(record.publishedQos(), subscription.maximumQos());
        }

        private int[] identifiers() {
            int identifier = subscription.identifier();
            return identifier == 0 ? NO_IDENTIFIERS : new int[] {identifier};
        }

        void open() {
            open = true;
            if (unstored == null && UnstoredShares.appliesTo(subscription.filter())) {
                unstored = groups.joinUnstored(subscription.filter(), this);
            }
        }

        @Override
        public void deliverUnstored(ByteBuf single) {
            var record = new RecordView();
            record.load(single, session.context().delivery.services().clock().wallMillis());
            session.offerUnstored(record, Target.of(session, List.of(subscription)));
            record.clear();
            session.flush();
        }

        @Override
        public SessionRequest request() {
            return session.request();
        }

        @Override
        public ShareStrategy strategy() {
            return strategies.of(subscription.filter());
        }

        @Override
        public boolean neverRepeats() {
            return neverRepeats;
        }

        @Override
        public boolean noLocal() {
            return subscription.noLocal();
        }

        @Override
        public void consumer(GroupConsumer made) {
            consumer = made;
            if (left || ended) {
                made.close();
            }
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            Journal.Confirmation then = joined;
            joined = null;
            if (refusal != null && !left) {
                members.remove(this);
                session.countSubscriptions();
                leave();
            } else if (left) { // The group may not have existed when the member left.
                groups.left(session.principal().tenant(), subscription.filter());
            }
            if (then != null) {
                then.completed(refusal);
            }
        }

        /** Closes the consumer, so that its unacknowledged messages go to other members. */
        void end() {
            ended = true;
            if (consumer != null && unsettledTransfers > 0) {
                consumer.cancel();
            } else if (consumer != null) {
                consumer.close();
            }
        }

        private void transferSettled() {
            unsettledTransfers--;
            if (ended) {
                end();
            }
        }

        void leave() {
            left = true;
            if (unstored != null) {
                unstored.close();
            }
            if (session.closed()) {
                end();
            } else if (consumer != null) {
                consumer.cancel();
            }
            groups.left(session.principal().tenant(), subscription.filter());
        }

        void resume() {
            if (consumer != null) {
                consumer.resume();
            }
        }

        @Override
        public boolean deliver(RecordView record, PartitionKey partition, long tag) {
            GroupConsumer from = consumer;
            boolean taken =
                    from != null && open && session.takes() && hand(record, partition, tag, from);
            refused |= !taken;
            return taken;
        }

        private boolean hand(
                RecordView record, PartitionKey partition, long tag, GroupConsumer from) {
            int qos = qos(record);
            if (qos < 2) {
                return !exactlyOnce.hasUnsent() && hand(record, qos, tag, from);
            }
            boolean taken =
                    exactlyOnce.deliver(
                            record, partition, tag, from, subscription, this::transferSettled);
            unsettledTransfers += taken ? 1 : 0;
            return taken;
        }

        private boolean hand(RecordView record, int qos, long tag, GroupConsumer from) {
            boolean retainFlag = subscription.retainAsPublished() && record.publishedRetained();
            int[] identifiers = identifiers();
            if (qos == 0) {
                boolean taken = session.hand(record.present(0, retainFlag, false, 0, identifiers));
                if (taken) {
                    from.acknowledge(tag);
                }
                return taken;
            }
            if (inFlight.full()) {
                return false;
            }
            int id = inFlight.addShared(from, tag);
            boolean taken = session.hand(record.present(1, retainFlag, false, id, identifiers));
            if (!taken) {
                inFlight.withdraw(id);
            }
            return taken;
        }

        @Override
        public void flush() {
            session.flush();
        }

        @Override
        public void lost() {
            if (!left && joined == null) {
                join(
                        refusal -> {
                            if (refusal != null) {
                                session.fail(refusal);
                            }
                        });
            }
        }
    }
}
