// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.ArrayList;
import java.util.List;

/**
 * The partitions of a sink that one of its tasks carries. A partition belongs to the same task
 * however many come: a topic that grows brings new ones and moves none.
 *
 * @param index of the task
 * @param count of tasks
 * @param wholeTopics whether all partitions of a topic belong to one task
 */
record SinkShare(SinkTopics topics, int index, int count, boolean wholeTopics) {
    /**
     * Partitions that there are now.
     *
     * @param opening whether others of the same topics are about to be there
     * @param lacking topics that do not exist; empty if all do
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
