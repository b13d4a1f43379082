// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SinkTask;
import io.mortise.spi.connector.SinkTask.Rejections;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a Kafka Connect sink task as Kafka's worker does. */
public final class HostedSinkTask implements SinkTask {
    private final Definition definition;
    private final RunningConnectors connectors;
    private final TaskContext context;
    private final long commitMillis;
    private @Nullable PluginCalls calls;
    private @Nullable TaskResources<org.apache.kafka.connect.sink.SinkRecord> bench;
    private @Nullable SinkRun run;

    /** The offsets that the task asked to seek to, which are applied at the next start. */
    private Map<SinkPartition, Long> rewinds = Map.of();

    /**
     * Creates a task that is not yet started.
     *
     * @param commitMillis the interval at which a task that buffers records is asked to commit
     */
    public HostedSinkTask(
            Definition definition,
            RunningConnectors connectors,
            TaskContext context,
            long commitMillis) {
        this.definition = definition;
        this.connectors = connectors;
        this.context = context;
        this.commitMillis = commitMillis;
    }

    @Override
    public Map<SinkPartition, Long> start(List<SinkPartition> partitions) throws Exception {
        var opened = new PluginCalls(definition);
        calls = opened;
        Map<SinkPartition, Long> next = new HashMap<>(rewinds);
        rewinds = Map.of();
        next.putAll(
                opened.call(
                        () -> {
                            SinkRun starting = begin(partitions);
                            return named(starting.takeRewinds());
                        }));
        return next;
    }

    private SinkRun begin(List<SinkPartition> partitions)
            throws ReflectiveOperationException, InterruptedException {
        TaskResources<org.apache.kafka.connect.sink.SinkRecord> opened =
                TaskResources.open(definition, connectors, context, new Offsets(Map.of()));
        bench = opened;
        Map<String, String> config = opened.connector().taskConfig(context.index());
        if (config == null) {
            throw new ConnectException(
                    definition.type().getSimpleName()
                            + " has no work for task "
                            + context.index()
                            + ": lower tasks.max");
        }
        List<TopicPartition> assigned =
                partitions.stream()
                        .map(it -> new TopicPartition(it.topic(), it.partition()))
                        .toList();
        SinkRun starting =
                new SinkRun(opened, config, assigned, commitMillis, context.plugin().clock());
        run = starting;
        starting.start();
        return starting;
    }

    private static Map<SinkPartition, Long> named(Map<TopicPartition, Long> offsets) {
        Map<SinkPartition, Long> named = new HashMap<>();
        offsets.forEach(
                (partition, next) ->
                        named.put(
                                new SinkPartition(partition.topic(), partition.partition()), next));
        return named;
    }

    private SinkRun running() {
        if (run == null) {
            throw new IllegalStateException("not started");
        }
        return run;
    }

    private PluginCalls calls() {
        if (calls == null) {
            throw new IllegalStateException("not started");
        }
        return calls;
    }

    @Override
    public void put(List<SinkRecord> records, Rejections rejections) throws Exception {
        SinkRun running = running();
        calls().call(
                        () -> {
                            running.put(records, rejections);
                            return true;
                        });
        followRewinds(running);
    }

    private void followRewinds(SinkRun running) throws RetriableException {
        rewinds = named(running.takeRewinds());
        if (!rewinds.isEmpty()) {
            throw new RetriableException("the connector asks to resume at " + rewinds, null);
        }
    }

    @Override
    public Map<SinkPartition, Long> flush() throws Exception {
        SinkRun running = running();
        Map<SinkPartition, Long> safe = named(calls().call(() -> running.flush(false)));
        followRewinds(running);
        return safe;
    }

    @Override
    public Map<SinkPartition, Long> finish() throws Exception {
        SinkRun running = running();
        return named(calls().call(() -> running.flush(true)));
    }

    @Override
    public void moveTo(Map<SinkPartition, Long> positions) throws Exception {
        calls().call(
                        () -> {
                            running().moveTo(positions);
                            return true;
                        });
    }

    @Override
    public void stop() {
        PluginCalls ending = calls;
        calls = null;
        if (ending == null) {
            return;
        }
        SinkRun stopping = run;
        if (stopping != null) {
            ending.end(stopping::close);
            ending.end(stopping::stop);
            run = null;
        }
        if (bench != null) {
            ending.end(bench::close);
            bench = null;
        }
        ending.close();
    }

    @Override
    public void close() {
        stop();
    }
}
