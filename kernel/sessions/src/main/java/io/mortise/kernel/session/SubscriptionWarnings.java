// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.runtime.LogText;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns of subscriptions that silently get other messages, or another order, than from mosquitto or
 * EMQX. Whole fleets subscribe alike, so only the first client of each kind is named. Thread-safe.
 */
final class SubscriptionWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionWarnings.class);
    private static final String MIXED = "mixed";

    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /** Called when the number of a session's subscriptions has changed. */
    void counted(String clientId, int plain, int shared) {
        if (plain + shared > 1 && shared > 0 && logged.add(MIXED)) {
            LOG.warn(
                    "Client '{}' has a shared subscription and other subscriptions. The messages of"
                        + " a shared subscription keep their order, but not relative to those of"
                        + " the others. If that matters, use one subscription for both. Further"
                        + " such clients are not logged",
                    LogText.printable(clientId));
        }
    }
}
