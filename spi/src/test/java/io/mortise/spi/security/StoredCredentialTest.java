// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.security;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import java.util.Base64;
import java.util.List;

class StoredCredentialTest {
    private static final Base64.Decoder BASE64 = Base64.getDecoder();
    private static final ScramKeys PENCIL =
            ScramKeys.ofPassword(
                    ScramMechanism.SHA_256,
                    4096,
                    BASE64.decode("W22ZaJ0SNY7soEsUEjb6gQ=="),
                    "pencil".getBytes(UTF_8));

    @Test
    void keysAgreeWithTheExampleOfRfc7677() {
        String nonce = "rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
        byte[] message =
                ("n=user,r=rOprNGfwEbeRWgbNEkqO,r="
                                + nonce
                                + ",s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096,c=biws,r="
                                + nonce)
                        .getBytes(UTF_8);
        byte[] proof = BASE64.decode("dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");

        assertThat(PENCIL.matchesProof(message, proof)).isTrue();
        assertThat(PENCIL.matchesProof(message, new byte[32])).isFalse();
        assertThat(PENCIL.matchesProof(message, new byte[0])).isFalse();
        assertThat(PENCIL.serverSignature(message))
                .isEqualTo(BASE64.decode("6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="));
    }

    @Test
    void everyPartComesBackAndAForeignHashStaysWhole() {
        var all = new StoredCredential("{SHA} a b ", List.of(PENCIL), "s p\u00e4ce$");

        assertThat(StoredCredential.parse(all.text())).isEqualTo(all);
        assertThat(StoredCredential.parse("{SHA} a b ").text()).isEqualTo("{SHA} a b ");
        assertThat(all.toString()).doesNotContain("SHA}", "ce$");
    }

    @Test
    void malformedPartsAreSomebodysHash() {
        for (String text :
                List.of("scram-sha-256$x", "scram-sha-512$1$YQ==$YQ==$YQ==", "signing-secret$")) {
            var signing = new StoredCredential(text, List.of(), "secret");
            assertThat(StoredCredential.parse(signing.text())).isEqualTo(signing);
        }
    }

    @Test
    void addingAPartKeepsTheOthers() {
        var password = new StoredCredential("", List.of(PENCIL), null);
        StoredCredential signing = password.withSigningSecret("one");

        assertThat(signing.keepsAllOf(password)).isTrue();
        assertThat(password.keepsAllOf(signing)).isFalse();
        assertThat(signing.withSigningSecret("two").keepsAllOf(signing)).isFalse();
        assertThat(signing.withPasswordOf(StoredCredential.parse("hash")))
                .isEqualTo(new StoredCredential("hash", List.of(), "one"));
    }
}
