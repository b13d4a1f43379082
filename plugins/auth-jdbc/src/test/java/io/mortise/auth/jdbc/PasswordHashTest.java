// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.plugin.PluginConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The hashes were made with Python's hashlib and crypt, and the one of MD4 with OpenSSL. */
class PasswordHashTest {
    private static final String PASSWORD = "pässword";
    private static final String SALT = "NaCl";
    private static final String PBKDF2 = "pbkdf2 pbkdf2Iterations=10 pbkdf2KeyBytes=16 pbkdf2Mac=";
    private static final String BCRYPT = "$2b$04$abcdefghijklmnopqrstuu";

    /** The format is an algorithm, followed by other settings as NAME=VALUE. */
    private static boolean matches(String format, String password, String salt, String stored)
            throws Exception {
        Map<String, String> settings = new HashMap<>();
        for (String setting : ("algorithm=" + format).split(" ", -1)) {
            String[] pair = setting.split("=", 2);
            settings.put(pair[0], pair[1]);
        }
        PasswordHash hash = new JdbcSettings(new PluginConfig(settings)).passwordHash();
        return new PasswordChecker(hash, Duration.ofMinutes(1))
                .matches(password.getBytes(UTF_8), salt.getBytes(UTF_8), stored.getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({
        "md5, ba1c78b255e0eb576b0ca5789c4b6a18",
        "sha, 103a57d44e3393d236913a549be949f287e14776",
        "sha256, d30896a189d97b17858f12eac6f5e95faa8619b06edf6bdc9cf6b1927b71b337",
        "sha512, e569af6a52a6ed4a6ad9b2a76afbd77b289a46a8f1a8fd0fa07a806ca58c6ac0"
                + "7c6487c2bd90863ed6fc63d2bf1f211ffea6f7760597004e395c31096f9d9342",
        "sha256 saltPosition=suffix,"
                + " 9e860e7d92c4708cae4038772ce25e4b70e7bb847c0aca4cbb5cc0d30c754373",
        "sha256 saltPosition=disable,"
                + " 3478267b5612791b40988906b3a7897eb6ab501e04b95ed32f99d0afdf669d9c",
        PBKDF2 + "md4, 02729f2b8bec6f2654a8bc58547c7d43",
        PBKDF2 + "md5, 060d2bc82185c9317f62457612dad9e7",
        PBKDF2 + "ripemd160, 27a88f4561b3840c1a842fed8da2bca8",
        PBKDF2 + "sha, 16e3998be852d24e1c57b93557f4e792",
        PBKDF2 + "sha224, 4363b18aea2fd80cd64b116893a78cd4",
        PBKDF2 + "sha256, 158ca1d58a64b24ebeb33d2fad980924",
        PBKDF2 + "sha384, 23b6e7a44ab27696ceb68cd99801b39d",
        PBKDF2 + "sha512, c94163723c26af2f3297d57c80351b39",
        "pbkdf2 pbkdf2Iterations=4096 pbkdf2Mac=sha256,"
                + " 4e6616dd4a5f44161d58a904a15cab13eb9ddde2b104e9024ef9167f86afab9d"
    })
    void hexadecimalHashesMatchInEitherCase(String format, String hash) throws Exception {
        assertThat(matches(format, PASSWORD, SALT, hash)).isTrue();
        assertThat(matches(format, PASSWORD, SALT, hash.toUpperCase(Locale.ROOT))).isTrue();
        assertThat(matches(format, "password", SALT, hash)).isFalse();
        assertThat(matches(format, hash, SALT, hash)).isFalse();
        assertThat(matches(format, PASSWORD, "other", hash)).isEqualTo(format.endsWith("disable"));
        assertThatThrownBy(() -> matches(format, PASSWORD, SALT, hash.substring(0, 16)))
                .isInstanceOf(InvalidRowException.class);
    }

    @Test
    void pbkdf2AcceptsAnEmptySaltAndAKeyOfSeveralBlocks() throws Exception {
        String format = "pbkdf2 pbkdf2Iterations=10 pbkdf2KeyBytes=32 pbkdf2Mac=sha";
        String hash = "2637e43d68fe6324a80d53e4b9df9a8b2ce1ccaae1fa75dd4c93d4d59cb29661";
        assertThat(matches(format, PASSWORD, "", hash)).isTrue();
    }

    @Test
    void plainPasswordsAreSaltedAndComparedExactly() throws Exception {
        assertThat(matches("plain", "secret", "", "secret")).isTrue();
        assertThat(matches("plain", "secret", SALT, "NaClsecret")).isTrue();
        assertThat(matches("plain saltPosition=suffix", "secret", SALT, "secretNaCl")).isTrue();
        assertThat(matches("plain", "SECRET", "", "secret")).isFalse();
        assertThat(matches("plain", "secre", "", "secret")).isFalse();
        assertThat(matches("plain", "secret ", "", "secret")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"2a", "2b", "2y"})
    void bcryptIgnoresTheSaltColumn(String version) throws Exception {
        String hash = BCRYPT.replace("2b", version) + "m174eFeoTj0DHmtuueFaS3Wde4P7wHG";
        assertThat(matches("bcrypt", PASSWORD, SALT, hash)).isTrue();
        assertThat(matches("bcrypt", "password", SALT, hash)).isFalse();
    }

    @Test
    void bcryptUsesTheFirst72Bytes() throws Exception {
        String hash = BCRYPT + "bzadhGtS2zEF.gu0yd0opP6cVzb.e0i";
        assertThat(matches("bcrypt", "x".repeat(80), "", hash)).isTrue();
        assertThat(matches("bcrypt", "x".repeat(71), "", hash)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"$2b$31$, cost is 31", "$2b$03$, cost is 3", "$2x$04$, format", "$1$, format"})
    void bcryptRefusesOtherCostsAndFormats(String prefix, String message) {
        assertThatThrownBy(() -> matches("bcrypt", PASSWORD, "", prefix + "a".repeat(53)))
                .isInstanceOf(InvalidRowException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("aaa");
    }

    @ParameterizedTest
    @CsvSource({
        "plain, NaCl",
        "bcrypt, " + BCRYPT + "byCG3zY1GIXMyxfivm.ClDiInHzxjiq",
        PBKDF2 + "sha256, 8de50d18ec9f7b1a666df1094bfce305"
    })
    void anEmptyPasswordOrHashNeverMatches(String format, String hashOfEmpty) throws Exception {
        assertThat(matches(format, "", SALT, hashOfEmpty)).isFalse();
        assertThat(matches(format, "\0", SALT, hashOfEmpty)).isFalse();
        assertThat(matches(format, "", "", "")).isFalse();
        assertThat(matches(format, PASSWORD, "", "")).isFalse();
    }
}
