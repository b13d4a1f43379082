// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.secrets;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds and masks the passwords and tokens inside URLs and connection strings. References stay
 * readable.
 */
public final class SecretMask {
    /** The text that is shown instead of a secret. */
    public static final String HIDDEN = "***";

    private static final String REFERENCE = "\\$\\{[^{}]*+}";

    /** The names of secrets wherever they occur, also as the end of a longer name. */
    private static final String PASSWORD = "password|passwd|passphrase|pwd|secret";

    /**
     * The names of secrets only as parameters, because elsewhere they can be columns of a query.
     */
    private static final String PARAMETER =
            "(?:^|[?&;])(?:[\\w.-]*(?:token|(?:api|access|account|private|secret)[-_.]?key|signature|credentials?)|key|sig|auth|pass|code)";

    /** Each alternative has one group, which is the secret. */
    private static final Pattern SECRET =
            Pattern.compile(
                    String.join(
                            "|",
                            "://(?:%s|[^/@:\\s])*+:([^/\\s]+)@".formatted(REFERENCE),
                            "(?<=http|https)://([^/@:?\\s]++)@",
                            "jdbc:oracle:\\w+:[^/@:\\s]++/(\\S+)@",
                            "(?:%s|%s)=(?:\"([^\"]*+)\"|'([^']*+)'|\\{((?:[^}]|}})*+)}|([^&;\\s]++))"
                                    .formatted(PASSWORD, PARAMETER)),
                    Pattern.CASE_INSENSITIVE);

    /** Matches a URL of the web. The group is its path and query. */
    private static final Pattern WEB_URL =
            Pattern.compile(
                    "(?:https?|wss?)://(?:%1$s|[^/?\\s\"'])*+((?:%1$s|[^\\s\"',;<>()])*+)"
                            .formatted(REFERENCE),
                    Pattern.CASE_INSENSITIVE);

    /** Matches a segment of a path, or the name or value of a parameter. */
    private static final Pattern SEGMENT =
            Pattern.compile("(?:%s|[^/?&=#])++".formatted(REFERENCE));

    private static final Pattern PERCENT_ESCAPE_OR_REFERENCE =
            Pattern.compile("%\\p{XDigit}{2}|" + REFERENCE);

    /** Shorter runs of letters and digits are too short for a secret. */
    private static final Pattern LONG_RUN = Pattern.compile("\\p{Alnum}{6,}+");

    /**
     * Matches what people write, such as {@code orders}, {@code sendMessage} or {@code resnet50}.
     */
    private static final Pattern WORDS =
            Pattern.compile("[A-Z]?[a-z]{1,19}+(?:[A-Z][a-z]{1,19}+){0,3}+\\d{0,3}|[A-Z]{1,12}");

    /**
     * Matches a URL of the web at the start of a setting, in a list, or as the value of a
     * parameter. The group is all that follows its host, up to the next URL of a list.
     */
    private static final Pattern SETTING_URL =
            Pattern.compile(
                    "(?is)(?:^|[,=])\\s*\"?%2$s(?:%1$s|(?!,\\s*%2$s)[^/?#])*+([/?](?:(?!,\\s*%2$s).)++)"
                            .formatted(REFERENCE, "(?:https?|wss?)://"));

    /** Matches a URL of the web inside other text. The group is its path and query. */
    private static final Pattern EMBEDDED_URL =
            Pattern.compile(
                    "(?i)(?:https?|wss?)://(?:%1$s|[^/?#\\s\"',])*+([/?](?:%1$s|[^\\s\"',;<>()])++)"
                            .formatted(REFERENCE));

    private static final Pattern RESOLVED_REFERENCE = Pattern.compile("\\$\\{[a-z]+:");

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

    /** Returns true if a text has a URL, and a password or named token that is no reference. */
    public static boolean isUrlWithPassword(String text) {
        return text.contains("://") && namedSecrets(text).findAny().isPresent();
    }

    /**
     * Returns the path and query of each URL of the web in a setting. Any part of them can be a
     * secret, even a word.
     */
    public static List<String> requestTargets(String setting) {
        return targets(setting).stream().map(it -> setting.substring(it.start, it.end)).toList();
    }

    /** Like {@link #mask}, and also masks the {@link #requestTargets}, except for references. */
    public static String maskSetting(String setting) {
        StringBuilder masked = new StringBuilder(setting);
        for (Span target : targets(setting).reversed()) {
            masked.replace(
                    target.start,
                    target.end,
                    maskTarget(setting.substring(target.start, target.end)));
        }
        return mask(masked.toString());
    }

    /** Returns true if a setting has {@link #HIDDEN} where {@link #maskSetting} would put it. */
    public static boolean hasMaskedPart(String setting) {
        return secretsIn(setting).contains(HIDDEN)
                || requestTargets(setting).stream()
                        .flatMap(it -> SEGMENT.matcher(it).results())
                        .anyMatch(it -> it.group().equals(HIDDEN));
    }

    private static String maskTarget(String target) {
        if (!RESOLVED_REFERENCE.matcher(target).find()) {
            return "/" + HIDDEN;
        }
        return SEGMENT.matcher(target)
                .replaceAll(it -> SecretSyntax.isReference(it.group()) ? "$0" : HIDDEN);
    }

    private static List<Span> targets(String setting) {
        return merged(
                Stream.of(SETTING_URL, EMBEDDED_URL)
                        .flatMap(it -> it.matcher(setting).results())
                        .map(it -> new Span(it.start(1), it.end(1))));
    }

    /** Returns the secrets in the order of the text. They do not overlap. */
    private static List<Span> spans(String text) {
        return merged(Stream.concat(namedSecrets(text), tokens(text)));
    }

    /** Sorts spans, and joins those that overlap. */
    private static List<Span> merged(Stream<Span> spans) {
        List<Span> merged = new ArrayList<>();
        spans.sorted(Comparator.comparingInt(Span::start))
                .forEachOrdered(
                        next -> {
                            if (merged.isEmpty() || merged.getLast().end <= next.start) {
                                merged.add(next);
                            } else if (merged.getLast().end < next.end) {
                                merged.add(new Span(merged.removeLast().start, next.end));
                            }
                        });
        return merged;
    }

    /** Finds the tokens of webhooks, which have no name, by their not being words. */
    private static Stream<Span> tokens(String text) {
        return WEB_URL.matcher(text)
                .results()
                .flatMap(url -> SEGMENT.matcher(text).region(url.start(1), url.end(1)).results())
                .filter(it -> isToken(it.group()))
                .map(it -> new Span(it.start(), it.end()));
    }

    private static boolean isToken(String segment) {
        return segment.equals(HIDDEN)
                || LONG_RUN.matcher(PERCENT_ESCAPE_OR_REFERENCE.matcher(segment).replaceAll(" "))
                        .results()
                        .anyMatch(it -> !WORDS.matcher(it.group()).matches());
    }

    private static Stream<Span> namedSecrets(String text) {
        return SECRET.matcher(text)
                .results()
                .map(SecretMask::span)
                .filter(
                        it ->
                                it.start < it.end
                                        && !SecretSyntax.isReference(
                                                text.substring(it.start, it.end)));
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
