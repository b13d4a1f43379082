// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import static io.mortise.connector.kafkaconnect.camel.Reflection.get;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.Settings;

import java.util.List;
import java.util.concurrent.TimeUnit;

/** The settings that decide which files an FTP or SFTP source takes, and when. Immutable. */
final class FileSelection implements Reflection.Methods {
    private static final String INCLUDE = "files.include";
    private static final String EXCLUDE = "files.exclude";
    private static final String SETTLE = "files.settle.ms";

    static final List<Setting> SETTINGS =
            List.of(
                    Setting.list(
                                    INCLUDE,
                                    "the names of the files to take, in which * matches any text")
                            .orElse("*"),
                    Setting.list(
                                    EXCLUDE,
                                    "the names of the files to leave, in which * matches any text")
                            .orElse("*.part,*.filepart"),
                    Setting.integer(SETTLE, "how long a file must be unchanged before it is taken")
                            .between(0, TimeUnit.DAYS.toMillis(1))
                            .orElse("10000"));

    private final List<String> included;
    private final List<String> excluded;

    FileSelection(Settings settings) {
        included = settings.list(INCLUDE);
        excluded = settings.list(EXCLUDE);
    }

    static long settleNanos(Settings settings) {
        return TimeUnit.MILLISECONDS.toNanos(settings.integer(SETTLE));
    }

    /** Implements Camel's {@code GenericFileFilter}. A file that is already claimed passes it. */
    @Override
    public Object invoke(String method, Object[] arguments) throws Exception {
        String name = (String) get(arguments[0], "getFileNameOnly");
        return !FileClaims.original(name).equals(name) || selects(name);
    }

    boolean selects(String name) {
        return included.stream().anyMatch(it -> matches(it, name))
                && excluded.stream().noneMatch(it -> matches(it, name));
    }

    /** Unlike a regular expression, never backtracks, so no name can stall the source. */
    private static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1 || !name.startsWith(parts[0])) {
            return pattern.equals(name);
        }
        int end = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = name.indexOf(parts[i], end);
            if (found < 0) {
                return false;
            }
            end = found + parts[i].length();
        }
        return name.substring(end).endsWith(parts[parts.length - 1]);
    }
}
