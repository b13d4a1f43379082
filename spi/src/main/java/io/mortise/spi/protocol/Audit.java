// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.security.Principal;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The broker's audit log, for a protocol whose clients administer the broker. Any thread. */
@ProviderType
public interface Audit {
    /**
     * Records a change that was made, or was not allowed. Does not block.
     *
     * @return completes when it is on the disk, or was logged as an error; never fails. The client
     *     is answered then, which also bounds what waits
     */
    CompletionStage<Void> record(Change change);

    /**
     * What an administrator asked for; without secrets and payloads.
     *
     * @param host the peer's address
     * @param protocol such as {@code kafka}
     * @param action as the protocol calls it, such as {@code DeleteTopics}
     * @param resource what it concerns, such as {@code topic orders}
     * @param allowed false if the rules refused it, and nothing has changed
     */
    record Change(
            Principal principal,
            String host,
            String protocol,
            String action,
            String resource,
            Map<String, String> details,
            boolean allowed) {
        public Change {
            details = Map.copyOf(details);
        }
    }
}
