// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.manifest;

import io.mortise.kernel.broker.EmbeddedBroker;
import io.mortise.manifest.client.HttpAdminApi;
import io.mortise.manifest.client.Login;
import io.mortise.tests.login.QuickPasswords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** A broker in this JVM, with commands that run as its owner. */
final class SharedBroker implements AutoCloseable {
    private final Path folder;
    private final EmbeddedBroker broker;

    SharedBroker(Path folder, String config, String... morePlugins)
            throws IOException, InterruptedException {
        this(
                folder,
                EmbeddedBroker.builder(folder.resolve("data"))
                        .config(config + QuickPasswords.CONFIG),
                morePlugins);
    }

    /** Starts a broker whose data directory is {@code data} in the folder. */
    SharedBroker(Path folder, EmbeddedBroker.Builder builder, String... morePlugins)
            throws IOException, InterruptedException {
        this.folder = folder;
        Stream<String> usual =
                Stream.of(
                        "storage-segment",
                        "auth-builtin",
                        "admin-http",
                        "protocol-mqtt",
                        "connector-jdbc",
                        "connector-copy");
        this.broker =
                builder.plugins(Stream.concat(usual, Stream.of(morePlugins)).toArray(String[]::new))
                        .start();
    }

    int port(String listener) {
        return broker.port(listener);
    }

    /** Runs a command, whose words are separated by spaces, over the control socket. */
    Outcome run(String command) {
        return run(Map.of(), command);
    }

    Outcome run(Map<String, String> environment, String command) {
        return Outcome.of(
                environment, (command + " --data " + folder.resolve("data")).split(" ", -1));
    }

    /** Writes a new manifest and returns its path. */
    Path file(String text) throws IOException {
        return Files.writeString(
                Files.createTempDirectory(folder, "files").resolve("m.yaml"), text);
    }

    String token() throws IOException {
        return Files.readString(folder.resolve("data/admin.token"));
    }

    /** Opens a client that logs in with the admin token. */
    HttpAdminApi ownerApi() throws IOException {
        return new HttpAdminApi(
                "http://127.0.0.1:" + port("admin"),
                null,
                Login.token(token().strip()),
                HttpAdminApi.USUAL_TIMEOUT);
    }

    @Override
    public void close() {
        broker.close();
    }
}
