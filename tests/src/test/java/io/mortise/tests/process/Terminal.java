// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs a page's commands in a folder where {@code ./mortise} is the built distribution. */
public final class Terminal implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```");

    private final Path folder;
    private final List<ChildProcess> started = new ArrayList<>();

    Terminal(Path folder) throws IOException {
        this.folder = folder;
        SharedAotCache.ensure(BrokerProcess.distribution());
        Files.createSymbolicLink(
                folder.resolve("mortise"), BrokerProcess.distribution().resolve("bin/mortise"));
    }

    /** Returns the page's code blocks in a language, which is empty for commands. */
    public static List<String> blocks(String page, String language) throws IOException {
        return BLOCK.matcher(Files.readString(Path.of(System.getProperty("mortise.root"), page)))
                .results()
                .filter(it -> it.group(1).equals(language))
                .map(it -> it.group(2))
                .toList();
    }

    /** Copies the jar that contains a class into a subfolder, in place of a download. */
    void installJar(Class<?> type, String subfolder) throws Exception {
        Path jar = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        Files.copy(
                jar, Files.createDirectories(folder.resolve(subfolder)).resolve(jar.getFileName()));
    }

    ChildProcess start(String commands) throws IOException {
        var builder =
                new ProcessBuilder("bash", "-e", "-o", "pipefail", "-c", commands)
                        .directory(folder.toFile());
        Map<String, String> environment = builder.environment();
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("MORTISE_CONF", folder.resolve("conf").toString());
        environment.put("MORTISE_DATA", folder.resolve("data").toString());
        environment.put("MORTISE_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
        started.add(new ChildProcess(builder, null, TIMEOUT));
        return started.getLast();
    }

    /** Runs commands, which must succeed, and returns their output. */
    String run(String commands) throws IOException, InterruptedException {
        return start(commands).succeeds();
    }

    /** Stops the commands that still run, and waits for them. */
    void stopAll() throws InterruptedException {
        for (ChildProcess command : started.reversed()) {
            command.process().destroy();
            command.exitCode();
        }
    }

    @Override
    public void close() {
        started.forEach(ChildProcess::close);
    }
}
