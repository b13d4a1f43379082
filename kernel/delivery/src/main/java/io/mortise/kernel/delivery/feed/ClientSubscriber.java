// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.delivery.feed;

import io.mortise.spi.security.Security;

import java.util.Collection;

/** A subscriber that is a connected session. Its reads are checked against the access rules. */
public interface ClientSubscriber extends Subscriber, Security.Client {
    /** Returns the client id in UTF-8. The caller must not modify the array. */
    byte[] clientId();

    /** Returns the filters that the session has in the index of its loop. */
    Collection<SubscriberFilter> filters();
}
