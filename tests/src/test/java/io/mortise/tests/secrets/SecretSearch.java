// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.spi.testing.Await;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.secrets.SearchedBroker.Response;

import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Gives a marked secret to every secret setting and URL of the shipped plugins, and lets each fail
 * against a {@link RefusingServer}. A plugin may refuse a form of URL, since a refusal must not
 * show the secret either, but each plugin and connector type must use some of its settings.
 */
final class SecretSearch {
    private static final int CONCURRENT_CONNECTORS = 48;
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final String HDFS = "storage-hdfs";
    private static final String TOPIC = "orders";

    /** Has a record that begins with the id of a schema in a registry. */
    private static final String FRAMED_TOPIC = "framed";

    private final Marks marks = new Marks();
    private final List<String> faults = Collections.synchronizedList(new ArrayList<>());
    private final Path folder;
    private final Path home;

    private SecretSearch(Path folder) throws IOException {
        this.folder = folder;
        this.home = BrokerProcess.copyWithoutCache(folder.resolve("home"));
        Files.createSymbolicLink(
                home.resolve("connectors"), BrokerProcess.distribution().resolve("connectors"));
    }

    public static void main(String[] arguments) throws Exception {
        assertThat(NetworkInterface.networkInterfaces().map(NetworkInterface::getName))
                .as("the interfaces of the namespace")
                .containsExactly("lo");
        var search = new SecretSearch(Path.of(arguments[0]));
        try {
            search.failConnectors();
            for (UrlForm form : UrlForm.values()) {
                search.failPlugins(form, "s3", id -> !id.equals(HDFS));
            }
            for (UrlForm form : List.of(UrlForm.LOGIN, UrlForm.QUERY)) {
                search.failPlugins(form, "hdfs", HDFS::equals);
            }
        } finally {
            search.faults.addAll(search.marks.leaks());
            search.faults.forEach(System.out::println);
        }
        System.out.printf("Searched for %d secrets%n", search.marks.count());
        System.exit(search.faults.isEmpty() ? 0 : 1);
    }

    /** Returns the descriptors of the bundles in a folder of the distribution. */
    private List<JsonNode> descriptors(String part) throws IOException {
        List<JsonNode> descriptors = new ArrayList<>();
        try (Stream<Path> files = Files.list(home.resolve(part))) {
            for (Path file : files.filter(it -> it.toString().endsWith(".jar")).toList()) {
                try (var jar = new JarFile(file.toFile())) {
                    descriptors.add(
                            SearchedBroker.JSON.readTree(
                                    jar.getInputStream(
                                            jar.getEntry("META-INF/mortise/plugin.json"))));
                }
            }
        }
        return descriptors;
    }

    private static Map<String, Map<String, String>> quickLogins() {
        return new TreeMap<>(Map.of("auth-builtin", Map.of("iterations", "10000")));
    }

    private static void publish(SearchedBroker broker) {
        var message = Map.of("topic", TOPIC, "value", "{\"id\": 1}");
        assertThat(broker.call("POST", "/messages", message).status()).isEqualTo(200);
    }

    private static void prepare(SearchedBroker broker) throws Exception {
        broker.start();
        assertThat(broker.call("POST", "/topics", Map.of("name", TOPIC)).status()).isEqualTo(200);
        assertThat(broker.call("POST", "/traces", Map.of("filter", "#")).status()).isEqualTo(200);
        publish(broker);
    }

    /**
     * Plugins read their settings from mortise.yaml, so each form needs a broker of its own.
     *
     * @param store the broker's one object store
     */
    private void failPlugins(UrlForm form, String store, Predicate<String> selected)
            throws Exception {
        Map<String, Map<String, String>> sections = quickLogins();
        Map<String, RefusingServer> servers = new TreeMap<>();
        for (String part : List.of("plugins", "connectors")) {
            for (JsonNode descriptor : descriptors(part)) {
                String id = descriptor.path("id").asText();
                var server = new RefusingServer();
                var settings =
                        new MarkedSettings(id, marks, server, form)
                                .ofPlugin(descriptor.path("config"));
                if (settings.isEmpty() || !selected.test(id)) {
                    server.close();
                } else {
                    sections.put(id, settings);
                    servers.put(id, server);
                }
            }
        }
        var config = Map.of("plugins", sections, "remoteStorage", Map.of("store", store));
        try (var broker = new SearchedBroker(home, folder.resolve(store + form), marks, config)) {
            prepare(broker);
            broker.call(
                    "POST",
                    "/topics",
                    Map.of("name", "tiered", "configs", Map.of("remote.storage.enable", "true")));
            // A failing authenticator keeps the others from being asked, so one runs at a time.
            List<String> authenticators =
                    servers.keySet().stream().filter(it -> it.startsWith("auth-")).toList();
            authenticators.forEach(it -> broker.call("POST", "/plugins/" + it + "/stop", null));
            for (var server : servers.entrySet()) {
                failPlugin(broker, server.getKey(), server.getValue(), form);
                if (authenticators.contains(server.getKey())) {
                    broker.call("GET", "/attention", null);
                    broker.call("GET", "/plugins", null);
                    broker.call("POST", "/plugins/" + server.getKey() + "/stop", null);
                }
            }
            broker.readEverything();
        }
        for (var server : servers.entrySet()) {
            if (server.getKey().startsWith("tracing-")) {
                marks.search("the exported spans", server.getValue().bodies());
            }
            server.getValue().close();
        }
    }

    private void failPlugin(SearchedBroker broker, String id, RefusingServer server, UrlForm form) {
        String path = "/plugins/" + id;
        if (broker.call("GET", path, null).status() == 404) {
            broker.call("POST", "/plugins?id=" + id, null);
        }
        broker.call("POST", path + "/start", null);
        Response plugin = broker.call("GET", path, null);
        boolean hasUrl = !id.equals("auth-jwt") || form != UrlForm.NONE;
        if (!plugin.json().path("state").asText().equals("ACTIVE")) {
            System.out.println("Refused: " + plugin.body());
            if (form == UrlForm.NONE) {
                faults.add(id + " did not start");
            }
        } else if (hasUrl) {
            await(
                    id + " (" + form + ") to reach its server",
                    () -> {
                        broker.call("user-of-" + id, "GET", "/api/v1/me", null);
                        publish(broker);
                        return server.wasReached();
                    });
        }
    }

    private void failConnectors() throws Exception {
        try (var broker =
                        new SearchedBroker(
                                home,
                                folder.resolve("all"),
                                marks,
                                Map.of("plugins", quickLogins()));
                ExecutorService workers = Executors.newFixedThreadPool(CONCURRENT_CONNECTORS)) {
            prepare(broker);
            broker.call("POST", "/topics", Map.of("name", FRAMED_TOPIC));
            broker.call("POST", "/messages", Map.of("topic", FRAMED_TOPIC, "value", "\0\0\0\0\1x"));
            for (JsonNode descriptor : descriptors("connectors")) {
                String id = descriptor.path("id").asText();
                if (!id.startsWith("storage-")) {
                    Response installed = broker.call("POST", "/plugins?id=" + id, null);
                    assertThat(installed.status()).as(installed.body()).isEqualTo(200);
                }
            }
            JsonNode types =
                    broker.call("GET", "/connector-plugins", null).json().path("connectorPlugins");
            Map<String, List<Future<Boolean>>> runs = new TreeMap<>();
            for (JsonNode type : types) {
                runs.put(
                        type.path("plugin").asText() + " " + type.path("type").asText(),
                        connectorsOf(broker, type).stream().map(workers::submit).toList());
            }
            assertThat(runs).isNotEmpty();
            for (var run : runs.entrySet()) {
                boolean created = run.getValue().isEmpty();
                for (Future<Boolean> connector : run.getValue()) {
                    created |= connector.get();
                }
                if (!created) {
                    faults.add("every connector of " + run.getKey() + " was refused");
                }
            }
            broker.readEverything();
        }
    }

    /** Returns a call of {@link #failConnector} for each place of a secret in a type's schema. */
    private List<Callable<Boolean>> connectorsOf(SearchedBroker broker, JsonNode type) {
        String path =
                "/connector-plugins/%s?type=%s"
                        .formatted(type.path("plugin").asText(), type.path("type").asText());
        JsonNode schema = broker.call("GET", path, null).json().path("schema");
        if (type.path("plugin").asText().equals("connector-copy")) {
            MarkedSettings.addRegistry((ObjectNode) schema);
        }
        List<Callable<Boolean>> calls = new ArrayList<>();
        for (String secret : MarkedSettings.secretsOf(schema)) {
            calls.add(() -> failConnector(broker, type, schema, secret, UrlForm.NONE));
        }
        for (String url : MarkedSettings.urlsOf(schema)) {
            for (UrlForm form : List.of(UrlForm.LOGIN, UrlForm.QUERY, UrlForm.PATH)) {
                calls.add(() -> failConnector(broker, type, schema, url, form));
            }
        }
        return calls;
    }

    /** Returns false if the broker refuses the connector's settings. */
    private boolean failConnector(
            SearchedBroker broker, JsonNode type, JsonNode schema, String setting, UrlForm form)
            throws Exception {
        String plugin = type.path("plugin").asText();
        String owner = plugin + "-" + type.path("type").asText();
        String name = owner + "-" + setting + "-" + form;
        try (var server = new RefusingServer()) {
            Map<String, String> settings =
                    new MarkedSettings(owner, marks, server, form).ofConnector(schema, setting);
            settings.put("type", type.path("type").asText());
            settings.put("errors.retry.timeout", "0");
            String topic = setting.contains(".registry.") ? FRAMED_TOPIC : TOPIC;
            boolean readsTopics = schema.path("properties").has("topics.regex");
            Map<String, Object> definition =
                    Map.of(
                            "name", name,
                            "plugin", plugin,
                            "topics", readsTopics ? List.of(topic) : List.of(),
                            "settings", settings);
            broker.call("POST", "/connectors/validate", definition);
            Response created = broker.call("POST", "/connectors", definition);
            if (created.status() != 200) {
                System.out.println("Refused: " + created.json().path("message").asText());
                return false;
            }
            String path = "/connectors/" + name;
            broker.call("POST", path + "/test", null);
            broker.call("POST", path + "/try", Map.of());
            await(
                    name + " to fail",
                    () -> broker.call("GET", path, null).body().contains("FAILED"));
            return true;
        }
    }

    private void await(String what, BooleanSupplier condition) {
        try {
            Await.until(what, PAUSE, condition);
        } catch (AssertionError timedOut) {
            faults.add(timedOut.getMessage());
        }
    }
}
