// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.testing.Seeds;
import io.mortise.tests.distribution.Shipped;
import io.mortise.tests.login.QuickPasswords;
import io.mortise.tests.plugin.Tokens;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Compares the access decisions of every path with {@link ReferenceModel}. It fails if a denied
 * message is seen or written, and if an allowed request is refused.
 *
 * <p>The property {@code mortise.access.seeds} sets the number of seeds, and {@code --seed} the
 * first one.
 */
@Tag("no-rerun")
class AccessModelTest {
    private static final long FIRST_SEED = 1;
    private static final int DEFAULT_SEEDS = 2;
    private static final int SEEDS =
            Integer.getInteger(
                    "mortise.access.seeds",
                    Boolean.getBoolean("mortise.deep") ? 500 : DEFAULT_SEEDS);

    /** Tenants are not deleted, so this bounds the topics and threads of one broker. */
    private static final int SEEDS_PER_BROKER = 20;

    /** Each seed has its own tenant, so one can run while others wait for the broker. */
    private static final int CONCURRENT_SEEDS = 4;

    private static final int REPORTED_SEEDS = 5;
    private static final int REPORTED_DIFFERENCES = 20;

    private record Outcome(Scenario scenario, Findings findings) {}

    private final List<String> failures = new ArrayList<>();

    /** The number of comparisons for each path and decision, in all seeds. */
    private final Map<String, Map<Verdict.Decision, Integer>> checks = new TreeMap<>();

    @Test
    void everyPathDecidesAsTheModel(@TempDir Path folder) throws Exception {
        long first = Seeds.choose(AccessModelTest.class, FIRST_SEED);
        long end = first + SEEDS;
        for (long next = first; next < end; next += SEEDS_PER_BROKER) {
            long to = Math.min(end, next + SEEDS_PER_BROKER);
            playOnNewBroker(folder.resolve("from-" + next), next, to);
            System.out.printf(
                    "Played %d of %d seeds, of which %d failed%n",
                    to - first, SEEDS, failures.size());
        }
        System.out.println("Comparisons: " + checks);
        assertNoFailures();
        if (first == FIRST_SEED && SEEDS >= DEFAULT_SEEDS) {
            assertThat(checks)
                    .allSatisfy(
                            (path, counts) ->
                                    assertThat(counts)
                                            .as("the verdicts for " + path)
                                            .containsKeys(
                                                    Verdict.Decision.ALLOW, Verdict.Decision.DENY));
        }
    }

    private void playOnNewBroker(Path data, long from, long to) throws Exception {
        try (EmbeddedBroker broker = start(data);
                HttpClient http = HttpClient.newHttpClient();
                ExecutorService players = Executors.newFixedThreadPool(CONCURRENT_SEEDS)) {
            List<Future<Outcome>> outcomes =
                    LongStream.range(from, to)
                            .mapToObj(seed -> players.submit(() -> play(broker, http, seed, data)))
                            .toList();
            try {
                for (Future<Outcome> outcome : outcomes) {
                    collect(outcome);
                }
            } finally {
                outcomes.forEach(it -> it.cancel(false));
            }
        }
    }

    private static Outcome play(EmbeddedBroker broker, HttpClient http, long seed, Path data)
            throws Exception {
        var findings = new Findings();
        return new Outcome(
                ScenarioRun.play(broker, http, seed, findings, data.resolveSibling("file-" + seed)),
                findings);
    }

    /** Reports a seed that could not be played like one with differences, so that others follow. */
    private void collect(Future<Outcome> outcome) throws InterruptedException {
        try {
            report(outcome.get());
        } catch (ExecutionException e) {
            var trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            failures.add(trace.toString());
        }
        if (failures.size() == REPORTED_SEEDS) {
            assertNoFailures();
        }
    }

    private void count(String path, Map<Verdict.Decision, Integer> counts) {
        Map<Verdict.Decision, Integer> total =
                checks.computeIfAbsent(path, _ -> new EnumMap<>(Verdict.Decision.class));
        counts.forEach((decision, count) -> total.merge(decision, count, Integer::sum));
    }

    private void report(Outcome outcome) {
        outcome.findings().checks().forEach(this::count);
        Scenario scenario = outcome.scenario();
        List<String> differences = outcome.findings().differences();
        if (!differences.isEmpty()) {
            failures.add(
                    "%d differences from the model. Repeat them with --seed=%d%n%s%nUsers:%n%s%nRules:%n%s%n"
                            .formatted(
                                    differences.size(),
                                    scenario.seed(),
                                    lines(
                                            differences.stream()
                                                    .limit(REPORTED_DIFFERENCES)
                                                    .toList()),
                                    lines(scenario.users()),
                                    lines(scenario.rules())));
        }
    }

    private void assertNoFailures() {
        assertThat(failures).withFailMessage(() -> String.join("", failures)).isEmpty();
    }

    private static String lines(List<?> items) {
        return items.stream().map(it -> "  " + it).collect(Collectors.joining("\n"));
    }

    private static EmbeddedBroker start(Path data) throws IOException, InterruptedException {
        EmbeddedBroker broker =
                EmbeddedBroker.builder(Files.createDirectories(data))
                        .plugins(
                                "storage-segment",
                                "auth-builtin",
                                "auth-jwt",
                                "admin-http",
                                "protocol-mqtt",
                                "protocol-kafka",
                                "protocol-amqp",
                                "protocol-rocketmq",
                                "protocol-nats")
                        .config(
                                """
                                topics: {defaults: {partitions: 1}}
                                plugins:
                                  auth-jwt: {secret: '%s'}
                                  protocol-rocketmq: {messageDelayLevel: 1ms}
                                  %s
                                """
                                        .formatted(Tokens.SECRET, QuickPasswords.SETTING))
                        .start();
        try {
            installSql(broker);
            return broker;
        } catch (IOException | RuntimeException | AssertionError e) {
            broker.close();
            throw e;
        }
    }

    private static void installSql(EmbeddedBroker broker) throws IOException {
        Path bundle =
                Shipped.jars("connectors").stream()
                        .filter(it -> it.toString().contains("-connector-sql-"))
                        .findFirst()
                        .orElseThrow();
        var request =
                new Administration.Request(
                        "POST",
                        "/api/v1/plugins",
                        Map.of("file", "sql.jar"),
                        null,
                        Files.readAllBytes(bundle));
        Administration.Response response =
                broker.administration().handle(request).toCompletableFuture().join();
        assertThat(response.status()).as(new String(response.body(), UTF_8)).isEqualTo(200);
    }
}
