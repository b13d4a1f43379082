// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.ArrayList;
import java.util.List;

/**
 * The partitions assigned to one task of a sink. The assignment is stable: adding partitions to a
 * topic moves none of the existing ones.
 *
 * @param index the task's index
 * @param count the number of tasks
 * @param wholeTopics true if all partitions of a topic belong to one task
 */
record SinkAssignment(SinkTopics topics, int index, int count, boolean wholeTopics) {
    /**
     * The assigned partitions that are currently open.
     *
     * @param opening true if further assigned partitions are not open yet
     * @param lacking a description of the missing topics, or empty if all exist
     */
    record Found(List<Partition> partitions, boolean opening, String lacking) {}

    Found look() {
        List<Partition> found = new ArrayList<>();
        List<String> absent = new ArrayList<>();
        boolean opening = false;
        List<String> names = topics.names();
        if (names.isEmpty()) {
            return new Found(List.of(), false, "no topic matches topics.regex (yet)");
        }
        for (String name : names) {
            int first = topics.firstTask(name, count);
            Topic topic = topics.find(name);
            if (topic == null) {
                absent.add(name);
            }
            int partitions = topic == null ? 0 : topic.partitionCount();
            for (int partition = 0; partition < partitions; partition++) {
                if ((wholeTopics ? first : (first + partition) % count) == index) {
                    Partition open = topic.partition(partition);
                    if (open == null) {
                        opening = true;
                    } else {
                        found.add(open);
                    }
                }
            }
        }
        String lacking =
                absent.isEmpty()
                        ? ""
                        : "topic " + String.join(", ", absent) + " does not exist (yet)";
        return new Found(found, opening, lacking);
    }
}
