// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.manifest;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The creation or change of an AMQP policy, which can make queues lose the messages that they hold.
 *
 * @param before the stored policy, or an empty node if the policy is new
 * @param after the policy that replaces it
 */
public record PolicyChange(JsonNode before, JsonNode after) {
    /** The settings by which a policy deletes messages. */
    static final List<String> LIMITS =
            List.of(
                    "expires",
                    "message-ttl",
                    "max-age",
                    "max-length",
                    "max-length-bytes",
                    "delivery-limit");

    /** The settings that keep the messages beyond a limit. */
    private static final List<String> SAFEGUARDS = List.of("overflow", "dead-letter-exchange");

    /** The literal characters after a leading anchor, except one that a quantifier follows. */
    private static final Pattern LITERAL_PREFIX =
            Pattern.compile("\\^((?:(?:[\\w/:-]|\\\\\\.)(?![?*{]))*+)");

    /**
     * Describes each part of the change by which a queue can lose messages.
     *
     * @param others the other policies of the same kind
     */
    public List<String> risks(Collection<? extends JsonNode> others) {
        List<String> risks = new ArrayList<>();
        JsonNode old = before.path("definition");
        JsonNode next = after.path("definition");
        boolean sameQueues =
                Stream.of("pattern", "applyTo", "priority")
                        .allMatch(it -> before.path(it).asText().equals(after.path(it).asText()));
        for (String key : LIMITS) {
            if (next.has(key)
                    && isForQueues(after)
                    && (!sameQueues || mayBeLower(next.path(key), old.path(key)))) {
                risks.add(key + ": " + TopologyKind.text(next.path(key)));
            }
        }
        if (before.isEmpty() || !isForQueues(before)) {
            return risks;
        }
        for (String key : SAFEGUARDS) {
            if (old.has(key) && !TopologyKind.isSame(old.path(key), next.path(key))) {
                risks.add("the change of " + key);
            }
        }
        for (JsonNode other : others) {
            if (!sameQueues && hasLimits(other)) {
                risks.add("the limits of policy '" + other.path("name").asText() + "'");
            }
        }
        return risks;
    }

    /**
     * Returns false if the policy certainly matches a queue neither before nor after the change.
     * Only the broker evaluates patterns, so this compares just their literal beginnings.
     */
    boolean mayAffect(String queue) {
        return mayMatch(after, queue) || (!before.isEmpty() && mayMatch(before, queue));
    }

    private static boolean mayMatch(JsonNode policy, String queue) {
        String pattern = policy.path("pattern").asText();
        Matcher prefix = LITERAL_PREFIX.matcher(pattern);
        return pattern.contains("|")
                || !prefix.lookingAt()
                || queue.startsWith(prefix.group(1).replace("\\", ""));
    }

    static boolean isForQueues(JsonNode policy) {
        return !policy.path("applyTo").asText().equals("exchanges");
    }

    static boolean hasLimits(JsonNode policy) {
        return isForQueues(policy) && LIMITS.stream().anyMatch(policy.path("definition")::has);
    }

    /** A negative number means that there is no limit. */
    private static boolean mayBeLower(JsonNode limit, JsonNode earlier) {
        return limit.isNumber() && earlier.isNumber() && earlier.asLong() >= 0
                ? limit.asLong() >= 0 && limit.asLong() < earlier.asLong()
                : !TopologyKind.isSame(limit, earlier);
    }
}
