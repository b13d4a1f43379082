// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.session.OverlappingGroups.Claim;
import io.mortise.kernel.session.OverlappingGroups.Outcome;
import io.mortise.spi.broker.AddressFilter;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The consumer of a member whose filter may {@linkplain OverlappingGroups overlap} with others. It
 * settles the claim of a message when the member settles the message. Confined to the member's
 * event loop.
 */
final class ClaimingConsumer implements GroupConsumer {
    private final GroupConsumer consumer;
    private final OverlappingGroups.Group group;
    private final AddressFilter filter;
    private final SessionGroups.Joining member;
    private final LoopTurn turn;
    private final Map<Long, Claim> claimsByTag = new HashMap<>();
    private boolean closed;

    ClaimingConsumer(
            GroupConsumer consumer,
            OverlappingGroups.Group group,
            AddressFilter filter,
            SessionGroups.Joining member,
            LoopTurn turn) {
        this.consumer = consumer;
        this.group = group;
        this.filter = filter;
        this.member = member;
        this.turn = turn;
    }

    /**
     * Like {@link SessionGroups.Joining#deliver}, unless another filter has claimed the message.
     */
    boolean deliver(RecordView record, PartitionKey partition, long tag) {
        if (!group.mayOverlap()) {
            return member.deliver(record, partition, tag);
        }
        var candidate =
                new OverlappingGroups.Candidate() {
                    @Override
                    public boolean accept(@Nullable Claim claim) {
                        if (claim != null) {
                            claimsByTag.put(tag, claim);
                        }
                        boolean accepted = member.deliver(record, partition, tag);
                        if (!accepted) {
                            settle(tag, false);
                        }
                        return accepted;
                    }

                    @Override
                    public void decided(Claim claim) {
                        turn.execute(() -> follow(claim, tag));
                    }
                };
        Outcome outcome =
                group.offer(filter, record.address(), partition, record.offset(), candidate);
        if (outcome == Outcome.DUPLICATE) {
            consumer.acknowledge(tag);
        }
        return outcome != Outcome.DECLINED;
    }

    /** Drops or returns a message that has waited for the claim of another filter. */
    private void follow(Claim claim, long tag) {
        if (closed) {
            return; // The message is back in the queue.
        }
        if (claim.isDelivered()) {
            claim.dropped();
            consumer.acknowledge(tag);
        } else {
            consumer.release(tag);
        }
    }

    private void settle(long tag, boolean delivered) {
        Claim claim = claimsByTag.isEmpty() ? null : claimsByTag.remove(tag);
        if (claim != null) {
            claim.settle(delivered);
        }
    }

    /**
     * Called when the queue has closed the consumer. The member still settles what is in transit.
     */
    void lost() {
        closed = true;
    }

    @Override
    public void acknowledge(long tag) {
        settle(tag, true);
        consumer.acknowledge(tag);
    }

    @Override
    public void release(long tag) {
        settle(tag, false);
        consumer.release(tag);
    }

    @Override
    public void whenSettled(Runnable task) {
        consumer.whenSettled(task);
    }

    @Override
    public void resume() {
        consumer.resume();
    }

    @Override
    public void cancel() {
        consumer.cancel();
    }

    @Override
    public void close() {
        closed = true;
        List.copyOf(claimsByTag.keySet()).forEach(tag -> settle(tag, false));
        consumer.close();
    }
}
