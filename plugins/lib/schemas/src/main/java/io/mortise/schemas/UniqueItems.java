// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Replaces the library's {@code uniqueItems}, which also applies to objects, distinguishes 1 from
 * 1.0, and takes quadratic time for items with equal hash codes.
 */
final class UniqueItems extends AbstractKeyword {
    UniqueItems() {
        super("uniqueItems");
    }

    @Override
    public KeywordValidator newValidator(
            SchemaLocation location, JsonNode required, Schema parent, SchemaContext context) {
        return new BaseKeywordValidator(this, required, location, parent, context) {
            @Override
            public void validate(
                    ExecutionContext run, JsonNode value, JsonNode root, NodePath where) {
                if (required.booleanValue() && value.isArray() && hasDuplicate(value)) {
                    run.addError(
                            error().instanceNode(value)
                                    .instanceLocation(where)
                                    .evaluationPath(run.getEvaluationPath())
                                    .locale(run.getExecutionConfig().getLocale())
                                    .build());
                }
            }
        };
    }

    /** Strings are comparable, so a hash set remains fast if they collide. */
    private static boolean hasDuplicate(JsonNode array) {
        Set<String> seen = new HashSet<>();
        return !array.valueStream()
                .allMatch(it -> seen.add(appendCanonical(it, new StringBuilder()).toString()));
    }

    /** Appends a text that is the same for two values exactly if JSON Schema calls them equal. */
    private static StringBuilder appendCanonical(JsonNode value, StringBuilder out) {
        if (value.isObject()) {
            out.append('{');
            value.propertyStream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEachOrdered(
                            it -> appendCanonical(it.getValue(), appendText(it.getKey(), out)));
            return out.append('}');
        } else if (value.isArray()) {
            out.append('[');
            value.forEach(it -> appendCanonical(it, out));
            return out.append(']');
        } else if (value.isTextual()) {
            return appendText(value.textValue(), out);
        }
        return out.append(
                        value.isNumber()
                                ? value.decimalValue().stripTrailingZeros()
                                : value.asText())
                .append(',');
    }

    private static StringBuilder appendText(String text, StringBuilder out) {
        return out.append(text.length()).append(':').append(text);
    }
}
