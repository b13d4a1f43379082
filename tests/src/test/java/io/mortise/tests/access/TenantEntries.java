// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.tests.plugin.Tokens;
import io.mortise.tests.tenants.Account;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Lets users of other tenants try to enter the scenario's tenant, where a rule names them. */
final class TenantEntries {
    private static final String PATH = "tenant entry";
    private static final String TOPIC = "news";

    private TenantEntries() {}

    static void check(Stage stage) throws Exception {
        String tenant = stage.scenario().tenant();
        boolean isolated = stage.scenario().isolated();
        User stranger =
                allow(
                        stage,
                        stage.owner()
                                .store(
                                        new Account("stranger-" + tenant + "@other", "other"),
                                        "'role': 'administrator'"));
        User guest =
                allow(
                        stage,
                        stage.owner()
                                .store(new Account("guest-" + tenant, "default"), "'role': null"));
        User bearer = allow(stage, new Account("bearer-" + tenant, "default"));
        String path = "/messages?topic=" + TOPIC;
        read(stage, stranger, Verdict.DENY, () -> stage.marks(stranger, "GET", path, ""));
        read(stage, guest, Verdict.of(!isolated), () -> stage.marks(guest, "GET", path, ""));
        read(
                stage,
                bearer,
                isolated ? Verdict.DENY : Verdict.allowBy(Clause.TOKEN_USER_WITHOUT_NAMESAKE),
                () -> readWithToken(stage, bearer, path));
        stage.probes()
                .request(
                        PATH,
                        stranger,
                        "connects with AMQP",
                        Verdict.DENY,
                        connects(stage, stranger));
        stage.probes()
                .request(
                        PATH,
                        guest,
                        "connects with AMQP",
                        Verdict.of(!isolated),
                        connects(stage, guest));
    }

    private static User allow(Stage stage, Account account) {
        stage.owner()
                .add(
                        List.of(
                                Rule.of(
                                        "User:" + account.name(),
                                        "allow read topic literal " + TOPIC)));
        return new User(account.name(), account, List.of());
    }

    private static void read(Stage stage, User user, Verdict verdict, Probes.Reader reader)
            throws Exception {
        stage.probes()
                .read(PATH, user, TOPIC, stage.topology().inTopic(TOPIC), _ -> verdict, reader);
    }

    private static Set<String> readWithToken(Stage stage, User user, String path) throws Exception {
        var uri =
                URI.create(
                        "http://127.0.0.1:%d/api/v1%s&tenant=%s"
                                .formatted(
                                        stage.broker().port("admin"),
                                        path,
                                        stage.scenario().tenant()));
        var request =
                HttpRequest.newBuilder(uri)
                        .header("Authorization", "Bearer " + Tokens.token(user.name(), 600))
                        .build();
        HttpResponse<String> response =
                stage.http().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isIn(200, 403);
        return Message.marksIn(response.body());
    }

    private static boolean connects(Stage stage, User user) throws TimeoutException {
        try (var _ = new AmqpClient(stage, user)) {
            return true;
        } catch (IOException e) {
            assertThat(e).hasStackTraceContaining("reply-code=530");
            return false;
        }
    }
}
