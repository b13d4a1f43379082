// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.kafka;

import static io.mortise.tests.kafka.SecuredBroker.assertRefused;
import static io.mortise.tests.kafka.SecuredBroker.topics;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;

import io.mortise.tests.amqp.ForeignProgram;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

/** Logging in by OAUTHBEARER, and sessions that end with their token. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class TokenLoginTest {
    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String ISSUER = "https://id.example";

    private Path folder;
    private ECKey signer;
    private SecuredBroker broker;

    @BeforeAll
    void start(@TempDir Path files, @TempDir Path data) throws Exception {
        folder = files;
        signer = new ECKeyGenerator(Curve.P_256).generate();
        Files.writeString(folder.resolve("jwks.json"), new JWKSet(signer).toString());
        String config =
                """
                  auth-jwt: {keys: "%sjwks.json", issuer: "%s", audience: mortise, clockSkewSeconds: 0}
                  protocol-kafka: {connections.max.reauth.ms: 3600000}
                """
                        .formatted(folder.toUri(), ISSUER);
        broker = new SecuredBroker(data, config, "auth-jwt");
        try (Admin root = broker.admin("root")) {
            root.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        }
    }

    @AfterAll
    void stop() {
        broker.close();
        System.clearProperty(ALLOWED_URLS);
    }

    @Test
    void aTokenNamesItsUser() throws Exception {
        broker.command("acl add --user service --operation describe t");

        assertThat(topics(bearer(token(signer, claims())))).containsExactly("t");
        assertRefused(bearer(token(signer, claims().issuer("other"))), "another issuer");
        assertRefused(bearer(token(signer, claims().audience("other"))), "another audience");
        assertRefused(
                bearer(token(new ECKeyGenerator(Curve.P_256).generate(), claims())),
                "not signed by a known key");
    }

    /** kcat cannot be given a signed token, so librdkafka gets it from Python. */
    @Test
    void librdkafkaLogsInWithAToken() throws Exception {
        Files.writeString(
                folder.resolve("bearer.py"),
                """
                import os, sys, time
                from confluent_kafka import Producer
                producer = Producer({
                    'bootstrap.servers': os.environ['URL'], 'security.protocol': 'SASL_PLAINTEXT',
                    'sasl.mechanism': 'OAUTHBEARER', 'oauth_cb': lambda _: (sys.argv[1], time.time() + 600)})
                producer.produce('t', b'x', on_delivery=lambda error, _: print('error:', error))
                producer.flush(120)
                """);
        String token = token(signer, claims().subject("root"));

        assertThat(
                        ForeignProgram.run(
                                folder,
                                broker.bootstrap(),
                                ForeignProgram.PYTHON,
                                "bearer.py",
                                token))
                .contains("error: None");
    }

    @Test
    void anUnsignedTokenIsRefused() throws Exception {
        assertRefused(
                broker.sasl(
                        "OAUTHBEARER",
                        "oauthbearer.OAuthBearerLoginModule required"
                                + " unsecuredLoginStringClaim_sub=\"root\""),
                "token");
    }

    @Test
    void aSessionLastsAsLongAsItsTokenAndIsRenewedByTheSameUserOnly() throws Exception {
        try (var client = new SchemaClient(broker.port("kafka"), "")) {
            assertThat(lifetime(show(client, claims()))).isBetween(1L, 600_000L);
            assertThat(lifetime(show(client, claims().expirationTime(in(7_200)))))
                    .isEqualTo(3_600_000);
            assertThat(show(client, claims().subject("root")).toString())
                    .contains("cannot re-authenticate as another user");
            assertThat(client.ended()).isTrue();
        }
        try (var client = new SchemaClient(broker.port("kafka"), "")) {
            assertThat(show(client, claims().expirationTime(in(-1))).toString())
                    .contains("expired");
        }
    }

    private static long lifetime(Struct answer) {
        return (Long) answer.get("session_lifetime_ms");
    }

    private Struct show(SchemaClient client, JWTClaimsSet.Builder claims) throws Exception {
        client.call(ApiKeys.SASL_HANDSHAKE, 1, Map.of("mechanism", "OAUTHBEARER"));
        return client.authenticate("n,,\1auth=Bearer " + token(signer, claims) + "\1trace=x\1\1");
    }

    /**
     * The third connection, whose token lasts a second longer, shows when the others have expired.
     */
    @Test
    void anExpiredSessionMayFinishLoggingInAndDoNothingElse() throws Exception {
        try (var renewing = new SchemaClient(broker.port("kafka"), "");
                var stalling = new SchemaClient(broker.port("kafka"), "");
                var idle = new SchemaClient(broker.port("kafka"), "")) {
            Date expiry = in(4);
            for (SchemaClient client : List.of(renewing, stalling)) {
                show(client, claims().expirationTime(expiry));
                client.call(ApiKeys.SASL_HANDSHAKE, 1, Map.of("mechanism", "OAUTHBEARER"));
            }
            show(idle, claims().expirationTime(Date.from(expiry.toInstant().plusSeconds(1))));
            assertThat(idle.ended()).isTrue();

            assertThat(
                            lifetime(
                                    renewing.authenticate(
                                            "n,,\1auth=Bearer "
                                                    + token(signer, claims())
                                                    + "\1\1")))
                    .isPositive();
            assertThat(renewing.call(ApiKeys.METADATA, 1, Map.of()).getArray("brokers")).hasSize(1);
            stalling.send(ApiKeys.METADATA, 1, Map.of());
            assertThat(stalling.ended()).isTrue();
        }
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .subject("service")
                .issuer(ISSUER)
                .audience("mortise")
                .claim("scope", "kafka")
                .expirationTime(in(600));
    }

    private static Date in(long seconds) {
        return Date.from(Instant.now().plusSeconds(seconds));
    }

    private static String token(ECKey key, JWTClaimsSet.Builder claims) throws JOSEException {
        var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    /** Kafka's own handler, with the token in a file. */
    private Map<String, Object> bearer(String token) throws IOException {
        Path file = Files.writeString(Files.createTempFile(folder, "token", ""), token);
        String url = file.toUri().toURL().toString();
        System.setProperty(ALLOWED_URLS, url);
        Map<String, Object> config =
                broker.sasl("OAUTHBEARER", "oauthbearer.OAuthBearerLoginModule required");
        config.put(
                "sasl.login.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
        config.put("sasl.oauthbearer.token.endpoint.url", url);
        // The default one needs jose4j, which clients do not have.
        config.put("sasl.oauthbearer.jwt.validator.class", ClientJwtValidator.class);
        return config;
    }
}
