// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;

import io.mortise.secrets.SecretMask;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes secrets from messages, because drivers of external systems often quote them. Thread-safe.
 */
public final class Redaction {
    /**
     * Secrets shorter than this match only as whole words, because they may occur in other words.
     */
    private static final int UNMISTAKABLE = 8;

    /** Matches the login of a quoted HTTP request, in which a password is encoded with its user. */
    private static final Pattern BASIC_LOGIN =
            Pattern.compile("(?i)(authorization\\W{1,8}Basic +)[a-z0-9+/]+=*");

    /** A redaction that has no secrets. */
    public static final Redaction NONE = new Redaction(Map.of());

    private record Secret(Pattern pattern, String shown) {}

    private final List<Secret> secrets = new ArrayList<>();

    /**
     * Creates a redaction.
     *
     * @param shown maps each secret to its replacement
     */
    Redaction(Map<String, String> shown) {
        shown.keySet().stream()
                .filter(secret -> !secret.isBlank())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .forEach(secret -> add(secret, shown.getOrDefault(secret, "")));
    }

    private void add(String secret, String shown) {
        String replacement = Matcher.quoteReplacement(shown);
        secrets.add(new Secret(pattern(secret), replacement));
        String inJson = new String(JsonStringEncoder.getInstance().quoteAsString(secret));
        if (!inJson.equals(secret)) {
            secrets.add(new Secret(pattern(inJson), replacement));
        }
        String inUrl = URLEncoder.encode(secret, UTF_8);
        if (!inUrl.equals(secret)) {
            secrets.add(new Secret(pattern(inUrl), replacement));
        }
    }

    private static Pattern pattern(String secret) {
        String quoted = Pattern.quote(secret);
        return Pattern.compile(
                secret.length() >= UNMISTAKABLE
                        ? quoted
                        : "(?<![\\p{Alnum}_])" + quoted + "(?![\\p{Alnum}_])");
    }

    /**
     * Returns the failure with secrets removed from its message and those of its causes. Suppressed
     * exceptions are omitted if there are any secrets to protect.
     */
    public Throwable apply(Throwable failure) {
        String said = failure.toString();
        Throwable cause = failure.getCause();
        Throwable clean = cause == null ? null : apply(cause);
        return said.equals(apply(said))
                        && Objects.equals(clean, cause)
                        && (secrets.isEmpty() || failure.getSuppressed().length == 0)
                ? failure
                : new RedactedException(apply(said), clean, failure.getStackTrace());
    }

    /** Replaces an exception that may reveal a secret. */
    private static final class RedactedException extends Exception {
        private static final long serialVersionUID = 1L;

        RedactedException(String said, @Nullable Throwable cause, StackTraceElement[] stackTrace) {
            super(said, cause);
            setStackTrace(stackTrace);
        }
    }

    /** Returns the message with all secrets replaced. */
    public String apply(String message) {
        String redacted = message;
        for (Secret secret : secrets) {
            redacted = secret.pattern.matcher(redacted).replaceAll(secret.shown);
        }
        return BASIC_LOGIN.matcher(redacted).replaceAll("$1" + SecretMask.HIDDEN);
    }
}
