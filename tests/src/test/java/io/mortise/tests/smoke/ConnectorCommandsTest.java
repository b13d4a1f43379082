// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.broker.EmbeddedBroker;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Arrays;

/** What the command line says of connectors before and while they run. */
final class ConnectorCommandsTest {
    private static final String URL = "connection.url=jdbc:postgresql://127.0.0.1:1/x";

    @TempDir private static Path data;
    private static EmbeddedBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = EmbeddedBroker.builder(data).plugins("storage-segment", "connector-jdbc").start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static String connector(String... words) {
        var said = new StringWriter();
        var out = new PrintWriter(said, true);
        String[] whole = new String[words.length + 3];
        System.arraycopy(words, 0, whole, 1, words.length);
        whole[0] = "connector";
        whole[words.length + 1] = "--data";
        whole[words.length + 2] = data.toString();
        io.mortise.cli.Main.run(out, out, whole);
        return said.toString();
    }

    private static JsonNode json(String... words) throws Exception {
        String[] whole = Arrays.copyOf(words, words.length + 2);
        whole[words.length] = "-o";
        whole[words.length + 1] = "json";
        return new ObjectMapper().readTree(connector(whole));
    }

    @Test
    void showWhatThereIsWithItsSettings() throws Exception {
        assertThat(connector("types")).containsPattern("connector-jdbc +\\S+ +sink +exactly once");
        JsonNode type = json("types").path("connectorPlugins").get(0);
        assertThat(type.path("plugin").asText()).isEqualTo("connector-jdbc");
        assertThat(connector("describe", "connector-jdbc"))
                .contains("connector-jdbc, type ", "sink, exactly once")
                .containsPattern("connection.password +secret")
                .containsPattern("ERRORS +VALUE +DEFAULT")
                .containsPattern("tasks.max +number +1 ");
        assertThat(json("describe", "connector-jdbc").path("properties").path("tasks.max"))
                .hasToString(
                        json("describe", "connector-jdbc", "--type", type.path("type").asText())
                                .path("properties")
                                .path("tasks.max")
                                .toString())
                .isNotEmpty();
    }

    @Test
    void sayWhatIsWrongWithoutCreating() throws Exception {
        String[] right = {
            "validate",
            "--plugin",
            "connector-jdbc",
            "--topics",
            "a",
            "--set",
            URL,
            "--set",
            "pk.fields=id"
        };
        assertThat(connector(right)).startsWith("nothing is wrong");
        String[] wrong = Arrays.copyOf(right, right.length + 2);
        wrong[right.length] = "--set";
        wrong[right.length + 1] = "tasks.max=none";
        assertThat(connector(wrong))
                .startsWith("mortise: tasks.max: 'none' is not allowed; allowed: whole numbers");
        assertThat(json("list").path("connectors")).isEmpty();
        right[0] = "test";
        assertThat(connector(right)).startsWith("mortise: the test failed: ");
        assertThat(connector("test", "absent")).contains("there is no connector 'absent'");
        assertThat(connector("test")).contains("missing: NAME, or --plugin and --config");
    }

    @Test
    void restartOneTaskAndShowPositions() {
        connector(
                "create",
                "c",
                "--plugin",
                "connector-jdbc",
                "--topics",
                "t",
                "--set",
                URL,
                "--set",
                "pk.fields=id");
        assertThat(connector("restart", "c", "--task", "0"))
                .isEqualTo("connector 'c' task 0 is restarted\n");
        assertThat(connector("restart", "c", "--task", "7")).contains("has no task 7");
        assertThat(connector("positions", "c", "--set", "t-0=1"))
                .contains("connector c is not paused");
        assertThat(connector("positions", "c")).contains("does not know its positions yet");
        connector("delete", "c");
    }

    @Test
    void tryASample() {
        String command =
                "try --plugin connector-jdbc --topics a --set pk.fields=id --set topics.filter=a/b"
                        + " --set "
                        + URL;
        assertThat(connector((command + " --sample {} --sample-topic a/c").split(" ", -1)))
                .isEqualTo(
                        """
                        sample: skip
                          'a/c' does not match topics.filter
                        nothing was written
                        """);
        assertThat(connector((command + " --limit 0").split(" ", -1))).contains("from 1 to 100");
        assertThat(connector("try", "absent")).contains("there is no connector 'absent'");
        assertThat(connector("try", "absent", "--retain")).contains("missing: --sample");
    }
}
