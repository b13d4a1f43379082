// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Resolves references of the form {@code ${SCHEME:NAME}}, and recognizes the placeholders that
 * nothing would replace.
 */
public final class SecretSyntax {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{([a-z]+):([^{}]*)}");

    /**
     * Matches the syntax of shells and templates, Go's text for an unset value, and a reference
     * inside other text.
     */
    private static final Pattern PLACEHOLDER =
            Pattern.compile(
                    "\\$\\{[^{}]*}|\\$?\\{\\{[^{}]*}}|<no value>|.*\\$\\{[a-z]+:.*|"
                            + "\\$NAME|\\$\\(NAME\\)|\\$env:NAME|%NAME%"
                                    .replace("NAME", "[A-Za-z_][A-Za-z0-9_]*"),
                    Pattern.DOTALL);

    private SecretSyntax() {}

    /** The secrets that the references of one file or setting may reach. */
    @FunctionalInterface
    public interface Scope {
        /**
         * Returns a secret, or null if this scope does not know the scheme.
         *
         * @throws IOException if the secret is unavailable. Its message is shown to the user
         */
        @Nullable String read(String scheme, String name) throws IOException;
    }

    /** Returns true if a text is one reference, and so is not itself a secret. */
    public static boolean isReference(String text) {
        return REFERENCE.matcher(text).matches();
    }

    /**
     * Returns true if a text that was not resolved is probably meant to be replaced, and so must
     * not become a secret.
     */
    public static boolean isPlaceholder(String text) {
        return PLACEHOLDER.matcher(text.strip()).matches();
    }

    /**
     * Returns the secret to which a whole text refers, without the line breaks that editors and
     * {@code echo} append.
     *
     * @return null if the text is no reference of the scope
     * @throws IOException if the secret is unavailable or empty
     */
    public static @Nullable String resolve(String text, Scope scope) throws IOException {
        Matcher reference = REFERENCE.matcher(text);
        String read =
                reference.matches() ? scope.read(reference.group(1), reference.group(2)) : null;
        String secret = read == null ? null : read.replaceFirst("[\\r\\n]+\\z", "");
        if (secret != null && secret.isEmpty()) {
            throw new IOException(text + " is empty");
        }
        return secret;
    }

    /**
     * Replaces each reference of the scope inside a text, and leaves other placeholders.
     *
     * @param resolved receives each secret, and the reference that it has replaced
     * @throws IOException if a secret is unavailable
     */
    public static String resolveInside(
            String text, Scope scope, BiConsumer<String, String> resolved) throws IOException {
        Matcher reference = REFERENCE.matcher(text);
        StringBuilder result = new StringBuilder();
        while (reference.find()) {
            String secret = scope.read(reference.group(1), reference.group(2));
            if (secret != null) {
                resolved.accept(secret, reference.group());
                reference.appendReplacement(result, Matcher.quoteReplacement(secret));
            }
        }
        return reference.appendTail(result).toString();
    }
}
