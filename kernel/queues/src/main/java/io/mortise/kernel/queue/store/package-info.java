// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The format of a durable queue in the state log, and the state that recovery reads from it.
 *
 * <p>Imports {@code delivery}, {@code delivery.message}, {@code queue.offset}, {@code state}.
 */
@NullMarked
package io.mortise.kernel.queue.store;

import org.jspecify.annotations.NullMarked;
