// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * An access rule as the broker reports it.
 *
 * @param row the rule's JSON, with all defaults filled in
 */
record StoredRule(JsonNode row) {
    static final String USER = "User:";

    /** Returns a tenant's rules, sorted by principal and then by content. */
    static List<StoredRule> all(TenantApi api) {
        return api.list("rules", "id").values().stream()
                .map(StoredRule::new)
                .map(it -> Map.entry(it.principal() + " " + it, it))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Returns the name in a principal such as {@code User:ann} or {@code Group:staff}. */
    static String nameIn(String principal) {
        return principal.substring(principal.indexOf(':') + 1);
    }

    /** Returns the hash of the rule's content. */
    String id() {
        return row.path("id").asText();
    }

    String principal() {
        return row.path("principal").asText();
    }

    boolean denies() {
        return word("effect").equals("deny");
    }

    boolean isForGroup() {
        return !principal().startsWith(USER);
    }

    /** Returns true if this rule is for a user, for one of its groups, or for everyone. */
    boolean appliesTo(String user, Set<String> groups) {
        String name = nameIn(principal());
        return isForGroup() ? groups.contains(name) : name.equals("*") || name.equals(user);
    }

    /** Returns true if this rule can keep something out of a user's lists. Any group counts. */
    boolean mayHideFrom(String user) {
        return denies()
                && Set.of("describe", "all").contains(word("operation"))
                && (!principal().startsWith(USER)
                        || nameIn(principal()).equals("*")
                        || nameIn(principal()).equals(user));
    }

    /** Returns the user of whose role this rule is a part, or an empty string. */
    String roleHolder() {
        return row.has("role") ? nameIn(principal()) : "";
    }

    /**
     * Returns the rule as a manifest declares it and the API accepts it, without plain defaults.
     */
    ObjectNode toJson() {
        String pattern = row.path("pattern").asText();
        ObjectNode rule = JsonNodeFactory.instance.objectNode();
        rule.put("effect", word("effect"));
        rule.put("principal", principal());
        if (!row.path("host").asText().equals("*")) {
            rule.set("host", row.path("host"));
        }
        rule.put("resource", word("resource"));
        if (!word("patternType").equals("literal") || !pattern.matches("\\*|[^*+#]*")) {
            rule.put("patternType", word("patternType"));
        }
        return rule.put("pattern", pattern).put("operation", word("operation"));
    }

    String pattern() {
        return row.path("pattern").asText();
    }

    /** Returns true if the pattern is known to match a name that has the same text. */
    boolean matchesItsOwnPattern() {
        return !word("patternType").equals("regex") && !pattern().contains("{user}");
    }

    /** Returns a member that has an enum's value, in lower case. */
    String word(String member) {
        return row.path(member).asText().toLowerCase(Locale.ROOT);
    }

    /** Returns a description that no other rule of the tenant has. */
    @Override
    public String toString() {
        String host = row.path("host").asText();
        return String.join(
                        " ",
                        word("effect"),
                        principal(),
                        word("operation"),
                        word("resource"),
                        word("patternType"),
                        row.path("pattern").asText())
                + (host.equals("*") ? "" : " from " + host);
    }
}
