// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

/**
 * A boundary between batches of an extent.
 *
 * @param offset the base offset of the batch after the boundary
 * @param position the position in the extent
 */
record Place(long offset, int position) {}
