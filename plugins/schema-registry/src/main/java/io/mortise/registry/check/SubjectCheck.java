// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.check;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.StoredSchema;
import io.mortise.registry.store.Version;
import io.mortise.registry.type.SchemaType;
import io.mortise.registry.type.ValueReader;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.ValueCheck;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.NoSuchElementException;

/** Checks values against one subject. Not thread-safe. */
final class SubjectCheck implements ValueCheck {
    /**
     * Each value may take many steps whatever its size, and a batch can have thousands of values.
     */
    private static final long STEPS_PER_BATCH = 5_000_000;

    private final Catalog catalog;
    private final String subject;
    private final @Nullable Readers readers;

    /** If only ids are checked, the last one that was accepted. Otherwise 0. */
    private int acceptedId;

    private long stepsLeft = STEPS_PER_BATCH;

    /**
     * Creates a check.
     *
     * @param readers null to check only ids
     */
    SubjectCheck(Catalog catalog, String subject, @Nullable Readers readers) {
        this.catalog = catalog;
        this.subject = subject;
        this.readers = readers;
    }

    @Override
    public @Nullable Refusal check(
            ByteBuffer bytes, int index, int length, byte @Nullable [] header) {
        if (acceptedId != 0
                && header == null
                && NamedValue.beginsWith(acceptedId, bytes, index, length)) {
            return null;
        }
        try {
            validate(bytes.slice(index, length), header);
            return null;
        } catch (NoSuchElementException e) {
            return refusal(Reason.UNKNOWN_RESOURCE, e);
        } catch (IllegalArgumentException e) {
            return refusal(Reason.SCHEMA_MISMATCH, e);
        }
    }

    private Refusal refusal(Reason reason, RuntimeException cause) {
        return new Refusal(
                reason, "the value does not fit subject '" + subject + "': " + cause.getMessage());
    }

    private void validate(ByteBuffer value, byte @Nullable [] header) {
        NamedValue named = NamedValue.of(catalog, value, header);
        if (named == null) {
            if (readers == null) {
                throw new IllegalArgumentException("it has no schema id");
            }
            check(readers, latestForJson(), value);
            return;
        }
        StoredSchema schema = named.schemaIn(catalog, subject);
        if (schema == null) {
            throw new NoSuchElementException("no version has " + named.name());
        } else if (readers == null) {
            acceptedId = schema.id();
        } else {
            check(readers, schema, named.body(schema.type()));
        }
    }

    private void check(Readers with, StoredSchema schema, ByteBuffer value) {
        if (stepsLeft < 0) {
            throw new IllegalArgumentException(
                    "the check of its batch takes too long. Simplify the schema, send smaller"
                            + " batches, or set value.schema.check to id");
        }
        stepsLeft += (long) ValueReader.STEPS_PER_BYTE * value.remaining();
        with.check(catalog, schema, value, steps -> stepsLeft -= steps);
    }

    private StoredSchema latestForJson() {
        Version latest = catalog.latest(subject);
        StoredSchema schema = latest == null ? null : catalog.find(latest.id());
        if (schema == null) {
            throw new NoSuchElementException("the registry has no such subject");
        } else if (schema.type() != SchemaType.JSON) {
            throw new IllegalArgumentException(
                    "it has no schema id, which readers of " + schema.type() + " need");
        }
        return schema;
    }
}
