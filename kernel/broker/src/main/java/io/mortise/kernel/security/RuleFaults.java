// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import io.mortise.kernel.config.HostRange;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/** Finds rules that can never match, though they look as if they were in force. */
public final class RuleFaults {
    /** What stands for the client that asks in the rules of mosquitto and EMQX. */
    private static final Pattern PLACEHOLDER =
            Pattern.compile("%[uc]|\\$?\\{(username|client_?id)}");

    private RuleFaults() {}

    /**
     * Why nothing can match a rule.
     *
     * @return null if something can
     */
    public static @Nullable String find(AccessRule rule) {
        if (!rule.host().equals("*") && HostRange.parse(rule.host()) == null) {
            return "host '"
                    + rule.host()
                    + "' matches nobody: write an address, a network such as 10.1.0.0/16 or"
                    + " fd00::/8, or '*'";
        }
        return rule.patternType() == PatternType.REGEX ? null : patternFault(rule);
    }

    private static @Nullable String patternFault(AccessRule rule) {
        String pattern = rule.pattern();
        if (rule.patternType() == PatternType.PREFIX && pattern.equals("*")) {
            return "the prefix '*' matches only names that begin with '*': without a pattern type,"
                    + " '*' stands for every name";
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
                        + "' does not stand for the client here. Add a rule for each user, or use"
                        + " the pattern type 'regex', which knows {client_id}";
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
