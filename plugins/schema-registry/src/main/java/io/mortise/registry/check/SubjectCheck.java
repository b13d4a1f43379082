// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.check;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.StoredSchema;
import io.mortise.registry.store.Version;
import io.mortise.registry.type.SchemaType;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.ValueCheck;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.NoSuchElementException;

/** Checks values against one subject. Not thread-safe. */
final class SubjectCheck implements ValueCheck {
    private final Catalog catalog;
    private final String subject;
    private final @Nullable Readers readers;

    /** If only ids are checked, the last one that was accepted. Otherwise 0. */
    private int acceptedId;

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
            readers.check(catalog, latestForJson(), value);
            return;
        }
        StoredSchema schema = named.schemaIn(catalog, subject);
        if (schema == null) {
            throw new NoSuchElementException("no version has " + named.name());
        } else if (readers == null) {
            acceptedId = schema.id();
        } else {
            readers.check(catalog, schema, named.body());
        }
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
