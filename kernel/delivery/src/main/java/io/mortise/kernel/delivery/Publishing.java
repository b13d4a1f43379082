// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery;

import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

/** Who publishes, as the publisher sees it. Used on its loop. */
public interface Publishing extends Security.Client {
    /** Whether the rules on topics are not to be asked: the protocol asked others. */
    default boolean authorized() {
        return false;
    }

    /** Its client id in UTF-8 where readers must know whose message it is, or null. */
    byte @Nullable [] origin();

    /** Returns the order of the client's publishes; the same object at each call. */
    PublishSequence sequence();

    /** More publishes had better wait until {@link #resumed}; calls are counted. */
    void stalled();

    /** What {@link #stalled} told of is over. */
    void resumed();
}
