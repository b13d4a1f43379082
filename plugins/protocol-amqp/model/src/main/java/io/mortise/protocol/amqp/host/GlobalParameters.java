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
 * Named, cluster-wide parameters that clients set. Only {@value #CLUSTER_NAME} has an effect. Each
 * is stored as the definition {@code parameter/default/<name>}, whose text is a field table with
 * the value as its only field. Thread-safe.
 */
public final class GlobalParameters implements AutoCloseable {
    public static final String CLUSTER_NAME = "cluster_name";

    /** The name of the field that holds a parameter's value. */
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

    /** Returns all parameters, sorted by name. */
    public Map<String, FieldTable> all() {
        return new TreeMap<>(all);
    }

    /** Returns the cluster name, or the cluster id if no name is set. */
    public String clusterName() {
        FieldValue name = all.getOrDefault(CLUSTER_NAME, FieldTable.EMPTY).get(VALUE);
        return name != null && name.value() instanceof String text ? text : clusterId;
    }

    /**
     * Sets a parameter, or removes it if the value is null. Retries after a concurrent change.
     *
     * @return a stage that completes when the change is durable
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
