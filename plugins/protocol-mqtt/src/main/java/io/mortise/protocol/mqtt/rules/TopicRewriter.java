// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.protocol.mqtt.codec.TopicSyntax;
import io.mortise.protocol.mqtt.mapping.RequestedFilter;
import io.mortise.spi.broker.Address;
import io.mortise.spi.protocol.ClientSupervision.Client;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/**
 * Rewrites the topics of publishes and the filters of subscriptions. As in EMQX, the last rule
 * whose filter matches decides alone, even if its expression does not match.
 */
public final class TopicRewriter {
    private static final byte[] DELAYED = "$delayed/".getBytes(UTF_8);

    private final RewriteRule[] publishRules;
    private final RewriteRule[] subscribeRules;

    TopicRewriter(List<RewriteRule> rules) {
        publishRules =
                rules.stream().filter(RewriteRule::appliesToPublish).toArray(RewriteRule[]::new);
        subscribeRules =
                rules.stream().filter(RewriteRule::appliesToSubscribe).toArray(RewriteRule[]::new);
    }

    public boolean rewritesTopics() {
        return publishRules.length > 0;
    }

    public boolean rewritesFilters() {
        return subscribeRules.length > 0;
    }

    /** Returns the address to publish to, which is the argument if no rule changes it. */
    public Address topic(Address address, Client client) throws RuleException {
        byte[] bytes = address.bytes();
        int start = 0;
        RewriteRule rule = select(publishRules, bytes, start);
        if (rule == null) {
            start = delayedTopicStart(bytes);
            rule = start == 0 ? null : select(publishRules, bytes, start);
        }
        if (rule == null) {
            return address;
        }
        String result = rule.apply(new String(bytes, start, bytes.length - start, UTF_8), client);
        if (result == null) {
            return address;
        }
        if (start > 0) {
            result = new String(bytes, 0, start, UTF_8) + result;
            TopicTemplate.requireLength(rule.name(), result);
        }
        return Address.of(result);
    }

    /** Returns the index of the topic in {@code $delayed/SECONDS/topic}, or 0 for other names. */
    private static int delayedTopicStart(byte[] name) {
        int length = DELAYED.length;
        if (name.length > length && Arrays.equals(name, 0, length, DELAYED, 0, length)) {
            for (int i = length; i < name.length - 1; i++) {
                if (name[i] == '/') {
                    return i + 1;
                }
            }
        }
        return 0;
    }

    /**
     * Returns the filter to subscribe to or unsubscribe from. A prefix such as {@code
     * $share/group/} is kept, and the rules see the rest. An invalid filter is returned unchanged.
     */
    public String filter(String filter, Client client) throws RuleException {
        if (RequestedFilter.parse(filter) == null) {
            return filter;
        }
        int start = RequestedFilter.prefixLength(filter);
        String inner = filter.substring(start);
        RewriteRule rule = select(subscribeRules, inner.getBytes(UTF_8), 0);
        String rewritten = rule == null ? null : rule.apply(inner, client);
        if (rule == null || rewritten == null) {
            return filter;
        }
        String result = filter.substring(0, start) + rewritten;
        TopicTemplate.requireLength(rule.name(), result);
        if (RequestedFilter.parse(result) == null
                || !TopicSyntax.isFilter(rewritten)
                || (start > 0 && RequestedFilter.prefixLength(rewritten) > 0)) {
            throw new RuleException(rule.name(), "the result is not a valid topic filter");
        }
        return result;
    }

    private static @Nullable RewriteRule select(RewriteRule[] rules, byte[] topic, int start) {
        for (int i = rules.length - 1; i >= 0; i--) {
            if (rules[i].selects(topic, start)) {
                return rules[i];
            }
        }
        return null;
    }
}
