// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The per-record transforms of Apache Kafka Connect, implemented on JSON. Performs no I/O.
 *
 * <p>Imports {@code connector.settings}.
 *
 * <ul>
 *   <li>The transforms behave like Kafka's on records without a schema ({@code
 *       KafkaTransformsTest}).
 *   <li>Keys and values are parsed once for all transforms, and only if a transform needs them
 *       ({@code TransformsTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.connector.transform;

import org.jspecify.annotations.NullMarked;
