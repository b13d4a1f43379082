// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.exceptions.ConnectionFailedException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;

import io.mortise.tests.cluster.ClusterProcesses;
import io.mortise.tests.kafka.SchemaClient;
import io.mortise.tests.process.BrokerProcess;
import io.mortise.tests.tenants.Account.Device;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.Struct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Fails over 100 tenants on three members with heaps of 512 MB, and prints how long that takes.
 * Each tenant has a user, a topic, an MQTT session and a Kafka group with a committed offset.
 */
@Tag("deep")
@Timeout(600)
@Tag("no-rerun")
class ManyTenantsTest {
    private static final int TENANTS = 100;
    private static final String NAME = "orders";
    private static final long RETRY_MILLIS = 250;

    /** The work of one tenant's clients. */
    private interface Work {
        /** Returns false if the broker asks for a retry. */
        boolean attempt(Account user, long offset) throws IOException, InterruptedException;
    }

    private final List<Account> users =
            IntStream.range(0, TENANTS).mapToObj(i -> new Account("ann@t" + i, "t" + i)).toList();

    @Test
    void everyTenantIsServedAfterAKill(@TempDir Path folder) throws Exception {
        try (var cluster = new ClusterProcesses(folder, 3)) {
            for (int id = 0; id < cluster.size(); id++) {
                Files.writeString(
                        cluster.node(id).data().resolveSibling("conf/users.yaml"), usersFile());
            }
            BrokerProcess first = cluster.node(cluster.start().awaitInSync());
            for (Account user : users) {
                first.command("tenant", "create", user.tenant());
                first.command("topic", "create", NAME, "--tenant", user.tenant());
            }
            forEachTenant((user, _) -> subscribe(first, user));
            forEachTenant((user, offset) -> commit(first, user, offset));
            int active = cluster.awaitInSync();
            BrokerProcess survivor = cluster.node((active + 1) % cluster.size());

            Duration cpuBefore = cpuTimeWithout(cluster, active);
            long killedNanos = System.nanoTime();
            cluster.kill(active);
            List<Long> servedNanos =
                    forEachTenant(
                            (user, offset) ->
                                    hasOffset(survivor, user, offset)
                                            && hasSession(survivor, user));

            System.out.printf(
                    "%d tenants: the first is served %.1f s after the kill, and the last after %.1f"
                        + " s; %.1f s of CPU on the other nodes; load average %.1f on %d cores%n",
                    TENANTS,
                    (servedNanos.getFirst() - killedNanos) / 1e9,
                    (servedNanos.getLast() - killedNanos) / 1e9,
                    cpuTimeWithout(cluster, active).minus(cpuBefore).toMillis() / 1e3,
                    ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
                    Runtime.getRuntime().availableProcessors());
            assertThat(cluster.node(cluster.awaitActive()).log())
                    .doesNotContain("OutOfMemoryError");
        }
    }

    private static Duration cpuTimeWithout(ClusterProcesses cluster, int excludedId) {
        return IntStream.range(0, cluster.size())
                .filter(id -> id != excludedId)
                .mapToObj(id -> ProcessHandle.of(cluster.node(id).pid()).orElseThrow())
                .map(it -> it.info().totalCpuDuration().orElseThrow())
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** The users have generated secrets, because slow hashes would dominate the time. */
    private String usersFile() throws NoSuchAlgorithmException {
        var text = new StringBuilder("users:\n");
        for (Account user : users) {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(user.secret().getBytes(UTF_8));
            String credential = "generated-sha256$" + Base64.getEncoder().encodeToString(hash);
            text.append(
                    "  - {name: '%s', credential: '%s', tenant: %s, role: administrator}\n"
                            .formatted(user.name(), credential, user.tenant()));
        }
        return text.toString();
    }

    /** Runs the work of all tenants at once, and returns the sorted times at which it succeeded. */
    private List<Long> forEachTenant(Work work) throws Exception {
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            List<Future<Long>> results = new ArrayList<>();
            for (Account user : users) {
                results.add(threads.submit(() -> retry(work, user)));
            }
            List<Long> nanos = new ArrayList<>();
            for (Future<Long> result : results) {
                nanos.add(result.get());
            }
            return nanos.stream().sorted().toList();
        } finally {
            threads.shutdownNow();
        }
    }

    private long retry(Work work, Account user) throws InterruptedException {
        while (true) {
            try {
                if (work.attempt(user, users.indexOf(user))) {
                    return System.nanoTime();
                }
            } catch (IOException
                    | ConnectionFailedException
                    | ConnectionClosedException
                    | Mqtt5ConnAckException _) {
                // No node is active yet.
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS); // the client's backoff
        }
    }

    private static boolean subscribe(BrokerProcess node, Account user) {
        user.mqtt(node.mqttPort(), NAME).subscribe(NAME + "/#").close();
        return true;
    }

    /** The message arrives only if the session still has its subscription. */
    private static boolean hasSession(BrokerProcess node, Account user)
            throws InterruptedException {
        try (Device device = user.mqtt(node.mqttPort(), NAME)) {
            device.publish(NAME + "/a", user.tenant());
            assertThat(device.receiveUntil(user.tenant())).containsOnly(user.tenant());
        }
        return true;
    }

    private static boolean commit(BrokerProcess node, Account user, long offset)
            throws IOException {
        return succeeded(kafka(node, user, ApiKeys.OFFSET_COMMIT, offset));
    }

    private static boolean hasOffset(BrokerProcess node, Account user, long offset)
            throws IOException {
        Struct response = kafka(node, user, ApiKeys.OFFSET_FETCH, offset);
        if (!succeeded(response)) {
            return false;
        }
        assertThat(SchemaClient.find(response, "committed_offset")).containsExactly(offset);
        return true;
    }

    private static Struct kafka(BrokerProcess node, Account user, ApiKeys api, long offset)
            throws IOException {
        Map<String, Object> values =
                Map.of(
                        "key", NAME,
                        "group_id", NAME,
                        "name", NAME,
                        "member_id", "",
                        "generation_id_or_member_epoch", -1,
                        "committed_offset", offset);
        try (var client = new SchemaClient(node.kafkaPort(), NAME)) {
            client.logIn(user.name()).call(ApiKeys.FIND_COORDINATOR, 3, values);
            return client.call(api, 6, values);
        }
    }

    private static boolean succeeded(Struct response) {
        return SchemaClient.find(response, "error_code").stream()
                .allMatch(it -> it.equals(Errors.NONE.code()));
    }
}
