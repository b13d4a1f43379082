// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.broker.Subscription;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * Supplies the packet identifiers of a session that is older than a restore or a recovery. Its
 * client may hold identifiers of QoS 2 deliveries that the broker has lost, and would drop a new
 * message with such an identifier as a duplicate. An identifier is therefore used only after the
 * client has answered a release of it. Whatever the session log records from then on is safe to
 * send again.
 *
 * <p>Identifiers are released ahead of their use, and further ahead the more of them the connection
 * has used. Confined to the session's event loop.
 */
final class LostDeliveries {
    private static final int MAX_AHEAD = 1024;

    private final IntPredicate inUse;
    private final IntConsumer release;

    /** The released identifiers in the order of their use, and whether the client has answered. */
    private final SequencedMap<Integer, Boolean> released = new LinkedHashMap<>();

    private int last;
    private int ahead = 1;

    /**
     * Creates a supply that begins after the identifier {@code last}.
     *
     * @param inUse tests whether a message in flight has an identifier
     * @param release sends the release of an identifier to the client
     */
    LostDeliveries(int last, IntPredicate inUse, IntConsumer release) {
        this.last = last;
        this.inUse = inUse;
        this.release = release;
    }

    static boolean arePossibleWith(List<Subscription> subscriptions) {
        return subscriptions.stream().anyMatch(it -> it.maximumQos() == 2);
    }

    /**
     * Returns true if that many identifiers can be taken, and releases further ones as needed.
     *
     * @param unused the number of identifiers that no message in flight has
     */
    boolean has(int count, int unused) {
        while (released.size() < Math.min(Math.max(count, ahead), unused)) {
            last = InFlight.next(last);
            if (!inUse.test(last) && released.putIfAbsent(last, false) == null) {
                release.accept(last);
            }
        }
        return released.values().stream().limit(count).filter(it -> it).count() == count;
    }

    /** Records the client's answer. Returns false if the identifier has not been released. */
    boolean answered(int id) {
        return released.replace(id, true) != null;
    }

    /** Takes the next identifier, for which {@link #has} must have returned true. */
    int take() {
        ahead = Math.min(ahead + 1, MAX_AHEAD);
        return released.pollFirstEntry().getKey();
    }

    /** Returns the identifier that was taken last, because no message was sent with it. */
    void giveBack(int id) {
        released.putFirst(id, true);
    }
}
