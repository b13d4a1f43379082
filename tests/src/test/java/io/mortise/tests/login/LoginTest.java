// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.UsersFile;
import io.mortise.spi.testing.CapturedLog;
import io.mortise.tests.plugin.Tokens;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;

/** Links, sessions and roles. */
class LoginTest {
    @TempDir private static Path data;
    private static LoginBroker it;

    @BeforeAll
    static void start() throws Exception {
        it = LoginBroker.start(data);
    }

    @AfterAll
    static void stop() {
        it.close();
    }

    @Test
    void onlyTheFirstStartOffersALinkAndItCreatesNoUser(@TempDir Path fresh) throws Exception {
        try (var log = new CapturedLog();
                var first = LoginBroker.start(fresh)) {
            first.broker().announceConsole();
            assertThat(log.text()).contains("'mortise console' prints").doesNotContain("#token");

            String notice = String.valueOf(first.broker().consoleNotice());
            assertThat(notice)
                    .contains("http://localhost:" + first.broker().port("admin") + "/#token=");
            String body = "{'token': '" + notice.replaceAll(".*#token=(\\S+).*", "$1") + "'}";
            JsonNode login = first.call(200, "", "POST /login", body);
            assertThat(login.path("owner").asBoolean()).isTrue();
            String session = login.path("session").asText();
            assertThat(first.call(200, session, "GET /users").required("users")).isEmpty();
            assertThat(first.call(200, session, "GET /rules").required("rules")).isEmpty();
            assertThat(first.call(401, "", "POST /login", body).toString())
                    .contains("mortise console");
        }
        try (var second = LoginBroker.start(fresh)) {
            assertThat(second.broker().consoleNotice())
                    .contains("http://")
                    .doesNotContain("#token");
        }
    }

    @Test
    void theLogHasNoLinkWhereAnAdministratorCanLogIn(@TempDir Path fresh) throws Exception {
        var users =
                UsersFile.read(
                        "users.yaml", "users: [{name: ann, password: x, role: Administrator}]");
        try (EmbeddedBroker broker = LoginBroker.builder(fresh).users(users).start()) {
            assertThat(broker.consoleNotice()).contains("http://").doesNotContain("#token");
        }
        assertThatThrownBy(
                        () ->
                                UsersFile.read(
                                        "users.yaml",
                                        "users: [{name: a, password: x, role: admin}]"))
                .hasMessageContaining("administrator");
    }

    @Test
    void linksComeFromTheCommandLineAndFromNoSession() throws Exception {
        String token = it.command("console").trim().replaceAll(".*#token=", "");
        it.call(401, token, "GET /topics");
        String session =
                it.call(200, "", "POST /login", "{'token': '" + token + "'}")
                        .path("session")
                        .asText();
        it.call(200, session, "GET /plugins");
        it.call(403, session, "POST /login-links");
        it.call(403, it.user("chief", "administrator"), "POST /login-links");
    }

    @Test
    void thereIsNoDefaultPassword() throws Exception {
        for (String name :
                List.of("admin", "guest", "mortise", "", "ANONYMOUS", "BROKER", "(owner)")) {
            it.call(
                    401,
                    "",
                    "POST /login",
                    "{'user': '%s', 'password': '%s'}".formatted(name, name));
        }
        it.call(400, "", "POST /login", "{}");
        it.call(400, "", "POST /login", "no json");
        it.call(413, "", "POST /login", "{'user': 'a', 'password': '" + "x".repeat(17_000) + "'}");
    }

    @Test
    void namesAndPasswordsMayHaveAnyCharacter() throws Exception {
        String password = " é§ß密:%Ys+&;$#= ";
        it.call(
                200,
                it.owner(),
                "PUT /users/j%C3%BCrgen+m%2Fx",
                "{'password': '" + password + "', 'role': 'reader'}");
        JsonNode me = it.call(200, it.logIn("jürgen+m/x", password), "GET /me");
        assertThat(me.path("user").asText()).isEqualTo("jürgen+m/x");
        assertThat(me.path("role").asText()).isEqualTo("reader");
    }

    @Test
    void aSessionEndsByLogoutByAnotherPasswordAndWithItsUser() throws Exception {
        String first = it.user("eve", "reader");
        String second = it.logIn("eve", "eve-secret");
        assertThat(it.call(200, first, "GET /me").toString()).contains("\"eve\"", "reader");
        it.call(200, first, "POST /logout");
        it.call(401, first, "GET /me");
        it.call(200, second, "GET /me");
        it.call(200, it.owner(), "PUT /users/eve", "{'password': 'other'}");
        it.call(401, second, "GET /me");
        String third = it.logIn("eve", "other");
        it.call(200, it.owner(), "DELETE /users/eve");
        it.call(401, third, "GET /me");
    }

    @Test
    void aSessionEndsWithTheTokenThatBeganIt() throws Exception {
        String session = it.logIn("device", Tokens.token("device", 600));
        assertThat(it.call(200, session, "GET /me").path("expires").asLong())
                .isLessThan(System.currentTimeMillis() + 1_000_000);
    }

    @Test
    void eachRoleMayDoMoreThanTheOneBefore() throws Exception {
        String reader = it.user("rita", "reader");
        String operator = it.user("otto", "operator");
        String administrator = it.user("ada", "administrator");
        it.call(403, reader, "POST /topics", "{'name': 'roles'}");
        it.call(200, operator, "POST /topics", "{'name': 'roles'}");
        it.call(403, reader, "POST /messages", "{'topic': 'roles/a', 'value': 'x'}");
        it.call(200, operator, "POST /messages", "{'topic': 'roles/a', 'value': 'x'}");
        assertThat(it.call(200, reader, "GET /messages?topic=roles").path("messages")).hasSize(1);
        for (String path :
                List.of(
                        "clients",
                        "sessions",
                        "plugins",
                        "users",
                        "rules",
                        "audit",
                        "statistics")) {
            it.call(200, reader, "GET /" + path);
        }
        it.call(403, reader, "PATCH /topics/roles", "{'partitions': 9}");
        it.call(403, reader, "DELETE /topics/roles");
        it.call(403, operator, "PUT /users/otto", "{'role': 'administrator'}");
        it.call(403, operator, "PUT /users/new", "{'password': 'x'}");
        it.call(403, operator, "POST /plugins/auth-jwt/stop");
        it.call(403, operator, "POST /backups", "{'file': '/nowhere'}");
        it.call(200, administrator, "PUT /users/otto", "{'role': 'reader'}");
        it.call(403, operator, "DELETE /topics/roles");
        it.call(200, administrator, "DELETE /topics/roles");
    }

    @Test
    void whoMayOnlyCreateUsersGivesNoRole() throws Exception {
        it.call(200, it.owner(), "PUT /users/clerk", "{'password': 'x'}");
        it.command(
                "acl",
                "add",
                "--user",
                "clerk",
                "--resource",
                "user",
                "--operation",
                "create",
                "*");
        String clerk = it.logIn("clerk", "x");
        it.call(403, clerk, "PUT /users/friend", "{'password': 'x', 'role': 'administrator'}");
        it.call(200, clerk, "PUT /users/friend", "{'password': 'x'}");
        it.call(400, it.owner(), "PUT /users/ANONYMOUS", "{'password': 'x', 'role': 'reader'}");
        it.call(400, it.owner(), "PUT /users/*", "{'password': 'x', 'role': 'reader'}");
        it.call(404, it.owner(), "PUT /users/absent", "{'role': 'reader'}");
    }

    @Test
    void anotherRoleLeavesAUsersOwnRules() throws Exception {
        it.command("user", "put", "sam", "--generate", "--role", "operator");
        it.command("acl", "add", "--user", "sam", "own");
        assertThat(it.command("user", "list")).containsPattern("sam +operator");
        it.command("user", "role", "sam", "none");
        assertThat(it.call(200, it.owner(), "GET /rules").path("rules"))
                .filteredOn(rule -> rule.path("principal").asText().equals("User:sam"))
                .extracting(rule -> rule.path("pattern").asText())
                .containsExactly("own");
    }

    @Test
    void aCheckNamesTheRulesThatDecide() throws Exception {
        it.user("kim", "reader");
        it.command(
                "acl", "add", "--deny", "--user", "kim", "--operation", "read", "plant/+/secret");
        String check = "GET /rules/check?user=kim&name=plant/1/";
        JsonNode allowed = it.call(200, it.owner(), check + "open&operation=read");
        assertThat(allowed.path("allowed").asBoolean()).isTrue();
        assertThat(allowed.path("rules").findValuesAsText("pattern")).containsExactly("*");
        JsonNode denied = it.call(200, it.owner(), check + "secret&operation=READ");
        assertThat(denied.path("allowed").asBoolean()).isFalse();
        assertThat(denied.path("rules").findValuesAsText("pattern"))
                .containsExactly("plant/+/secret");
        assertThat(it.call(200, it.owner(), check + "open&operation=write").path("reason").asText())
                .isEqualTo("no rule allows it");
        it.call(400, it.owner(), check + "open&operation=publish");
    }

    @Test
    void pagesNeedNoLoginAndLeadNowhereElse() throws Exception {
        HttpResponse<String> page =
                it.http().send(it.request("", "/").build(), BodyHandlers.ofString());
        assertThat(page.body()).containsIgnoringCase("<html");
        assertThat(page.headers().firstValue("content-security-policy").orElseThrow())
                .contains("default-src 'none'")
                .doesNotContain("unsafe");
        for (String path :
                List.of(
                        "/../META-INF/mortise/plugin.json",
                        "/%2e%2e/META-INF/mortise/plugin.json",
                        "/assets",
                        "/%6detrics",
                        "//api/v1/users",
                        "/health/live/../../api/v1/users",
                        "/%zz")) {
            try (var socket = new Socket("127.0.0.1", it.broker().port("admin"))) {
                socket.getOutputStream()
                        .write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
                assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                        .as(path)
                        .startsWith("HTTP/1.1 404");
            }
        }
    }
}
