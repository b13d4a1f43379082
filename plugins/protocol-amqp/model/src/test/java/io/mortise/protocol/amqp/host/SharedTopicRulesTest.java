// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.Operation;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.regex.Pattern;

/** Of each pair the first is a routing key, the second the address that it stands for. */
class SharedTopicRulesTest {
    private static void checkSame(String regex, boolean allowed, String key, String address) {
        List<AccessRule> rules =
                SharedTopicRules.of(
                        TenantId.DEFAULT, "ann", Pattern.compile(regex), Pattern.compile("^b"));
        assertThat(Pattern.compile(regex).matcher(key).find()).as(regex).isEqualTo(allowed);
        AccessRule write = rules.getFirst();
        assertThat(write.operation()).isEqualTo(Operation.WRITE);
        assertThat(Pattern.compile(write.pattern()).matcher(address).find())
                .as(write.pattern())
                .isEqualTo(!allowed);
        assertThat(SharedTopicRules.find(rules, "ann")).isEqualTo(rules);
        assertThat(SharedTopicRules.find(rules, "an")).isEmpty();
    }

    @Test
    void whatHasNoMatchIsDenied() {
        checkSame("^plant\\.line1\\.", true, "plant.line1.temp", "plant/line1/temp");
        checkSame("^plant\\.line1\\.", false, "plant.line12.temp", "plant/line12/temp");
        checkSame("temp$", true, "plant.line1.temp", "plant/line1/temp");
        checkSame("temp$", false, "temp.line1", "temp/line1");
        checkSame("^$", false, "a", "a");
    }

    @Test
    void aDotIsASlashWhereItIsOne() {
        checkSame("^[^.]+$", true, "plant", "plant");
        checkSame("^[^.]+$", false, "plant.line1", "plant/line1");
        checkSame("^\\Qa.b\\E.c", true, "a.b.c", "a/b/c");
        checkSame("^\\w+[\\d.]+$", true, "a.1.2", "a/1/2");
        checkSame("^a.b$", true, "a.b", "a/b");
        checkSame("^a\\\\.b", false, "a.b", "a/b");
    }

    @Test
    void aClientsIdIsToldToThoseWhoKnowIt() {
        Pattern pattern =
                new TopicPermission("ann", "amq.topic", "^d[.]{client_id}[.]", "")
                        .pattern(Operation.WRITE, "/");
        assertThat(pattern.matcher("d.{client_id}.temp").find()).isTrue();
        AccessRule rule = SharedTopicRules.of(TenantId.DEFAULT, "ann", pattern, pattern).getFirst();
        Pattern denied = AccessRule.regex(rule.pattern(), "press.7");
        assertThat(denied.matcher("d/press.7/temp").find()).isFalse();
        assertThat(denied.matcher("d/press/temp").find()).isTrue();
    }

    @Test
    void topicsOfOtherExchangesAreNoMatter() {
        AccessRule rule =
                SharedTopicRules.of(
                                TenantId.DEFAULT, "ann", Pattern.compile("^$"), Pattern.compile(""))
                        .getFirst();
        assertThat(Pattern.compile(rule.pattern()).matcher("amq.exchange.orders/a").find())
                .isFalse();
    }
}
