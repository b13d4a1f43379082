// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.testing.FreePorts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real MySQL or MariaDB server on a free loopback port, with its own data directory and a root
 * user without a password. Row-based binary logging is enabled.
 */
public final class MySqlServer implements AutoCloseable {
    private static final List<String> SMALL =
            List.of("--innodb-buffer-pool-size=64M", "--innodb-flush-log-at-trx-commit=2");

    private final List<String> command = new ArrayList<>();
    private final String scheme;
    private final Path directory;
    private final int port;
    private ServerProcess process;

    private MySqlServer(Path program, String scheme, List<String> options)
            throws IOException, InterruptedException {
        this.scheme = scheme;
        this.port = FreePorts.next();
        this.directory = Files.createTempDirectory("mortise-" + scheme);
        copy(initialized(program, scheme), directory.resolve("data"));
        command.add(program.toString());
        command.add("--no-defaults");
        command.addAll(asUser());
        command.addAll(
                List.of(
                        "--datadir=" + directory.resolve("data"),
                        "--socket=" + directory.resolve("socket"),
                        "--pid-file=" + directory.resolve("pid"),
                        "--bind-address=127.0.0.1",
                        "--port=" + port,
                        "--server-id=1",
                        "--log-bin=" + directory.resolve("data/binlog"),
                        "--binlog-format=ROW"));
        command.addAll(SMALL);
        command.addAll(options);
        this.process = ServerProcess.start(directory, port, command);
    }

    /** Starts MySQL from the conda-forge package. */
    public static MySqlServer mysql() throws IOException, InterruptedException {
        return new MySqlServer(
                TestTools.program("mysqld", "mysql-server"),
                "mysql",
                List.of("--mysqlx=OFF", "--performance-schema=OFF"));
    }

    /** Starts MariaDB from the Debian package. */
    public static MySqlServer mariadb() throws IOException, InterruptedException {
        return new MySqlServer(TestTools.program("mariadbd", "mariadb"), "mariadb", List.of());
    }

    /** Restarts the server so that it requires TLS. */
    public void requireTls(Path certificate, Path key) throws IOException, InterruptedException {
        stop();
        command.addAll(
                List.of(
                        "--ssl-cert=" + certificate,
                        "--ssl-key=" + key,
                        "--require-secure-transport=ON"));
        start();
    }

    private static List<String> asUser() {
        return System.getProperty("user.name").equals("root") ? List.of("--user=root") : List.of();
    }

    /** Returns a freshly initialized data directory, which is created once per installed server. */
    private static Path initialized(Path program, String scheme)
            throws IOException, InterruptedException {
        String installed = Long.toString(Files.getLastModifiedTime(program).toMillis());
        Path made =
                Path.of(
                        System.getProperty("user.home"),
                        ".cache/mortise-test-data",
                        scheme + "-" + installed);
        if (Files.isDirectory(made)) {
            return made;
        }
        Files.createDirectories(made.getParent());
        Path fresh = Files.createTempDirectory(made.getParent(), "making").resolve("data");
        List<String> command = new ArrayList<>();
        if (scheme.equals("mysql")) {
            command.addAll(List.of(program.toString(), "--no-defaults", "--initialize-insecure"));
        } else {
            command.addAll(
                    List.of(
                            "mariadb-install-db",
                            "--no-defaults",
                            "--auth-root-authentication-method=normal",
                            "--skip-test-db"));
        }
        command.addAll(asUser());
        command.add("--datadir=" + fresh);
        Process init = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(init.getInputStream().readAllBytes(), UTF_8);
        if (init.waitFor() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output);
        }
        try {
            Files.move(fresh, made);
        } catch (FileSystemException e) {
            if (!Files.isDirectory(made)) {
                throw e;
            } // another test was quicker
        }
        return made;
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            all.forEach(
                    path -> {
                        try {
                            Files.copy(path, to.resolve(from.relativize(path).toString()));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
    }

    public int port() {
        return port;
    }

    /** Returns the JDBC URL for the server vendor's own driver. */
    public String url(String database) {
        return "jdbc:" + scheme + "://127.0.0.1:" + port + "/" + database;
    }

    /** Kills the server with SIGKILL. */
    public void kill() throws InterruptedException {
        process.kill();
    }

    /** Shuts the server down cleanly. */
    public void stop() throws InterruptedException {
        process.close();
    }

    /** Restarts the server after it was stopped or killed. */
    public void start() throws IOException, InterruptedException {
        process = ServerProcess.start(directory, port, command);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        process.kill();
        ServerProcess.delete(directory);
    }
}
