// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;
import io.mortise.spi.security.ProofAuthenticator;
import io.mortise.spi.security.ScramKeys;
import io.mortise.spi.security.ScramLogin;
import io.mortise.spi.security.ScramMechanism;
import io.mortise.spi.security.Security.AuthenticationCallback;
import io.mortise.spi.security.SigningKey;
import io.mortise.spi.security.StoredCredential;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

final class ProofsTest extends SecurityFixture {
    // RFC 2202, the second case of HMAC-SHA1.
    private static final String SECRET = "Jefe";
    private static final byte[] SIGNED = "what do ya want for nothing?".getBytes(UTF_8);
    private static final byte[] SIGNATURE =
            HexFormat.of().parseHex("effcdf6ae5eb2fa2d27416d5f184df9c259a7c79");

    private Registration authenticator;

    private static final class Stored implements ProofAuthenticator {
        @Override
        public Verdict authenticate(Credentials credentials) {
            return Verdict.ABSTAIN;
        }

        @Override
        public int scramIterations() {
            return 12_345;
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void register() {
        authenticator = security.register("test", new Stored());
    }

    @Test
    void aSignatureLogsInOnlyAUserWithThatSecret() {
        store("ann", SECRET);
        store("bob", "another");
        store("cat", null);

        assertThat(verify("ann")).isEqualTo("ann");
        assertThat(verify("bob")).isEqualTo("user name or signature is wrong");
        assertThat(verify("cat")).isEqualTo("user name or signature is wrong");
        assertThat(verify("stranger")).isEqualTo("user name or signature is wrong");

        authenticator.close();
        assertThat(verify("ann")).isEqualTo("user name or signature is wrong");
    }

    @Test
    void aKeyFollowsTheSecretAndOnlyALostSecretRevokes() {
        List<Principal> revoked = new ArrayList<>();
        security.onRevoked(revoked::addAll);
        SigningKey key = security.signingKey(ANN);
        ByteBuffer head = ByteBuffer.wrap(SIGNED, 0, 5);
        ByteBuffer tail = ByteBuffer.wrap(SIGNED, 5, SIGNED.length - 5);
        store("ann", null);
        assertThat(key.verifies(SIGNATURE, head, tail)).isFalse();

        store("ann", SECRET);
        assertThat(key.verifies(SIGNATURE, head)).isFalse();
        assertThat(key.verifies(SIGNATURE, head, tail)).isTrue();
        assertThat(revoked).isEmpty();

        store("ann", "another");
        assertThat(key.verifies(SIGNATURE, head, tail)).isFalse();
        assertThat(revoked).containsExactly(ANN);
    }

    @Test
    void aProofIsJudgedOnlyWhenTheMetadataIsCurrent() {
        List<Runnable> waiting = new ArrayList<>();
        List<String> told = new ArrayList<>();
        AuthenticationCallback tell = (_, no) -> told.add(Objects.requireNonNull(no).message());
        security.syncLoginsWith((_, login) -> waiting.add(login));
        store("ann", SECRET);

        scram("ann").verify(SIGNED, new byte[32], Runnable::run, tell);
        assertThat(told).isEmpty();
        security.verify(claimed("ann"), SIGNATURE, SIGNED, Runnable::run, tell);
        store("ann", "another");
        waiting.forEach(Runnable::run);

        assertThat(told)
                .containsExactly(
                        "user name or password is wrong", "user name or signature is wrong");
    }

    @Test
    void scramDoesNotTellWhichNamesExist() {
        ScramLogin login = scram("stranger");
        List<String> told = new ArrayList<>();
        login.verify(
                SIGNED,
                new byte[32],
                Runnable::run,
                (_, no) -> told.add(Objects.requireNonNull(no).message()));

        assertThat(login.iterations()).isEqualTo(12_345);
        assertThat(login.salt())
                .isEqualTo(scram("stranger").salt())
                .isNotEqualTo(scram("other").salt());
        assertThat(told).containsExactly("user name or password is wrong");
        assertThatThrownBy(login::serverSignature).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void unknownNamesImitateTheKeysOfRealUsers() {
        storeKeys("from-kafka-tool", 4_096, "1v2k3hq0ae9z8x7c6b5n4m3l2".getBytes(UTF_8));
        assertThat(scram("stranger").iterations()).isEqualTo(4_096);
        assertThat(scram("stranger").salt()).asString().matches("[0-9a-z]{25}");

        storeKeys("from-console", 8_192, new byte[16]);
        assertThat(IntStream.range(0, 50).mapToObj(i -> scram("stranger-" + i)))
                .map(login -> login.iterations() + "/" + login.salt().length)
                .containsOnly("4096/25", "8192/16");
    }

    @Test
    void aLongDecoySaltIsNeitherPaddedNorSharedBetweenMechanisms() {
        List<ScramKeys> keys =
                Stream.of(ScramMechanism.values())
                        .map(it -> ScramKeys.ofPassword(it, 4_096, new byte[64], SIGNED))
                        .toList();
        done(
                users.update(
                        TenantId.DEFAULT, "long-salts", _ -> new StoredCredential("", keys, null)));

        byte[] salt = scram("stranger").salt();

        assertThat(salt).hasSize(64).isEqualTo(scram("stranger").salt());
        assertThat(Arrays.copyOfRange(salt, 32, 64))
                .isNotEqualTo(new byte[32])
                .isNotEqualTo(Arrays.copyOf(salt, 32));
        ScramLogin other = security.scram(claimed("stranger"), ScramMechanism.SHA_512);
        assertThat(Objects.requireNonNull(other).salt()).hasSize(64).isNotEqualTo(salt);
    }

    private void storeKeys(String name, int iterations, byte[] salt) {
        var keys = ScramKeys.ofPassword(ScramMechanism.SHA_256, iterations, salt, SIGNED);
        var credential = new StoredCredential("", List.of(keys), null);
        done(users.update(TenantId.DEFAULT, name, _ -> credential));
    }

    private ScramLogin scram(String name) {
        return Objects.requireNonNull(security.scram(claimed(name), ScramMechanism.SHA_256));
    }

    private void store(String name, @Nullable String secret) {
        var credential = new StoredCredential("hash", List.of(), secret);
        done(users.update(TenantId.DEFAULT, name, _ -> credential));
    }

    /** Who was let in, or why not. */
    private String verify(String name) {
        List<String> told = new ArrayList<>();
        security.verify(
                claimed(name),
                SIGNATURE,
                SIGNED,
                Runnable::run,
                (admission, refusal) ->
                        told.add(
                                admission == null
                                        ? Objects.requireNonNull(refusal).message()
                                        : admission.principal().name()));
        return told.getFirst();
    }

    private static Credentials claimed(String name) {
        return new Credentials(name, null, "", "test", new InetSocketAddress("127.0.0.1", 1));
    }
}
