// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.delivery.publish.PublishRules;
import io.mortise.spi.TenantId;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;

import org.junit.jupiter.api.Test;

class PublishRulesTest {
    @Test
    void aTopicCollidesWithASimilarNameButNotWithItsOwn() {
        var topics = new MemoryTopics(new FakeScheduler(new FakeClock()));
        topics.add("a.b", 1);
        assertThat(PublishRules.collides(topics, TenantId.DEFAULT, "a_b")).isTrue();
        assertThat(PublishRules.collides(topics, TenantId.DEFAULT, "a.b")).isFalse();
    }
}
