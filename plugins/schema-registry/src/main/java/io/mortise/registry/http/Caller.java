// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.registry.http;

import static io.mortise.registry.store.SubjectName.resourceOf;
import static io.mortise.registry.store.SubjectName.resourceTypeOf;

import io.mortise.registry.store.Catalog;
import io.mortise.registry.store.RegistryException;
import io.mortise.registry.store.Store;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * An authenticated client. Its rights to the subjects {@code T-key} and {@code T-value} are those
 * to the topic {@code T}, and to any other subject those to a topic of the same name.
 */
record Caller(Principal principal, String host, ProtocolContext context, Store store) {
    Catalog catalog() {
        return store.catalog(principal.tenant());
    }

    <T> T change(Function<Store.Change, T> change) {
        return store.change(principal.tenant(), change);
    }

    private boolean may(Operation operation, String subject) {
        return context.broker()
                .security()
                .allowed(principal, host, operation, resourceTypeOf(subject), resourceOf(subject));
    }

    boolean maySee(String subject) {
        return may(Operation.DESCRIBE, subject);
    }

    /** Returns true if the caller may see a subject of the schema, or of one that refers to it. */
    boolean mayRead(int id) {
        Catalog catalog = catalog();
        Set<Integer> seen = new HashSet<>(List.of(id));
        for (Deque<Integer> next = new ArrayDeque<>(seen); !next.isEmpty(); ) {
            int schema = next.remove();
            if (catalog.subjectsOf(schema).stream().anyMatch(this::maySee)) {
                return true;
            }
            catalog.usesOf(schema, true)
                    .flatMap(it -> catalog.referrersOf(it).stream())
                    .filter(seen::add)
                    .forEach(next::add);
        }
        return false;
    }

    void require(Operation operation, String subject) {
        if (!may(operation, subject)) {
            context.broker()
                    .security()
                    .refused(
                            principal,
                            host,
                            operation,
                            resourceTypeOf(subject),
                            resourceOf(subject));
            throw new RegistryException(
                    RegistryException.DENIED,
                    "User '%s' lacks the right %s on %s '%s'"
                            .formatted(
                                    principal.name(),
                                    operation,
                                    resourceTypeOf(subject),
                                    resourceOf(subject)));
        }
    }

    /** Like {@link #require}, and records a denial in the audit log. Blocks. */
    void requireFor(String action, Operation operation, String subject) {
        if (!may(operation, subject)) {
            record(action, subject, Map.of(), false);
            require(operation, subject);
        }
    }

    /** Records a change in the audit log. Blocks. */
    void changed(String action, String subject, Map<String, String> details) {
        record(action, subject, details, true);
    }

    private void record(
            String action, String subject, Map<String, String> details, boolean allowed) {
        String resource = subject.equals(Catalog.GLOBAL) ? "schema registry" : "subject " + subject;
        context.audit()
                .record(
                        new Audit.Change(
                                principal,
                                host,
                                "schema-registry",
                                action,
                                resource,
                                details,
                                allowed))
                .toCompletableFuture()
                .join();
    }
}
