// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordCopy;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.session.GroupFrames.Command;
import io.mortise.kernel.session.GroupFrames.GroupCommand;
import io.mortise.kernel.session.GroupFrames.Join;
import io.mortise.kernel.session.GroupFrames.Lost;
import io.mortise.kernel.session.GroupFrames.Offer;
import io.mortise.kernel.session.GroupFrames.OfferUnstored;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.kernel.stream.NodeStream;
import io.mortise.kernel.stream.Reply;
import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.broker.AddressFilter;
import io.mortise.spi.broker.Sessions.SessionRequest;
import io.mortise.spi.broker.ShareStrategy;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.Security;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Consumes the shared subscriptions of a lent session, and passes their messages to its broker
 * node. Confined to the session's event loop.
 */
final class LentMemberships {
    /** The bytes that may wait for one member on its node. A larger message is sent alone. */
    static final int CREDIT_BYTES = 64 << 10;

    private final Borrower borrower;
    private final LentSession session;
    private final Map<Integer, Member> members = new HashMap<>();
    private final Map<AddressFilter, Registration> joined = new HashMap<>();

    LentMemberships(Borrower borrower, LentSession session) {
        this.borrower = borrower;
        this.session = session;
    }

    private SharedGroups groups() {
        return borrower.lending().registry.groups();
    }

    /** Counts the session as a member until it leaves, whether or not it has a consumer. */
    void keep(AddressFilter filter) {
        joined.computeIfAbsent(filter, _ -> groups().keep(session.principal().tenant(), filter));
    }

    void join(Join request, boolean noLocal, Reply reply) {
        var member = new Member(request, noLocal, reply);
        members.put(member.id, member);
        keep(member.filter);
        groups().join(member.filter, member);
    }

    /** Commands for a consumer of an earlier stream have no effect. */
    void command(Command request, Reply reply) {
        Member member = members.get(request.member());
        if (member != null && member.consumer != null) {
            member.handle(member.consumer, request.command(), request.value(), reply);
        } else {
            if (member != null) {
                member.close(); // Only leaving is possible before the join has completed.
            }
            reply.complete(null);
        }
    }

    void left(AddressFilter filter) {
        Registration kept = joined.remove(filter);
        if (kept != null) {
            kept.close();
        }
        groups().left(session.principal().tenant(), filter);
    }

    /**
     * Returns the unacknowledged messages to their groups, except those that the session has
     * stored, and those that it may have delivered and must not repeat.
     */
    void closeConsumers(List<RetainedPlace> takenOver) {
        for (Member member : List.copyOf(members.values())) {
            member.exactlyOnce.forEach(
                    (tag, place) -> {
                        if (takenOver.contains(place)) {
                            requireNonNull(member.consumer).acknowledge(tag);
                        }
                    });
            if (member.stream.isClosed() && !member.stream.isDraining()) {
                member.atMostOnce.forEach(tag -> requireNonNull(member.consumer).acknowledge(tag));
            }
            member.close();
        }
    }

    void leaveAll() {
        List.copyOf(joined.keySet()).forEach(this::left);
    }

    private final class Member implements SessionGroups.Joining {
        private final int id;
        private final AddressFilter filter;
        private final ShareStrategy strategy;
        private final boolean neverRepeats;
        private final boolean noLocal;
        private final Reply joining;
        private final NodeStream stream = borrower.stream();

        /** The unsettled messages of QoS 2, by tag. */
        private final Map<Long, RetainedPlace> exactlyOnce = new HashMap<>();

        /** The tags of the unsettled messages that must not be delivered twice. */
        private final Set<Long> atMostOnce = new HashSet<>();

        /** The smallest size that the client is known to refuse. */
        private volatile long sizeLimit = Long.MAX_VALUE;

        private @Nullable GroupConsumer consumer;
        private Registration unstored = () -> {};
        private long credit;
        private boolean cancelled;
        private boolean awaitsStream;

        Member(Join request, boolean noLocal, Reply joining) {
            this.id = request.member();
            this.filter = request.filter();
            this.strategy = request.strategy();
            this.neverRepeats = request.neverRepeats();
            this.noLocal = noLocal;
            this.joining = joining;
        }

        void handle(GroupConsumer from, GroupCommand command, long value, Reply reply) {
            switch (command) {
                case ACKNOWLEDGE -> {
                    exactlyOnce.remove(value);
                    atMostOnce.remove(value);
                    from.acknowledge(value);
                }
                case RELEASE -> {
                    exactlyOnce.remove(value);
                    atMostOnce.remove(value);
                    from.release(value);
                }
                case AWAIT_SETTLED -> {
                    from.whenSettled(() -> reply.complete(null));
                    return;
                }
                case CANCEL -> {
                    cancelled = true;
                    unstored.close();
                    from.cancel();
                }
                case CLOSE -> close();
                case CREDIT -> {
                    credit += value;
                    from.resume();
                }
                case LIMIT_SIZE -> sizeLimit = value;
            }
            reply.complete(null);
        }

        void close() {
            cancelled = true;
            members.remove(id, this);
            unstored.close();
            if (consumer != null) {
                consumer.close();
            }
        }

        @Override
        public Predicate<RecordView> acceptance() {
            Security security = borrower.lending().services.security();
            return record ->
                    (sizeLimit == Long.MAX_VALUE || SessionWire.sizeOf(record) < sizeLimit)
                            && security.allowed(
                                    session,
                                    Operation.READ,
                                    ResourceType.TOPIC,
                                    record.address().toString());
        }

        @Override
        public SessionRequest request() {
            return session.request();
        }

        @Override
        public ShareStrategy strategy() {
            return strategy;
        }

        @Override
        public boolean neverRepeats() {
            return neverRepeats;
        }

        @Override
        public boolean noLocal() {
            return noLocal;
        }

        @Override
        public void consumer(GroupConsumer created) {
            consumer = created;
            if (cancelled) {
                close();
            }
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            joining.complete(refusal);
            if (cancelled) { // The group may not have existed when the member left.
                groups().left(session.principal().tenant(), filter);
            } else if (refusal == null) {
                // No tag is sent earlier, because a join that is repeated gets another consumer.
                credit = CREDIT_BYTES;
                requireNonNull(consumer).resume();
                unstored =
                        UnstoredShares.appliesTo(filter)
                                ? groups().joinUnstored(filter, this)
                                : unstored;
            }
        }

        @Override
        public boolean deliver(RecordView record, PartitionKey partition, long tag) {
            if (stream.isCongested() && !awaitsStream) {
                awaitsStream = true;
                stream.afterCongestion(
                        () -> {
                            awaitsStream = false;
                            requireNonNull(consumer).resume();
                        });
            }
            if (credit <= 0 || awaitsStream || stream.isClosed()) {
                return false;
            }
            if (stream.isDraining()) { // The acknowledgement might arrive after the stop.
                return false;
            }
            if (takesAtMostOnce(record)) {
                atMostOnce.add(tag);
            } else if (record.publishedQos() == 2) {
                exactlyOnce.put(tag, RetainedPlace.ofGroup(filter, partition, record.offset()));
            }
            RecordCopy copy = record.copy();
            credit -= copy.sizeBytes();
            stream.send(new Offer(session.number(), id, tag, partition, copy));
            return true;
        }

        @Override
        public void deliverUnstored(ByteBuf single) {
            borrower.sendUnlessCongested(new OfferUnstored(session.number(), id, single));
        }

        @Override
        public void flush() {
            // The stream flushes by itself.
        }

        /** The node ignores this until its join is answered. */
        @Override
        public void lost() {
            stream.send(new Lost(session.number(), id));
        }
    }
}
