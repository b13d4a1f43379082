// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Expands a leading {@code ~} in paths to the home directory of the broker's user. */
final class HomePath {
    private static final Pattern VARIABLE = Pattern.compile("(^|/)\\$[{A-Z]");

    private HomePath() {}

    /** Reads a list of paths. A single path is treated as a list of one. */
    static List<String> list(Section section, String key) throws ConfigException {
        List<String> paths = new ArrayList<>();
        for (String path : section.list(key, List.of())) {
            if (section.hasScalar(key) && path.matches(".*,(\\s.*|[/~].*)")) {
                throw section.fault(
                        key,
                        "value '%s' would be one directory; write a list: [%s]"
                                .formatted(path, path));
            }
            paths.add(of(section, key, path));
        }
        return paths;
    }

    static String of(Section section, String key, String path) throws ConfigException {
        if (VARIABLE.matcher(path).find()) {
            throw section.fault(
                    key,
                    "value '"
                            + path
                            + "' is not allowed: variables in paths are not replaced. Write the"
                            + " whole path, or '~/' for the home folder");
        }
        if (!path.startsWith("~")) {
            return path;
        }
        String home = System.getProperty("user.home", "");
        if (!Path.of(home).isAbsolute() || !(path.equals("~") || path.startsWith("~/"))) {
            throw section.fault(
                    key, "value '" + path + "' is not allowed; write the whole path, without '~'");
        }
        return home + path.substring(1);
    }
}
