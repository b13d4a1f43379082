// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Topic;

import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The processors that use a topic as a table, whether they run or not. They always need all its
 * rows.
 */
record TableReaders(ConnectorRuntime connectors) implements ReadingConnectors {
    @Override
    public void list(AdminCall call, Topic topic, Page<Reader> page) {
        for (String name : processorsOf(topic)) {
            String key = "connector/" + name + "/table";
            if (isListed(call, page, key, name)) {
                int tasks = connectors.status(name).tasks().size();
                page.offer(key, new Reader(noun(), name, null, null, tasks, null));
            }
        }
    }

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        return processorsOf(topic).stream()
                .map(name -> new Dependent(name, "as a table"))
                .limit(limit);
    }

    @Override
    public boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found) {
        if (candidates.isEmpty()) {
            return true;
        }
        for (ConnectorDefinition definition : connectors.all()) {
            List<String> tables = tablesOf(definition);
            candidates.stream()
                    .filter(
                            it ->
                                    it.tenant().equals(definition.tenant())
                                            && tables.contains(it.name()))
                    .forEach(it -> found.accept(it, "a connector"));
        }
        return true;
    }

    private List<String> processorsOf(Topic topic) {
        return connectors.all().stream()
                .filter(
                        it ->
                                it.tenant().equals(topic.tenant())
                                        && tablesOf(it).contains(topic.name()))
                .map(ConnectorDefinition::name)
                .toList();
    }

    private List<String> tablesOf(ConnectorDefinition definition) {
        try {
            return connectors.catalog().tables(definition);
        } catch (RefusedException _) {
            return List.of(); // One broken connector must not block requests about all topics.
        }
    }
}
