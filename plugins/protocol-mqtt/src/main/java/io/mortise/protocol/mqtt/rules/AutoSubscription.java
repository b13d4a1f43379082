// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.rules;

import io.mortise.protocol.mqtt.codec.Subscription;
import io.mortise.protocol.mqtt.mapping.SubscriptionMapping;
import io.mortise.spi.protocol.ClientSupervision.Client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One line of {@code autoSubscribe}: {@code FILTER [qos=N] [nl=N] [rap=N] [rh=N]}. */
public final class AutoSubscription {
    private static final Set<String> PLACEHOLDERS =
            Set.of(
                    TopicTemplate.CLIENT_ID,
                    TopicTemplate.USER_NAME,
                    TopicTemplate.HOST,
                    TopicTemplate.PORT);

    private final String name;
    private final TopicTemplate filter;
    private final int options;

    /** Parses a line, or throws {@link IllegalArgumentException}. */
    AutoSubscription(String name, String line) {
        List<String> fields = RuleSetting.fields(line);
        // The items of a YAML list arrive joined by commas, and would pass for a single filter.
        if (!line.startsWith("\"") && fields.getFirst().contains(",")) {
            throw new IllegalArgumentException(
                    "write one filter on each line, and in double quotes if it has a comma");
        }
        this.name = name;
        filter = new TopicTemplate(name, fields.getFirst(), PLACEHOLDERS, 0);
        options = options(fields.subList(1, fields.size()));
        Subscription sample = new Subscription(filter.sample(), options);
        if (SubscriptionMapping.fault(sample.filter()) != null) {
            throw new IllegalArgumentException("the filter is not a valid topic filter");
        }
        if (sample.isNoLocal() && SubscriptionMapping.isShared(sample)) { // [MQTT-3.8.3-4]
            throw new IllegalArgumentException("a shared subscription cannot have nl=1");
        }
    }

    private static int options(List<String> fields) {
        Map<String, Integer> values = new HashMap<>();
        for (String field : fields) {
            if (!field.matches("(qos|rh)=[012]|(nl|rap)=[01]")) {
                throw new IllegalArgumentException(
                        "'" + field + "' is none of qos=0..2, nl=0..1, rap=0..1 and rh=0..2");
            }
            String option = field.substring(0, field.length() - 2);
            if (values.put(option, field.charAt(field.length() - 1) - '0') != null) {
                throw new IllegalArgumentException(option + " is given twice");
            }
        }
        return Subscription.options(
                values.getOrDefault("qos", 0),
                values.getOrDefault("nl", 0) == 1,
                values.getOrDefault("rap", 0) == 1,
                values.getOrDefault("rh", 0));
    }

    /** Returns the name of the rule, for messages. */
    public String name() {
        return name;
    }

    /** Returns the subscription of one client. Its filter is valid. */
    public Subscription of(Client client) throws RuleException {
        String text = filter.expand(client, null, "");
        Subscription result = new Subscription(text, options);
        if (SubscriptionMapping.fault(text) != null
                || (result.isNoLocal() && SubscriptionMapping.isShared(result))) {
            throw new RuleException(name, "the result is not a valid topic filter");
        }
        return result;
    }
}
