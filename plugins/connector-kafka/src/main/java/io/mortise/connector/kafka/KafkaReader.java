// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafka;

import io.mortise.spi.connector.Guarantee;
import io.mortise.spi.connector.Settings;
import io.mortise.spi.connector.SourceConnector;
import io.mortise.spi.connector.TaskContext;

/** The behaviour that the source and the link share, both of which consume remote topics. */
abstract class KafkaReader implements SourceConnector {
    @Override
    public final Guarantee guarantee(Settings settings) {
        return Guarantee.EXACTLY_ONCE;
    }

    /** Uses the maximum number of tasks, among which the partitions or topics are divided. */
    @Override
    public final int tasks(Settings settings, int maxTasks) {
        return maxTasks;
    }

    @Override
    public final void test(TaskContext context) throws Exception {
        Cluster.test(context.settings(), KafkaSource.CONSUMER);
    }
}
