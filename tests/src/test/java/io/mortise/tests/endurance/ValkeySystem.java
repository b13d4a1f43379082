// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.connector.testing.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The streams of a Valkey that forces every write to disk. */
final class ValkeySystem extends ProcessSystem {
    ValkeySystem(Path parent) throws Exception {
        super(parent.resolve("valkey"));
        Files.writeString(
                folder.resolve("conf"),
                "bind 127.0.0.1\nport %d\nappendonly yes\nappendfsync always\n".formatted(port()));
        start(List.of(program("valkey-server"), "conf"));
    }

    private static String program(String name) {
        return TestTools.program(name, "valkey-server").toString();
    }

    private String run(List<String> commands) throws IOException, InterruptedException {
        Process client =
                new ProcessBuilder(program("valkey-cli"), "-p", String.valueOf(port()))
                        .redirectInput(Files.write(folder.resolve("commands"), commands).toFile())
                        .start();
        String answers = new String(client.getInputStream().readAllBytes(), UTF_8);
        assertThat(client.waitFor()).isZero();
        return answers;
    }

    @Override
    public List<String> read(String place) throws Exception {
        return List.of(run(List.of("XRANGE " + place + " - +")));
    }

    @Override
    public void write(String place, List<String> values) throws Exception {
        run(values.stream().map(it -> "XADD " + place + " * value '" + it + "'").toList());
    }
}
