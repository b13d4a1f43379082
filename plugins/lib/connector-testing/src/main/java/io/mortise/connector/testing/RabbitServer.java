// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A single node of RabbitMQ on loopback, with its own folder, ports and port mapper. It starts with
 * the user guest and no queues. Not thread-safe.
 */
public final class RabbitServer implements AutoCloseable {
    private static final Path DEBIAN_PROGRAMS = Path.of("/usr/lib/rabbitmq/bin");

    private final Path programs;
    private final Path folder;
    private final int port = FreePorts.next();
    private final int mapperPort = FreePorts.next();
    private final int nodePort = FreePorts.next();
    private final ServerProcess mapper;
    private ServerProcess node;

    /**
     * Starts a node of Debian's RabbitMQ, which takes several seconds.
     *
     * @param configuration additional lines for rabbitmq.conf
     */
    public RabbitServer(String... configuration) throws IOException, InterruptedException {
        this(DEBIAN_PROGRAMS, List.of(), configuration);
    }

    private RabbitServer(Path programs, List<String> plugins, String... configuration)
            throws IOException, InterruptedException {
        this.programs = TestTools.file(programs);
        folder = Files.createTempDirectory("mortise-rabbitmq");
        Files.writeString(folder.resolve("plugins"), plugins + ".\n");
        Files.writeString(
                folder.resolve("rabbitmq.conf"),
                "listeners.tcp.1 = 127.0.0.1:%d\n%s\n"
                        .formatted(port, String.join("\n", configuration)));
        mapper = ServerProcess.start(folder.resolve("epmd"), mapperPort, command("epmd"));
        try {
            node = launch();
        } catch (IOException | InterruptedException failed) {
            mapper.kill();
            throw failed;
        }
    }

    /** Starts a node of RabbitMQ 4 from conda-forge. */
    public static RabbitServer version4() throws IOException, InterruptedException {
        return new RabbitServer(version4Programs(), List.of());
    }

    /**
     * Starts a node with the management API.
     *
     * @param majorVersion 3 or 4
     * @param configuration additional lines for rabbitmq.conf, with the API's address
     */
    public static RabbitServer withManagement(int majorVersion, String... configuration)
            throws IOException, InterruptedException {
        return new RabbitServer(
                majorVersion == 3 ? DEBIAN_PROGRAMS : version4Programs(),
                List.of("rabbitmq_management"),
                configuration);
    }

    private static Path version4Programs() {
        return TestTools.servers().resolve("rabbitmq-server/bin");
    }

    private ServerProcess launch() throws IOException, InterruptedException {
        return ServerProcess.start(folder, port, command(programs + "/rabbitmq-server"));
    }

    private List<String> command(String program) {
        return List.of(
                "env",
                "HOME=" + folder,
                "PATH=" + programs + ":" + System.getenv("PATH"),
                "ERL_EPMD_ADDRESS=127.0.0.1",
                "ERL_EPMD_PORT=" + mapperPort,
                "ERL_FLAGS=+S 1 +sbwt none -kernel inet_dist_use_interface {127,0,0,1}",
                "RABBITMQ_NODENAME=test" + port + "@localhost",
                "RABBITMQ_DIST_PORT=" + nodePort,
                "RABBITMQ_CONF_ENV_FILE=" + folder.resolve("none"),
                "RABBITMQ_CONFIG_FILE=" + folder.resolve("rabbitmq.conf"),
                "RABBITMQ_ENABLED_PLUGINS_FILE=" + folder.resolve("plugins"),
                "RABBITMQ_MNESIA_BASE=" + folder.resolve("data"),
                "RABBITMQ_LOG_BASE=" + folder,
                "RABBITMQ_LOGS=-",
                "RUNNING_UNDER_SYSTEMD=true", // the script execs the node, so signals reach it
                program);
    }

    public int port() {
        return port;
    }

    /** Returns the connection URI, including the user name and password. */
    public String uri() {
        return "amqp://guest:guest@127.0.0.1:" + port;
    }

    /** Returns the node's process id, for sending signals. */
    public long pid() {
        return node.pid();
    }

    /**
     * Runs rabbitmqctl against this node.
     *
     * @return the command's output
     * @throws IOException if the command fails
     */
    public String control(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(command(programs + "/rabbitmqctl"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("rabbitmqctl " + String.join(" ", arguments) + ": " + output);
        }
        return output;
    }

    /** Shuts the node down and keeps its durable data. */
    public void stop() throws InterruptedException {
        node.close();
    }

    /** Restarts the node on the same port after {@link #stop}. */
    public void startAgain() throws IOException, InterruptedException {
        node = launch();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        node.kill();
        mapper.kill();
        ServerProcess.delete(folder);
    }
}
