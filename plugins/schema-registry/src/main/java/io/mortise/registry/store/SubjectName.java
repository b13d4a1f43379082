// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.store;

import static io.mortise.registry.store.RegistryException.INVALID_SUBJECT;

import io.mortise.spi.protocol.SchemaSubjects;
import io.mortise.spi.security.ResourceType;

/** The rules for the names of subjects. */
public final class SubjectName {
    /** Stands for {@link Catalog#GLOBAL} outside the store. Confluent reserves it too. */
    public static final String OF_REGISTRY = "__GLOBAL";

    private static final int MAX_LENGTH = 512;
    private static final String DEFAULT_CONTEXT = ":.:";

    private SubjectName() {}

    /** Returns a valid name without its default context, and refuses any other. */
    public static String of(String given) {
        String name =
                given.startsWith(DEFAULT_CONTEXT)
                        ? given.substring(DEFAULT_CONTEXT.length())
                        : given;
        if (name.startsWith(":.")) {
            throw new RegistryException(
                    INVALID_SUBJECT, "Contexts are not supported; use a tenant for each");
        } else if (name.equals(OF_REGISTRY)) {
            throw new RegistryException(INVALID_SUBJECT, "The name " + name + " is reserved");
        } else if (name.isEmpty()
                || name.length() > MAX_LENGTH
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new RegistryException(
                    INVALID_SUBJECT,
                    "A subject must have 1 to "
                            + MAX_LENGTH
                            + " characters, and no control character");
        }
        return name;
    }

    /** Returns the type of the resource whose rules apply to a subject. */
    public static ResourceType resourceTypeOf(String subject) {
        return subject.equals(Catalog.GLOBAL) ? ResourceType.CLUSTER : ResourceType.TOPIC;
    }

    /** Returns the name of the resource whose rules apply to a subject. */
    public static String resourceOf(String subject) {
        return subject.equals(Catalog.GLOBAL) ? "kafka-cluster" : SchemaSubjects.topicOf(subject);
    }
}
