// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static io.mortise.tests.login.AuthenticatorHost.logIn;
import static io.mortise.tests.login.AuthenticatorHost.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;

import io.mortise.auth.http.HttpAuth;
import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.ExternalAuthenticator;
import io.mortise.spi.security.GroupNames;
import io.mortise.spi.security.GroupSource;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The requests of auth-http, and its verdicts on the answers of a service. */
class HttpAuthenticatorTest {
    private record Request(
            String path, @Nullable String type, @Nullable String authorization, String body) {}

    private static final List<Request> REQUESTS = new CopyOnWriteArrayList<>();
    private static volatile HttpHandler responder = HttpExchange::close;
    private static HttpsService service;
    private static AuthenticatorHost host;
    private static Authenticator http;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        service = new HttpsService(folder, "127.0.0.1", HttpAuthenticatorTest::handle);
        host = new AuthenticatorHost("auth-http", new HttpAuth());
        http = open();
    }

    private static void handle(HttpExchange exchange) throws IOException {
        REQUESTS.add(
                new Request(
                        exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                        exchange.getRequestHeaders().getFirst("Content-Type"),
                        exchange.getRequestHeaders().getFirst("Authorization"),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
        responder.handle(exchange);
    }

    @BeforeEach
    void reset() {
        REQUESTS.clear();
        answer(200, "allow");
    }

    @AfterAll
    static void stop() {
        host.close();
        service.close();
    }

    private static Authenticator open(String... changes) throws Exception {
        return host.open(
                Map.of(
                        "url",
                        service.url("/login"),
                        "groupsUrl",
                        service.url("/groups"),
                        "caCertificate",
                        service.caCertificate(),
                        "timeoutSeconds",
                        "60"),
                changes);
    }

    /** Makes the service answer with a body in which single quotes stand for double ones. */
    private static void answer(int status, String body) {
        responder = it -> HttpsService.respond(it, status, body.replace('\'', '"'));
    }

    @Test
    void credentialsStayTextInBothFormats() throws Exception {
        Authenticator form =
                open(
                        "format",
                        "form",
                        "sendClientDetails",
                        "true",
                        "authorization",
                        "Bearer t",
                        "tenant",
                        "acme");

        assertThat(logIn(http, "a\",\"b", "ü\\")).isEqualTo("default/a\",\"b []");
        assertThat(logIn(form, "a&b=c", "ü +")).isEqualTo("acme/a&b=c []");

        assertThat(REQUESTS)
                .containsExactly(
                        new Request(
                                "POST /login",
                                "application/json",
                                null,
                                "{\"username\":\"a\\\",\\\"b\",\"password\":\"ü\\\\\"}"),
                        new Request(
                                "POST /login",
                                "application/x-www-form-urlencoded",
                                "Bearer t",
                                "username=a%26b%3Dc&password=%C3%BC+%2B&clientid=meter-1&protocol=mqtt&peerhost=127.0.0.1"));
        assertThat(((ExternalAuthenticator) http).usesClientDetails()).isFalse();
        assertThat(((ExternalAuthenticator) form).usesClientDetails()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    200 | {'result': 'allow', 'user': 'ann', 'tenant': 'acme', 'groups': ['b', 'a', '*', '']} | acme/ann [a, b]
                    200 | {'acl': [{'result': 'deny'}], 'is_superuser': true, 'user': null, 'result': 'allow'} | default/Ann []
                    200 | allow monitoring ops                        | default/Ann [monitoring, ops]
                    204 | ""                                          | default/Ann []
                    200 | {'result': 'deny'}                          | BAD_CREDENTIALS
                    200 | deny not today                              | BAD_CREDENTIALS
                    401 | allow                                       | BAD_CREDENTIALS
                    403 | ""                                          | BAD_CREDENTIALS
                    200 | {'result': 'ignore'}                        | abstains
                    404 | {'result': 'ignore'}                        | NOT_READY
                    500 | allow                                       | NOT_READY
                    200 | ""                                          | NOT_READY
                    200 | allowed                                     | NOT_READY
                    200 | {}                                          | NOT_READY
                    200 | {'result': 'allow'                          | NOT_READY
                    200 | {'result': 'allow'} {}                      | NOT_READY
                    200 | {'result': 'deny', 'result': 'allow'}       | NOT_READY
                    200 | {'result': 'allow', 'tenant': 'a/b'}        | NOT_READY
                    200 | {'result': 'allow', 'groups': 'a'}          | NOT_READY
                    200 | {'result': 'allow', 'groups': ['a', ['b']]} | NOT_READY
                    """)
    void anAnswerBecomesAVerdict(int status, String body, String verdict) {
        answer(status, body);
        assertThat(logIn(http, "Ann", "secret")).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "201, allow, default/ann []",
        "200, Allow Staff, default/ann [Staff]",
        "201, DENY, BAD_CREDENTIALS",
        "201, '', NOT_READY",
        "202, allow, NOT_READY",
        "200, Allowed, NOT_READY"
    })
    void onlyTheFormatOfRabbitMqAccepts201AndAnyCase(int status, String body, String verdict)
            throws Exception {
        answer(status, body);
        assertThat(logIn(open("format", "form"), "ann", "secret")).isEqualTo(verdict);
        assertThat(logIn(http, "ann", "secret")).isEqualTo("NOT_READY");
    }

    @Test
    void credentialsResponsesAndGroupsAreBounded() {
        assertThat(logIn(http, "ann", "x".repeat(65_536))).isEqualTo("BAD_CREDENTIALS");
        assertThat(logIn(http, "ann", new byte[] {(byte) 0xFF})).isEqualTo("BAD_CREDENTIALS");
        assertThat(REQUESTS).isEmpty();

        answer(200, "allow" + " ".repeat((256 << 10) - 5));
        assertThat(logIn(http, "ann", "secret")).isEqualTo("default/ann []");
        answer(200, "allow" + " ".repeat(256 << 10));
        assertThat(logIn(http, "ann", "secret")).isEqualTo("NOT_READY");

        answer(
                200,
                "allow"
                        + IntStream.rangeClosed(0, GroupNames.MAX_GROUPS)
                                .mapToObj(it -> " g" + it)
                                .collect(Collectors.joining()));
        assertThat(logIn(http, "ann", "secret")).isEqualTo("BAD_CREDENTIALS");
    }

    @Test
    void aRedirectIsNotFollowed() {
        responder =
                it -> {
                    it.getResponseHeaders().add("Location", service.url("/other"));
                    HttpsService.respond(it, 307, "");
                };
        assertThat(logIn(http, "ann", "secret")).isEqualTo("NOT_READY");
        assertThat(REQUESTS).extracting(Request::path).containsExactly("POST /login");
    }

    @Test
    void aRequestOnAClosedConnectionIsSentOnceMore() {
        responder =
                it -> {
                    answer(200, "allow");
                    it.close();
                };
        assertThat(logIn(http, "ann", "secret")).isEqualTo("default/ann []");
        assertThat(REQUESTS).hasSize(2);
    }

    @Test
    @Timeout(50)
    void aStalledBodyTimesOut() throws Exception {
        responder =
                it -> {
                    it.sendResponseHeaders(200, 0);
                    it.getResponseBody().write("allow".getBytes(UTF_8));
                    it.getResponseBody().flush();
                };
        assertThat(logIn(open("timeoutSeconds", "2"), "ann", "secret")).isEqualTo("NOT_READY");
    }

    @Test
    void tlsNeedsATrustedCertificateForTheHostName(@TempDir Path folder) throws Exception {
        assertThat(logIn(open("caCertificate", "-"), "ann", "secret")).isEqualTo("NOT_READY");
        try (var other = new HttpsService(folder, "127.0.0.2", HttpAuthenticatorTest::handle)) {
            Authenticator misnamed =
                    open("groupsUrl", other.url("/"), "caCertificate", other.caCertificate());
            assertThatThrownBy(() -> poll(misnamed, "default", "ann"))
                    .hasMessageContaining("No subject alternative names matching");
        }
        assertThat(REQUESTS).isEmpty();
    }

    @Test
    void aPollTellsAMissingUserFromAFailure() throws Exception {
        answer(200, "{'result': 'allow', 'groups': ['staff']}");
        assertThat(poll(http, "acme", "ann")).containsExactly("staff");
        assertThat(REQUESTS.getFirst().path()).isEqualTo("POST /groups");
        assertThat(LoginBroker.JSON.readValue(REQUESTS.getFirst().body(), Object.class))
                .isEqualTo(Map.of("username", "ann", "tenant", "acme"));

        for (String gone : List.of("deny", "ignore", "{'result': 'allow', 'tenant': 'other'}")) {
            answer(200, gone);
            assertThat(poll(http, "acme", "ann")).isNull();
        }
        for (int status : new int[] {401, 404, 503}) {
            answer(status, "deny");
            assertThatThrownBy(() -> poll(http, "acme", "ann")).isInstanceOf(IOException.class);
        }
        assertThat(((GroupSource) open("groupsUrl", "-")).canLookUpGroups()).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    url            | -                | url is required
                    url            | ftp://a          | url must begin with
                    groupsUrl      | https://a:b@c/   | groupsUrl must not contain a user
                    format         | xml              | format is 'xml'
                    authorization  | Bearer ü         | authorization must be one line
                    caCertificate  | /etc/ca.pem      | caCertificate must be certificates as PEM
                    tenant         | a/b              | tenant is invalid
                    timeoutSeconds | 61               | timeoutSeconds is 61
                    """)
    void invalidSettingsAreRefused(String key, String value, String message) {
        assertThatThrownBy(() -> open(key, value))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("plugins.auth-http." + message);
    }
}
