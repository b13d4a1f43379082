// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import io.mortise.spi.plugin.PluginConfig;

import java.util.List;

/**
 * The settings {@code topicRewrite} and {@code autoSubscribe}.
 *
 * @param text the lines of both settings, to detect a change; empty if there are no rules
 */
public record TopicRules(
        TopicRewriter rewriter, List<AutoSubscription> autoSubscriptions, String text) {
    /** The rules of the default settings. */
    public static final TopicRules NONE =
            new TopicRules(new TopicRewriter(List.of()), List.of(), "");

    private static final String REWRITE_KEY = "topicRewrite";
    private static final String SUBSCRIBE_KEY = "autoSubscribe";
    private static final int MAX_REWRITE_RULES = 100;
    private static final int MAX_AUTO_SUBSCRIPTIONS = 20;

    public TopicRules {
        autoSubscriptions = List.copyOf(autoSubscriptions);
    }

    /** Reads the settings, or throws an {@link IllegalArgumentException} that names the rule. */
    public static TopicRules from(PluginConfig config) {
        List<RewriteRule> rewrites =
                RuleSetting.read(config, REWRITE_KEY, MAX_REWRITE_RULES, RewriteRule::new);
        List<AutoSubscription> subscriptions =
                RuleSetting.read(
                        config, SUBSCRIBE_KEY, MAX_AUTO_SUBSCRIPTIONS, AutoSubscription::new);
        if (rewrites.isEmpty() && subscriptions.isEmpty()) {
            return NONE;
        }
        String text =
                String.join("\n", RuleSetting.lines(config, REWRITE_KEY))
                        + "\n\n"
                        + String.join("\n", RuleSetting.lines(config, SUBSCRIBE_KEY));
        return new TopicRules(new TopicRewriter(rewrites), subscriptions, text);
    }
}
