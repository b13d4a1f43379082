// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.Publisher;

/** A publisher of the kernel that checks or meters messages and passes them to another. */
public interface PublisherDecorator {
    /**
     * Checks and meters a message that is published in a transaction. Called on the publisher's
     * event loop.
     *
     * @param message borrowed
     * @return the underlying publisher
     * @throws io.mortise.spi.RefusedException if the client may not publish
     */
    Publisher admitTransactional(Message message);
}
