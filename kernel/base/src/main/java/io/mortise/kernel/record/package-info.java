// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Builds, iterates over, validates and decompresses Kafka's v2 record batches. No class here uses a
 * thread, a clock or a file.
 *
 * <p>Imports no other package of the kernel.
 *
 * <ul>
 *   <li>Kafka's classes can read the batches built here and vice versa, and corrupt input yields a
 *       fault, never an exception ({@code RecordFormatTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.record;

import org.jspecify.annotations.NullMarked;
