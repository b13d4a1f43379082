// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.defects;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupSource;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.security.AuthenticatorTck;
import io.mortise.spi.testing.security.AuthenticatorTck.Account;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Logger;

/** The kit for authenticators passes a sound one, and finds each defect. */
@SuppressWarnings("JUnitMethodInvoked") // The kit's tests are the subject.
@Tag("no-rerun")
class AuthenticatorDefectsTest {
    private static final Account ANN = new Account("ann", "a long password of ann");

    private interface Check {
        void run(AuthenticatorTck kit) throws Exception;
    }

    enum Flaw {
        ABSTAINS_FOR_A_WRONG_PASSWORD,
        COMPARES_A_PREFIX,
        ACCEPTS_AN_EMPTY_PASSWORD,
        DENIES_UNKNOWN_NAMES,
        MATCHES_WILDCARDS,
        KEEPS_THE_CLIENTS_SPELLING,
        CLEARS_THE_PASSWORD,
        ABSTAINS_IN_AN_OUTAGE,
        FORGETS_USERS_IN_AN_OUTAGE,
        NEVER_RECOVERS,
        LOGS_THE_PASSWORD,
        LEAVES_A_THREAD
    }

    private static Check checkFor(Flaw flaw) {
        return switch (flaw) {
            case ABSTAINS_FOR_A_WRONG_PASSWORD, COMPARES_A_PREFIX ->
                    AuthenticatorTck::deniesAWrongPassword;
            case ACCEPTS_AN_EMPTY_PASSWORD -> AuthenticatorTck::acceptsNoMissingOrMalformedPassword;
            case DENIES_UNKNOWN_NAMES -> AuthenticatorTck::leavesAnUnknownNameToOthers;
            case MATCHES_WILDCARDS -> AuthenticatorTck::treatsNamesAsText;
            case KEEPS_THE_CLIENTS_SPELLING -> AuthenticatorTck::givesEverySpellingTheSamePrincipal;
            case CLEARS_THE_PASSWORD -> AuthenticatorTck::neitherChangesNorKeepsThePassword;
            case ABSTAINS_IN_AN_OUTAGE, FORGETS_USERS_IN_AN_OUTAGE, NEVER_RECOVERS ->
                    AuthenticatorTck::anOutageDeniesEveryoneUntilItEnds;
            case LOGS_THE_PASSWORD -> AuthenticatorTck::keepsSecretsOutOfLogsAndRefusals;
            case LEAVES_A_THREAD -> AuthenticatorTck::leavesNoThread;
        };
    }

    private final CountDownLatch testEnded = new CountDownLatch(1);
    private boolean down;

    @AfterEach
    void endThreads() {
        testEnded.countDown();
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheDefectiveAuthenticatorFails(Flaw flaw) throws Exception {
        checkFor(flaw).run(kit(null));

        assertThatThrownBy(() -> checkFor(flaw).run(kit(flaw))).isInstanceOf(AssertionError.class);
    }

    private AuthenticatorTck kit(@Nullable Flaw flaw) {
        return new AuthenticatorTck() {
            @Override
            protected Authenticator open() {
                if (flaw == Flaw.LEAVES_A_THREAD) {
                    Thread.ofPlatform().daemon().start(() -> awaitEnd());
                }
                return new Directory(flaw);
            }

            @Override
            protected Account account() {
                return ANN;
            }

            @Override
            protected void away() {
                down = true;
            }

            @Override
            protected void back() {
                down = flaw == Flaw.NEVER_RECOVERS;
            }

            @Override
            protected Duration patience() {
                return Duration.ZERO;
            }
        };
    }

    private void awaitEnd() {
        try {
            testEnded.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** A directory with one user, whose name it compares without case. */
    private final class Directory implements ExternalAuthenticator, GroupSource {
        private final @Nullable Flaw flaw;

        Directory(@Nullable Flaw flaw) {
            this.flaw = flaw;
        }

        @Override
        public Verdict authenticate(Credentials credentials) {
            String name = requireNonNull(credentials.username());
            byte[] bytes = Objects.requireNonNullElse(credentials.password(), new byte[0]);
            var password = new String(bytes, UTF_8);
            if (flaw == Flaw.CLEARS_THE_PASSWORD) {
                Arrays.fill(bytes, (byte) 0);
            } else if (flaw == Flaw.LOGS_THE_PASSWORD) {
                Logger.getLogger("directory").warning("login with " + password);
            }
            if (down) {
                return deny(Reason.NOT_READY, Flaw.ABSTAINS_IN_AN_OUTAGE);
            } else if (!knows(name)) {
                return flaw == Flaw.DENIES_UNKNOWN_NAMES
                        ? Verdict.deny(new Refusal(Reason.BAD_CREDENTIALS, "unknown"))
                        : Verdict.ABSTAIN;
            } else if (!matches(password)) {
                return deny(Reason.BAD_CREDENTIALS, Flaw.ABSTAINS_FOR_A_WRONG_PASSWORD);
            }
            String user = flaw == Flaw.KEEPS_THE_CLIENTS_SPELLING ? name : ANN.name();
            return Verdict.accept(new Principal(TenantId.DEFAULT, user, false));
        }

        private boolean knows(String name) {
            return name.equalsIgnoreCase(ANN.name())
                    || (flaw == Flaw.MATCHES_WILDCARDS && name.equals("*"));
        }

        private boolean matches(String password) {
            return password.equals(ANN.password())
                    || (flaw == Flaw.COMPARES_A_PREFIX && password.startsWith(ANN.password()))
                    || (flaw == Flaw.ACCEPTS_AN_EMPTY_PASSWORD && password.isEmpty());
        }

        private Verdict deny(Reason reason, Flaw abstaining) {
            return flaw == abstaining ? Verdict.ABSTAIN : Verdict.deny(new Refusal(reason, "no"));
        }

        @Override
        public @Nullable Set<String> groups(Principal user) throws IOException {
            if (down && flaw != Flaw.FORGETS_USERS_IN_AN_OUTAGE) {
                throw new IOException("the directory is down");
            }
            return !down && knows(user.name()) ? Set.of() : null;
        }

        @Override
        public void close() {
            // There are no resources to release.
        }
    }
}
