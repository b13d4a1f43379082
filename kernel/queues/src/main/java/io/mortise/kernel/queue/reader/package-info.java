// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the records that match a queue's filters into its backlogs, and protects them from
 * retention.
 *
 * <p>Imports {@code delivery.feed}, {@code delivery.lookup}, {@code delivery.message}, {@code
 * queue.backlog}, {@code queue.core}, {@code queue.executor}, {@code queue.offset}, {@code
 * queue.store}, {@code routing}, {@code selector}.
 */
@NullMarked
package io.mortise.kernel.queue.reader;

import org.jspecify.annotations.NullMarked;
