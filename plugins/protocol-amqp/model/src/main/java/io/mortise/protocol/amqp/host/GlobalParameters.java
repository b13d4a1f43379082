// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.codec.FieldValue;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What clients keep for the whole cluster under a name. Only {@value #CLUSTER_NAME} means something
 * here. Each is a definition {@code parameter/default/<name>} with a field table as text, whose
 * only field is its value. Any thread.
 */
public final class GlobalParameters implements AutoCloseable {
    public static final String CLUSTER_NAME = "cluster_name";

    /** Of the field. */
    public static final String VALUE = "value";

    private static final String PREFIX = "parameter/" + TenantId.DEFAULT.name() + "/";

    private final Definitions definitions;
    private final String clusterId;
    private final Map<String, FieldTable> all = new ConcurrentHashMap<>();
    private final Registration changes;

    GlobalParameters(Definitions definitions, String clusterId) {
        this.definitions = definitions;
        this.clusterId = clusterId;
        this.changes = definitions.onChange(this::changed);
    }

    private void changed(String name, @Nullable String text) {
        if (!name.startsWith(PREFIX)) {
            return;
        } else if (text == null) {
            all.remove(name.substring(PREFIX.length()));
        } else {
            all.put(name.substring(PREFIX.length()), StoredDefinition.read(text));
        }
    }

    /** All, in order of their names. */
    public Map<String, FieldTable> all() {
        return new TreeMap<>(all);
    }

    /** What the cluster is called; its id, if nobody gave it a name. */
    public String clusterName() {
        FieldValue name = all.getOrDefault(CLUSTER_NAME, FieldTable.EMPTY).get(VALUE);
        return name != null && name.value() instanceof String text ? text : clusterId;
    }

    /**
     * Sets a parameter, or with null takes it away; tries again if somebody else was quicker.
     *
     * @return completes once that outlives a restart
     */
    public CompletionStage<Void> set(String name, @Nullable FieldTable value) {
        FieldTable before = all.get(name);
        return definitions
                .replace(
                        PREFIX + name,
                        before == null ? null : StoredDefinition.write(before),
                        value == null ? null : StoredDefinition.write(value))
                .thenCompose(
                        done -> done ? CompletableFuture.completedFuture(null) : set(name, value));
    }

    @Override
    public void close() {
        changes.close();
    }
}
