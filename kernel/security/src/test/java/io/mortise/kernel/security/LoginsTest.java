// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.AccessRule.Effect;
import io.mortise.spi.security.AccessRule.PatternType;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Operation;
import io.mortise.spi.security.Principal;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Who is let in, how soon, and for how long. */
final class LoginsTest extends SecurityFixture {
    private static final class EveryoneIsAnn implements Authenticator {
        @Override
        public Verdict authenticate(Credentials credentials) {
            return Verdict.accept(ANN);
        }

        @Override
        public void close() {}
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
    void usersWhoMustShowAgainWhoTheyAreAreTold() {
        rule(
                Effect.DENY,
                "User:other",
                PatternType.LITERAL,
                "t",
                Operation.READ); // Stays to the end.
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
        restart(false, Runnable::run);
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
        rule(
                Effect.DENY,
                "User:other",
                PatternType.LITERAL,
                "t",
                Operation.READ); // Stays to the end.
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
        security.register("elsewhere", new EveryoneIsAnn());
        assertThat(judged("stranger", "x")).isEqualTo("ann");
        assertThat(may(ANN, Operation.READ, "t")).isTrue();
    }

    @Test
    void anErrorDeniesAndIsNotPassedOn() {
        security.register("plain", new Plain());
        security.register("friendly", new EveryoneIsAnn());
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
                    credentials("u" + i, "x"),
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
        restart(true, busy::add);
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
                credentials("ann", "x"),
                () -> true,
                Runnable::run,
                (admission, _) -> told.add(admission == null ? "refused" : admission));
        scheduler.runReady();
        assertThat(plain.asked).isZero();
        assertThat(told).containsExactly("refused");
    }

    /** Devices send what all of their kind have, or what another broker wanted. */
    @Test
    void anUnknownNameIsAnonymousUntilTheBrokerHasAUser() {
        rule(
                Effect.DENY,
                "User:other",
                PatternType.LITERAL,
                "t",
                Operation.READ); // Stays to the end.
        security.register("plain", new Plain());
        assertThat(judged("stranger", "x")).isEqualTo("ANONYMOUS");
        user("ann", "a");
        assertThat(judged("stranger", "x")).isEqualTo("BAD_CREDENTIALS");
        user("stranger", "x");
        assertThat(judged("stranger", "x")).as("never under its name").isEqualTo("BAD_CREDENTIALS");
        done(users.remove(TenantId.DEFAULT, "stranger"));
        restart(false, Runnable::run);
        security.register("plain", new Plain());
        assertThat(judged("stranger", "x")).isEqualTo("BAD_CREDENTIALS");
    }

    @Test
    void theDefaultLoginsOfClientLibrariesStayAnonymous() {
        user("ann", "a");
        security.register(
                "abstaining",
                new Authenticator() {
                    @Override
                    public Verdict authenticate(Credentials credentials) {
                        return Verdict.ABSTAIN;
                    }

                    @Override
                    public void close() {}
                });
        assertThat(judged("", "")).isEqualTo("ANONYMOUS");
        assertThat(judged("guest", "guest")).isEqualTo("ANONYMOUS");
        assertThat(judged("guest", "other")).isEqualTo("BAD_CREDENTIALS");
        assertThat(judged("", "expired-token")).isEqualTo("BAD_CREDENTIALS");
        user("guest", "other");
        assertThat(judged("guest", "guest")).isEqualTo("BAD_CREDENTIALS");
    }

    @Test
    void anExternalLoginEndsOpenAccess() {
        long version = security.version();
        security.expectExternalLogins();
        assertThat(security.version()).isGreaterThan(version);
        assertThat(may(ANN, Operation.READ, "t")).isFalse();
        assertThat(may(Principal.ANONYMOUS, Operation.READ, "t")).isFalse();
        assertThat(judged("stranger", "x"))
                .as("its authenticator is stopped")
                .isEqualTo("NOT_READY");

        security.register("plain", new Plain());
        assertThat(judged("stranger", "x")).isEqualTo("BAD_CREDENTIALS");
        rule(Effect.ALLOW, "User:ann", PatternType.LITERAL, "t", Operation.READ);
        assertThat(may(ANN, Operation.READ, "t")).isTrue();
    }
}
