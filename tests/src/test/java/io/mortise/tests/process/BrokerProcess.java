// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mortise.cli.Main;
import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The packaged broker, started by its own script in a process of its own on free ports, to be
 * killed. One data directory may see many lives.
 */
public final class BrokerProcess implements AutoCloseable {
    /** The launcher would size the heap from the machine. */
    private static final String HEAP = "-Xmx512m";

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(90);
    private static final int PROBE_TIMEOUT_MILLIS = 2_000;

    /** RocketMQ's VIP channel is this far below its port. */
    private static final int VIP_PORT_OFFSET = 2;

    private final Path directory;
    private Path home;
    private final int mqttPort;
    private final int kafkaPort;
    private final int adminPort;
    private final int amqpPort;
    private final int managementPort;
    private final int prometheusPort;
    private final int rocketMqPort;
    private final int grpcPort;
    private final String moreConfig;
    private List<String> tracer = List.of();
    private boolean optimizes = Boolean.getBoolean("mortise.deep");
    private Process process;
    private int lives;

    /** Prepares a broker in {@code directory}; nothing runs yet. */
    public BrokerProcess(Path directory) throws IOException {
        this(directory, "");
    }

    /**
     * As above.
     *
     * @param moreConfig further sections of mortise.yaml
     */
    public BrokerProcess(Path directory, String moreConfig) throws IOException {
        this(distribution(), directory, moreConfig);
    }

    /** The broker of the distribution in {@code home}. */
    @SuppressWarnings("NullAway.Init")
    public BrokerProcess(Path home, Path directory, String moreConfig) throws IOException {
        this.directory = directory;
        this.moreConfig = moreConfig;
        this.home = home;
        this.mqttPort = FreePorts.next();
        this.kafkaPort = FreePorts.next();
        this.adminPort = FreePorts.next();
        this.amqpPort = FreePorts.next();
        this.managementPort = FreePorts.next();
        this.prometheusPort = FreePorts.next();
        this.rocketMqPort = FreePorts.range(VIP_PORT_OFFSET + 1) + VIP_PORT_OFFSET;
        this.grpcPort = FreePorts.next();
        writeConfig();
    }

    /** Of this version: those of earlier builds may lie beside it. */
    public static Path distribution() throws IOException {
        String name = "mortise-" + System.getProperty("mortise.version");
        Path built = Path.of("..", "distribution", "target", name).toAbsolutePath().normalize();
        if (!Files.isExecutable(built.resolve("bin/mortise"))) {
            throw new IOException("no distribution in " + built + ": build it");
        }
        return built;
    }

    /** Copies the distribution without its AOT cache and its optional connectors. */
    public static Path copyWithoutCache(Path copy) throws IOException {
        Path built = distribution();
        for (String part : List.of("bin", "conf", "lib/cli", "lib/kernel", "plugins")) {
            Path folder = Files.createDirectories(copy.resolve(part));
            try (Stream<Path> files = Files.list(built.resolve(part))) {
                for (Path file : files.toList()) {
                    Files.copy(
                            file,
                            folder.resolve(file.getFileName()),
                            StandardCopyOption.COPY_ATTRIBUTES);
                }
            }
        }
        return copy;
    }

    private void writeConfig() throws IOException {
        Path conf = Files.createDirectories(directory.resolve("conf"));
        Files.copy(home.resolve("conf/logging.properties"), conf.resolve("logging.properties"));
        Files.writeString(
                conf.resolve("mortise.yaml"),
                "listeners:\n"
                        + listener("mqtt", mqttPort)
                        + listener("kafka", kafkaPort)
                        + listener("admin", adminPort)
                        + listener("amqp", amqpPort)
                        + listener("amqp-management", managementPort)
                        + listener("amqp-prometheus", prometheusPort)
                        + listener("rocketmq", rocketMqPort)
                        + listener("rocketmq-grpc", grpcPort)
                        + moreConfig);
    }

    private static String listener(String name, int port) {
        return "  " + name + ":\n    port: " + port + "\n";
    }

    /**
     * Lives begun from now on run below a program that starts the broker as its own process, as
     * {@code strace -D} does.
     */
    public BrokerProcess under(String... program) {
        tracer = List.of(program);
        return this;
    }

    /** Lives begun from now on use only the JVM's quick compiler, also in a deep test. */
    public void disableOptimizingCompiler() {
        optimizes = false;
    }

    /** Starts it and waits until it says that it is ready. */
    public BrokerProcess start() throws IOException, InterruptedException {
        return start(READY_TIMEOUT);
    }

    /** Like {@link #start()}, with another time limit. */
    public BrokerProcess start(Duration timeout) throws IOException, InterruptedException {
        launch();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!ready()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                process.destroyForcibly();
                throw new IOException("the broker did not become ready:\n" + log());
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        return this;
    }

    /** Starts it and does not wait. */
    public Process launch() throws IOException {
        lives++;
        process = spawn(logFile(lives));
        return process;
    }

    /**
     * Starts a second broker on the data of the one that runs.
     *
     * @return what it said as it ended
     * @throws IllegalStateException if it did not end by itself with exit code 1
     */
    public String startTwice() throws IOException, InterruptedException {
        Path said = directory.resolve("second.log");
        Process second = spawn(said);
        boolean ended = second.waitFor(READY_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        second.destroyForcibly().waitFor();
        String text = Files.readString(said);
        if (!ended || second.exitValue() != 1) {
            throw new IllegalStateException("a second broker was not refused:\n" + text);
        }
        return text;
    }

    /** Ctrl-C works also where whoever runs the tests ignores it, as shells' background jobs do. */
    private Process spawn(Path log) throws IOException {
        List<String> words = new ArrayList<>(tracer);
        // A test's own options replace those below, and its own -Xmx wins.
        words.replaceAll(it -> it.replace("MORTISE_JAVA_OPTS=", "MORTISE_JAVA_OPTS=" + HEAP + " "));
        words.addAll(List.of("env", "--default-signal=INT"));
        words.add(home.resolve("bin/mortise").toString());
        words.addAll(List.of("start", "--conf", directory.resolve("conf").toString()));
        words.addAll(List.of("--data", data().toString()));
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        if (home.equals(distribution())) {
            SharedAotCache.ensure(home);
            // A broker with another collector would start a training that outlives the test.
            builder.environment().putIfAbsent("MORTISE_AOT", "existing");
        } else {
            builder.environment().put("MORTISE_AOT", "off");
        }
        builder.environment()
                .merge("MORTISE_JAVA_OPTS", HEAP, (inherited, heap) -> heap + " " + inherited);
        if (!optimizes) {
            // The broker does not live long enough to gain from the optimizing compiler.
            builder.environment().put("MORTISE_JAVA_OPTS", HEAP + " -XX:TieredStopAtLevel=1");
        }
        return builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /** Returns true if the admin port answers that the broker is ready. */
    public boolean ready() {
        try {
            // Callers poll this. An HttpClient would start threads for every attempt.
            URL url = URI.create("http://127.0.0.1:" + adminPort + "/health/ready").toURL();
            var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PROBE_TIMEOUT_MILLIS);
            connection.setReadTimeout(PROBE_TIMEOUT_MILLIS);
            connection.setRequestProperty("Connection", "close");
            try {
                return connection.getResponseCode() == 200;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false; // not listening yet
        }
    }

    /** SIGKILL: no goodbye, no flush. Returns once it is gone. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        if (!process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IllegalStateException("the broker survived SIGKILL");
        }
    }

    /**
     * SIGTERM: the ordinary stop.
     *
     * @return the exit code
     */
    public int stop() throws InterruptedException {
        process.destroy();
        return awaitEnd();
    }

    /**
     * SIGINT: what Ctrl-C sends.
     *
     * @return the exit code
     */
    public int interrupt() throws IOException, InterruptedException {
        signal("INT");
        return awaitEnd();
    }

    /** Sends SIGSTOP. The process keeps its sockets open, but answers nothing. */
    public void suspend() throws IOException, InterruptedException {
        signal("STOP");
    }

    /** Sends SIGCONT, which ends a suspension. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String name) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", "-" + name, Long.toString(pid())).start().waitFor() != 0) {
            throw new IllegalStateException("no broker to send SIG" + name + " to:\n" + log());
        }
    }

    /** Returns true if the process has been started and has not ended. */
    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    private int awaitEnd() throws InterruptedException {
        if (!process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IllegalStateException(
                    "the broker did not stop within " + EXIT_TIMEOUT + ":\n" + log());
        }
        return process.exitValue();
    }

    /** What this life printed so far. */
    public String log() {
        return log(lives);
    }

    /** Returns the output of each life so far, the first life first. */
    public List<String> logs() {
        return IntStream.rangeClosed(1, lives).mapToObj(this::log).toList();
    }

    private String log(int life) {
        try {
            return Files.readString(logFile(life));
        } catch (IOException e) {
            return "(no log: " + e + ")";
        }
    }

    /**
     * Runs a command against this broker inside this JVM, which is much faster than {@link
     * #launcher}.
     *
     * @return what it printed
     * @throws IOException if it failed, with its message
     */
    public String command(String... words) throws IOException {
        List<String> whole = new ArrayList<>(List.of(words));
        whole.addAll(List.of("--data", data().toString()));
        var printed = new StringWriter();
        var writer = new PrintWriter(printed, true);
        if (Main.run(writer, writer, whole.toArray(String[]::new)) != 0) {
            throw new IOException(String.join(" ", words) + ": " + printed);
        }
        return printed.toString();
    }

    /**
     * Runs {@code bin/mortise} as a user does.
     *
     * @return what it printed
     * @throws IOException if it failed, with its message
     */
    public String launcher(String... words) throws IOException, InterruptedException {
        List<String> whole = new ArrayList<>(List.of(home.resolve("bin/mortise").toString()));
        whole.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(whole).redirectErrorStream(true);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("MORTISE_CONF", directory.resolve("conf").toString());
        builder.environment().put("MORTISE_DATA", data().toString());
        Process command = builder.start();
        String said = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (command.waitFor() != 0) {
            throw new IOException(String.join(" ", words) + ": " + said);
        }
        return said;
    }

    /** The unpacked distribution. */
    public Path home() {
        return home;
    }

    /** Makes the next start use another distribution. */
    public void installFrom(Path distribution) {
        home = distribution;
    }

    /** The data directory. */
    public Path data() {
        return directory.resolve("data");
    }

    private Path logFile(int life) {
        return directory.resolve("life-" + life + ".log");
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the ports of all listeners. */
    public List<Integer> ports() {
        return List.of(
                mqttPort,
                kafkaPort,
                adminPort,
                amqpPort,
                managementPort,
                prometheusPort,
                rocketMqPort,
                rocketMqPort - VIP_PORT_OFFSET,
                grpcPort);
    }

    public int mqttPort() {
        return mqttPort;
    }

    public int kafkaPort() {
        return kafkaPort;
    }

    /** Port of the AMQP listener. */
    public int amqpPort() {
        return amqpPort;
    }

    /** Returns the port of RocketMQ's remoting listener. */
    public int rocketMqPort() {
        return rocketMqPort;
    }

    /** Returns the port of RabbitMQ's management API. */
    public int managementPort() {
        return managementPort;
    }

    /** A client of RabbitMQ's; does not come back by itself. */
    Connection amqp() throws IOException, TimeoutException {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(amqpPort);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(60_000); // a busy machine has just started the broker
        return factory.newConnection();
    }

    public int adminPort() {
        return adminPort;
    }

    /** For Kafka clients. */
    public String bootstrap() {
        return "localhost:" + kafkaPort;
    }

    @Override
    public void close() throws InterruptedException {
        if (isAlive()) {
            kill();
        }
    }
}
