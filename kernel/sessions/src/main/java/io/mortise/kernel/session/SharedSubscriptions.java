// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.RecordView;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Subscription;
import io.mortise.spi.queue.QueueConsumer;
import io.mortise.spi.queue.QueueDelivery;
import io.mortise.spi.queue.QueueListener;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;

/**
 * The groups that one connected session is in. Their messages are delivered at QoS 1 at most and
 * are not the session's own: what it has not acknowledged when its connection ends goes to the
 * others. Used on the session's loop.
 */
final class SharedSubscriptions {
    private static final int[] NO_IDENTIFIERS = {};

    private final OnlineSession session;
    private final SharedGroups groups;
    private final InFlight inFlight;
    private List<Member> members = List.of();

    /** Those left, which may have messages to acknowledge. */
    private final List<Member> former = new ArrayList<>(0);

    /** A message was refused, and is offered again when there is room. */
    private boolean refused;

    SharedSubscriptions(OnlineSession session, SharedGroups groups, InFlight inFlight) {
        this.session = session;
        this.groups = groups;
        this.inFlight = inFlight;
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
     * Joins a group, or changes how it is in it; {@code then} is told once it holds. Messages come
     * when it is {@linkplain #open opened}.
     */
    void join(Subscription subscription, Journal.Confirmation then) {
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

    /** How many groups it is in. */
    int size() {
        return members.size();
    }

    /** By which it is in its groups. */
    List<Subscription> all() {
        return members.stream().map(it -> it.subscription).toList();
    }

    /** The client knows that it is in a group. */
    void open(AddressFilter filter) {
        Member member = member(filter);
        if (member != null) {
            member.open = true;
            goOn();
        }
    }

    /** Leaves a group, whether it was in it. What it has already is still its to acknowledge. */
    boolean leave(AddressFilter filter) {
        Member member = member(filter);
        if (member == null) {
            return false;
        }
        members.remove(member);
        forgetFinished();
        former.add(member);
        member.leave();
        return true;
    }

    /** A message was acknowledged, or the receiver can take again. */
    void goOn() {
        if (refused && session.takes() && !inFlight.full()) {
            refused = false;
            for (Member each : members) {
                each.resume();
            }
        }
    }

    /** The connection has ended. */
    void close() {
        inFlight.removeShared();
        members.forEach(Member::leave);
        former.forEach(Member::end);
        members = List.of();
        former.clear();
    }

    private void forgetFinished() {
        Set<QueueConsumer> unacknowledged = inFlight.groups();
        for (Iterator<Member> each = former.iterator(); each.hasNext(); ) {
            Member member = each.next();
            if (!unacknowledged.contains(member.consumer)) {
                member.end();
                each.remove();
            }
        }
    }

    /** In one group. */
    private final class Member implements QueueListener, SharedGroups.Joining {
        private Subscription subscription;
        private Journal.@Nullable Confirmation joined;
        private @Nullable QueueConsumer consumer;
        private boolean open;
        private boolean left;

        Member(Subscription subscription) {
            this.subscription = subscription;
        }

        void join(Journal.Confirmation then) {
            joined = then;
            groups.join(session, subscription.filter(), this, this);
        }

        @Override
        public void consumer(QueueConsumer made) {
            consumer = made;
            if (left) {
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
            }
            if (then != null) {
                then.completed(refusal);
            }
        }

        /** What it has not acknowledged goes to others. */
        void end() {
            if (consumer != null) {
                consumer.close();
            }
        }

        void leave() {
            left = true;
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
        public boolean deliver(QueueDelivery delivery) {
            RecordView record = (RecordView) delivery.stored();
            QueueConsumer from = consumer;
            boolean taken =
                    from != null && open && session.takes() && hand(record, delivery.tag(), from);
            refused |= !taken;
            return taken;
        }

        private boolean hand(RecordView record, long tag, QueueConsumer from) {
            boolean retainFlag = subscription.retainAsPublished() && record.publishedRetained();
            int own = subscription.identifier();
            int[] identifiers = own == 0 ? NO_IDENTIFIERS : new int[] {own};
            if (Math.min(record.publishedQos(), subscription.maximumQos()) == 0) {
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
                inFlight.remove(inFlight.find(id));
            }
            return taken;
        }

        @Override
        public void flush() {
            session.flush();
        }

        @Override
        public void closed(Refusal reason) {
            if (reason.reason() == Reason.UNKNOWN_RESOURCE && !left && joined == null) {
                join(refusal -> {}); // deleted because nobody else was in it any more
            }
        }
    }
}
