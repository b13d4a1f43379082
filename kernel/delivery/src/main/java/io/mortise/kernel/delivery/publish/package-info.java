// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Validates and authorizes published messages, and routes them to the writers of their partitions.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.message}, {@code record},
 * {@code routing} and {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.delivery.publish;

import org.jspecify.annotations.NullMarked;
