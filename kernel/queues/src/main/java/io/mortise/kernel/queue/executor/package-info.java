// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The serial executor that a group of queues shares, and the writing of their changes to the state
 * log.
 *
 * <p>Imports {@code delivery}, {@code delivery.append}, {@code delivery.feed}, {@code
 * delivery.loop}, {@code delivery.message}, {@code queue.count}, {@code queue.offset}, {@code
 * queue.store}, {@code routing}, {@code state}, {@code timer}.
 */
@NullMarked
package io.mortise.kernel.queue.executor;

import org.jspecify.annotations.NullMarked;
