// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.kernel.session.StoredSession.RetainedPlace;
import io.mortise.kernel.state.StateLog;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Subscription;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Moves QoS 2 messages from the queue of a shared subscription to one session, which alone
 * completes them ([MQTT-4.8.2-4], [MQTT-4.8.2-5]). Confined to the session's event loop.
 *
 * <p>A persistent session first journals the packet identifier with the message's location. The
 * message is then acknowledged to the queue, and is sent when that is durable too. A crash between
 * the two writes leaves the message in both places, so {@link #recover} repeats the acknowledgement
 * before any member can join. A session that is not persistent sends and acknowledges at once.
 */
final class SharedExactlyOnce {
    private final OnlineSession session;
    private final Journal journal;
    private final NotedDeliveries noted;
    private final Runnable onTransferred;
    private int transfers;

    /**
     * Creates the handler for one connection.
     *
     * @param onTransferred called whenever a transfer ends
     */
    SharedExactlyOnce(
            OnlineSession session, Journal journal, NotedDeliveries noted, Runnable onTransferred) {
        this.session = session;
        this.journal = journal;
        this.noted = noted;
        this.onTransferred = onTransferred;
    }

    /**
     * Acknowledges the messages that stored sessions have taken over. Call it before sessions are
     * opened.
     */
    static CompletionStage<Void> recover(StateLog<StoredSession> sessions, QueueRegistry queues) {
        List<CompletableFuture<Void>> acknowledgements = new ArrayList<>();
        for (StateLog.Shard<StoredSession> shard : sessions.shards()) {
            sessions.each(
                    shard,
                    (_, stored) -> {
                        for (RetainedPlace place : stored.takenOver()) {
                            NamedQueue queue =
                                    queues.find(stored.principal.tenant(), place.address());
                            if (queue != null) {
                                acknowledgements.add(
                                        queue.acknowledgeRecovered(
                                                        place.partition(),
                                                        place.offset(),
                                                        Runnable::run)
                                                .toCompletableFuture());
                            }
                        }
                    });
        }
        // A queue repeats a refused write by itself, and has the acknowledgement in memory.
        return CompletableFuture.allOf(acknowledgements.toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null);
    }

    /**
     * Returns true while a message is journaled or sent, but may still be in its queue after a
     * crash.
     */
    boolean isTransferring() {
        return transfers > 0;
    }

    /** Returns true if a message that is sent now would overtake one that was taken over. */
    boolean hasUnsent() {
        return noted.hasUnsentShared();
    }

    /**
     * Takes a message over.
     *
     * @param onSettled called after this method has returned true, once the message is acknowledged
     *     or returned. The consumer must stay open until then
     * @return false if the session cannot accept the message now
     */
    boolean deliver(
            RecordView record,
            PartitionKey partition,
            long tag,
            GroupConsumer from,
            Subscription subscription,
            Runnable onSettled) {
        if (!noted.hasRoom()) {
            return false;
        }

        Target target = Target.of(session, List.of(subscription));
        var transfer = new Transfer(from, tag, onSettled);
        if (!journal.kept()) {
            return sendAtOnce(record, target, transfer);
        }
        var place = RetainedPlace.ofGroup(subscription.filter(), partition, record.offset());
        transfers++;
        transfer.send = noted.addShared(place, record, target, transfer);
        return true;
    }

    private boolean sendAtOnce(RecordView record, Target target, Transfer transfer) {
        InFlight inFlight = session.inFlight();
        int id = inFlight.addWithoutPlace(2);
        boolean retainFlag = target.retainAsPublished() && record.publishedRetained();
        if (!session.hand(record.present(2, retainFlag, false, id, target.identifiers()))) {
            inFlight.withdraw(id);
            return false;
        }
        transfers++;
        transfer.from.acknowledge(transfer.tag);
        transfer.from.whenSettled(transfer::end);
        session.context().turn.execute(transfer.onSettled);
        return true;
    }

    /** One message on its way from the queue to the session. */
    private final class Transfer implements Journal.Confirmation {
        private final GroupConsumer from;
        private final long tag;
        private final Runnable onSettled;
        private Runnable send = () -> {};

        Transfer(GroupConsumer from, long tag, Runnable onSettled) {
            this.from = from;
            this.tag = tag;
            this.onSettled = onSettled;
        }

        @Override
        public void completed(@Nullable Refusal refusal) {
            if (refusal == null) {
                from.acknowledge(tag);
                from.whenSettled(
                        () -> {
                            send.run();
                            end();
                        });
            } else {
                session.fail(refusal);
                from.release(tag); // The entry may be lost, and a duplicate is better than a loss.
                end();
            }
            onSettled.run();
        }

        private void end() {
            transfers--;
            onTransferred.run();
        }
    }
}
