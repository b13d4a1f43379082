// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.Registration;
import io.mortise.spi.broker.Publisher;

/** A base for a fake {@link Publisher} without quotas. */
public interface PublisherStub extends Publisher {
    @Override
    default void skipStorageCheck() {}

    @Override
    default Registration admitDelayed() {
        return () -> {};
    }
}
