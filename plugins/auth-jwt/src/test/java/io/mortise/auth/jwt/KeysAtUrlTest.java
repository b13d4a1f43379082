// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.Base64URL;
import com.sun.net.httpserver.HttpServer;

import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.RefreshedKeys;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Keys that an issuer serves, and changes. */
class KeysAtUrlTest {
    private final World world = new World();
    private HttpServer server;
    private volatile String served = "";
    private volatile Runnable beforeResponse = () -> {};
    private volatile int status = 200;
    private final AtomicInteger requests = new AtomicInteger();

    @BeforeEach
    void serve() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/keys",
                exchange -> {
                    requests.incrementAndGet();
                    beforeResponse.run();
                    byte[] body = served.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private Authenticator open() {
        return world.open("keys", "http://127.0.0.1:" + server.getAddress().getPort() + "/keys");
    }

    private boolean takes(Authenticator plugin, Issuer issuer) throws Exception {
        String token = issuer.token(world.claims("", 60));
        return World.judge(plugin, null, token).principal() != null;
    }

    @Test
    void aTokenOfANewKeyHasThemReadAgain() throws Exception {
        Issuer old = Issuer.of("old", "RS256");
        Issuer fresh = Issuer.of("fresh", "ES256");
        served = "{\"keys\":[" + old.jwk() + "]}";
        Authenticator plugin = open();
        assertThat(takes(plugin, old)).isTrue();
        assertThat(requests).hasValue(1);
        served = "{\"keys\":[" + fresh.jwk() + "]}";
        assertThat(takes(plugin, fresh)).as("so soon after the last request").isFalse();
        assertThat(requests).hasValue(1);
        world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(10));
        assertThat(takes(plugin, fresh)).isTrue();
        assertThat(takes(plugin, old)).isFalse();
        assertThat(requests).hasValue(2);
    }

    @Test
    void theyAreReadAgainFromTimeToTimeAndStayWhileTheIssuerIsAway() throws Exception {
        Issuer old = Issuer.of("old", "RS256");
        Issuer fresh = Issuer.of("fresh", "ES256");
        served = "{\"keys\":[" + old.jwk() + "]}";
        Authenticator plugin = open();
        status = 503;
        world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(300));
        status = 200;
        served = "<html>an error, politely</html>";
        world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(300));
        assertThat(requests).hasValue(3);
        assertThat(takes(plugin, old)).isTrue();
        served = "{\"keys\":[" + fresh.jwk() + "]}";
        world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(300));
        assertThat(requests).hasValue(4);
        assertThat(takes(plugin, old)).isFalse();
        assertThat(takes(plugin, fresh)).isTrue();
        assertThat(requests).hasValue(4);
    }

    @Test
    void anIssuerThatIsAwayAtTheStartIsAskedLater() throws Exception {
        Issuer issuer = Issuer.of("a", "EdDSA");
        status = 404;
        Authenticator plugin = open();
        assertThat(takes(plugin, issuer)).isFalse();
        status = 200;
        served = "{\"keys\":[" + issuer.jwk() + "]}";
        world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(10));
        assertThat(takes(plugin, issuer)).isTrue();
    }

    /** Everybody could sign with it. */
    @Test
    void aSecretThatIsServedIsNone() throws Exception {
        Issuer issuer = Issuer.of("a", "EdDSA");
        String secret = "a secret of thirty-two bytes, or more";
        String oct = "{\"kty\":\"oct\",\"k\":\"" + Base64URL.encode(secret) + "\"}";
        served = "{\"keys\":[" + oct + "," + issuer.jwk() + "]}";
        Authenticator plugin = open();
        assertThat(takes(plugin, issuer)).isTrue();
        String token = Issuer.hmac(secret, "{\"alg\":\"HS256\"}", world.claims("", 60));
        assertThat(World.judge(plugin, null, token).principal()).isNull();
    }

    @Test
    void aWithdrawnKeyIsRefusedWhateverRemains() throws Exception {
        Issuer old = Issuer.of("old", "ES256");
        Issuer fresh = Issuer.of("fresh", "ES256");
        String commented = old.pem().replaceAll("(?m)^", "# ") + "\n";
        String unusable = "{\"kty\":\"EC\",\"crv\":\"BP-256\",\"x\":\"AA\",\"y\":\"AA\"},null,7";
        String damaged = "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n";
        Authenticator plugin = open();
        for (String next :
                List.of(
                        "{\"keys\":[]}",
                        "{\"keys\":null}",
                        "{\"keys\":[%s],\"pem\":\"%s\"}"
                                .formatted(fresh.jwk(), old.pem().replaceAll("\\R", "\\\\n")),
                        "{\"keys\":[" + unusable + "]}",
                        "{\"keys\":[" + unusable + "," + fresh.jwk() + "]}",
                        commented,
                        commented + fresh.pem(),
                        damaged + fresh.pem())) {
            refreshWith(old.pem());
            assertThat(takes(plugin, old)).isTrue();
            refreshWith(next);
            assertThat(takes(plugin, old)).as(next).isFalse();
            assertThat(takes(plugin, fresh))
                    .as(next)
                    .isEqualTo(next.contains(fresh.jwk()) || next.contains(fresh.pem()));
            assertThat(((RefreshedKeys) plugin).hasStaleKeys()).isFalse();
        }
    }

    @Test
    void keysAreStaleWhileTheAnswerIsNoKeySet() throws Exception {
        Issuer issuer = Issuer.of("a", "ES256");
        Authenticator plugin = open();
        for (String answer : List.of("", "null", "{}", issuer.pem().substring(0, 50))) {
            refreshWith(issuer.pem());
            assertThat(((RefreshedKeys) plugin).hasStaleKeys()).isFalse();
            refreshWith(answer);
            assertThat(((RefreshedKeys) plugin).hasStaleKeys()).as(answer).isTrue();
            assertThat(takes(plugin, issuer)).isTrue();
        }
    }

    @Test
    void keysAreStaleWhileAResponseIsOverdue() throws Exception {
        served = Issuer.of("a", "ES256").pem();
        var plugin = (RefreshedKeys) open();
        refreshWith(served);
        List<Boolean> stale = new CopyOnWriteArrayList<>();
        beforeResponse =
                () -> {
                    stale.add(plugin.hasStaleKeys());
                    world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(30));
                    stale.add(plugin.hasStaleKeys());
                };
        world.clock.advanceNanos(TimeUnit.SECONDS.toNanos(10));
        assertThat(takes((Authenticator) plugin, Issuer.of("unknown", "ES256"))).isFalse();
        assertThat(stale).containsExactly(false, true);
        assertThat(plugin.hasStaleKeys()).isFalse();
    }

    private void refreshWith(String text) {
        served = text;
        world.scheduler.advanceNanos(TimeUnit.SECONDS.toNanos(300));
    }
}
