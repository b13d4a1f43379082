// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

/**
 * Who reads what filters on addresses match, as the feeds see it: a queue, or a session, which is a
 * {@link ClientSubscriber}. Every call is made on its loop.
 */
public interface Subscriber {
    /** Whether it is offered messages whose lifetime is over, too. */
    default boolean judgesLifetimes() {
        return false;
    }

    /**
     * Whether it reads only what is visible, because it must find its place again; otherwise QoS 0
     * messages reach it as soon as they are sequenced.
     */
    boolean keepsPosition();

    /** Returns true if the feed may have messages that the subscriber must get in append order. */
    boolean readsInOrder(Feed feed);

    /**
     * Offers a live message.
     *
     * @param record borrowed during the call
     * @param early whether the record may not yet be visible
     */
    void offer(Feed feed, RecordView record, Target target, boolean early);

    /** Offers a message that is in no log, at QoS 0. */
    default void offerUnstored(RecordView record, Target target) {
        // who reads from a place in a log has no use for it
    }

    /**
     * A partition is read only now that its subscription may hold for; told to those who keep a
     * position.
     */
    void opened(Feed feed);

    /**
     * The feed passed over so many offsets that nobody can read any more; told to those who keep a
     * position, whether their subscriptions may hold for them or not.
     */
    default void lost(Feed feed, long offsets) {}

    /** Ends a run of offers. */
    void flush();
}
