// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.transform;

import io.mortise.spi.connector.FieldType;
import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Keeps the {@link FieldTypes} of records in step with what one transform does to their values. Not
 * thread-safe.
 */
final class TypeChange {
    private final Side side;
    private final UnaryOperator<FieldTypes> change;
    private final FieldTypes.Reader reader = new FieldTypes.Reader();
    private @Nullable FieldTypes before;
    private List<Header> after = List.of();

    private TypeChange(Side side, UnaryOperator<FieldTypes> change) {
        this.side = side;
        this.change = change;
    }

    /** Moves types to other paths, as {@link FieldTypes#move} does. */
    static TypeChange move(Side side, UnaryOperator<List<String>> newPath) {
        return new TypeChange(side, types -> types.move(newPath));
    }

    /**
     * Drops the types of fields whose values are replaced. Unchanged and removed fields stay
     * marked.
     */
    static TypeChange drop(Side side, Collection<String> fields) {
        return new TypeChange(
                side,
                types ->
                        types.move(
                                path ->
                                        fields.contains(path.getFirst())
                                                        && !types.removed()
                                                                .contains(path.getFirst())
                                                        && !types.unchanged()
                                                                .contains(path.getFirst())
                                                ? List.of()
                                                : path));
    }

    /** Declares the type of one field. */
    static TypeChange set(Side side, String field, FieldType.Kind kind) {
        return new TypeChange(
                side,
                types -> {
                    if (types.removed().contains(field)) {
                        return types;
                    }
                    var all = new LinkedHashMap<>(types.byPath());
                    all.put(List.of(field), FieldType.of(kind));
                    return new FieldTypes(all, types.whole());
                });
    }

    void apply(TransformedRecord record) {
        if (side == Side.KEY) {
            return;
        }
        FieldTypes types = reader.read(record.headers());
        if (!types.equals(before)) {
            before = types;
            FieldTypes changed = change.apply(types);
            after =
                    changed.byPath().isEmpty() && !changed.whole()
                            ? List.of()
                            : List.of(changed.toHeader());
        }
        record.headers().removeIf(it -> it.name().equals(FieldTypes.HEADER));
        record.headers().addAll(after);
    }
}
