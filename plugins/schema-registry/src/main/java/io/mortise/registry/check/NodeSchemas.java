// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.check;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.Catalogs;
import io.mortise.registry.store.StoredSchema;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.plugin.Metrics;
import io.mortise.spi.plugin.PluginContext;
import io.mortise.spi.protocol.SchemaProvider;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Checks and decodes values on one node. Thread-safe. */
public final class NodeSchemas implements SchemaProvider.Schemas {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSchemas.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Catalogs catalogs;
    private final Readers readers;
    private final Clock clock;
    private final Metrics.Counter tolerated;
    private final AtomicLong nextWarningNanos;

    public NodeSchemas(PluginContext context, Catalogs catalogs) {
        this.catalogs = catalogs;
        this.clock = context.clock();
        this.readers = new Readers(clock);
        this.nextWarningNanos = new AtomicLong(clock.nanoTime());
        this.tolerated =
                context.metrics()
                        .counter(
                                "mortise_schema_mismatches_tolerated_total",
                                "Values that did not fit their schema, in topics with"
                                        + " value.schema.check=warn.");
    }

    @Override
    public ValueCheck check(Topic topic, String subject, SchemaProvider.Mode mode) {
        var check =
                new SubjectCheck(
                        catalogs.of(topic.tenant()),
                        subject,
                        mode == SchemaProvider.Mode.ID ? null : readers);
        if (mode != SchemaProvider.Mode.WARN) {
            return check;
        }
        return (bytes, index, length, header) -> {
            Refusal mismatch = check.check(bytes, index, length, header);
            if (mismatch != null) {
                tolerate(topic, mismatch);
            }
            return null;
        };
    }

    @Override
    public byte @Nullable [] toJson(
            TenantId tenant,
            @Nullable String subject,
            byte[] bytes,
            byte @Nullable [] schemaHeader) {
        Catalog catalog = catalogs.of(tenant);
        NamedValue named = NamedValue.of(catalog, ByteBuffer.wrap(bytes), schemaHeader);
        if (named == null) {
            return null;
        }
        StoredSchema schema = named.schemaIn(catalog, subject);
        if (schema == null && subject == null) {
            throw new IllegalArgumentException("the registry has no schema with " + named.name());
        }
        return schema == null ? null : readers.toJson(catalog, schema, named.body(schema.type()));
    }

    private void tolerate(Topic topic, Refusal mismatch) {
        tolerated.add(1);
        long now = clock.nanoTime();
        long due = nextWarningNanos.get();
        if (now - due >= 0 && nextWarningNanos.compareAndSet(due, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn(
                    "Topic '{}' of tenant {} stores a value although {}",
                    topic.name(),
                    topic.tenant(),
                    mismatch.message());
        }
    }

    @Override
    public void close() {
        catalogs.close();
    }
}
