// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.storage.tiered;

/**
 * The sizes of the format. Readers do not depend on them, so simulations use small ones.
 *
 * @param blockBytes the unit of downloads and checksums, unless one batch is larger
 * @param pageObjects the number of data objects in a page of the index
 * @param memoryBytes the size of the blocks in memory; loads that readers wait for take up to as
 *     much again
 */
public record TierSizes(int objectBytes, int blockBytes, int pageObjects, int memoryBytes) {
    static TierSizes defaults() {
        return new TierSizes(
                8 << 20,
                1 << 20,
                256,
                Math.clamp(Runtime.getRuntime().maxMemory() / 10, 4 << 20, 96 << 20));
    }
}
