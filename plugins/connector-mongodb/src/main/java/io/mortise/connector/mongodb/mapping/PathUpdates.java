// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;
import org.bson.BsonValue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Applies an update whose field names contain dots. Operators such as $set would read those names
 * as paths, so the update becomes a pipeline with one stage for each field.
 */
final class PathUpdates {
    private static final BsonString ROOT = new BsonString("$$ROOT");
    private static final BsonString PARENT = new BsonString("$$parent");
    private static final BsonString INDEX = new BsonString("$$this");

    private final BsonDocument paths;
    private final List<BsonDocument> stages = new ArrayList<>();

    private PathUpdates(BsonDocument paths) {
        this.paths = paths;
    }

    /** Returns the pipeline for an {@code updateDescription}, or an empty list if it needs none. */
    static List<BsonDocument> pipeline(BsonDocument description) {
        if (!(description.get("disambiguatedPaths") instanceof BsonDocument paths)
                || paths.values().stream()
                        .flatMap(it -> it.asArray().stream())
                        .noneMatch(
                                it ->
                                        it instanceof BsonString name
                                                && name.getValue().contains("."))) {
            return List.of();
        }
        var updates = new PathUpdates(paths);
        for (BsonValue array : description.getArray("truncatedArrays", new BsonArray())) {
            BsonDocument truncated = array.asDocument();
            updates.add(
                    truncated.getString("field").getValue(),
                    old -> call("$slice", old, truncated.getNumber("newSize")));
        }
        for (BsonValue name : description.getArray("removedFields", new BsonArray())) {
            updates.add(name.asString().getValue(), _ -> new BsonString("$$REMOVE"));
        }
        description
                .getDocument("updatedFields", new BsonDocument())
                .forEach(
                        (name, value) ->
                                updates.add(name, _ -> new BsonDocument("$literal", value)));
        return updates.stages;
    }

    private void add(String name, UnaryOperator<BsonValue> change) {
        List<BsonValue> path = paths.containsKey(name) ? paths.getArray(name) : split(name);
        if (path.size() > JsonToBson.MAX_DEPTH) {
            throw new BsonInvalidOperationException("a path is too deep");
        }
        stages.add(new BsonDocument("$replaceWith", changed(ROOT, path, change)));
    }

    /** In a path that MongoDB has not disambiguated, a number below the root is an array index. */
    private static List<BsonValue> split(String name) {
        List<BsonValue> path = new ArrayList<>();
        for (String part : name.split("\\.", -1)) {
            path.add(
                    !path.isEmpty() && part.matches("0|[1-9]\\d{0,8}")
                            ? new BsonInt32(Integer.parseInt(part))
                            : new BsonString(part));
        }
        return path;
    }

    /** Returns an expression for {@code value} with the change applied at the path. */
    private static BsonValue changed(
            BsonValue value, List<BsonValue> path, UnaryOperator<BsonValue> change) {
        if (path.isEmpty()) {
            return change.apply(value);
        }
        BsonValue step = path.getFirst();
        List<BsonValue> rest = path.subList(1, path.size());
        BsonDocument result;
        if (step.isNumber()) {
            BsonValue element = call("$arrayElemAt", PARENT, INDEX);
            BsonValue size =
                    call(
                            "$max",
                            call("$size", PARENT),
                            new BsonInt32(step.asNumber().intValue() + 1));
            result =
                    new BsonDocument(
                            "$map",
                            new BsonDocument("input", call("$range", new BsonInt32(0), size))
                                    .append(
                                            "in",
                                            call(
                                                    "$cond",
                                                    call("$eq", INDEX, step),
                                                    changed(element, rest, change),
                                                    element)));
        } else {
            BsonDocument field =
                    new BsonDocument("field", new BsonDocument("$literal", step))
                            .append("input", call("$ifNull", PARENT, new BsonDocument()));
            result =
                    new BsonDocument(
                            "$setField",
                            field.clone()
                                    .append(
                                            "value",
                                            changed(
                                                    new BsonDocument("$getField", field),
                                                    rest,
                                                    change)));
        }
        return new BsonDocument(
                "$let",
                new BsonDocument("vars", new BsonDocument("parent", value)).append("in", result));
    }

    private static BsonDocument call(String operator, BsonValue... arguments) {
        return new BsonDocument(operator, new BsonArray(List.of(arguments)));
    }
}
