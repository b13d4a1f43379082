// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.topic;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Decides whether a schema that a node lacks does not exist. A serializer publishes as soon as the
 * active node has registered its schema, which may be before the metadata reaches a broker node.
 * Such a value is refused as retriable until the node has caught up. Thread-safe.
 */
final class UnknownSchemas {
    private static final int MAX_REMEMBERED = 1_024;

    private final Consumer<Runnable> sync;

    /** Whether the node has caught up since it first lacked a schema. */
    private final Map<Missing, Boolean> confirmed = new ConcurrentHashMap<>();

    private record Missing(TenantId tenant, String description) {}

    /**
     * Creates an empty memory.
     *
     * @param sync runs a task once the node has all metadata that is committed at the call
     */
    UnknownSchemas(Consumer<Runnable> sync) {
        this.sync = sync;
    }

    /** Returns the refusal for a value whose subject or version this node lacks. */
    Refusal refusal(TenantId tenant, String description) {
        var missing = new Missing(tenant, description);
        if (confirmed.size() >= MAX_REMEMBERED && !confirmed.containsKey(missing)) {
            confirmed.clear();
        }
        if (confirmed.putIfAbsent(missing, false) == null) {
            sync.accept(() -> confirmed.replace(missing, true));
        }
        return confirmed.getOrDefault(missing, false)
                ? new Refusal(Reason.SCHEMA_MISMATCH, description)
                : new Refusal(Reason.NOT_READY, description + ", unless it is new; try again");
    }
}
