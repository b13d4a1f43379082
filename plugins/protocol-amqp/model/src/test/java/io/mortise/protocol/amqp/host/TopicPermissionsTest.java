// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.Operation;
import io.mortise.spi.testing.MemoryAccessControl;
import io.mortise.spi.testing.MemoryDefinitions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TopicPermissionsTest {
    private static final TenantId TENANT = HostNames.tenant("eu.(1)");

    private final MemoryDefinitions definitions = new MemoryDefinitions();
    private final MemoryAccessControl access = new MemoryAccessControl();
    private final TopicPermissions permissions = follow();

    /** Those of a node that knows the definitions. */
    private TopicPermissions follow() {
        TopicPermissions following = new TopicPermissions(TENANT, definitions, access);
        definitions.onChange(
                (name, text) -> StoredDefinition.read(name, text, new Follower(following)));
        return following;
    }

    private record Follower(TopicPermissions permissions) implements StoredDefinition.Reader {
        @Override
        public void exchange(TenantId tenant, String name, @Nullable Exchange it) {
            throw new AssertionError(name);
        }

        @Override
        public void binding(TenantId tenant, Binding binding, boolean present) {
            throw new AssertionError(binding);
        }

        @Override
        public void policy(TenantId tenant, Policies.Kind kind, String name, @Nullable Policy it) {
            throw new AssertionError(name);
        }

        @Override
        public void topicPermission(
                TenantId tenant, String user, String exchange, @Nullable TopicPermission it) {
            permissions.defined(user, exchange, it);
        }
    }

    private void put(String user, String exchange, String write, String read) {
        permissions
                .put(new TopicPermission(user, exchange, write, read))
                .toCompletableFuture()
                .join();
    }

    private boolean writes(String user, String key) {
        return permissions.allow(user, "x", Operation.WRITE, key);
    }

    @Test
    void whoHasNoneMayDoAll() {
        assertThat(writes("ann", "any")).isTrue();
        put("ann", "x", "^a", "^b");
        assertThat(writes("ann", "any")).isTrue();
        assertThat(writes("ann", "be")).isFalse();
        assertThat(permissions.allow("ann", "x", Operation.READ, "be")).isTrue();
        assertThat(writes("bob", "be")).isTrue();
        assertThat(permissions.allow("ann", "y", Operation.WRITE, "be")).isTrue();
    }

    @Test
    void everyNodeKnowsThemAndOneThatGoesOpensAgain() {
        TopicPermissions other = follow();
        put("bob", "x", "^a", "");
        put("ann", "y", "^a", "");
        put("ann", "x", "^c", "");
        put("ann", "x", "^a", "");
        for (TopicPermissions known : new TopicPermissions[] {permissions, other, follow()}) {
            assertThat(known.all())
                    .extracting(it -> it.user() + it.exchange() + it.write())
                    .containsExactly("annx^a", "anny^a", "bobx^a");
        }
        permissions.remove("ann", "x").toCompletableFuture().join();
        permissions.remove("ann", "x").toCompletableFuture().join();
        assertThat(other.allow("ann", "x", Operation.WRITE, "z")).isTrue();
        assertThat(other.all()).hasSize(2);
    }

    @Test
    void namesInAnExpressionStandForThemselves() {
        put("a.b", "x", "^{username}\\.{vhost}\\.{client_id}$", "");
        assertThat(writes("a.b", "a.b.eu.(1).{client_id}")).isTrue();
        assertThat(writes("a.b", "aXb.eu.(1).{client_id}")).isFalse();
        assertThat(writes("a.b", "a.b.eu.1.{client_id}")).isFalse();
    }

    @Test
    void anEmptyExpressionIsForTheEmptyKey() {
        put("ann", "x", "", ".*");
        assertThat(writes("ann", "")).isTrue();
        assertThat(writes("ann", "a")).isFalse();
    }

    @Test
    void otherProtocolsObeyThoseOfTheSharedExchangeOnly() {
        put("ann", "x", "^a", "^b");
        assertThat(access.rules(TENANT)).isEmpty();
        put("ann", "amq.topic", "^a", "^b");
        put("bob", "amq.topic", "^a", "^b");
        put("ann", "amq.topic", "^c", "^b");
        assertThat(access.rules(TENANT))
                .hasSize(4)
                .allMatch(it -> it.effect() == Effect.DENY)
                .extracting(it -> it.principal() + it.operation())
                .containsExactlyInAnyOrder(
                        "User:annWRITE", "User:annREAD", "User:bobWRITE", "User:bobREAD");
        permissions.remove("ann", "amq.topic").toCompletableFuture().join();
        assertThat(access.rules(TENANT)).hasSize(2).allMatch(it -> it.principal().endsWith("bob"));
    }

    @Test
    void whatIsNoExpressionChangesNothing() {
        put("ann", "amq.topic", "^a", "^b");
        assertThatThrownBy(() -> put("ann", "amq.topic", "^a", "("))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'('");
        assertThatThrownBy(() -> put("ann", "amq.topic", "[:alpha:]", ""))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(permissions.all())
                .containsExactly(new TopicPermission("ann", "amq.topic", "^a", "^b"));
        assertThat(access.rules(TENANT)).hasSize(2);
    }
}
