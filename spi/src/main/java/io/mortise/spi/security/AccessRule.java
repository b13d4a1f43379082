// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import io.mortise.spi.TenantId;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A rule that allows or denies an operation on resources.
 *
 * @param id the id of the rule
 * @param tenant the tenant to whose resources and principals the rule applies
 * @param principal {@code User:name}, {@code User:*} for all users, or {@code Group:name} for the
 *     members of a group
 * @param host the peer's address, a network such as {@code 10.1.0.0/16} or {@code fd00::/8}, or
 *     {@code *}
 * @param pattern a name, a prefix, an MQTT topic filter over addresses, or a regular expression,
 *     depending on the pattern type. The literal {@code *} matches every name. Every type may
 *     contain {@link #USER_NAME}
 * @param operation the operation, or {@link Operation#ALL} for every operation
 */
public record AccessRule(
        String id,
        TenantId tenant,
        Effect effect,
        String principal,
        String host,
        ResourceType resourceType,
        PatternType patternType,
        String pattern,
        Operation operation) {
    /** The prefix of the user name in {@link #principal}. */
    public static final String USER = "User:";

    /** The prefix of the group name in {@link #principal}. */
    public static final String GROUP = "Group:";

    /**
     * A placeholder for the user's name, which matches that name as text. A rule that allows does
     * not apply to anonymous clients, or to names that would span levels, act as a wildcard, or
     * contain the separator that follows the placeholder in a prefix.
     */
    public static final String USER_NAME = "{user}";

    /**
     * A placeholder for the client id in a regular expression. If the client has no such id as in
     * MQTT, the placeholder matches its own text.
     */
    public static final String CLIENT_ID = "{client_id}";

    /** The maximum combined length of the principal, host and pattern, in characters. */
    private static final int MAX_LENGTH = 1_024;

    /** Matches quoted or escaped text, a character class, or {@link #USER_NAME} as group 1. */
    private static final Pattern REGEX_TOKEN =
            Pattern.compile("\\\\Q.*?(?:\\\\E|$)|\\\\.|\\[[^\\]]*]|(\\{user})", Pattern.DOTALL);

    public AccessRule {
        if (principal.startsWith(GROUP)) {
            GroupNames.checkName(principal.substring(GROUP.length()));
        } else if (!principal.startsWith(USER) || principal.length() == USER.length()) {
            throw new IllegalArgumentException(
                    "principal '"
                            + principal
                            + "' is not allowed; allowed: User:name, User:*, Group:name");
        }
        boolean regex = patternType == PatternType.REGEX;
        if (pattern.isEmpty() && !regex || host.isEmpty()) {
            throw new IllegalArgumentException(
                    "pattern and host must not be empty; use '*' to match all");
        }
        if (principal.length() + host.length() + pattern.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "principal, host and pattern must not exceed "
                            + MAX_LENGTH
                            + " characters together");
        }
        if (patternType == PatternType.FILTER) {
            checkFilter(resourceType, pattern);
        } else if (regex) {
            checkRegex(pattern);
        }
    }

    /**
     * Creates a rule whose id is derived from its content, so that equal rules have the same id.
     */
    public static AccessRule of(
            TenantId tenant,
            Effect effect,
            String principal,
            String host,
            ResourceType resourceType,
            PatternType patternType,
            String pattern,
            Operation operation) {
        String text =
                String.join(
                        "\0",
                        tenant.name(),
                        effect.name(),
                        principal,
                        host,
                        resourceType.name(),
                        patternType.name(),
                        pattern,
                        operation.name());
        String id = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
        return new AccessRule(
                id, tenant, effect, principal, host, resourceType, patternType, pattern, operation);
    }

    /** Returns true if the rule applies to the members of a group. */
    public boolean isForGroup() {
        return principal.startsWith(GROUP);
    }

    /**
     * Returns true if the pattern has the placeholder {@link #USER_NAME}. In a regular expression,
     * it is ordinary text where it is quoted, escaped or within brackets.
     */
    public boolean refersToUserName() {
        return pattern.contains(USER_NAME)
                && (patternType != PatternType.REGEX
                        || REGEX_TOKEN
                                .matcher(pattern)
                                .results()
                                .anyMatch(it -> it.group(1) != null));
    }

    /**
     * Checks that {@code +} occupies a whole level and that {@code #} occupies the whole last level
     * (MQTT 5.0, section 4.7.1).
     */
    private static void checkFilter(ResourceType type, String filter) {
        if (type != ResourceType.TOPIC) {
            throw new IllegalArgumentException(
                    "pattern type FILTER is not allowed for "
                            + type
                            + "; it is allowed only for TOPIC");
        }
        String[] levels = filter.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            boolean hash = levels[i].indexOf('#') >= 0;
            boolean plus = levels[i].indexOf('+') >= 0;
            if ((hash && (levels[i].length() > 1 || i < levels.length - 1))
                    || (plus && levels[i].length() > 1)) {
                throw new IllegalArgumentException(
                        "pattern '" + filter + "' is not a valid MQTT topic filter");
            }
        }
    }

    /**
     * Compiles a {@link PatternType#REGEX} pattern for one client, replacing {@link #CLIENT_ID}
     * with the client's id.
     *
     * @param id the client's id, or {@link #CLIENT_ID} itself if the client has none
     */
    public static Pattern regex(String pattern, String id) {
        return regex(pattern, id, USER_NAME);
    }

    /** Like {@link #regex(String, String)}, and replaces {@link #USER_NAME} with a user's name. */
    public static Pattern regex(String pattern, String id, String user) {
        // One pass, so that a placeholder within the id or the name stays text.
        var regex = new StringBuilder();
        int copied = 0;
        Matcher token = REGEX_TOKEN.matcher(pattern);
        boolean hasUserName = pattern.contains(USER_NAME);
        while (hasUserName && token.find()) {
            if (token.group(1) != null) {
                regex.append(withClientId(pattern.substring(copied, token.start()), id));
                regex.append("(?:").append(Pattern.quote(user)).append(')');
                copied = token.end();
            }
        }
        regex.append(withClientId(pattern.substring(copied), id));
        return RegularExpressions.compile(regex.toString());
    }

    private static String withClientId(String regex, String id) {
        return regex.replace(CLIENT_ID, Pattern.quote(id));
    }

    private static void checkRegex(String regex) {
        try {
            regex(regex, CLIENT_ID);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "pattern '"
                            + regex
                            + "' is not a valid regular expression: "
                            + e.getDescription(),
                    e);
        }
    }

    /** The effect of a rule on the requests that it matches. Deny takes precedence over allow. */
    public enum Effect {
        ALLOW,
        DENY
    }

    /** Determines how a rule's pattern is interpreted. */
    public enum PatternType {
        LITERAL,
        PREFIX,
        FILTER,
        /**
         * A regular expression in the syntax of {@link RegularExpressions}, which may contain
         * {@link #CLIENT_ID}. It matches anywhere in the name unless it is anchored. An empty
         * expression matches nothing.
         */
        REGEX;

        /**
         * Returns the type of a pattern for which no type was specified. A topic pattern that
         * contains {@code +} or {@code #} is a filter, because topic names cannot contain these
         * characters. Any other pattern is a literal.
         */
        public static PatternType of(ResourceType resource, String pattern) {
            boolean wildcards = pattern.indexOf('+') >= 0 || pattern.indexOf('#') >= 0;
            return wildcards && resource == ResourceType.TOPIC ? FILTER : LITERAL;
        }
    }
}
