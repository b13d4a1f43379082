// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.task;

import java.util.regex.Pattern;

/**
 * Classifies the failures of MongoDB's driver by class name, because only the hosted connector can
 * load its classes.
 */
final class MongoFailures {
    /** No server answers, none is primary, or an answer cannot be read. */
    private static final Pattern AWAY =
            Pattern.compile(
                    "com\\.mongodb\\.Mongo(Timeout|Socket\\w*|NotPrimary|NodeIsRecovering|Internal)Exception");

    /** UserWritesBlocked and OutOfDiskSpace, as the driver prints errors of a bulk write. */
    private static final Pattern NO_WRITES =
            Pattern.compile("WriteError\\{[^}]*?code=(371|14031),");

    private MongoFailures() {}

    /** Returns true if the server's state caused the failure, and not a record or a setting. */
    static boolean isPassing(Throwable failure) {
        String type = failure.getClass().getName();
        return AWAY.matcher(type).matches()
                || type.startsWith("com.mongodb.")
                        && NO_WRITES.matcher(String.valueOf(failure.getMessage())).find();
    }
}
