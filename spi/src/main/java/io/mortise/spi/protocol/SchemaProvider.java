// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.broker.ValueCheck;
import io.mortise.spi.plugin.Definitions;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A further entry point of a protocol plugin that stores schemas, discovered through {@link
 * java.util.ServiceLoader}. It runs on each node that accepts records, and starts before other
 * protocols. If several are running, the most recently started one applies.
 *
 * @since 1.5
 */
@ConsumerType
public interface SchemaProvider {
    /**
     * Opens the schemas. This method may block.
     *
     * @param definitions the plugin's definitions, which may lag a little on a broker node
     */
    Schemas open(PluginContext context, Definitions definitions) throws Exception;

    /** The schemas of all tenants. Methods may be called from any thread, and do not block. */
    @ConsumerType
    interface Schemas extends AutoCloseable {
        /**
         * Returns a check of values against a subject, which may not exist. It refuses a value with
         * {@code UNKNOWN_RESOURCE} if the subject or the named version is missing, and otherwise
         * with {@code SCHEMA_MISMATCH}.
         */
        ValueCheck check(Topic topic, String subject, Mode mode);

        /**
         * Decodes a key or value with the schema that it names.
         *
         * @param subject null for any subject
         * @param schemaHeader as for {@link ValueCheck#check}
         * @return null if it names no schema, or no version of the given subject
         * @throws IllegalArgumentException if the schema is unknown or does not fit
         */
        byte @Nullable [] toJson(
                TenantId tenant,
                @Nullable String subject,
                byte[] bytes,
                byte @Nullable [] schemaHeader);

        @Override
        void close();
    }

    /** The values of the topic config {@code value.schema.check}. */
    enum Mode {
        /** A value must fit the version that it names, or else the latest one. */
        PAYLOAD,
        /** A value must name a version. */
        ID,
        /** Like {@link #PAYLOAD}, but a mismatch is only reported to the operator. */
        WARN
    }
}
