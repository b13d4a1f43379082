// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.listener;

import io.mortise.spi.protocol.ConnectedClient.Activity;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Inspects or closes a client of this node or of a broker node. Thread-safe. */
public interface ClientControl {
    Activity UNKNOWN = new Activity(List.of(), 0, Map.of(), null);

    /** Returns the id of the broker node that serves the client, or null if this node does. */
    default @Nullable Integer brokerNode() {
        return null;
    }

    /** Returns the client's activity, which is empty if it is unreported or the client is gone. */
    CompletionStage<Activity> activity();

    /**
     * Closes the connection.
     *
     * @param reason the reason, which is logged and, if the protocol allows, sent to the client
     * @return a stage that completes when the socket is closed
     */
    CompletionStage<Void> close(String reason);

    /** Like {@link #close}, but tells a client of this node that the node is stopping. */
    default CompletionStage<Void> closeForStop(String reason) {
        return close(reason);
    }
}
