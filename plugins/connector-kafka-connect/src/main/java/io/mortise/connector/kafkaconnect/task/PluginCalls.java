// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin.Use;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Callable;

/** Runs a task's calls into its plugin, and keeps the plugin loaded until it is closed. */
final class PluginCalls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginCalls.class);

    private final Definition definition;
    private final Use use;

    PluginCalls(Definition definition) {
        this.definition = definition;
        this.use = definition.plugin().use();
    }

    /**
     * Calls into the plugin, and translates any failure into an exception that the broker handles.
     */
    <T extends @Nullable Object> T call(Callable<T> work) throws Exception {
        try {
            return definition.plugin().call(work);
        } catch (Exception | Error thrown) {
            throw Failures.translate(thrown);
        }
    }

    /** Runs one shutdown step. A failure is only logged, so that the remaining steps run. */
    void end(Runnable step) {
        try {
            definition
                    .plugin()
                    .call(
                            () -> {
                                step.run();
                                return true;
                            });
        } catch (Exception | Error failed) {
            LOG.warn("Connector {}: a task did not end cleanly", definition.name(), failed);
        }
    }

    @Override
    public void close() {
        use.close();
    }
}
