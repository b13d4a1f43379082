// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import java.util.List;

/**
 * One difference between a manifest and a broker. It never contains a secret.
 *
 * @param kind the kind of resource, such as {@code topic}
 * @param name the resource's name, or its description if it has no name
 * @param details the fields that change, such as {@code partitions: 2 -> 4}
 */
public record Change(Action action, String tenant, String kind, String name, List<String> details) {
    /** The operation on the resource. */
    public enum Action {
        CREATE,
        UPDATE,
        DELETE
    }

    public Change {
        details = List.copyOf(details);
    }

    /** Returns one line, such as {@code ~ topic orders (partitions: 2 -> 4)}. */
    @Override
    public String toString() {
        String sign =
                switch (action) {
                    case CREATE -> "+ ";
                    case UPDATE -> "~ ";
                    case DELETE -> "- ";
                };
        return sign
                + kind
                + " "
                + name
                + (tenant.equals("default") || kind.equals(TenantKind.INSTANCE.name())
                        ? ""
                        : " in tenant " + tenant)
                + (details.isEmpty() ? "" : " (" + String.join("; ", details) + ")");
    }
}
