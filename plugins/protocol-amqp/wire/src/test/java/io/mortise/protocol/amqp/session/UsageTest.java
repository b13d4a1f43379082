// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.protocol.amqp.codec.AmqpException;
import io.mortise.protocol.amqp.session.Limits.Subject;
import io.mortise.protocol.amqp.session.Limits.What;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.MemoryDefinitions;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.Map;

class UsageTest {
    private static final AmqpSettings SETTINGS = new AmqpSettings(1, 4_096, 1, 0, 10, 0, 2, 3, 1);

    private final MemoryDefinitions definitions = new MemoryDefinitions();
    private final Limits limits = new Limits(definitions);
    private final Usage usage = new Usage(SETTINGS, limits, MemoryBudget.UNLIMITED);

    private void limit(Subject whose, What what, String name, int value) {
        assertThat(limits.set(whose, what, name, value).toCompletableFuture().join()).isTrue();
    }

    private static void refused(ThrowingCallable call, String text) {
        assertThatThrownBy(call).isInstanceOf(AmqpException.class).hasMessageContaining(text);
    }

    @Test
    void settingsHoldForEveryUserAndHost() {
        Registration first = usage.connect("ann", "/");
        usage.connect("ann", "/");
        refused(() -> usage.connect("ann", "/"), "user connection limit (2) is reached");
        usage.connect("bob", "/"); // who was refused is not counted for the host
        refused(() -> usage.connect("cid", "/"), "connection limit (3) is reached");
        first.close();
        usage.connect("cid", "/");
        usage.openChannel("ann");
        refused(() -> usage.openChannel("ann"), "maximum allowed user limit of (1)");
    }

    @Test
    void limitsOfOneGoBeforeTheSettings() {
        limit(Subject.USER, What.CONNECTIONS, "ann", 0);
        refused(() -> usage.connect("ann", "/"), "limit (0)");
        limit(Subject.USER, What.CONNECTIONS, "ann", -1);
        usage.connect("ann", "/");
        limit(Subject.VIRTUAL_HOST, What.CONNECTIONS, "a/b", 1);
        usage.connect("ann", "a/b");
        refused(() -> usage.connect("bob", "a/b"), "access to vhost 'a/b' refused for user 'bob'");
    }

    @Test
    void queuesAreLimitedWhereSomebodySaysSo() {
        assertThatCode(() -> usage.checkQueues("/", () -> 1_000, "q")).doesNotThrowAnyException();
        limit(Subject.VIRTUAL_HOST, What.QUEUES, "/", 2);
        assertThatCode(() -> usage.checkQueues("/", () -> 1, "q")).doesNotThrowAnyException();
        refused(() -> usage.checkQueues("/", () -> 2, "q"), "queue limit in vhost '/' (2)");
        assertThatCode(() -> usage.unlimited().checkQueues("/", () -> 2, "q"))
                .doesNotThrowAnyException();
    }

    @Test
    void limitsAreKnownToEveryNodeByTheirNames() {
        limit(Subject.USER, What.CHANNELS, "a/b", 5);
        limit(Subject.USER, What.CONNECTIONS, "a/b", 0);
        limit(Subject.VIRTUAL_HOST, What.CHANNELS, "a/b", 9);
        for (Limits known : new Limits[] {limits, new Limits(definitions)}) {
            assertThat(known.of(Subject.USER, "a/b"))
                    .isEqualTo(Map.of("max-channels", 5, "max-connections", 0));
        }
        limit(Subject.USER, What.CHANNELS, "a/b", -1);
        assertThat(limits.of(Subject.USER, "a/b")).containsOnlyKeys("max-connections");
    }
}
