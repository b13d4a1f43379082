// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.tiered;

import io.mortise.spi.objects.ObjectStore;
import io.mortise.spi.storage.StorageContext;

import java.io.IOException;

/** The service of {@code storage-tiered}. */
public interface TierProvider {
    /**
     * Opens the tier without contacting the store, which the caller closes. The context's files
     * hold the cache.
     */
    Tier open(StorageContext context, ObjectStore store) throws IOException;
}
