// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The messages that remain for one queue in one partition: ready, in flight, leased, delayed or
 * dead.
 *
 * <p>Imports {@code delivery.feed}, {@code delivery.lookup}, {@code delivery.message}, {@code
 * delivery.read}, {@code queue.core}, {@code queue.count}, {@code queue.executor}, {@code
 * queue.offset}, {@code queue.store}, {@code record}, {@code timer}.
 */
@NullMarked
package io.mortise.kernel.queue.backlog;

import org.jspecify.annotations.NullMarked;
