// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.node.ObjectNode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** A kind of resource: its fields, how it is compared and changed, and how it is exported. */
interface Kind {
    /** Returns the name in messages, such as {@code topic}. */
    String name();

    /** Returns the key of the document's list, such as {@code topics}. */
    default String section() {
        return name() + "s";
    }

    /** Returns the route that checks a list of resources. */
    default String validationPath() {
        return "/" + section() + "/validate";
    }

    List<Field> fields();

    /** Returns false if a document's prefix does not apply to this kind. */
    default boolean hasPrefix() {
        return true;
    }

    /** Returns the name that must begin with the document's prefix. */
    default String prefixedName(Resource resource) {
        return resource.name();
    }

    /**
     * Returns a key that no two resources of a manifest may share, or null to allow repetitions.
     */
    @Nullable String uniqueKey(String tenant, Resource resource);

    /**
     * Compares one tenant's declared resources with the broker's, and gives the planner each
     * problem and each step. It must not change the broker. A step that fails halfway must leave a
     * state from which the next plan completes it.
     */
    void plan(Planner planner);

    /**
     * Returns the tenant's resources whose names have a prefix, in a stable order and without
     * secrets.
     */
    List<ObjectNode> export(TenantApi api, String prefix);
}
