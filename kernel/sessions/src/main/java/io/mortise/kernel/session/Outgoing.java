// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.delivery.append.LoopTurn;
import io.mortise.kernel.delivery.feed.CatchUpReader;
import io.mortise.kernel.delivery.feed.CatchUpReader.Outcome;
import io.mortise.kernel.delivery.feed.Feed;
import io.mortise.kernel.delivery.feed.Target;
import io.mortise.kernel.delivery.message.RecordView;
import io.mortise.spi.broker.Delivery;
import io.mortise.spi.broker.Receiver;

import java.util.List;

/**
 * Delivers messages to the receiver of one connected session, at their QoS and within its window.
 * Confined to the session's event loop.
 */
final class Outgoing {
    /** QoS 0 messages that are more than this many offsets behind are dropped. */
    private static final long MAX_QOS0_BEHIND = 10_000;

    private final SessionCounters counters;
    private final BatchedCounter delivered;
    private final Journal journal;
    private final InFlight inFlight;
    private final NotedDeliveries noted;
    private final long cutOffAtMillis;
    private Receiver receiver;
    private boolean blocked;

    /** True from the beginning of a replay until the session has caught up. */
    private boolean replaying;

    Outgoing(
            Receiver receiver,
            SessionCounters counters,
            LoopTurn turn,
            Journal journal,
            InFlight inFlight,
            NotedDeliveries noted,
            ResumedState resumed) {
        this.receiver = receiver;
        this.counters = counters;
        this.delivered = counters.deliveredOn(turn);
        this.journal = journal;
        this.inFlight = inFlight;
        this.noted = noted;
        this.cutOffAtMillis = resumed.cutOffAtMillis();
    }

    void rebind(Receiver next) {
        receiver = next;
    }

    /** Returns true if the receiver rejected a message and has not requested more since. */
    boolean blocked() {
        return blocked;
    }

    /** Called when the receiver requests more messages. Returns true if it was blocked. */
    boolean unblock() {
        boolean was = blocked;
        blocked = false;
        return was;
    }

    /** Sets whether QoS 0 messages are delivered however far the session is behind. */
    void replaying(boolean now) {
        replaying = now;
    }

    static int quality(RecordView record, Target target) {
        return Math.min(record.publishedQos(), target.maximumQos());
    }

    /**
     * Delivers a record at the QoS granted to the target.
     *
     * @param again whether the message may have been delivered before
     * @return false if the message must wait
     */
    boolean deliver(RecordView record, Target target, Feed feed, boolean again) {
        return divides(target)
                ? deliverParts(record, target, feed, again)
                : deliverOnce(record, target, feed, again);
    }

    /** Returns true if the receiver gets a delivery for each of the target's parts. */
    boolean divides(Target target) {
        return target.isDivisible() && receiver.separatesSubscriptions();
    }

    /**
     * Delivers all parts or none, because the session has one position for the record. The parts
     * that cannot be sent now get their packet identifiers at once, and wait before all later
     * messages.
     *
     * <p>A session that resumes skips a record of which its log has any part. If one part is
     * recorded there because of QoS 2, so are therefore those with QoS 1.
     */
    private boolean deliverParts(RecordView record, Target target, Feed feed, boolean again) {
        List<Target> parts = target.parts();
        boolean recorded = journal.kept() && quality(record, target) == 2;
        if ((quality(record, target) > 0 && !inFlight.hasFreeIdentifiers(parts.size()))
                || (recorded && !noted.hasRoom())) {
            return false;
        }
        for (int i = 0; i < parts.size(); i++) {
            Target part = parts.get(i);
            int qos = quality(record, part);
            boolean taken =
                    !blocked && !(recorded && qos == 1) && deliverOnce(record, part, feed, again);
            if (!taken && i == 0 && !recorded) {
                return false;
            } else if (!taken) {
                noted.addPart(feed.key(), record, part, qos, recorded && qos > 0);
            }
        }
        return true;
    }

    private boolean deliverOnce(RecordView record, Target target, Feed feed, boolean again) {
        int qos = quality(record, target);
        if (qos == 2 && journal.kept()) {
            return noted.add(feed.key(), record, target);
        }
        if (!noted.done()) {
            return false;
        }
        boolean retainFlag = target.retainAsPublished() && record.publishedRetained();
        if (qos == 0) {
            return handInRun(record.present(0, retainFlag, false, 0, target.identifiers()));
        }
        if (inFlight.full()) {
            return false;
        }
        int id = inFlight.add(InFlight.SENT, qos, feed.key(), record);
        boolean taken = handInRun(record.present(qos, retainFlag, again, id, target.identifiers()));
        if (!taken) {
            inFlight.withdraw(id);
        }
        return taken;
    }

    /** Passes a delivery to the receiver. Returns false if the receiver cannot accept it now. */
    boolean hand(Delivery delivery) {
        boolean taken = handInRun(delivery);
        delivered.flush();
        return taken;
    }

    /** Updates the metric at the end of a run of {@link #deliver} calls. */
    void endRun() {
        delivered.flush();
    }

    private boolean handInRun(Delivery delivery) {
        boolean taken = receiver.deliver(delivery);
        if (taken) {
            delivered.increment();
        } else {
            blocked = true;
        }
        return taken;
    }

    /** See {@link CatchUpReader.Taker#take}. */
    Outcome take(CatchUpReader reader, RecordView record, Target target) {
        if (blocked) {
            return Outcome.WAIT;
        }
        if (quality(record, target) == 0) {
            boolean missed = journal.kept() && record.visibleAt() < reader.qos0Next();
            if (missed) {
                return Outcome.DONE;
            }
            if (!replaying && reader.feed().sequenced() - record.visibleAt() > MAX_QOS0_BEHIND) {
                counters.droppedQos0.add(1);
                receiver.skipped();
                return Outcome.DONE;
            }
        }

        boolean again = record.timestampMillis() <= cutOffAtMillis;
        return deliver(record, target, reader.feed(), again) ? Outcome.DONE : Outcome.WAIT;
    }
}
