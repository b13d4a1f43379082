// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The counts of a queue's messages, its length limits, and the metrics of all queues.
 *
 * <p>Imports {@code delivery.message}.
 */
@NullMarked
package io.mortise.kernel.queue.count;

import org.jspecify.annotations.NullMarked;
