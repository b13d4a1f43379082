// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.queue;

import java.util.concurrent.Executor;

/**
 * The options of a queue consumer.
 *
 * @param loop the connection's single-threaded event loop. All methods of the consumer and of its
 *     listener are called on it
 * @param prefetch the maximum number of unsettled messages. With 0, the consumer receives only the
 *     messages that it {@linkplain QueueConsumer#take requests}, and is not included in the queue's
 *     consumer count
 * @param priority the consumer's priority. A message goes to the consumer with the highest priority
 *     that has capacity, round-robin among equal priorities
 * @param settles true if the consumer settles its messages; false to acknowledge each message
 *     automatically as soon as the listener has accepted it
 */
public record ConsumerSpec(Executor loop, int prefetch, int priority, boolean settles) {
    /** The prefetch of a consumer that receives as many messages as its connection accepts. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    public ConsumerSpec {
        if (prefetch < 0) {
            throw new IllegalArgumentException("the prefetch must not be negative: " + prefetch);
        }
    }
}
