// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.queue.QueueConsumer;

/** The part of {@link QueueConsumer} that a member of a shared subscription needs. */
interface GroupConsumer {
    void acknowledge(long tag);

    void release(long tag);

    void whenSettled(Runnable task);

    void resume();

    /**
     * Reports that the session has no room for a message. Returns true if it must call {@link
     * #resume} when it has, although it may have refused none.
     */
    default boolean saturated() {
        return false;
    }

    void cancel();

    void close();

    /** The consumer of a queue of this node. */
    record Local(QueueConsumer consumer) implements GroupConsumer {
        @Override
        public void acknowledge(long tag) {
            consumer.acknowledge(tag);
        }

        @Override
        public void release(long tag) {
            consumer.release(tag);
        }

        @Override
        public void whenSettled(Runnable task) {
            var _ = consumer.settled().thenRun(task);
        }

        @Override
        public void resume() {
            consumer.resume();
        }

        @Override
        public void cancel() {
            consumer.cancel();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
