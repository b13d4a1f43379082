// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds and masks the passwords and tokens inside URLs and connection strings. References stay
 * readable.
 */
public final class SecretMask {
    /** The text that is shown instead of a secret. */
    public static final String HIDDEN = "***";

    /** The names of secrets wherever they occur, also as the end of a longer name. */
    private static final String PASSWORD = "password|passwd|passphrase|pwd|secret";

    /**
     * The names of secrets only as parameters, because elsewhere they can be columns of a query.
     */
    private static final String PARAMETER =
            "(?:^|[?&;])(?:[\\w.-]*(?:token|(?:api|access|account|private|secret)[-_.]?key|signature|credentials?)|key|sig|auth|pass)";

    /** Each alternative has one group, which is the secret. */
    private static final Pattern SECRET =
            Pattern.compile(
                    String.join(
                            "|",
                            "://(?:\\$\\{[^{}]*+}|[^/@:\\s])*+:([^/\\s]+)@",
                            "(?<=http|https)://([^/@:?\\s]++)@",
                            "jdbc:oracle:\\w+:[^/@:\\s]++/(\\S+)@",
                            "(?:%s|%s)=(?:\"([^\"]*+)\"|'([^']*+)'|\\{((?:[^}]|}})*+)}|([^&;\\s]++))"
                                    .formatted(PASSWORD, PARAMETER)),
                    Pattern.CASE_INSENSITIVE);

    private SecretMask() {}

    private record Span(int start, int end) {}

    /**
     * Returns the secrets inside a text, as they are written there. In a masked text, they are
     * {@link #HIDDEN}.
     */
    public static List<String> secretsIn(String text) {
        return spans(text).stream().map(it -> text.substring(it.start, it.end)).toList();
    }

    /** Returns a text with {@link #HIDDEN} in place of each secret inside it. */
    public static String mask(String text) {
        StringBuilder masked = new StringBuilder(text);
        spans(text).reversed().forEach(it -> masked.replace(it.start, it.end, HIDDEN));
        return masked.toString();
    }

    private static List<Span> spans(String text) {
        return SECRET.matcher(text)
                .results()
                .map(SecretMask::span)
                .filter(
                        it ->
                                it.start < it.end
                                        && !SecretSyntax.isReference(
                                                text.substring(it.start, it.end)))
                .toList();
    }

    private static Span span(MatchResult match) {
        int group =
                IntStream.rangeClosed(1, match.groupCount())
                        .filter(it -> match.start(it) >= 0)
                        .findFirst()
                        .orElseThrow();
        return new Span(match.start(group), match.end(group));
    }
}
