// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.connector.kafkaconnect.record.Converters;
import io.mortise.connector.kafkaconnect.record.Parts;
import io.mortise.connector.kafkaconnect.record.Transforms;
import io.mortise.spi.connector.TaskContext;

import org.apache.kafka.connect.connector.ConnectRecord;

/**
 * The resources that a task uses between its start and its stop.
 *
 * @param <R> the type of sink or source record
 */
record TaskResources<R extends ConnectRecord<R>>(
        Definition definition,
        RunningConnectors.Share share,
        Parts parts,
        Converters converters,
        Transforms<R> transforms,
        RunningConnector connector)
        implements AutoCloseable {
    /**
     * Creates the resources. As for every call, the context class loader must be the plugin's
     * loader.
     */
    static <R extends ConnectRecord<R>> TaskResources<R> open(
            Definition definition,
            RunningConnectors connectors,
            TaskContext context,
            Offsets offsets)
            throws ReflectiveOperationException, InterruptedException {
        var parts = new Parts(definition.plugin(), definition.others(), definition.config());
        RunningConnectors.Share share = connectors.join(definition, context.epoch());
        try {
            return new TaskResources<R>(
                    definition,
                    share,
                    parts,
                    Converters.of(parts),
                    Transforms.<R>of(parts),
                    share.start(context, offsets));
        } catch (Exception | Error failed) {
            share.close();
            parts.close();
            throw failed;
        }
    }

    @Override
    public void close() {
        share.close();
        parts.close();
    }
}
