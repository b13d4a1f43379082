// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.connector;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.function.Consumer;

/**
 * Optionally implemented by a protocol that stores schemas, so that the administration and links
 * can copy another registry with its ids. The caller has already checked the access rules.
 *
 * @since 1.5
 */
@ConsumerType
public interface SchemaImporter {
    /**
     * Returns a copy into a tenant's registry that has not connected yet.
     *
     * @param onChange receives the names of the changed subjects whenever changes have been stored,
     *     on the thread of that call. It may block
     */
    Copy open(TenantId tenant, RemoteRegistry source, Consumer<List<String>> onChange);

    /**
     * Copies from one registry. Thread-safe. Methods block until their changes are durable, and
     * throw a {@link io.mortise.spi.RefusedException} if the source cannot be read.
     */
    @ConsumerType
    interface Copy extends AutoCloseable {
        /**
         * Copies all subjects. A later call reads less of those that have not changed.
         *
         * @param dryRun true to store nothing
         */
        Result copyAll(boolean dryRun);

        /**
         * Copies the schemas that records name, if the tenant lacks them. It connects only for an
         * id that it has not seen before, and accepts records whose schemas the source lacks too.
         *
         * @throws io.mortise.spi.RefusedException also if an id of a record has another schema here
         */
        void copyFor(List<SourceRecord> records);

        /**
         * Returns why records that were written here could not be decoded in the source, or null if
         * it has all the schemas of the tenant that they name.
         */
        @Nullable String whyUndecodable(List<SinkRecord> records);

        /** Returns a sentence for each subject that is not fully copied, as last seen. */
        List<String> problems();

        /** Ends running calls before their next request. Does not block. */
        @Override
        void close();
    }

    /**
     * The changes of one call.
     *
     * @param subjects the number of subjects in the source
     * @param added the number of new versions
     * @param deleted the number of earlier copies that are now soft-deleted, as in the source
     * @param configured the number of changed configs, such as compatibility levels
     */
    record Result(int subjects, int added, int deleted, int configured) {}
}
