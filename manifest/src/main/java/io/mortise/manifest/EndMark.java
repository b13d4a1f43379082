// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

/**
 * The two comments by which a truncated export is recognized. Most prefixes of an export are valid
 * manifests in which omitted fields have their defaults, such as {@code operation: all}. They are
 * comments so that other YAML tools can still read the file.
 */
final class EndMark {
    private static final String END = "# end of export";
    private static final String ANNOUNCEMENT =
            "# This export is complete only with its line '" + END + "'.";

    private EndMark() {}

    /** Returns a text, which must end with a line break, between the two comments. */
    static String around(String yaml) {
        return ANNOUNCEMENT + "\n" + yaml + END + "\n";
    }

    /**
     * Checks that each export in a text has its end. A text without the announcement is valid.
     *
     * @throws InvalidManifestException if an announced end is missing
     */
    static void check(String source, String text) {
        int number = 0;
        int announced = 0;
        for (String line : text.lines().toList()) {
            number++;
            String content = line.stripTrailing();
            if (content.endsWith(ANNOUNCEMENT)) {
                requireEnded(source, announced);
                announced = number;
            } else if (content.stripLeading().equals(END)) {
                announced = 0; // Formatters indent a comment like the line before it.
            }
        }
        requireEnded(source, announced);
    }

    private static void requireEnded(String source, int announcedLine) {
        if (announcedLine > 0) {
            throw new InvalidManifestException(
                    new Problem(
                            source,
                            announcedLine,
                            "",
                            "this export is cut off: its line '"
                                    + END
                                    + "' is missing. Export it again. If you have shortened it"
                                    + " on purpose, add that line at its end"));
        }
    }
}
