// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.handler;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;

import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The edits that AlterConfigs or IncrementalAlterConfigs requests for one resource.
 *
 * @param resetsTheRest whether configs that the request omits are reset
 */
record ConfigEdits(List<Edit> edits, boolean resetsTheRest) {
    /**
     * An edit of one config.
     *
     * @param operation Kafka's code of an {@link OpType}
     */
    record Edit(String name, byte operation, @Nullable String value) {
        boolean deletes() {
            return operation == OpType.DELETE.id();
        }
    }

    /**
     * Returns the new values, where null resets a config.
     *
     * @param own the names of the configs that are currently set on the resource
     * @param lists returns the effective value of a list config, or null for any other config
     * @throws RefusedException if an edit is invalid
     */
    Map<String, @Nullable String> changes(
            Set<String> own, Function<String, @Nullable String> lists) {
        Map<String, @Nullable String> changes = new HashMap<>();
        for (Edit edit : edits) {
            if (changes.containsKey(edit.name) && !resetsTheRest) {
                throw refused(edit.name + " is specified more than once");
            }
            changes.put(edit.name, edit.deletes() ? null : value(edit, lists));
        }
        if (resetsTheRest) {
            own.forEach(name -> changes.putIfAbsent(name, null));
        }
        return changes;
    }

    private static String value(Edit edit, Function<String, @Nullable String> lists) {
        String value = edit.value;
        if (value == null) {
            throw refused(edit.name + " must have a value");
        }
        OpType operation = OpType.forId(edit.operation);
        if (operation == OpType.SET) {
            return value;
        } else if (operation == null) {
            throw refused("config operation " + edit.operation + " is unknown");
        }
        String list = lists.apply(edit.name);
        if (list == null) {
            throw refused(edit.name + " is not a list, so it does not support APPEND or SUBTRACT");
        }
        Set<String> values = new LinkedHashSet<>(split(list));
        if (operation == OpType.APPEND) {
            values.addAll(split(value));
        } else {
            split(value).forEach(values::remove);
        }
        return String.join(",", values);
    }

    private static List<String> split(String list) {
        return list.isBlank()
                ? List.of()
                : Stream.of(list.trim().split(",")).map(String::trim).toList();
    }

    private static RefusedException refused(String why) {
        return new RefusedException(Reason.INVALID_REQUEST, why);
    }
}
