// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The fields that a query copies from the payload, which keep their declared types. Not
 * thread-safe.
 */
final class CopiedFields {
    private final QueryParser.Parsed statement;

    /** The path in the payload of each column that is a copy. */
    private final Map<String, List<String>> sources = new LinkedHashMap<>();

    private FieldTypes lastInput = FieldTypes.NONE;
    private Declaration lastResult = new Declaration(List.of(), Set.of());

    /**
     * The types of a result.
     *
     * @param omitted the columns whose value an update left unchanged or removed
     */
    record Declaration(List<Header> headers, Set<String> omitted) {}

    CopiedFields(QueryParser.Parsed statement) {
        this.statement = statement;
        statement
                .columns()
                .forEach(
                        (name, term) -> {
                            List<String> path = RecordCompiler.payloadPath(term);
                            if (path != null) {
                                sources.put(name, path);
                            }
                        });
    }

    boolean isEmpty() {
        return statement.star() == null && sources.isEmpty();
    }

    Declaration declare(FieldTypes input) {
        if (!input.equals(lastInput)) {
            Map<List<String>, FieldType> moved = new LinkedHashMap<>();
            input.byPath()
                    .forEach((path, type) -> targets(path).forEach(it -> moved.put(it, type)));
            var types = new FieldTypes(moved, input.whole() && statement.star() != null);
            Set<String> omitted = new HashSet<>(types.unchanged());
            omitted.addAll(types.removed());
            lastResult =
                    new Declaration(
                            moved.isEmpty() && !types.whole()
                                    ? List.of()
                                    : List.of(types.toHeader()),
                            omitted);
            lastInput = input;
        }
        return lastResult;
    }

    /** Returns the paths in the result to which a field is copied. */
    private List<List<String>> targets(List<String> path) {
        List<List<String>> targets = new ArrayList<>();
        if (statement.star() != null
                && !statement.columns().containsKey(path.getFirst())
                && !statement.excluded().contains(path.getFirst())) {
            targets.add(path);
        }
        sources.forEach(
                (name, source) -> {
                    if (path.size() >= source.size()
                            && path.subList(0, source.size()).equals(source)) {
                        List<String> target =
                                new ArrayList<>(path.subList(source.size(), path.size()));
                        target.addFirst(name);
                        targets.add(target);
                    }
                });
        return targets;
    }
}
