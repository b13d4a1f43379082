// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.login;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;

import io.mortise.auth.http.HttpAuth;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.testing.security.AuthenticatorTck;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@Tag("system")
class HttpTckTest extends AuthenticatorTck {
    private static final Account ANN = new Account("ann", "a long password of ann");
    private static final String TOKEN = "token-of-the-broker";
    private static HttpsService service;

    @BeforeAll
    static void startService(@TempDir Path folder) throws Exception {
        service = new HttpsService(folder, "127.0.0.1", HttpTckTest::answer);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        JsonNode request = LoginBroker.JSON.readTree(exchange.getRequestBody());
        boolean lookup = exchange.getRequestURI().getPath().equals("/groups");
        String result;
        if (!request.path("username").asText().equals(ANN.name())) {
            result = "ignore";
        } else {
            result =
                    lookup || request.path("password").asText().equals(ANN.password())
                            ? "allow"
                            : "deny";
        }
        HttpsService.respond(
                exchange, 200, "{\"result\":\"%s\",\"groups\":[\"staff\"]}".formatted(result));
    }

    @AfterAll
    static void stopService() {
        service.close();
    }

    @Override
    protected Authenticator open() throws Exception {
        Map<String, String> settings =
                Map.of(
                        "url", service.url("/login"),
                        "groupsUrl", service.url("/groups"),
                        "caCertificate", service.caCertificate(),
                        "authorization", "Bearer " + TOKEN,
                        "timeoutSeconds", "60");
        return new HttpAuth().open(context(AuthenticatorHost.withDefaults("auth-http", settings)));
    }

    @Override
    protected Account account() {
        return ANN;
    }

    @Override
    protected List<String> secrets() {
        return List.of(TOKEN);
    }

    @Override
    protected void away() {
        service.stop();
    }

    @Override
    protected void back() throws IOException {
        service.start();
    }
}
