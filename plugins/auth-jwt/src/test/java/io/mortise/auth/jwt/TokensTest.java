// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.Base64URL;

import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Admission;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Which tokens are taken, and what is said of the others. */
class TokensTest {
    private static final String SECRET = "a secret of thirty-two bytes, or more";
    private static final Principal ANN = new Principal(TenantId.DEFAULT, "ann", false);

    @TempDir Path files;
    private final World world = new World();

    private String url(String text) throws Exception {
        Path file = Files.createTempFile(files, "keys", "");
        return Files.writeString(file, text).toUri().toString();
    }

    private static String set(Issuer... issuers) {
        StringBuilder keys = new StringBuilder();
        for (Issuer issuer : issuers) {
            keys.append(keys.isEmpty() ? "" : ",").append(issuer.jwk());
        }
        return "{\"keys\":[" + keys + "]}";
    }

    private static @Nullable String fault(Authenticator plugin, String token) {
        Verdict verdict = World.judge(plugin, "somebody", token);
        return verdict.refusal() == null ? null : verdict.refusal().message();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS256", "ES256", "EdDSA"})
    void aSignedTokenIsItsSubjectUntilItExpires(String algorithm) throws Exception {
        Issuer issuer = Issuer.of("a", algorithm);
        Issuer stranger = Issuer.of("a", algorithm);
        for (String keys : new String[] {set(issuer), issuer.pem()}) {
            Authenticator plugin = new World().open("keys", url(keys));
            String token = issuer.token(world.claims("", 60));
            assertThat(World.judge(plugin, "somebody", token))
                    .isEqualTo(new Verdict(new Admission(ANN, 70_000), null));
            assertThat(fault(plugin, stranger.token(world.claims("", 60))))
                    .isEqualTo("the token is not signed by a known key");
            String other = issuer.token(world.claims("\"admin\":true,", 60));
            String forged = other.substring(0, other.lastIndexOf('.'));
            assertThat(fault(plugin, forged + token.substring(token.lastIndexOf('.'))))
                    .isEqualTo("the token is not signed by a known key");
        }
    }

    @Test
    void aSecretSignsToo() throws Exception {
        Authenticator plugin = world.open("secret", SECRET);
        String header = "{\"alg\":\"HS256\"}";
        assertThat(World.judge(plugin, null, Issuer.hmac(SECRET, header, world.claims("", 60))))
                .isEqualTo(Verdict.accept(ANN, 70_000));
        assertThat(fault(plugin, Issuer.hmac(SECRET + "!", header, world.claims("", 60))))
                .isEqualTo("the token is not signed by a known key");
        String bytes = Base64URL.encode(SECRET).toString();
        String jwks = "{\"keys\":[{\"kty\":\"oct\",\"k\":\"" + bytes + "\"}]}";
        Authenticator fromFile = new World().open("keys", url(jwks));
        assertThat(fault(fromFile, Issuer.hmac(SECRET, header, world.claims("", 60)))).isNull();
    }

    @Test
    void aPublicKeyIsNoSecretAndNoneIsNoSignature() throws Exception {
        Issuer issuer = Issuer.of("a", "RS256");
        Authenticator plugin = world.open("keys", url(issuer.pem()));
        String claims = world.claims("", 60);
        assertThat(fault(plugin, Issuer.hmac(issuer.pem(), "{\"alg\":\"HS256\"}", claims)))
                .isEqualTo("the token is not signed by a known key");
        String unsigned = Issuer.unsigned("{\"alg\":\"none\"}", claims);
        assertThat(World.judge(plugin, "ann", unsigned + ".")).isEqualTo(Verdict.ABSTAIN);
        assertThat(fault(plugin, Issuer.unsigned("{\"alg\":\"RS256\"}", claims) + ".AAAA"))
                .isEqualTo("the token is not signed by a known key");
    }

    @Test
    void otherPasswordsAreForOthersToJudge() {
        Authenticator plugin = world.open("secret", SECRET);
        for (String password : new String[] {"", "secret", "a.b.c", "e30.e30.e30", "\u00e9.."}) {
            assertThat(World.judge(plugin, "ann", password)).isEqualTo(Verdict.ABSTAIN);
        }
    }

    @Test
    void aTokenHasItsTime() throws Exception {
        Issuer issuer = Issuer.of("a", "ES256");
        Authenticator plugin = world.open("keys", url(set(issuer)));
        String token = issuer.token(world.claims("", 60));
        long later = world.clock.wallMillis() / 1_000 + 30;
        String early = issuer.token(world.claims("\"nbf\":" + later + ",", 60));
        assertThat(fault(plugin, token)).isNull();
        assertThat(fault(plugin, early)).isEqualTo("the token is not valid yet");
        world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(20));
        assertThat(fault(plugin, early)).isNull();
        world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(49));
        assertThat(World.judge(plugin, null, token)).isEqualTo(Verdict.accept(ANN, 1_000));
        world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        assertThat(fault(plugin, token)).isEqualTo("the token has expired");
        assertThat(fault(plugin, issuer.token("{\"sub\":\"ann\"}")))
                .isEqualTo("the token has no 'exp' claim, so it would never expire");
    }

    @Test
    void issuerAudienceAndNamesAreChecked() throws Exception {
        Issuer issuer = Issuer.of("a", "ES256");
        Authenticator plugin =
                world.open(
                        "keys",
                        url(set(issuer)),
                        "issuer",
                        "https://id.example",
                        "audience",
                        "plant",
                        "userClaim",
                        "device",
                        "checkUserName",
                        "true");
        String iss = "\"iss\":\"https://id.example\",";
        String aud = "\"aud\":[\"office\",\"plant\"],";
        String device = "\"device\":\"press-7\",";
        assertThat(fault(plugin, issuer.token(world.claims(aud + device, 60))))
                .isEqualTo("the token is from another issuer");
        String office = iss + "\"aud\":\"office\"," + device;
        assertThat(fault(plugin, issuer.token(world.claims(office, 60))))
                .isEqualTo("the token is for another audience");
        assertThat(fault(plugin, issuer.token(world.claims(iss + aud, 60))))
                .isEqualTo("the token names no user in 'device'");
        String good = issuer.token(world.claims(iss + aud + device, 60));
        assertThat(fault(plugin, good)).isEqualTo("the token belongs to another user");
        for (String name : new String[] {null, "", "press-7"}) {
            assertThat(World.judge(plugin, name, good).principal())
                    .isEqualTo(new Principal(TenantId.DEFAULT, "press-7", false));
        }
    }

    @Test
    void withoutAnAudienceATokenForAnyAudienceIsRefused() throws Exception {
        Issuer issuer = Issuer.of("a", "ES256");
        Authenticator plugin = world.open("keys", url(set(issuer)));

        String token = issuer.token(world.claims("\"aud\":\"wiki\",", 60));

        assertThat(fault(plugin, token)).contains("plugins.auth-jwt.audience is not set");
    }

    @Test
    void aKeyIsForWhatItsSetSays() throws Exception {
        Issuer issuer = Issuer.of("a", "RS256");
        String token = issuer.token(world.claims("", 60));
        String jwk = issuer.jwk();
        for (String changed :
                new String[] {
                    jwk.replace("\"sig\"", "\"enc\""),
                    jwk.replace("\"use\"", "\"alg\":\"PS256\",\"use\""),
                    jwk.replace("\"kid\":\"a\"", "\"kid\":\"b\"")
                }) {
            String both = "{\"keys\":[" + changed + "," + Issuer.of("c", "ES256").jwk() + "]}";
            assertThat(fault(new World().open("keys", url(both)), token))
                    .isEqualTo("the token is not signed by a known key");
        }
    }

    @Test
    void settingsThatCannotWorkAreRefused() throws Exception {
        refused("has neither");
        refused("has both", "keys", url("x"), "secret", SECRET);
        refused("secret has less than 32 bytes", "secret", "short");
        refused("must begin with https:, http: or file:", "keys", "conf/keys.json");
        refused("cannot be read", "keys", files.resolve("absent").toUri().toString());
        refused("not a valid JWKS or PEM key", "keys", url("[]"));
        refused(
                "not a valid JWKS or PEM key",
                "keys",
                url("-----BEGIN PUBLIC KEY-----\nA\n-----END PUBLIC KEY-----"));
        refused("no key that can verify tokens", "keys", url("{\"keys\":[]}"));
        refused("clockSkewSeconds is 301", "secret", SECRET, "clockSkewSeconds", "301");
    }

    private static void refused(String why, String... settings) {
        assertThatThrownBy(() -> new World().open(settings))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("plugins.auth-jwt")
                .hasMessageContaining(why);
    }
}
