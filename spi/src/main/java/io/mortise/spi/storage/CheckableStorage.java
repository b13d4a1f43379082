// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.util.List;

/** An optional capability of a {@link StorageEngine}: verifying that the stored data is intact. */
@ConsumerType
public interface CheckableStorage {
    /**
     * Reads and verifies every batch of every log. Data that the operating system has not cached is
     * read from the device. This may be called from any thread, concurrently with all other
     * operations, and takes as long as reading all data.
     *
     * @return the problems found, in no particular order; empty if there are none
     * @throws IOException if reading failed for a reason other than corrupt data
     */
    List<StorageProblem> check() throws IOException;
}
