// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Batches the messages of one event loop iteration, stamps them and appends them in that order.
 *
 * <p>Imports {@code delivery.message}, {@code record}, {@code runtime}.
 */
@NullMarked
package io.mortise.kernel.delivery.append;

import org.jspecify.annotations.NullMarked;
