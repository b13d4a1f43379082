// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.builtin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.Reason;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Authenticator.GeneratedSecret;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore;
import io.mortise.spi.testing.stubs.UserStoreStub;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class PasswordAuthenticatorTest {
    private static final int ITERATIONS = 1_000; // quick; the entry class refuses so few

    private final MapUserStore users = new MapUserStore();
    private final PasswordAuthenticator authenticator =
            new PasswordAuthenticator(users, ITERATIONS, new SplittableRandom(7), false);

    @Test
    void theRightPasswordIsAccepted() {
        add("alice", "s\u00e9cret");
        Verdict verdict = authenticator.authenticate(credentials("alice", "s\u00e9cret"));
        assertThat(verdict.refusal()).isNull();
        assertThat(verdict.principal()).isNotNull();
        assertThat(verdict.principal().name()).isEqualTo("alice");
        assertThat(verdict.principal().anonymous()).isFalse();
    }

    @Test
    void whateverIsWrongTheAnswerIsTheSame() {
        add("alice", "secret");
        List<Verdict> verdicts =
                List.of(
                        authenticator.authenticate(credentials("alice", "Secret")),
                        authenticator.authenticate(credentials("alice", "")),
                        authenticator.authenticate(credentials("alice", null)),
                        authenticator.authenticate(credentials("bob", "secret")),
                        authenticator.authenticate(credentials("bob", "")));
        assertThat(verdicts).allMatch(verdict -> verdict.equals(verdicts.getFirst()));
        assertThat(verdicts.getFirst().refusal()).isNotNull();
        assertThat(verdicts.getFirst().refusal().reason()).isEqualTo(Reason.BAD_CREDENTIALS);
    }

    @Test
    void withoutANameItIsForOthersToJudge() {
        assertThat(authenticator.authenticate(credentials(null, "x"))).isEqualTo(Verdict.ABSTAIN);
    }

    @Test
    void twoHashesOfOnePasswordDifferAndShowNothingOfIt() {
        String first = authenticator.encode("secret".getBytes(StandardCharsets.UTF_8));
        String second = authenticator.encode("secret".getBytes(StandardCharsets.UTF_8));
        assertThat(first).isNotEqualTo(second).doesNotContain("secret");
        assertThat(StoredCredential.parse(first).text()).isEqualTo(first);
    }

    @Test
    void aForeignCredentialIsNotParsed() {
        assertThatThrownBy(() -> PasswordHash.parse("{SHA}abc"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aHashOfRabbitMqIsReplacedAtTheFirstLogin() {
        // From RabbitMQ's documentation of password_hash: the password is test12.
        String hash =
                "rabbit_password_hashing_sha256$kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR";
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "alice", hash));
        assertThat(authenticator.authenticate(credentials("alice", "test13")).principal()).isNull();
        assertThat(credentialOf("alice")).isEqualTo(hash);
        assertThat(authenticator.authenticate(credentials("alice", "test12")).principal())
                .isNotNull();
        assertThat(iterationsOf("alice")).containsExactly(ITERATIONS, ITERATIONS);
        assertThat(authenticator.authenticate(credentials("alice", "test12")).principal())
                .isNotNull();
    }

    @Test
    void anEmptyHashOfRabbitMqLetsNobodyIn() {
        String hash = "rabbit_password_hashing_sha256$";
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "alice", hash));
        assertThat(authenticator.authenticate(credentials("alice", "")).principal()).isNull();
    }

    @Test
    void aGeneratedSecretNeedsNoSlowHashAndAWrongOneTakesAsLongAsAnyPassword() {
        GeneratedSecret made = authenticator.generate();
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "press", made.credential()));
        Credentials right = credentials("press", made.secret());
        assertThat(authenticator.isExpensive(right)).isFalse();
        assertThat(authenticator.authenticate(right).principal()).isNotNull();
        assertThat(made.credential()).doesNotContain(made.secret());
        assertThat(made.secret()).hasSize(43).isNotEqualTo(authenticator.generate().secret());

        Credentials wrong = credentials("press", made.secret() + "x");
        assertThat(authenticator.isExpensive(wrong)).isTrue();
        assertThat(authenticator.authenticate(wrong).principal()).isNull();
    }

    /** Else a password that somebody chose could be guessed from a stolen hash. */
    @Test
    void aChosenPasswordIsHashedSlowlyWhateverItLooksLike() {
        String secret = authenticator.generate().secret();
        add("alice", secret);
        assertThat(iterationsOf("alice")).containsExactly(ITERATIONS, ITERATIONS);
        assertThat(authenticator.isExpensive(credentials("alice", secret))).isTrue();
    }

    /** With a hash for each login, this would take about an hour. */
    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void devicesThatShareAPasswordShareItsHash() {
        var slow = new PasswordAuthenticator(users, 200_000, new SplittableRandom(7), false);
        String credential = slow.encode("fleet".getBytes(StandardCharsets.UTF_8));
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "device", credential));

        for (int i = 0; i < 20_000; i++) {
            assertThat(slow.authenticate(credentials("device", "fleet")).principal()).isNotNull();
        }
    }

    @Test
    void aSharedCheckWaitsForItsTurnAndEndsWithThePassword() {
        add("alice", "secret");
        add("bob", "other");
        Credentials old = credentials("alice", "secret");
        assertThat(authenticator.authenticate(old).principal()).isNotNull();
        assertThat(authenticator.isExpensive(old)).isTrue();
        assertThat(authenticator.authenticate(credentials("bob", "secret")).principal()).isNull();

        add("alice", "new");

        assertThat(authenticator.authenticate(old).principal()).isNull();
    }

    @Test
    void whatWasWrongIsNotHashedAgainUntilTheUserChanges() {
        add("alice", "secret");
        for (String name : List.of("alice", "stranger")) {
            Credentials credentials = credentials(name, "new");
            assertThat(authenticator.isExpensive(credentials)).isTrue();
            assertThat(authenticator.authenticate(credentials).principal()).isNull();
            assertThat(authenticator.isExpensive(credentials)).isFalse();
            assertThat(authenticator.authenticate(credentials).principal()).isNull();
            add(name, "new");
            assertThat(authenticator.isExpensive(credentials)).isTrue();
            assertThat(authenticator.authenticate(credentials).principal()).isNotNull();
        }
    }

    @Test
    void whomNobodyKnowsIsForTheBrokerToJudgeWhereAnonymousClientsAreLetIn() {
        PasswordAuthenticator open =
                new PasswordAuthenticator(users, ITERATIONS, new SplittableRandom(8), true);
        add("alice", "secret");
        Credentials unknown = credentials("DVES_USER", "DVES_PASS");
        assertThat(open.isExpensive(unknown)).isFalse();
        assertThat(open.authenticate(unknown)).isEqualTo(Verdict.ABSTAIN);
        assertThat(open.authenticate(credentials("alice", "guess")).refusal()).isNotNull();
        assertThat(open.authenticate(credentials("alice", null)).refusal()).isNotNull();
    }

    @Test
    void aHashOfAnEarlierReleaseGoesOnWorkingBesideASigningSecret() {
        String hash =
                "pbkdf2-sha512$1000$MDEyMzQ1Njc4OWFiY2RlZg==$vgFvU7zWIDgDAUi7d8ayt+cfRiPWVVWfv8iQRsGZaZviWzsSNgWYXEE5PmvI/VELMsOmEbqLz0PKuePNjOk41A==";
        String credential = StoredCredential.parse(hash).withSigningSecret("signs").text();
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "alice", credential));

        assertThat(accepts("alice", "secret")).isTrue();
        assertThat(accepts("alice", "signs")).isFalse();
        assertThat(credentialOf("alice")).isEqualTo(credential);
    }

    @Test
    void thePasswordOfEitherMechanismIsAccepted() {
        List<ScramKeys> keys =
                List.of(
                        ScramKeys.ofPassword(ScramMechanism.SHA_256, 10, bytes("a"), bytes("one")),
                        ScramKeys.ofPassword(ScramMechanism.SHA_512, 10, bytes("b"), bytes("two")));
        String credential = new StoredCredential("", keys, null).text();
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "alice", credential));

        assertThat(accepts("alice", "one")).isTrue();
        assertThat(accepts("alice", "two")).isTrue();
        assertThat(accepts("alice", "three")).isFalse();
    }

    @Test
    void aUserWhoOnlySignsHasNoPassword() {
        String credential = StoredCredential.NONE.withSigningSecret("signs").text();
        users.put(new UserStore.StoredUser(TenantId.DEFAULT, "alice", credential));

        assertThat(accepts("alice", "signs")).isFalse();
        assertThat(accepts("alice", "")).isFalse();
    }

    private boolean accepts(String name, String password) {
        return authenticator.authenticate(credentials(name, password)).principal() != null;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private List<Integer> iterationsOf(String name) {
        return StoredCredential.parse(credentialOf(name)).scram().stream()
                .map(ScramKeys::iterations)
                .toList();
    }

    private String credentialOf(String name) {
        return Objects.requireNonNull(users.find(TenantId.DEFAULT, name)).credential();
    }

    private void add(String name, String password) {
        users.put(
                new UserStore.StoredUser(
                        TenantId.DEFAULT,
                        name,
                        authenticator.encode(password.getBytes(StandardCharsets.UTF_8))));
    }

    private static Credentials credentials(@Nullable String name, @Nullable String password) {
        return new Credentials(
                name,
                password == null ? null : password.getBytes(StandardCharsets.UTF_8),
                "client",
                "mqtt",
                new InetSocketAddress("127.0.0.1", 1));
    }

    /** Users of one test. */
    private static final class MapUserStore implements UserStoreStub {
        private final Map<String, StoredUser> users = new HashMap<>();

        @Override
        public @Nullable StoredUser find(TenantId tenant, String name) {
            return users.get(name);
        }

        @Override
        public long serial(TenantId tenant, String name) {
            return users.containsKey(name) ? 0 : NOT_STORED;
        }

        @Override
        public boolean isEmpty() {
            return users.isEmpty();
        }

        @Override
        public Collection<StoredUser> all(TenantId tenant) {
            return List.copyOf(users.values());
        }

        @Override
        public CompletionStage<Void> put(StoredUser user) {
            users.put(user.name(), user);
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<Void> remove(TenantId tenant, String name) {
            users.remove(name);
            return CompletableFuture.completedStage(null);
        }

        @Override
        public Registration onChange(Listener listener) {
            return () -> {};
        }
    }
}
