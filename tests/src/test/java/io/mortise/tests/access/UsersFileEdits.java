// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.kernel.config.ConfigDirectory;
import io.mortise.tests.access.Rule.Kind;
import io.mortise.tests.tenants.Account;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Starts a broker of its own with random versions of users.yaml. The model knows only the latest
 * version, so nothing of the earlier ones may remain.
 */
final class UsersFileEdits {
    private static final String PATH = "users.yaml";
    private static final int VERSIONS = 3;
    private static final List<String> NAMES = List.of("ann", "bob", "eve");
    private static final List<String> TOPICS = List.of("news", "payroll");

    private final Path folder;
    private final HttpClient http;
    private final Random random;
    private final Topology topology;
    private final Findings findings;

    /** The users of the latest version, with their passwords. */
    private final Map<User, String> users = new HashMap<>();

    private final List<Rule> rules = new ArrayList<>();

    UsersFileEdits(
            Path folder, HttpClient http, Random random, Topology topology, Findings findings) {
        this.folder = folder;
        this.http = http;
        this.random = random;
        this.topology = topology;
        this.findings = findings;
    }

    void check() throws Exception {
        Files.createDirectories(folder);
        for (int version = 0; version < VERSIONS; version++) {
            draw();
            String text = text();
            Files.writeString(folder.resolve("users.yaml"), text);
            try (EmbeddedBroker broker =
                    EmbeddedBroker.builder(folder.resolve("data"))
                            .plugins("storage-segment", "auth-builtin", "admin-http")
                            .users(new ConfigDirectory(folder, Map.of()).users())
                            .start()) {
                for (String name : NAMES) {
                    compare(broker, name, "version " + version + " of " + text);
                }
            }
        }
    }

    private void draw() {
        users.clear();
        rules.clear();
        List<String> principals = new ArrayList<>(List.of("Group:staff"));
        for (String name : NAMES) {
            if (random.nextInt(4) > 0) {
                List<String> groups = random.nextBoolean() ? List.of("staff") : List.of();
                users.put(
                        new User(name, new Account(name, "default"), groups),
                        name + random.nextInt(2));
                principals.add("User:" + name);
            }
        }
        for (String principal : principals) {
            for (String topic : TOPICS) {
                Stream.of("allow", "allow", "deny")
                        .filter(_ -> random.nextInt(3) == 0)
                        .distinct()
                        .forEach(it -> addRule(it, principal, topic));
            }
        }
    }

    private void addRule(String effect, String principal, String topic) {
        rules.add(Rule.of(principal, effect + " read topic literal " + topic));
    }

    /** The administrator stays, because a file cannot remove the last user. */
    private String text() throws Exception {
        String entry = "{name: %s, credential: '%s', %s}";
        List<String> entries = new ArrayList<>();
        entries.add(entry.formatted("root", TenantOwner.credential("root"), "role: administrator"));
        for (var user : users.entrySet()) {
            entries.add(
                    entry.formatted(
                            user.getKey().name(),
                            TenantOwner.credential(user.getValue()),
                            "groups: " + user.getKey().groups()));
        }
        return "{users: %s, rules: %s}\n..."
                .formatted(entries, rules.stream().map(Rule::json).toList());
    }

    /** Tries both passwords that the name can have had. */
    private void compare(EmbeddedBroker broker, String name, String file) throws Exception {
        var model = new ReferenceModel(rules, topology);
        User user =
                users.keySet().stream().filter(it -> it.name().equals(name)).findAny().orElse(null);
        for (String password : List.of(name + 0, name + 1)) {
            boolean valid = user != null && password.equals(users.get(user));
            boolean admitted = status(broker, name, password, "/me") == 200;
            findings.check(
                    PATH,
                    Verdict.of(valid),
                    admitted,
                    () -> "login with " + password + " at " + file);
            for (String topic : user != null && valid ? TOPICS : List.<String>of()) {
                // The topics do not exist, so an allowed request finds nothing.
                int status = status(broker, name, password, "/messages?topic=" + topic);
                findings.check(
                        PATH,
                        Verdict.of(user != null && model.allows(user, "read", Kind.TOPIC, topic)),
                        status == 200 || status == 404,
                        () -> name + " reads " + topic + " at " + file);
            }
        }
    }

    private int status(EmbeddedBroker broker, String name, String password, String path)
            throws Exception {
        String login = Base64.getEncoder().encodeToString((name + ":" + password).getBytes(UTF_8));
        var uri = URI.create("http://127.0.0.1:" + broker.port("admin") + "/api/v1" + path);
        var request = HttpRequest.newBuilder(uri).header("Authorization", "Basic " + login).build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isIn(200, 401, 403, 404);
        return response.statusCode();
    }
}
