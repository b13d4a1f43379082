// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mortise.spi.testing.Await;

import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests {@code mortise profile} against a broker in its own process. */
@Timeout(300)
@Tag("system")
class ProfileTest {
    @TempDir private Path folder;

    private BrokerProcess start(String options) throws Exception {
        return new BrokerProcess(folder)
                .under(
                        "env",
                        "MORTISE_AOT=off",
                        "API_KEY=secret-of-environment",
                        "MORTISE_JAVA_OPTS=-XX:TieredStopAtLevel=1 " + options)
                .start();
    }

    @Test
    void omitsTheSecretsThatAnotherRecordingCollects() throws Exception {
        Path own = folder.resolve("own.jfr");
        Path other = folder.resolve("other.jfr");
        String[] secrets = {
            "secret-of-environment", "secret-of-property", "TieredStopAtLevel", folder.toString()
        };
        try (var broker =
                start(
                        "-Dapi.key=secret-of-property"
                                + " -XX:StartFlightRecording:settings=profile,filename="
                                + other)) {
            assertThat(broker.command("profile", "--seconds", "2", own.toString()))
                    .contains("(single)", "RUNNING JAVA CODE");
            assertThatThrownBy(() -> broker.command("profile", own.toString()))
                    .hasMessageContaining("already exists");
            broker.stop();
        }
        assertThat(Stream.of(secrets).filter(Files.readString(other, ISO_8859_1)::contains))
                .containsExactly(secrets);
        assertThat(Stream.of(secrets).filter(Files.readString(own, ISO_8859_1)::contains))
                .isEmpty();
        assertThat(RecordingFile.readAllEvents(own))
                .extracting(it -> it.getEventType().getName())
                .contains("jdk.NativeMethodSample")
                .doesNotContain("jdk.SystemProcess", "jdk.CPULoad");
    }

    @Test
    void recordsOneAtATimeAndLeavesNothingBehind() throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        Path classes = folder.resolve("classes.log");
        try (var broker =
                start(
                        "-Djava.io.tmpdir=%s -Xlog:class+load,class+unload:file=%s"
                                .formatted(temporary, classes))) {
            Path files = broker.data().resolve("profile.tmp");
            assertThatThrownBy(() -> broker.command("profile", "--seconds", "301"))
                    .hasMessageContaining("from 1 to 300");
            assertThat(Files.readAllLines(classes))
                    .filteredOn(it -> it.contains("jdk.jfr.internal.PlatformRecorder"))
                    .isEmpty();

            // The first recording starts JFR's threads, here on behalf of a plugin.
            new AdminClient(broker).call("POST", "/profile", Map.of("seconds", 1));
            broker.command("plugin", "stop", "admin-http");
            Await.until("the unloading of the plugin", () -> isUnloaded(broker, classes));

            Process client = record(broker);
            Await.until("a chunk", () -> !chunks(temporary).isEmpty());
            assertThatThrownBy(() -> broker.command("profile"))
                    .hasMessageContaining("already being profiled");
            for (Path directory : List.of(files, chunks(temporary).getFirst().getParent())) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                        .isEqualTo("rwx------");
            }
            client.destroy();
            client.waitFor();
            Await.until("the cleanup", () -> !Files.exists(files));
            assertThat(chunks(temporary)).isEmpty();

            client = record(broker);
            Await.until("a chunk", () -> !chunks(temporary).isEmpty());
            broker.stop();
            assertThat(client.waitFor()).isOne();
            assertThat(files).doesNotExist();
            assertThat(chunks(temporary)).isEmpty();
            assertThat(broker.log()).doesNotContain("ERROR");
        }
    }

    @Test
    void refusesOnARuntimeWithoutFlightRecorder() throws Exception {
        try (var broker =
                start("--limit-modules=java.se,jdk.management,jdk.unsupported,jdk.net,jdk.zipfs")) {
            assertThatThrownBy(() -> broker.command("profile"))
                    .hasMessageContaining("module jdk.jfr");
        }
    }

    private static boolean isUnloaded(BrokerProcess broker, Path classes) {
        try {
            new ProcessBuilder(
                            System.getProperty("java.home") + "/bin/jcmd",
                            Long.toString(broker.pid()),
                            "GC.run")
                    .start()
                    .onExit()
                    .join();
            return Files.readString(classes)
                    .contains("unloading class io.mortise.admin.http.ResourceHandler ");
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private Process record(BrokerProcess broker) throws IOException {
        var builder =
                new ProcessBuilder(
                        broker.home().resolve("bin/mortise").toString(),
                        "profile",
                        "--seconds=300",
                        "--data=" + broker.data(),
                        folder.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.start();
    }

    private static List<Path> chunks(Path temporary) {
        try (Stream<Path> files = Files.walk(temporary)) {
            return files.filter(it -> it.toString().endsWith(".jfr")).toList();
        } catch (UncheckedIOException deletedMeanwhile) {
            return chunks(temporary);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
