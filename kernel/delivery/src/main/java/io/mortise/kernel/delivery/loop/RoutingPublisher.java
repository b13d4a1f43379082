// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery.loop;

import io.mortise.kernel.delivery.publish.RoutedRecord;
import io.mortise.spi.broker.Message;

import java.util.concurrent.CompletableFuture;

/** A publisher whose messages can be part of a transaction. Confined to its event loop. */
public interface RoutingPublisher {
    /**
     * Checks a message as a publish would, and returns its record without appending it. A refusal
     * is thrown or fails the future.
     *
     * @param message borrowed
     * @param isAuthorized true to skip the access rules for topics
     * @return a future that is complete unless the topic is being created
     */
    CompletableFuture<RoutedRecord> route(Message message, boolean isAuthorized);
}
