// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.host.Policies.Kind;
import io.mortise.protocol.amqp.host.Policy.Target;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.MemoryDefinitions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

class PoliciesTest {
    private final MemoryDefinitions definitions = new MemoryDefinitions();
    private final Policies policies = follow();

    /** Policies of a node that knows the definitions. */
    private Policies follow() {
        Policies following =
                new Policies(
                        TenantId.DEFAULT,
                        definitions,
                        new HostLimits("/", MemoryBudget.UNLIMITED),
                        () -> CompletableFuture.completedFuture(null),
                        () -> CompletableFuture.completedFuture(null));
        definitions.onChange(
                (name, text) -> StoredDefinition.read(name, text, new Follower(following)));
        return following;
    }

    private record Follower(Policies policies) implements StoredDefinition.Reader {
        @Override
        public void exchange(TenantId tenant, String name, @Nullable Exchange it) {
            throw new AssertionError(name);
        }

        @Override
        public void binding(TenantId tenant, Binding binding, boolean present) {
            throw new AssertionError(binding);
        }

        @Override
        public void policy(TenantId tenant, Kind kind, String name, @Nullable Policy it) {
            policies.defined(kind, name, it);
        }

        @Override
        public void topicPermission(
                TenantId tenant, String user, String exchange, @Nullable TopicPermission it) {
            throw new AssertionError(exchange);
        }
    }

    @BeforeEach
    void nothingIsThere() {
        assertThat(policies.list(Kind.POLICY)).isEmpty();
    }

    private boolean put(Kind kind, Policy policy) {
        return policies.put(kind, policy, Runnable::run).toCompletableFuture().join();
    }

    private static Policy policy(
            String name, String pattern, Target target, int priority, Object... settings) {
        Map<String, Object> definition = new java.util.HashMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            definition.put((String) settings[i], settings[i + 1]);
        }
        return new Policy(name, pattern, target, priority, definition);
    }

    @Test
    void arePutListedAndDeletedAndKnownToEveryNode() {
        Policy first =
                policy("a/b", "^q", Target.QUEUES, 1, "max-length", 5, "overflow", "drop-head");
        Policy second = policy("a/b", "^r", Target.ALL, 2, "expires", 7L);
        Policies other = follow();
        assertThat(put(Kind.POLICY, first)).isTrue();
        assertThat(put(Kind.POLICY, second)).isFalse();
        assertThat(put(Kind.OPERATOR_POLICY, second)).isTrue();
        for (Policies known : new Policies[] {policies, other, follow()}) {
            assertThat(known.list(Kind.POLICY)).containsExactly(second);
            assertThat(known.find(Kind.OPERATOR_POLICY, "a/b")).isEqualTo(second);
        }
        assertThat(delete(Kind.POLICY, "a/b")).isTrue();
        assertThat(delete(Kind.POLICY, "a/b")).isFalse();
        assertThat(other.list(Kind.POLICY)).isEmpty();
        assertThat(other.list(Kind.OPERATOR_POLICY)).hasSize(1);
    }

    private static Policy keyPolicy(String key, boolean restricted) {
        return policy("p", "q", Target.ALL, 0, "dead-letter-routing-key", key)
                .withKeyRestricted(restricted);
    }

    @Test
    void restrictionIsStoredAndChangesOnlyWithTheContent() {
        for (boolean restricted : new boolean[] {true, false, true}) {
            Policy policy = keyPolicy("key." + restricted, restricted);
            put(Kind.POLICY, policy);
            put(Kind.POLICY, policy.withKeyRestricted(!restricted));
            assertThat(follow().list(Kind.POLICY)).containsExactly(policy);
        }
        assertThat(delete(Kind.POLICY, "p")).isTrue();
    }

    private boolean delete(Kind kind, String name) {
        return policies.delete(kind, name, Runnable::run).toCompletableFuture().join();
    }

    @Test
    void theHighestPriorityThatMatchesAppliesAlone() {
        put(Kind.POLICY, policy("all", ".*", Target.ALL, 0, "max-length", 1, "expires", 9));
        put(Kind.POLICY, policy("some", "^orders\\.", Target.QUEUES, 5, "max-length", 2));
        put(Kind.POLICY, policy("quorum", "orders", Target.QUORUM_QUEUES, 9, "delivery-limit", 3));
        assertThat(policies.ofQueue("other", Target.CLASSIC_QUEUES, false).definition())
                .isEqualTo(Map.of("max-length", 1L, "expires", 9L));
        assertThat(policies.ofQueue("orders.eu", Target.CLASSIC_QUEUES, false).definition())
                .isEqualTo(Map.of("max-length", 2L));
        assertThat(policies.ofQueue("orders.eu", Target.QUORUM_QUEUES, false).definition())
                .isEqualTo(Map.of("delivery-limit", 3L));
        assertThat(policies.ofExchange("orders.eu").policy())
                .isEqualTo(policies.find(Kind.POLICY, "all"));
    }

    /** RabbitMQ: a policy with a key that a queue does not know is not for that queue. */
    @Test
    void aPolicyOfAnotherTypeOfQueueIsPassedOver() {
        put(Kind.POLICY, policy("p", ".*", Target.QUEUES, 1, "delivery-limit", 3, "max-length", 9));
        put(Kind.POLICY, policy("s", ".*", Target.ALL, 2, "max-age", "1D"));
        assertThat(policies.ofQueue("q", Target.CLASSIC_QUEUES, false).policy()).isNull();
        assertThat(policies.ofQueue("q", Target.QUORUM_QUEUES, false).definition())
                .containsEntry("delivery-limit", 3L);
        assertThat(policies.ofQueue("q", Target.STREAMS, false).definition())
                .isEqualTo(Map.of("max-age", "1D"));
    }

    @Test
    void operatorsSetLimitsThatNobodyRaises() {
        put(
                Kind.POLICY,
                policy(
                        "p",
                        ".*",
                        Target.QUEUES,
                        0,
                        "max-length",
                        10,
                        "message-ttl",
                        5,
                        "overflow",
                        "drop-head",
                        "dead-letter-exchange",
                        "dlx"));
        put(
                Kind.OPERATOR_POLICY,
                policy(
                        "o",
                        ".*",
                        Target.QUEUES,
                        0,
                        "max-length",
                        3,
                        "message-ttl",
                        50,
                        "overflow",
                        "reject-publish",
                        "expires",
                        1000));
        assertThat(policies.ofQueue("q", Target.CLASSIC_QUEUES, false).definition())
                .isEqualTo(
                        Map.of(
                                "max-length",
                                3L,
                                "message-ttl",
                                5L,
                                "overflow",
                                "reject-publish",
                                "dead-letter-exchange",
                                "dlx",
                                "expires",
                                1000L));
    }

    @Test
    void aWrongDefinitionIsRefusedInRabbitMqsWords() {
        refused(Kind.POLICY, "'-1' is not a valid message TTL", "message-ttl", -1);
        refused(Kind.POLICY, "'0' is not a valid queue expiry", "expires", 0);
        refused(Kind.POLICY, "'x' is not a valid overflow value", "overflow", "x");
        refused(Kind.POLICY, "'no' is not a recognised policy setting", "no", 1);
        refused(Kind.POLICY, "no policy provided");
        refused(
                Kind.POLICY,
                "delayed-retry-min is required when delayed-retry-type is all",
                "delayed-retry-type",
                "all");
        refused(
                Kind.OPERATOR_POLICY,
                "delayed-retry-max (5) must not be smaller than delayed-retry-min (9)",
                "delayed-retry-min",
                9,
                "delayed-retry-max",
                5);
        refused(
                Kind.OPERATOR_POLICY,
                "'dead-letter-exchange' is not a recognised policy setting",
                "dead-letter-exchange",
                "x");
        assertThatThrownBy(() -> policy("p", "(", Target.ALL, 0))
                .hasMessageContaining("pattern should be a regular expression");
        assertThatThrownBy(() -> Target.of("topics")).hasMessageContaining("unrecognised");
        assertThat(Target.of(null)).isEqualTo(Target.ALL);
        assertThat(Target.of("quorum_queues")).isEqualTo(Target.QUORUM_QUEUES);
    }

    private void refused(Kind kind, String why, Object... settings) {
        assertThatThrownBy(() -> put(kind, policy("p", ".*", Target.ALL, 0, settings)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }
}
