// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between the record formats in topics and the JSON that connectors use, and applies a
 * connector's transforms to the JSON. Performs no I/O.
 *
 * <p>Imports {@code connector.settings}, {@code connector.transform}.
 *
 * <ul>
 *   <li>Without formats and transforms, records pass through unchanged ({@code ConversionTest}).
 *   <li>Depending on {@code errors.tolerance}, an invalid record either stops the connector after
 *       the preceding records or is rejected in its original form ({@code ConversionTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.connector.convert;

import org.jspecify.annotations.NullMarked;
