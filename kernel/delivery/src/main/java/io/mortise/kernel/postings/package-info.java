// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * An index of the addresses in a partition, which lets a reader with address filters skip records
 * that cannot match, and an index of the partitions that have an address level. Both are built from
 * the log on demand, and may be dropped at any time.
 *
 * <p>Imports {@code directory}, {@code record}, {@code routing}.
 *
 * <ul>
 *   <li>A reader that uses the index gets the same records as a full scan, however the log has
 *       changed ({@code CatchUpModelTest}, {@code CatchUpTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.postings;

import org.jspecify.annotations.NullMarked;
