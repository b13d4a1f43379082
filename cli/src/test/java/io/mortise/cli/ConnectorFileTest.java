// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Connectors' files as people and their editors write them. */
final class ConnectorFileTest {
    private static final String JSON =
            """
            {"topics": ["a", "b"], "connection.url": "x://y", "tasks.max": "2",
             "delete.enabled": true, "version": 1.10, "pin": "007", "keys": ["id", "line"]}
            """;

    @TempDir private Path directory;

    private ConnectorFile read(String text) throws IOException {
        return read("connector", text, UTF_8);
    }

    private ConnectorFile read(String name, String text, Charset charset) throws IOException {
        return ConnectorFile.read(Files.write(directory.resolve(name), text.getBytes(charset)));
    }

    private AbstractThrowableAssert<?, ? extends Throwable> refused(String text) {
        return assertThatThrownBy(() -> read(text)).isInstanceOf(CommandFailure.class);
    }

    private void holdsTheSame(ConnectorFile file) {
        assertThat(file.topics()).containsExactly("a", "b");
        assertThat(file.settings())
                .containsEntry("connection.url", "x://y")
                .containsEntry("tasks.max", "2")
                .containsEntry("delete.enabled", "true")
                .containsEntry("version", "1.10")
                .containsEntry("pin", "007")
                .containsEntry("keys", "id,line")
                .hasSize(6);
    }

    @Test
    void readsJsonYamlAndProperties() throws IOException {
        holdsTheSame(read(JSON));
        String yaml =
                """
                # nested or not
                topics: [a, b]
                connection:
                  url: x://y
                tasks.max: 2
                delete.enabled: true
                version: 1.10
                pin: 007
                keys:
                  - id
                  - 'line'
                """;
        holdsTheSame(read(yaml));
        holdsTheSame(read(yaml.replace("[a, b]", "a, b")));
        holdsTheSame(
                read(
                        """
                        # as for Kafka Connect's standalone worker
                        topics=a,b
                        connection.url = x://y
                        tasks.max=2
                        delete.enabled=true
                        version=1.10
                        pin=007
                        keys=id,line
                        """));
    }

    @Test
    void readsWhatEditorsSave() throws IOException {
        holdsTheSame(read("// of the shop\n" + JSON.replace("]}", "],}")));
        holdsTheSame(read("\uFEFF" + JSON));
        holdsTheSame(read(JSON.replace("\n", "\r\n")));
        holdsTheSame(read("wide", JSON, UTF_16));
        assertThatThrownBy(() -> read("wider", JSON, UTF_16LE)).hasMessageContaining("code 0");
        assertThatThrownBy(() -> read("latin", JSON + "\n{\"ä\": 1}", ISO_8859_1))
                .hasMessageContaining("is not UTF-8 text");
    }

    @Test
    void readsFilesOfKafkaConnectAndAnswersOfTheHttpApi() throws IOException {
        ConnectorFile connect =
                read("{\"name\": \"sink\", \"config\": {\"topics\": \"a,b\", \"x\": 1}}");
        assertThat(connect.name()).isEqualTo("sink");
        assertThat(connect.topics()).containsExactly("a", "b");
        assertThat(connect.settings()).containsOnlyKeys("x");
        ConnectorFile http =
                read(
                        """
                        {"name": "sink", "plugin": "connector-jdbc", "topics": ["a", "b"],
                         "settings": {"x": 1}, "paused": false}
                        """);
        assertThat(http)
                .isEqualTo(
                        new ConnectorFile(
                                "sink", "connector-jdbc", List.of("a", "b"), connect.settings()));
        assertThat(read("config: {x: 1}\nother: 2").settings())
                .containsOnlyKeys("config.x", "other");
    }

    @Test
    void aKeyWithoutAValueIsTheDefault() throws IOException {
        assertThat(read("{\"x\": null}").settings()).containsEntry("x", null);
        assertThat(read("x:\ny: 1").settings()).containsEntry("x", null);
    }

    @Test
    void namesWhatWouldBeMisread() {
        refused("{\"x\": 1,\n \"x\": 2}").hasMessageContaining("line 2: 'x' is given twice");
        refused("x: 1\ny: 2\nx: 3").hasMessageContaining("line 3: this key is given twice");
        refused("x=1\nx=2").hasMessageContaining("'x' is given twice");
        refused("a.b: 1\na: {b: 2}").hasMessageContaining("'a.b' is given twice");
        refused("a:\n\tb: 1")
                .hasMessageContaining("line 2: found a tab where YAML allows only spaces");
        refused("keys: ['a,b', c]").hasMessageContaining("a comma separates items");
        refused("keys: [{a: b}]").hasMessageContaining("'keys' must be one value, or a list");
        refused("{\"x\": 1,\ny}").hasMessageContaining("line 2: invalid JSON");
        refused("```json\n{}\n```").hasMessageContaining("line 1: invalid YAML");
        refused("x=\"1\"").hasMessageContaining("'x' has a quoted value");
        refused("x:\u00A01").hasMessageContaining("an ordinary space");
        refused("x:\n\u00A0\u00A0y: 1").hasMessageContaining("U+00A0");
        refused("{\"x\": 1} {").hasMessageContaining("line 1: unexpected content");
        refused("x: 1\n---\ny: 2").hasMessageContaining("one document");
        refused("x: *y").hasMessageContaining("may need 'quotes'");
        refused("[1]").hasMessageContaining("one document");
        refused("").hasMessageContaining("is empty");
    }
}
