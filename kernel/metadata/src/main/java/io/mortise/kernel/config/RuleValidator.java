// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.config;

import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds rules that look effective but do not match what their author meant. Every rule from
 * users.yaml, the HTTP API, the command line and Kafka's ACL requests is checked here.
 */
public final class RuleValidator {
    /** The placeholders for the current client in the rules of Mosquitto and EMQX. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("%[uc]|\\$?\\{(username|client_?id)}");

    /** Matches an invisible character other than a plain space, at either end of a name. */
    private static final Pattern INVISIBLE_END =
            Pattern.compile("(?:^|^\\w+:)[\\p{Z}\\p{Cf}&&[^ ]]|[\\p{Z}\\p{Cf}&&[^ ]]$");

    private RuleValidator() {}

    /**
     * Returns what is wrong with a rule and how to correct it, or null if it is valid.
     *
     * @param typeChosen whether the author stated the pattern type. Only then can a literal contain
     *     an asterisk.
     */
    public static @Nullable String findFault(AccessRule rule, boolean typeChosen) {
        String pattern = rule.pattern();
        for (String text : List.of(rule.principal(), pattern)) {
            if (INVISIBLE_END.matcher(text).find()) {
                return "'%s' begins or ends with an invisible character, such as a non-breaking space, so it does not match the name that it shows: type it anew"
                        .formatted(text);
            }
        }
        if (!typeChosen && pattern.length() > 1 && pattern.indexOf('*') >= 0) {
            return "pattern '"
                    + pattern
                    + "': only '*' alone stands for every name. Set the pattern type: 'prefix' to"
                    + " match the start of names, 'filter' for an MQTT topic filter, or 'literal'"
                    + " if the name contains a '*'";
        }
        if (!rule.host().equals("*") && HostRange.parse(rule.host()) == null) {
            return "host '"
                    + rule.host()
                    + "' matches no client: write an address, a network such as 10.1.0.0/16 or"
                    + " fd00::/8, or '*'";
        }
        return rule.patternType() == PatternType.REGEX ? regexFault(rule) : patternFault(rule);
    }

    private static @Nullable String regexFault(AccessRule rule) {
        return rule.effect() == AccessRule.Effect.ALLOW
                        && rule.refersToUserName()
                        && "".equals(UserNameBoundary.separator(PatternType.REGEX, rule.pattern()))
                ? "pattern '%s' would also match the names of other users that contain this user's name: begin it with '^', and follow {user} with '$' or a separator"
                        .formatted(rule.pattern())
                : null;
    }

    private static @Nullable String patternFault(AccessRule rule) {
        String pattern = rule.pattern();
        if (rule.patternType() == PatternType.PREFIX && pattern.equals("*")) {
            return "the prefix '*' matches only names that begin with '*': without a pattern type,"
                    + " '*' stands for every name";
        }
        if (rule.patternType() == PatternType.PREFIX && pattern.endsWith(AccessRule.USER_NAME)) {
            return "the prefix '"
                    + pattern
                    + "' would also match the names of other users that begin with this user's"
                    + " name: end it with a separator, such as '/'";
        }
        if (rule.resourceType() != ResourceType.TOPIC) {
            return null;
        }
        for (String level : pattern.split("/", -1)) {
            if (PLACEHOLDER.matcher(level).matches()) {
                return "pattern '"
                        + pattern
                        + "': '"
                        + level
                        + "' does not stand for the client here. Write {user} for the user's name,"
                        + " or use the pattern type 'regex', which supports {client_id}";
            }
        }
        boolean wildcards = pattern.indexOf('+') >= 0 || pattern.indexOf('#') >= 0;
        return wildcards && rule.patternType() != PatternType.FILTER
                ? "pattern '"
                        + pattern
                        + "' matches nothing: no topic has '+' or '#' in its name. The pattern type"
                        + " 'filter' reads it as an MQTT topic filter"
                : null;
    }
}
