// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.security.Principal;

import org.osgi.annotation.versioning.ProviderType;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The broker's audit log, for protocols through which clients administer the broker. Methods may be
 * called from any thread.
 */
@ProviderType
public interface Audit {
    /**
     * Records a change that was made or denied. Does not block.
     *
     * @return a stage that completes when the entry is on disk or has been logged as an error, and
     *     never fails. Respond to the client only after that, which also limits the number of
     *     pending entries
     */
    CompletionStage<Void> record(Change change);

    /**
     * A change that an administrator requested. It must not contain secrets or payloads.
     *
     * @param host the peer's address
     * @param protocol the protocol name, such as {@code kafka}
     * @param action the protocol's name for the operation, such as {@code DeleteTopics}
     * @param resource the affected resource, such as {@code topic orders}
     * @param allowed false if the access rules denied the request, so that nothing was changed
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
