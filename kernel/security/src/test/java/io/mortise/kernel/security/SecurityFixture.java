// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ResourceType;
import io.mortise.spi.security.UserStore.StoredUser;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.VolatileFileLayer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** A broker's security on metadata in memory, with a clock and a scheduler that tests drive. */
abstract class SecurityFixture {
    static final Principal ANN = new Principal(TenantId.DEFAULT, "ann", false);
    static final Principal BOB = new Principal(TenantId.DEFAULT, "bob", false);
    final FakeClock clock = new FakeClock();
    final BrokerMetrics metrics = new BrokerMetrics();
    final FakeScheduler scheduler = new FakeScheduler(clock);
    Metadata metadata;
    MetadataUsers users;
    AccessRules rules;
    BrokerSecurity security;

    @BeforeEach
    void open() throws Exception {
        metadata =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(1), "metadata", 1 << 20),
                        scheduler,
                        new Random(1));
        users = new MetadataUsers(metadata);
        rules = new AccessRules(metadata);
        security = security(true, Runnable::run);
    }

    /** Replaces {@link #security}; users and rules stay, authenticators do not. */
    void restart(boolean anonymous, Executor slowHashes) {
        security.close();
        security = security(anonymous, slowHashes);
    }

    private BrokerSecurity security(boolean anonymous, Executor slowHashes) {
        return new BrokerSecurity(
                metadata, scheduler, clock, new Random(2), metrics.kernel(), anonymous, slowHashes);
    }

    @AfterEach
    void close() throws Exception {
        security.close();
        metadata.close();
    }

    /** Judges by the users in the metadata, whose credential is the password itself; counts. */
    final class Plain implements Authenticator {
        int asked;

        @Override
        public Verdict authenticate(Credentials credentials) {
            asked++;
            String name = credentials.username();
            if (name == null || name.equals("stranger")) {
                return Verdict.ABSTAIN;
            }
            if (name.equals("trouble")) {
                throw new IllegalStateException("broken on purpose");
            }
            StoredUser user = users.find(TenantId.DEFAULT, name);
            byte[] password = credentials.password();
            return user != null
                            && password != null
                            && user.credential()
                                    .equals(new String(password, StandardCharsets.UTF_8))
                    ? Verdict.accept(new Principal(user.tenant(), name, false))
                    : Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "no"));
        }

        @Override
        public String encode(byte[] password) {
            return new String(password, StandardCharsets.UTF_8);
        }

        @Override
        public void close() {}
    }

    <T> T done(CompletionStage<T> stage) {
        scheduler.runReady();
        return stage.toCompletableFuture().orTimeout(1, TimeUnit.SECONDS).join();
    }

    void user(String name, String password) {
        done(users.put(new StoredUser(TenantId.DEFAULT, name, password)));
    }

    AccessRule rule(
            Effect effect,
            String principal,
            PatternType type,
            String pattern,
            Operation operation) {
        AccessRule rule =
                AccessRule.of(
                        TenantId.DEFAULT,
                        effect,
                        principal,
                        "*",
                        ResourceType.TOPIC,
                        type,
                        pattern,
                        operation);
        done(rules.add(rule));
        return rule;
    }

    boolean may(Principal principal, Operation operation, String topic) {
        return security.allowed(principal, "127.0.0.1", operation, ResourceType.TOPIC, topic);
    }

    String judged(@Nullable String name, @Nullable String password) {
        List<String> verdicts = new ArrayList<>();
        authenticate(name, password, Runnable::run, verdicts);
        scheduler.runReady();
        assertThat(verdicts).hasSize(1);
        return verdicts.getFirst();
    }

    void authenticate(
            @Nullable String name,
            @Nullable String password,
            Executor executor,
            List<String> verdicts) {
        security.authenticate(
                credentials(name, password),
                executor,
                (admission, refusal) ->
                        verdicts.add(
                                admission != null
                                        ? admission.principal().name()
                                        : refusal == null ? "nothing" : refusal.reason().name()));
    }

    static Credentials credentials(@Nullable String name, @Nullable String password) {
        byte[] bytes = password == null ? null : password.getBytes(StandardCharsets.UTF_8);
        return new Credentials(name, bytes, "c", "mqtt", new InetSocketAddress("127.0.0.1", 4));
    }
}
