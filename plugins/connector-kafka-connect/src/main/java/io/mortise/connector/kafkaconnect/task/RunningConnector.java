// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.connector.kafkaconnect.record.Parts;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.runtime.TaskConfig;
import org.apache.kafka.connect.sink.SinkConnectorContext;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The connector instance that all its tasks share. It divides the work among them and may monitor
 * the external system. It runs from the start of the first task until the last one stops.
 */
final class RunningConnector implements SourceConnectorContext, SinkConnectorContext {
    private static final Logger LOG = LoggerFactory.getLogger(RunningConnector.class);

    private final Definition definition;
    private final Connector connector;
    private final TaskContext context;
    private final OffsetStorageReader offsets;
    private final Parts parts;
    private volatile List<Map<String, String>> taskConfigs = List.of();
    private volatile @Nullable Exception fault;

    private RunningConnector(
            Definition definition, TaskContext context, OffsetStorageReader offsets)
            throws ReflectiveOperationException {
        this.definition = definition;
        this.context = context;
        this.offsets = offsets;
        this.parts = new Parts(definition.plugin(), definition.others(), definition.config());
        this.connector = definition.instance();
    }

    /**
     * Starts the connector and obtains its task configurations. The context class loader must be
     * the plugin's loader.
     */
    static RunningConnector start(
            Definition definition, TaskContext context, OffsetStorageReader offsets)
            throws ReflectiveOperationException {
        var running = new RunningConnector(definition, context, offsets);
        try {
            running.connector.initialize(running);
            running.connector.start(definition.config());
            running.taskConfigs = running.divide();
            return running;
        } catch (RuntimeException | Error failed) {
            running.stop();
            throw failed;
        }
    }

    private List<Map<String, String>> divide() {
        List<Map<String, String>> divided = new ArrayList<>();
        for (Map<String, String> config : connector.taskConfigs(context.count())) {
            Map<String, String> one = new HashMap<>(config);
            one.put(TaskConfig.TASK_CLASS_CONFIG, connector.taskClass().getName());
            for (String setting : List.of("topics", "topics.regex")) {
                one.computeIfAbsent(setting, definition.config()::get);
            }
            divided.add(one);
        }
        if (divided.size() > context.count()) {
            throw new ConnectException(
                    definition.type().getSimpleName()
                            + " divides its work among "
                            + divided.size()
                            + " tasks, though tasks.max is "
                            + context.count());
        }
        return divided;
    }

    /** Returns the configuration of the task with this index, or null if it has no work. */
    @Nullable Map<String, String> taskConfig(int index) {
        List<Map<String, String>> configs = taskConfigs;
        return index < configs.size() ? configs.get(index) : null;
    }

    <T extends Task> T task(Class<T> kind) throws ReflectiveOperationException {
        return kind.cast(connector.taskClass().getDeclaredConstructor().newInstance());
    }

    boolean failed() {
        return fault != null;
    }

    /** Throws the error that the connector raised, if there is one. */
    void check() throws Exception {
        Exception reported = fault;
        if (reported != null) {
            throw reported;
        }
    }

    void stop() {
        try {
            connector.stop();
        } catch (RuntimeException failed) {
            LOG.warn("Connector {} did not stop cleanly", definition.name(), failed);
        } finally {
            parts.close();
        }
    }

    /**
     * Recomputes the task configurations on another thread, because the connector may hold locks.
     * The tasks are restarted only if the configurations have changed.
     */
    @Override
    public void requestTaskReconfiguration() {
        context.plugin()
                .scheduler()
                .execute(
                        () -> {
                            try {
                                if (!definition.plugin().call(this::divide).equals(taskConfigs)) {
                                    context.divideAnew();
                                }
                            } catch (Exception failed) {
                                raiseError(failed);
                            }
                        });
    }

    @Override
    public void raiseError(Exception e) {
        fault = e;
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
        return offsets;
    }

    @Override
    public PluginMetrics pluginMetrics() {
        return parts.metrics();
    }
}
