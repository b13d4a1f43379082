// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.spi.security.RegularExpressions;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Validates regular expressions that RabbitMQ users write in Perl syntax (PCRE). Most mean the same
 * in Java. Constructs that would silently mean something else are rejected with a hint on how to
 * rewrite them.
 */
public final class PerlSyntax {
    /** Matches literal text, a character class in brackets, or the start of a group with flags. */
    private static final Pattern PARTS =
            Pattern.compile(
                    "\\\\Q.*?(?:\\\\E|$)|\\\\.|(?<class>\\[\\^?]?(?:\\[:\\^?\\w*:]|\\\\.|[^]\\\\])*])"
                        + "|\\(\\?(?<flags>[a-zA-Z]+)[-:)]",
                    Pattern.DOTALL);

    private static final Pattern POSIX = Pattern.compile("\\[:\\^?\\w*:]");

    private PerlSyntax() {}

    /**
     * Validates an expression before it is stored.
     *
     * @param what the name of the expression in error texts
     * @throws IllegalArgumentException if it is invalid or unsupported
     */
    public static void check(String what, String regex) {
        try {
            Matcher part = PARTS.matcher(regex);
            while (part.find()) {
                String fault = fault(part.group("class"), part.group("flags"));
                if (fault != null) {
                    throw new IllegalArgumentException(
                            what + " '" + regex + "' is not supported: " + fault);
                }
            }
            RegularExpressions.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    what
                            + " should be a regular expression but got '"
                            + regex
                            + "': "
                            + e.getDescription(),
                    e);
        }
    }

    private static @Nullable String fault(@Nullable String brackets, @Nullable String flags) {
        if (flags != null && flags.matches(".*[Uud].*")) {
            return "of the flags in (?" + flags + "), only i, m, s and x are supported";
        } else if (brackets == null) {
            return null;
        } else if (POSIX.matcher(brackets).matches()) {
            return "write [" + brackets + "] for a POSIX character class";
        }
        Matcher posix = POSIX.matcher(brackets).region(1, brackets.length());
        while (posix.find()) {
            String alone = "[" + posix.group() + "]";
            if (RegularExpressions.compile(alone).pattern().equals(alone)) {
                return "unknown POSIX character class " + posix.group();
            }
        }
        String rest =
                POSIX.matcher(brackets.substring(1)).replaceAll("").replaceAll("(?s)\\\\.", "");
        if (rest.contains("[")) {
            return "write \\[ for a bracket within " + brackets;
        }
        return rest.contains("&&") ? "write &\\& within " + brackets : null;
    }
}
