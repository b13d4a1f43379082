// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.TopicFigures;
import io.mortise.kernel.connector.ConnectorRuntime;
import io.mortise.kernel.connector.SinkLags;
import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.metrics.ReaderProgress;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.broker.Topic;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The sinks and processors that read a topic. */
record ConnectorReaders(ConnectorRuntime connectors, SinkLags lags) implements ReadingConnectors {
    @Override
    public void list(AdminCall call, Topic topic, Page<Reader> page) {
        for (ConnectorDefinition sink : lags.sinksOf(topic)) {
            String name = sink.name();
            String key = "connector/" + name;
            if (isListed(call, page, key, name)) {
                page.offer(
                        key,
                        new Reader(
                                noun(),
                                name,
                                null,
                                null,
                                connectors.status(name).tasks().size(),
                                lags.lag(sink, topic)));
            }
        }
    }

    @Override
    public Stream<Dependent> dependents(Topic topic, int limit) {
        if (isEmpty(topic)) {
            return Stream.empty(); // The lag of a sink that has never run is unknown.
        }
        return lags.sinksOf(topic).stream()
                .flatMap(
                        sink -> {
                            Long lag = lags.lag(sink, topic);
                            return lag != null && lag == 0
                                    ? Stream.empty()
                                    : Stream.of(
                                            new Dependent(
                                                    sink.name(),
                                                    lag == null ? null : lag + " pending"));
                        })
                .limit(limit);
    }

    private static boolean isEmpty(Topic topic) {
        return TopicFigures.partitions(topic).filter(it -> TopicFigures.messagesIn(it) == 0).count()
                == topic.partitionCount();
    }

    @Override
    public boolean findDormant(Collection<Topic> candidates, BiConsumer<Topic, String> found) {
        candidates.stream()
                .filter(connectors::reads)
                .forEach(it -> found.accept(it, "a connector"));
        return true;
    }

    @Override
    public Map<Partition, Long> firstPending(List<Partition> partitions) {
        return lags.firstPending(partitions);
    }

    @Override
    public Stream<ReaderProgress> progress() {
        return connectors.all().stream().flatMap(this::progress);
    }

    private Stream<ReaderProgress> progress(ConnectorDefinition connector) {
        try {
            return connectors.status(connector.name()).lag().stream()
                    .map(
                            it ->
                                    new ReaderProgress(
                                            connector.tenant(),
                                            connector.name(),
                                            it.topic(),
                                            it.position(),
                                            it.lag()));
        } catch (RefusedException _) {
            return Stream.empty(); // The connector has just been removed.
        }
    }
}
