// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * {@link QueueState} owns a queue's state, and a {@link Dispatcher} assigns the ready messages to
 * consumers.
 *
 * <p>Imports {@code delivery.feed}, {@code delivery.lookup}, {@code delivery.message}, {@code
 * queue.count}, {@code queue.executor}, {@code queue.offset}, {@code queue.store}, {@code routing},
 * {@code runtime}, {@code selector} and {@code timer}.
 */
@NullMarked
package io.mortise.kernel.queue.core;

import org.jspecify.annotations.NullMarked;
