// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

/**
 * A range of a log that the engine can delete as a unit.
 *
 * @param baseOffset the first offset
 * @param endOffset the offset after the last record
 * @param sizeBytes the total size of the batches
 * @param maxTimestampMillis the highest timestamp in the batch headers, or -1 if the extent is
 *     empty
 */
public record LogExtent(long baseOffset, long endOffset, long sizeBytes, long maxTimestampMillis) {}
