// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The keys of a query's stored state (docs/internals/sql.md). The key of a group ends with its
 * values as a JSON array. That of a single window has no prefix, and begins with the window's
 * start.
 */
final class StateKeys {
    static final String WATERMARK = "watermark";
    static final String INPUT_DELAY = "delay";
    static final String LAYOUT = "layout";
    static final String PANE_PREFIX = "p";
    static final String SESSION_PREFIX = "s";
    static final String RUNNING_PREFIX = "r";
    static final String HISTORY_PREFIX = "h";

    /**
     * Begins the blocks of {@link ForgottenRows}. They have the prefix and the value format of a
     * history.
     */
    static final String FORGOTTEN_PREFIX = HISTORY_PREFIX + "#";

    /** The limit on the values of one key together, and on one stored value, as JSON. */
    private static final int MAX_VALUE_BYTES = 1_024;

    private StateKeys() {}

    /** Returns true if the entry holds partial aggregates. */
    static boolean isGroup(String stateKey) {
        return stateKey.endsWith("]") && !stateKey.startsWith(HISTORY_PREFIX);
    }

    /** Returns the start of the window, pane or session of an entry. */
    static long startMillis(String stateKey) {
        return Long.parseLong(
                stateKey,
                Character.isLetter(stateKey.charAt(0)) ? 1 : 0,
                stateKey.indexOf('['),
                10);
    }

    static String group(String stateKey) {
        return stateKey.substring(stateKey.indexOf('['));
    }

    /** Evaluates GROUP BY or PARTITION BY, so that equal values give the same text. */
    static String group(List<Evaluator<InputRow>> keys, InputRow row) {
        List<@Nullable Object> values = Evaluator.evaluateAll(keys, row);
        values.replaceAll(it -> it == null ? null : Values.normalized(Values.scalar(it)));
        return JsonWriter.text(values);
    }

    /** Returns the size of a value in UTF-8, and rejects one that is too large to be stored. */
    static int checkedSize(String json, String subject) {
        int size = json.getBytes(UTF_8).length;
        if (size > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException(
                    "the value of "
                            + subject
                            + " has "
                            + size
                            + " bytes; the limit is "
                            + MAX_VALUE_BYTES);
        }
        return size;
    }
}
