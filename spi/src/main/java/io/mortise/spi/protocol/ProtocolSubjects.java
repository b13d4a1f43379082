// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.protocol;

import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * Optionally implemented by a {@link Protocol} that stores schemas, so that manifests can have its
 * subjects. A subject is a JSON object with the fields that it has in a manifest. Methods are
 * called from any thread that may block.
 *
 * @since 1.5
 */
@ConsumerType
public interface ProtocolSubjects {
    /**
     * Returns the subjects with a prefix that the caller may see, sorted by name.
     *
     * @throws io.mortise.spi.RefusedException if they are too large for a manifest
     */
    List<String> exportSubjects(TenantId tenant, String prefix, Rights rights);

    /**
     * Adds what subjects declare, with their ids, and returns when that is durable. Nothing is
     * stored if any of them is refused.
     *
     * @param dryRun true to store nothing
     * @return one result for each subject, in the same order
     */
    List<Declared> declareSubjects(
            TenantId tenant, List<String> subjects, boolean dryRun, Rights rights);

    /** Returns the view of the subjects for the console. */
    SubjectBrowser browser();

    /** The rights of the caller in the tenant. */
    @ProviderType
    interface Rights {
        /** Returns true if the rules allow an operation. */
        boolean allow(Operation operation, ResourceType type, String name);
    }

    /**
     * The result for one subject.
     *
     * @param created true if the subject is new
     * @param changes a description of each difference
     * @param refusal why the subject cannot be stored, or null
     */
    record Declared(boolean created, List<String> changes, @Nullable Refusal refusal) {
        public Declared {
            changes = List.copyOf(changes);
        }
    }
}
