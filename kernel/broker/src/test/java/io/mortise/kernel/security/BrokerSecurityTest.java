// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.kernel.config.BrokerConfig;
import io.mortise.kernel.config.BrokerConfigReader;
import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.metadata.LocalMetadataLog;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.runtime.VirtualThreadScheduler;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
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
import io.mortise.spi.security.Security;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.FakeScheduler;
import io.mortise.spi.testing.VolatileFileLayer;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

final class BrokerSecurityTest {
    private static final Principal ANN = new Principal(TenantId.DEFAULT, "ann", false);
    private static final Principal BOB = new Principal(TenantId.DEFAULT, "bob", false);

    private final FakeClock clock = new FakeClock();
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final FakeScheduler scheduler = new FakeScheduler(clock);
    private Metadata metadata;
    private MetadataUsers users;
    private AccessRules rules;
    private BrokerSecurity security;

    @BeforeEach
    void open() throws Exception {
        metadata =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(1), "metadata", 1 << 20),
                        scheduler,
                        new Random(1));
        users = new MetadataUsers(metadata);
        rules = new AccessRules(metadata);
        security =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        clock,
                        new Random(2),
                        metrics.kernel(),
                        true,
                        Runnable::run);
    }

    @AfterEach
    void close() throws Exception {
        security.close();
        metadata.close();
    }

    /** Judges by the users in the metadata, whose credential is the password itself; counts. */
    private final class Plain implements Authenticator {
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

    private <T> T done(CompletionStage<T> stage) {
        scheduler.runReady();
        return stage.toCompletableFuture().orTimeout(1, TimeUnit.SECONDS).join();
    }

    private void user(String name, String password) {
        done(users.put(new StoredUser(TenantId.DEFAULT, name, password)));
    }

    private AccessRule rule(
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

    private boolean may(Principal principal, Operation operation, String topic) {
        return security.allowed(principal, "127.0.0.1", operation, ResourceType.TOPIC, topic);
    }

    private String judged(@Nullable String name, @Nullable String password) {
        List<String> verdicts = new ArrayList<>();
        authenticate(name, password, Runnable::run, verdicts);
        scheduler.runReady();
        assertThat(verdicts).hasSize(1);
        return verdicts.getFirst();
    }

    private void authenticate(
            @Nullable String name,
            @Nullable String password,
            Executor executor,
            List<String> verdicts) {
        byte[] bytes = password == null ? null : password.getBytes(StandardCharsets.UTF_8);
        security.authenticate(
                new Credentials(name, bytes, "c", "mqtt", new InetSocketAddress("127.0.0.1", 4)),
                executor,
                (admission, refusal) ->
                        verdicts.add(
                                admission != null
                                        ? admission.principal().name()
                                        : refusal == null ? "nothing" : refusal.reason().name()));
    }

    @Test
    void aProtocolMayStopWhileItsClientsLogIn() {
        security.register("plain", new Plain());
        user("ann", "a");
        List<String> verdicts = new ArrayList<>();
        Executor stopped =
                task -> {
                    throw new RejectedExecutionException("terminated");
                };
        for (String password : List.of("a", "wrong")) {
            authenticate("ann", password, stopped, verdicts);
            scheduler.runReady();
        }
        assertThat(verdicts).isEmpty();
        assertThat(judged("ann", "a")).isEqualTo("ann");
    }

    @Test
    void everythingIsAllowedUntilThereIsAUserOrARule() {
        assertThat(may(Principal.ANONYMOUS, Operation.WRITE, "t")).isTrue();
        user("ann", "a");
        assertThat(may(Principal.ANONYMOUS, Operation.WRITE, "t")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "t")).isFalse();
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThat(may(Principal.ANONYMOUS, Operation.WRITE, "t")).isTrue();
        rule(Effect.DENY, "User:bob", PatternType.LITERAL, "*", Operation.ALL);
        assertThat(may(ANN, Operation.WRITE, "t")).isFalse();
    }

    @Test
    void literalsCoverTheTopicAndWhatIsBelow() {
        rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "factory", Operation.READ);
        assertThat(may(ANN, Operation.READ, "factory")).isTrue();
        assertThat(may(ANN, Operation.READ, "factory/line1/temp")).isTrue();
        assertThat(may(ANN, Operation.DESCRIBE, "factory")).isTrue();
        assertThat(may(ANN, Operation.READ, "factory2")).isFalse();
        assertThat(may(ANN, Operation.READ, "fac")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "factory")).isFalse();
        assertThat(may(BOB, Operation.READ, "factory")).isFalse();
    }

    @Test
    void regularExpressionsAreFoundAnywhereAndAnEmptyOneNowhere() {
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "act", Operation.READ);
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^(a|b)$", Operation.WRITE);
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "", Operation.CREATE);
        assertThat(may(ANN, Operation.READ, "factory")).isTrue();
        assertThat(may(ANN, Operation.WRITE, "b")).isTrue();
        assertThat(may(ANN, Operation.WRITE, "ab")).isFalse();
        assertThat(may(ANN, Operation.CREATE, "factory")).isFalse();
        assertThatThrownBy(
                        () ->
                                rule(
                                        Effect.ALLOW,
                                        "User:ann",
                                        PatternType.REGEX,
                                        "(",
                                        Operation.READ))
                .hasMessageContaining("is no regular expression");
    }

    private record Device(Principal principal, String host, String id) implements Security.Client {}

    @Test
    void aRuleMaySpeakOfTheClientsId() {
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^d/", Operation.READ);
        assertThat(security.knowsIds()).isFalse();
        rule(Effect.ALLOW, "User:ann", PatternType.REGEX, "^d/{client_id}/", Operation.WRITE);
        assertThat(security.knowsIds()).isTrue();
        Device press = new Device(ANN, "", "press.7");
        assertThat(writes(press, "d/press.7/temp")).isTrue();
        assertThat(writes(press, "d/press-7/temp")).isFalse();
        assertThat(writes(press, "d/{client_id}/temp")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "d/press.7/temp")).isFalse();
        assertThat(may(ANN, Operation.WRITE, "d/{client_id}/temp")).isTrue();
    }

    private boolean writes(Device device, String name) {
        return security.allowed(device, Operation.WRITE, ResourceType.TOPIC, name);
    }

    @Test
    void hostsAreAddressesOrNetworks() {
        for (String host : List.of("10.1.0.0/16", "::1", "fd00::/9", "192.168.7.7")) {
            done(
                    rules.add(
                            AccessRule.of(
                                    TenantId.DEFAULT,
                                    Effect.ALLOW,
                                    "User:ann",
                                    host,
                                    ResourceType.TOPIC,
                                    PatternType.LITERAL,
                                    "t",
                                    Operation.READ)));
        }
        for (String in :
                List.of(
                        "10.1.255.3",
                        "::ffff:10.1.2.3",
                        "0:0:0:0:0:0:0:1%lo",
                        "fd7f:0:0:0:0:0:0:1",
                        "192.168.7.7")) {
            assertThat(reads(in)).as(in).isTrue();
        }
        for (String out : List.of("10.2.0.1", "fd80::1", "::2", "192.168.7.8", "somewhere", "")) {
            assertThat(reads(out)).as(out).isFalse();
        }
    }

    private boolean reads(String host) {
        return security.allowed(ANN, host, Operation.READ, ResourceType.TOPIC, "t");
    }

    @Test
    void rulesChangeTogether() {
        AccessRule read = rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "t", Operation.READ);
        AccessRule write =
                rule(Effect.ALLOW, "User:bob", PatternType.LITERAL, "t", Operation.WRITE);
        done(rules.remove(write.id()));
        long before = security.version();
        done(rules.change(List.of(read), List.of(write)));
        assertThat(security.version()).isEqualTo(before + 1);
        assertThat(rules.all(TenantId.DEFAULT)).containsExactly(write);
        done(rules.change(List.of(read, write), List.of(write)));
        assertThat(rules.all(TenantId.DEFAULT)).containsExactly(write);
    }

    @Test
    void denyWins() {
        rule(Effect.ALLOW, "User:*", PatternType.PREFIX, "fac", Operation.ALL);
        rule(Effect.DENY, "User:bob", PatternType.FILTER, "factory/+/secret", Operation.READ);
        assertThat(may(ANN, Operation.READ, "factory/1/secret")).isTrue();
        assertThat(may(BOB, Operation.READ, "factory/1/secret")).isFalse();
        assertThat(may(BOB, Operation.WRITE, "factory/1/secret")).isTrue();
        assertThat(may(BOB, Operation.READ, "factory/1/temp")).isTrue();
        AccessRule all = rule(Effect.DENY, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        assertThat(may(ANN, Operation.READ, "factory/1/temp")).isFalse();
        done(rules.remove(all.id()));
        assertThat(may(ANN, Operation.READ, "factory/1/temp")).isTrue();
    }

    @Test
    void rulesHoldForTheirHostTenantAndResourceType() {
        done(
                rules.add(
                        AccessRule.of(
                                TenantId.DEFAULT,
                                Effect.ALLOW,
                                "User:ann",
                                "10.0.0.1",
                                ResourceType.GROUP,
                                PatternType.LITERAL,
                                "g",
                                Operation.READ)));
        assertThat(security.allowed(ANN, "10.0.0.1", Operation.READ, ResourceType.GROUP, "g"))
                .isTrue();
        assertThat(security.allowed(ANN, "10.0.0.2", Operation.READ, ResourceType.GROUP, "g"))
                .isFalse();
        assertThat(security.allowed(ANN, "10.0.0.1", Operation.READ, ResourceType.TOPIC, "g"))
                .isFalse();
        Principal elsewhere = new Principal(new TenantId("other"), "ann", false);
        assertThat(security.allowed(elsewhere, "10.0.0.1", Operation.READ, ResourceType.GROUP, "g"))
                .isFalse();
    }

    /** Compiled rules against a plain reading of the same rules. */
    @Test
    void agreesWithASimpleModel() {
        Random random = new Random(9);
        String[] names = {"a", "b", "a/b", "a/c", "ab", "b/a/c", "*"};
        String[] filters = {"#", "a/#", "+/b", "b/+/c"};
        String[] regexes = {"", "b", "^a$", "/"};
        List<AccessRule> all = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            PatternType type = PatternType.values()[random.nextInt(4)];
            String[] patterns =
                    switch (type) {
                        case FILTER -> filters;
                        case REGEX -> regexes;
                        case LITERAL, PREFIX -> names;
                    };
            String[] principals = {"User:ann", "User:bob", "User:*"};
            all.add(
                    rule(
                            random.nextInt(4) == 0 ? Effect.DENY : Effect.ALLOW,
                            principals[random.nextInt(3)],
                            type,
                            patterns[random.nextInt(patterns.length)],
                            random.nextBoolean() ? Operation.READ : Operation.WRITE));
            for (Principal principal : List.of(ANN, BOB)) {
                for (String name : names) {
                    for (Operation operation : List.of(Operation.READ, Operation.WRITE)) {
                        assertThat(may(principal, operation, name))
                                .as("%s %s %s after %s", principal, operation, name, all)
                                .isEqualTo(model(all, principal, operation, name));
                    }
                }
            }
            if (i % 10 == 9) {
                all.forEach(rule -> done(remove(rule)));
                all.clear();
                rule(Effect.ALLOW, "User:nobody", PatternType.LITERAL, "x", Operation.ALL);
            }
        }
    }

    private CompletionStage<Void> remove(AccessRule rule) {
        return rules.all(TenantId.DEFAULT).contains(rule)
                ? rules.remove(rule.id())
                : CompletableFuture.completedFuture(null);
    }

    private static boolean model(
            List<AccessRule> all, Principal principal, Operation operation, String name) {
        boolean allowed = false;
        for (AccessRule rule : all) {
            boolean matches =
                    (rule.principal().equals("User:*")
                                    || rule.principal().equals("User:" + principal.name()))
                            && rule.operation() == operation
                            && switch (rule.patternType()) {
                                case PREFIX -> name.startsWith(rule.pattern());
                                case FILTER -> RuleMatcher.matchesFilter(rule.pattern(), name);
                                case REGEX ->
                                        !rule.pattern().isEmpty()
                                                && name.matches(".*(" + rule.pattern() + ").*");
                                case LITERAL ->
                                        rule.pattern().equals("*")
                                                || name.equals(rule.pattern())
                                                || name.split("/")[0].equals(rule.pattern());
                            };
            if (matches && rule.effect() == Effect.DENY) {
                return false;
            }
            allowed |= matches;
        }
        return allowed;
    }

    @Test
    void theVersionMovesWithEveryAnswerThatMayHaveChanged() {
        long before = security.version();
        AccessRule rule = rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "t", Operation.READ);
        long added = security.version();
        assertThat(added).isGreaterThan(before);
        done(rules.remove(rule.id()));
        long removed = security.version();
        assertThat(removed).isGreaterThan(added);
        user("ann", "a");
        long closed = security.version();
        assertThat(closed).as("with a user, what is not allowed is denied").isGreaterThan(removed);
        user("bob", "b");
        assertThat(security.version()).as("another user changes no rule").isEqualTo(closed);
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThat(security.version()).isGreaterThan(closed);
        long welcome = security.version();
        user("ann", "c");
        assertThat(security.version()).isGreaterThan(welcome);
    }

    @Test
    void usersWhoMustShowAgainWhoTheyAreAreTold() {
        List<Object> heard = new ArrayList<>();
        var registration = security.onRevoked(heard::add);
        rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "t", Operation.READ);
        user("ann", "a");
        user("bob", "a");
        assertThat(heard).as("a new user has no connections").isEmpty();
        user("ann", "a");
        assertThat(heard).as("nothing has changed").isEmpty();
        user("ann", "b");
        done(users.remove(TenantId.DEFAULT, "bob"));
        registration.close();
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThat(heard).containsExactly(Set.of(ANN), Set.of(BOB));
    }

    /** Else a connection would be let in that nobody ends any more. */
    @Test
    void aUserWhoChangesWhileItIsJudgedIsJudgedAgain() {
        security.register("plain", new Plain());
        user("ann", "a");
        for (String again : List.of("first", "remembered")) {
            List<String> verdicts = new ArrayList<>();
            List<Runnable> loop = new ArrayList<>();
            authenticate("ann", "a", loop::add, verdicts);
            scheduler.runReady();
            assertThat(loop).as(again).hasSize(1);
            user("ann", "b");
            loop.removeFirst().run();
            scheduler.runReady();
            loop.removeFirst().run();
            assertThat(verdicts).as(again).containsExactly("BAD_CREDENTIALS");
            user("ann", "a");
            assertThat(judged("ann", "a")).isEqualTo("ann");
        }
    }

    @Test
    void letsAnonymousClientsInOnlyIfToldTo() {
        assertThat(judged(null, null)).isEqualTo("ANONYMOUS");
        security.close();
        security =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        clock,
                        new Random(2),
                        metrics.kernel(),
                        false,
                        Runnable::run);
        assertThat(judged(null, null)).isEqualTo("NOT_AUTHENTICATED");
    }

    @Test
    void asksTheChainAndRemembersWhatWasVerified() {
        assertThat(judged("ann", "a")).as("everybody may do everything").isEqualTo("ANONYMOUS");
        user("ann", "a");
        assertThat(judged("ann", "a")).isEqualTo("NOT_READY");
        Plain plain = new Plain();
        var registration = security.register("plain", plain);
        assertThat(judged("ann", "a")).isEqualTo("ann");
        assertThat(judged("ann", "a")).isEqualTo("ann");
        assertThat(plain.asked).isEqualTo(1);
        assertThat(judged("ann", "b")).isEqualTo("BAD_CREDENTIALS");
        assertThat(judged("bob", "b")).isEqualTo("BAD_CREDENTIALS");
        assertThat(metrics.text())
                .contains("mortise_security_authentications_total{outcome=\"accepted\"} 2.0")
                .contains("mortise_security_authentications_total{outcome=\"recognized\"} 1.0")
                .contains("mortise_security_authentications_total{outcome=\"refused\"} 3.0");
        clock.advanceNanos(TimeUnit.MINUTES.toNanos(6));
        assertThat(judged("ann", "a")).isEqualTo("ann");
        assertThat(plain.asked).isEqualTo(4);
        registration.close();
        assertThat(judged("ann", "a")).isEqualTo("NOT_READY");
    }

    /** Whoever judges everyone would deny those whom only another knows. */
    @Test
    void asksWhoJudgesEveryoneLastAndWhoKnowsAnEndEachTime() {
        List<String> asked = new ArrayList<>();
        security.register("everyone", judging("everyone", asked, true));
        security.register("first", judging("first", asked, false));
        security.register("second", judging("second", asked, false));
        assertThat(judged("stranger", "x")).isEqualTo("BAD_CREDENTIALS");
        assertThat(asked).containsExactly("first", "second", "everyone");
        assertThat(judged("second", "x")).isEqualTo("second");
        assertThat(judged("second", "x")).isEqualTo("second");
        assertThat(asked).hasSize(7);
    }

    /** Knows one user for a second, by its own name. */
    private static Authenticator judging(String user, List<String> asked, boolean everyone) {
        return new Authenticator() {
            @Override
            public Verdict authenticate(Credentials credentials) {
                asked.add(user);
                return user.equals(credentials.username())
                        ? Verdict.accept(new Principal(TenantId.DEFAULT, user, false), 1_000)
                        : everyone
                                ? Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "no"))
                                : Verdict.ABSTAIN;
            }

            @Override
            public boolean judgesEveryone() {
                return everyone;
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void forgetsACredentialWhenTheUserChanges() {
        security.register("plain", new Plain());
        user("ann", "a");
        assertThat(judged("ann", "a")).isEqualTo("ann");
        user("ann", "b");
        assertThat(judged("ann", "a")).isEqualTo("BAD_CREDENTIALS");
        assertThat(judged("ann", "b")).isEqualTo("ann");
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThat(judged("ann", "b")).isEqualTo("BAD_CREDENTIALS");
    }

    /** A connection that was let in before must be able to do nothing more. */
    @Test
    void aRemovedUserMayDoNothingUntilLetInAgain() {
        security.register("plain", new Plain());
        user("ann", "a");
        rule(Effect.ALLOW, "User:*", PatternType.LITERAL, "*", Operation.ALL);
        assertThat(may(ANN, Operation.READ, "t")).isTrue();
        done(users.remove(TenantId.DEFAULT, "ann"));
        assertThat(may(ANN, Operation.READ, "t")).isFalse();
        assertThat(may(BOB, Operation.READ, "t")).isTrue();
        user("ann", "b");
        assertThat(may(ANN, Operation.READ, "t")).isTrue();
        done(users.remove(TenantId.DEFAULT, "ann"));
        security.register(
                "elsewhere",
                new Authenticator() {
                    @Override
                    public Verdict authenticate(Credentials credentials) {
                        return Verdict.accept(ANN);
                    }

                    @Override
                    public void close() {}
                });
        assertThat(judged("stranger", "x")).isEqualTo("ann");
        assertThat(may(ANN, Operation.READ, "t")).isTrue();
    }

    @Test
    void anErrorDeniesAndIsNotPassedOn() {
        security.register("plain", new Plain());
        security.register(
                "friendly",
                new Authenticator() {
                    @Override
                    public Verdict authenticate(Credentials credentials) {
                        return Verdict.accept(ANN);
                    }

                    @Override
                    public void close() {}
                });
        assertThat(judged("trouble", "x")).isEqualTo("BAD_CREDENTIALS");
        assertThat(judged("stranger", "x")).isEqualTo("ann");
    }

    @Test
    void boundsTheClientsThatWait() {
        Plain plain = new Plain();
        security.register("plain", plain);
        List<Reason> refused = new ArrayList<>();
        for (int i = 0; i <= 10_000; i++) {
            security.authenticate(
                    new Credentials(
                            "u" + i,
                            new byte[1],
                            "c",
                            "mqtt",
                            new InetSocketAddress("127.0.0.1", 4)),
                    Runnable::run,
                    (_, refusal) ->
                            refused.add(
                                    refusal == null ? Reason.INTERNAL_ERROR : refusal.reason()));
        }
        assertThat(refused).containsExactly(Reason.BUSY);
        scheduler.runReady();
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(5));
        scheduler.runReady();
        assertThat(refused).hasSize(10_001);
    }

    /** Another device behind the same router, say. */
    @Test
    void afterManyWrongPasswordsOnlyTheRefusalsOfThatAddressWait() {
        security.register("plain", new Plain());
        user("ann", "a");
        List<String> verdicts = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            authenticate("ann", "guess" + i, Runnable::run, verdicts);
            scheduler.runReady();
        }
        assertThat(verdicts).as("people mistype").hasSize(10);
        assertThat(judged("ann", "a")).isEqualTo("ann");
        clock.advanceNanos(TimeUnit.SECONDS.toNanos(5));
        scheduler.runReady();
        assertThat(verdicts).hasSize(40).containsOnly("BAD_CREDENTIALS");
        clock.advanceNanos(TimeUnit.MINUTES.toNanos(3));
        assertThat(judged("ann", "guess")).as("forgotten").isEqualTo("BAD_CREDENTIALS");
    }

    /** A fleet of devices with secrets of the broker's making comes back after a restart. */
    @Test
    void whoNeedsNoSlowHashDoesNotWaitForThoseWhoDo() {
        List<Runnable> busy = new ArrayList<>();
        security.close();
        security =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        clock,
                        new Random(2),
                        metrics.kernel(),
                        true,
                        busy::add);
        security.register(
                "half-slow",
                new Authenticator() {
                    @Override
                    public Verdict authenticate(Credentials credentials) {
                        return Verdict.accept(isExpensive(credentials) ? ANN : BOB);
                    }

                    @Override
                    public boolean isExpensive(Credentials credentials) {
                        return "ann".equals(credentials.username());
                    }

                    @Override
                    public void close() {}
                });
        List<String> verdicts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            authenticate("ann", "a" + i, Runnable::run, verdicts);
        }
        authenticate("bob", "b", Runnable::run, verdicts);
        scheduler.runReady();
        assertThat(verdicts).containsExactly("bob");
        assertThat(busy).as("few at once").hasSizeBetween(1, 4);
        while (!busy.isEmpty()) {
            busy.removeFirst().run();
        }
        assertThat(verdicts).hasSize(101);
    }

    @Test
    void nobodyIsJudgedWhoIsGone() {
        Plain plain = new Plain();
        security.register("plain", plain);
        user("ann", "a");
        List<Object> told = new ArrayList<>();
        security.authenticate(
                new Credentials(
                        "ann", new byte[1], "c", "mqtt", new InetSocketAddress("127.0.0.1", 4)),
                () -> true,
                Runnable::run,
                (admission, _) -> told.add(admission == null ? "refused" : admission));
        scheduler.runReady();
        assertThat(plain.asked).isZero();
        assertThat(told).containsExactly("refused");
    }

    /** Devices send what all of their kind have, or what another broker wanted. */
    @Test
    void aNameThatNobodyHasIsAnonymousUntilSomebodyHasIt() {
        security.register("plain", new Plain());
        assertThat(judged("stranger", "x")).isEqualTo("ANONYMOUS");
        user("stranger", "x");
        assertThat(judged("stranger", "x")).as("never under its name").isEqualTo("BAD_CREDENTIALS");
        done(users.remove(TenantId.DEFAULT, "stranger"));
        security.close();
        security =
                new BrokerSecurity(
                        metadata,
                        scheduler,
                        clock,
                        new Random(2),
                        metrics.kernel(),
                        false,
                        Runnable::run);
        security.register("plain", new Plain());
        assertThat(judged("stranger", "x")).isEqualTo("BAD_CREDENTIALS");
    }

    @Test
    void refusesBadUsers() {
        assertThatThrownBy(() -> user("", "x")).isInstanceOf(CompletionException.class);
        assertThatThrownBy(() -> user("*", "x")).hasMessageContaining("user name '*'");
        assertThatThrownBy(() -> done(users.remove(TenantId.DEFAULT, "ann")))
                .hasMessageContaining("UNKNOWN_RESOURCE");
    }

    @Test
    void importsUsersOnce() throws Exception {
        UsersFile file =
                UsersFile.read(
                        "users.yaml",
                        """
                        users: [{name: ann, password: a}]
                        rules: [{principal: 'User:ann', pattern: t, operation: read}]
                        """);
        VirtualThreadScheduler real = new VirtualThreadScheduler("import-test");
        try (Metadata own =
                Metadata.open(
                        new LocalMetadataLog(new VolatileFileLayer(3), "metadata", 1 << 20),
                        real,
                        new Random(1))) {
            MetadataUsers ownUsers = new MetadataUsers(own);
            BrokerSecurity empty =
                    new BrokerSecurity(
                            own, real, clock, new Random(1), metrics.kernel(), true, Runnable::run);
            UsersImport imports = new UsersImport(ownUsers, new AccessRules(own), empty);
            assertThatThrownBy(() -> imports.run(file))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("auth-builtin");
            empty.register("plain", new Plain());
            assertThat(imports.run(file)).isEqualTo(1);
            assertThat(imports.run(file)).isEqualTo(0);
            assertThat(empty.allowed(ANN, "h", Operation.READ, ResourceType.TOPIC, "t")).isTrue();
            assertThat(own.image().rules().size()).isEqualTo(1);

            imports.run(
                    UsersFile.read("users.yaml", "users: [{name: ann, signingSecret: 012345}]"));
            imports.run(
                    UsersFile.read(
                            "users.yaml",
                            "users: [{name: ann, signingSecret: later}, {name: bob, signingSecret:"
                                    + " only}]"));
            assertThat(ownUsers.all(TenantId.DEFAULT))
                    .map(it -> StoredCredential.parse(it.credential()))
                    .extracting(it -> it.hash().isEmpty() + " " + it.signingSecret())
                    .containsExactly("false 012345", "true only");
            empty.close();
        }
        real.close();
    }

    @Test
    void guardsListenersBeyondLoopback() throws Exception {
        assertThat(guard("bind: [127.0.0.1, '::1', localhost]", true, false)).isNull();
        assertThat(guard("bind: 0.0.0.0", true, true))
                .isEqualTo(
                        "mortise.yaml line 4: listeners.mqtt.bind: listener 'mqtt' on 0.0.0.0 can"
                            + " be reached from other machines, while clients without credentials"
                            + " are let in: set 'security.anonymous: false' (mortise.yaml line 2:"
                            + " security.anonymous), or bind to 127.0.0.1 and ::1");
        assertThat(guard("bind: [127.0.0.1, '::']", false, false))
                .contains("while there is no user");
        assertThat(guard("bind: 0.0.0.0", false, true)).isNull();
    }

    private static @Nullable String guard(String bind, boolean anonymous, boolean hasUsers)
            throws Exception {
        BrokerConfig config =
                BrokerConfigReader.read(
                        "mortise.yaml",
                        "security:\n  anonymous: "
                                + anonymous
                                + "\nlisteners:\n  mqtt: {"
                                + bind
                                + "}\n");
        Refusal refusal = ListenerGuard.check(config, config.listener("mqtt"), hasUsers);
        return refusal == null ? null : refusal.message();
    }
}
