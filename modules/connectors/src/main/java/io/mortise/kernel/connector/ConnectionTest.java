// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector;

import io.mortise.spi.connector.Connector;
import io.mortise.spi.connector.ProcessorConnector;
import io.mortise.spi.connector.SinkConnector;
import io.mortise.spi.connector.TaskContext;

import java.util.ArrayList;
import java.util.List;

/**
 * What a connection test has found if the connector's own test has passed.
 *
 * @param external false for a processor that has no external system to test
 * @param warnings the missing topics, for which the tasks would wait
 */
public record ConnectionTest(boolean external, List<String> warnings) {
    public ConnectionTest {
        warnings = List.copyOf(warnings);
    }

    /** Runs {@link Connector#test} for a group that has no tasks. Blocks. */
    static ConnectionTest run(TaskGroup group) {
        return PluginCall.call(
                group,
                () -> {
                    Connector connector = group.connector();
                    connector.test(new HostedTaskContext(group, 0, 0, ""));
                    return new ConnectionTest(hasOwnTest(connector), missingTopics(group));
                });
    }

    private static boolean hasOwnTest(Connector connector) throws NoSuchMethodException {
        return !(connector instanceof ProcessorConnector)
                || connector.getClass().getMethod("test", TaskContext.class).getDeclaringClass()
                        != ProcessorConnector.class;
    }

    private static List<String> missingTopics(TaskGroup group) {
        if (!(group.connector() instanceof SinkConnector)) {
            return List.of();
        }
        SinkTopics topics = group.sinkTopics();
        List<String> missing = new ArrayList<>();
        String inputs = new SinkAssignment(topics, 0, 1, true).look().lacking();
        if (!inputs.isEmpty()) {
            missing.add(inputs);
        }
        if (group.connector() instanceof ProcessorConnector processor) {
            processor.tables(group.settings().connector()).stream()
                    .filter(it -> topics.find(it) == null)
                    .forEach(it -> missing.add("table " + it + " does not exist (yet)"));
        }
        return missing.stream().map(group.settings().redaction()::apply).toList();
    }
}
