// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.connector.Output;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.TaskContext;

/** A base for a fake {@link TaskContext} of the default tenant on a single node. */
public interface TaskContextStub extends TaskContext {
    @Override
    default String qualifiedName() {
        return connector();
    }

    @Override
    default String qualifiedTopic(String topic) {
        return topic;
    }

    @Override
    default String logBranch(SinkTask.SinkPartition partition, long offset) {
        return "";
    }

    @Override
    default boolean transformed() {
        return false;
    }

    @Override
    default int featureLevel() {
        return Integer.MAX_VALUE;
    }

    @Override
    default boolean hasDeadLetterTopic() {
        return false;
    }

    @Override
    default Output output() {
        throw new IllegalStateException("only the tasks of a processor have an output");
    }
}
