// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.ingest;

import io.mortise.kernel.record.PackId;

import java.io.IOException;

/** The object store as a broker node has had it confirmed. Thread-safe. */
interface PackStore {
    boolean isReady();

    /** Stores a new pack durably. Blocks. After a failure, the pack may still appear. */
    PackId put(byte[] content) throws IOException;

    /** Makes the store unready until it has been checked again. */
    void failed(String why);
}
