// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.cli.RabbitQueues.Queue;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The command {@code queue import}. The broker moves the messages in steps of a few seconds, each
 * of which it completes even if this command is killed.
 */
@Command(
        name = "import",
        description = "Moves the messages of RabbitMQ's queues into the queues of the same names.")
final class QueueImportCommand extends BrokerCommand {
    /** Later passes fetch what RabbitMQ has dead-lettered into queues that were already empty. */
    private static final int MAX_PASSES = 3;

    @Parameters(
            paramLabel = "NAME",
            description = "The queues (default: all of the virtual host, except exclusive ones).")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--from",
            required = true,
            paramLabel = "URI",
            description =
                    "amqp://USER@HOST[:PORT][/VHOST], or amqps:// for TLS. The password is in"
                            + " RABBITMQ_PASSWORD or is asked for.")
    private String from = "";

    @Option(
            names = "--management",
            paramLabel = "URL",
            description =
                    "RabbitMQ's management API (default: http://HOST:15672, or for amqps"
                            + " https://HOST:15671).")
    private @Nullable String management;

    @Option(
            names = "--from-ca",
            paramLabel = "FILE",
            description = "With amqps: the certificates to trust, as PEM (default: the JDK's).")
    private @Nullable Path ca;

    @Option(
            names = "--use-timestamps",
            description = "Counts a message's time to live from its timestamp property.")
    private boolean useTimestamps;

    /** Why messages stay in RabbitMQ, by queue. */
    private final Map<String, String> obstacles = new TreeMap<>();

    private long moved;
    private long restartedLifetimes;

    @Override
    void run(ControlClient broker) {
        RabbitAddress address = RabbitAddress.parse(from);
        checkOptions(address, broker.tenant());
        broker.requireTenant();
        String caPem = ca == null ? null : FileText.read(ca);
        String password =
                SourceSecrets.password(
                        environment(), "RABBITMQ_PASSWORD", "RabbitMQ", address.user());
        String url = management == null ? address.managementUrl() : management;
        List<Queue> all = RabbitQueues.list(url, caPem, address.user(), password);
        ObjectNode request =
                ControlClient.MAPPER
                        .createObjectNode()
                        .put("host", address.host())
                        .put("port", address.port())
                        .put("tls", address.tls())
                        .put("ca", caPem)
                        .put("virtualHost", address.virtualHostOrDefault())
                        .put("user", address.user())
                        .put("password", password)
                        .put("useTimestamps", useTimestamps);
        moveAll(broker, select(all, address.virtualHostOrDefault()), request);
        report(all, address.virtualHostOrDefault());
    }

    private void checkOptions(RabbitAddress address, @Nullable String tenant) {
        if (ca != null && !address.tls()) {
            throw CommandFailure.misused("--from-ca needs amqps:// in --from");
        } else if (tenant == null && !address.virtualHostOrDefault().equals("/")) {
            throw CommandFailure.misused(
                    "give the tenant of virtual host '%s' with --tenant; see 'mortise tenant list'"
                            .formatted(address.virtualHost()));
        } else if (tenant != null && address.virtualHost() == null) {
            throw CommandFailure.misused(
                    "with --tenant, --from must end with the virtual host: /NAME, or /%2F for '/'");
        }
    }

    private List<Queue> select(List<Queue> all, String virtualHost) {
        List<Queue> ofHost =
                all.stream().filter(it -> it.virtualHost().equals(virtualHost)).toList();
        Set<String> unknown = new TreeSet<>(names);
        ofHost.forEach(it -> unknown.remove(it.name()));
        if (ofHost.isEmpty() || !unknown.isEmpty()) {
            throw CommandFailure.refused(
                    "RabbitMQ shows this user no queue%s in virtual host '%s'"
                            .formatted(unknown.isEmpty() ? "s" : " " + unknown, virtualHost));
        }
        List<Queue> selected = new ArrayList<>();
        for (Queue queue : ofHost) {
            boolean wanted = names.isEmpty() ? !queue.exclusive() : names.contains(queue.name());
            if (wanted && !queue.stream()) {
                selected.add(queue);
            } else if (wanted) {
                obstacles.put(queue.name(), "streams are not moved");
            }
        }
        return selected;
    }

    private void moveAll(ControlClient broker, List<Queue> queues, ObjectNode request) {
        for (int pass = 1; pass <= MAX_PASSES; pass++) {
            long before = moved;
            for (Queue queue : queues) {
                if (!obstacles.containsKey(queue.name())
                        && move(broker, queue, request) > 0
                        && pass == MAX_PASSES) {
                    obstacles.putIfAbsent(
                            queue.name(), "the queue still receives messages in RabbitMQ");
                }
            }
            if (moved == before) {
                return;
            }
        }
    }

    /** Moves about as many messages as the queue has now, and returns their number. */
    private long move(ControlClient broker, Queue queue, ObjectNode request) {
        String path = "/queues/" + encoded(queue.name()) + "/import";
        request.put("subscribe", !queue.autoDelete());
        long count = 0;
        long backlog = -1;
        while (true) {
            JsonNode step = broker.send("POST", path, request);
            long remaining = step.path("remaining").asLong();
            count += step.path("moved").asLong();
            moved += step.path("moved").asLong();
            restartedLifetimes += step.path("restartedLifetimes").asLong();
            backlog = backlog < 0 ? count + remaining : backlog;
            if (count > 0 || remaining > 0) {
                out().printf(
                                "%s: %d moved, %d left%n",
                                Printable.line(queue.name()), count, remaining);
                out().flush();
            }
            if (step.has("obstacle")) {
                obstacles.put(queue.name(), text(step, "obstacle"));
                return count;
            } else if (remaining == 0 || count >= backlog) {
                return count;
            }
        }
    }

    private void report(List<Queue> all, String virtualHost) {
        out().println("moved " + moved + " messages");
        if (restartedLifetimes > 0) {
            out().println(
                            "the time to live of "
                                    + restartedLifetimes
                                    + " starts again, because their age is unknown");
        }
        all.stream()
                .filter(it -> names.isEmpty() && it.mayHaveMessages())
                .map(Queue::virtualHost)
                .filter(it -> !it.equals(virtualHost))
                .distinct()
                .forEach(
                        it ->
                                out().printf(
                                                "virtual host '%s' needs an import of its own%n",
                                                Printable.line(it)));
        obstacles.forEach(
                (queue, why) ->
                        out().println(Printable.line("not finished: '" + queue + "': " + why)));
        out().flush();
    }

    @Override
    int exitCode() {
        return obstacles.isEmpty() ? 0 : 1;
    }
}
