// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Queues: named subscriptions with an acknowledgement for each message. A queue lives on a {@link
 * io.mortise.kernel.queue.QueueLane}, which reads for it and decides who gets what; its consumers
 * are called on loops of their own. How it works: docs/internals/queues.md.
 *
 * <p>Imports {@code delivery}, {@code routing}, {@code selector}, {@code state}, {@code timer}.
 *
 * <ul>
 *   <li>A message is with one consumer at a time; what was acknowledged does not come again, all
 *       else does ({@code QueueModelTest}, {@code QueueTest}).
 *   <li>No two consumers have messages of one key in a queue that is ordered by key ({@code
 *       KeyOrderTest}, {@code QueueModelTest}).
 *   <li>A dead letter that is kept stays until somebody has handled it ({@code DeadLettersTest}).
 *   <li>One message that nobody acknowledges does not keep a whole log ({@code StragglersTest}).
 *   <li>A queue over a topic has exactly its messages from the start offsets on ({@code
 *       TopicQueueTest}).
 *   <li>Delays and deadlines are kept, none early ({@code QueueTimesTest}).
 * </ul>
 */
@NullMarked
package io.mortise.kernel.queue;

import org.jspecify.annotations.NullMarked;
