// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import org.osgi.annotation.versioning.ProviderType;

import java.util.concurrent.CompletionStage;

/**
 * Reads the messages of a queue without removing them. It does not count as a consumer. All methods
 * must be called on its event loop, and return immediately.
 */
@ProviderType
public interface QueueBrowser {
    /** Resumes with the message for which {@link QueueListener#deliver} returned false. */
    void resume();

    /** See {@link QueueConsumer#caughtUp}. */
    CompletionStage<Void> caughtUp();

    /** Closes the browser. The listener is not called afterwards. */
    void close();
}
