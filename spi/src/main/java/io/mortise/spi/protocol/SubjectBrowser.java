// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;
import io.mortise.spi.protocol.ProtocolSubjects.Rights;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Shows and compares the {@linkplain ProtocolSubjects subjects of a protocol}. Methods are called
 * from any thread that may block. They throw a {@link io.mortise.spi.RefusedException} for an
 * unknown subject or version, an invalid schema, or a missing right.
 *
 * @since 1.5
 */
@ConsumerType
public interface SubjectBrowser {
    /**
     * Returns the subjects that the caller may see, sorted by name.
     *
     * @param wanted is asked for each name before the rights are checked, as the stream advances
     */
    Stream<Subject> subjects(TenantId tenant, Predicate<String> wanted, Rights rights);

    /** Returns one subject. */
    Subject subject(TenantId tenant, String name, Rights rights);

    /** Compares two versions of a subject, which may be soft-deleted. */
    Comparison compare(TenantId tenant, String name, int from, int to, Rights rights);

    /** Compares a version with a draft that has its type and references. Stores nothing. */
    Comparison compare(TenantId tenant, String name, int from, String draft, Rights rights);

    /**
     * A subject.
     *
     * @param compatibility the level that applies to it
     * @param versions in ascending order; never empty
     */
    record Subject(String name, String compatibility, List<Version> versions) {
        public Subject {
            versions = List.copyOf(versions);
        }
    }

    /** A version of a subject, with the id and the type of its schema. */
    record Version(int version, int id, String type, boolean deleted) {}

    /**
     * Two schemas as source text, and the reasons why their readers and writers disagree.
     *
     * @param backward why a reader of {@code to} cannot read the values of {@code from}
     * @param forward why a reader of {@code from} cannot read the values of {@code to}
     * @param refusals why the subject's level would refuse a draft; empty for a stored version
     */
    record Comparison(
            String from,
            String to,
            List<String> backward,
            List<String> forward,
            List<String> refusals) {
        public Comparison {
            backward = List.copyOf(backward);
            forward = List.copyOf(forward);
            refusals = List.copyOf(refusals);
        }
    }
}
