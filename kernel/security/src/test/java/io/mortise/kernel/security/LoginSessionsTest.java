// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.security.LoginSessions.Token;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Principal;
import io.mortise.spi.testing.FakeClock;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.SplittableRandom;

class LoginSessionsTest {
    private static final Principal ANN = new Principal(TenantId.DEFAULT, "ann", false);
    private static final Principal BOB = new Principal(TenantId.DEFAULT, "bob", false);

    private final FakeClock clock = new FakeClock();
    private final LoginSessions sessions = new LoginSessions(clock, new SplittableRandom(1));

    @Test
    void aSessionEndsWhenItIsNotUsed() {
        Token token = sessions.open(ANN, Admission.UNLIMITED);
        pass(LoginSessions.IDLE.minusSeconds(1));
        assertThat(works(token)).isTrue();
        pass(LoginSessions.IDLE);
        assertThat(works(token)).isFalse();
    }

    @Test
    void aSessionEndsAlthoughItIsUsed() {
        Token token = sessions.open(ANN, Admission.UNLIMITED);
        long minutes = 0;
        while (works(token)) {
            pass(Duration.ofMinutes(1));
            minutes++;
        }
        assertThat(minutes).isEqualTo(LoginSessions.LONGEST.toMinutes());
    }

    @Test
    void aSessionDoesNotOutliveItsCredential() {
        Token token = sessions.open(ANN, 5_000);
        assertThat(token.expiresMillis()).isEqualTo(clock.wallMillis() + 5_000);
        pass(Duration.ofSeconds(5));
        assertThat(works(token)).isFalse();
    }

    @Test
    void whoLogsInAgainAndAgainEndsOnlyTheirOwnSessions() {
        Token bobs = sessions.open(BOB, Admission.UNLIMITED);
        Token first = sessions.open(ANN, Admission.UNLIMITED);
        for (int i = 0; i < LoginSessions.MAX_OF_ONE_USER; i++) {
            sessions.open(ANN, Admission.UNLIMITED);
        }
        assertThat(works(first)).isFalse();
        assertThat(works(bobs)).isTrue();
    }

    @Test
    void aOneTimeTokenIsNoSessionAndWorksOnceWithinItsTime() {
        Token used = sessions.oneTimeToken();
        Token late = sessions.oneTimeToken();
        assertThat(works(used)).isFalse();
        assertThat(sessions.redeem(used.secret())).isTrue();
        assertThat(sessions.redeem(used.secret())).isFalse();
        pass(LoginSessions.ONE_TIME_TOKEN);
        assertThat(sessions.redeem(late.secret())).isFalse();
    }

    private boolean works(Token token) {
        return sessions.use(token.secret().getBytes(UTF_8)) != null;
    }

    private void pass(Duration time) {
        clock.advanceNanos(time.toNanos());
    }
}
