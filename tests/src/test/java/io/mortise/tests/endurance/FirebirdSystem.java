// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.TestTools;

import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Firebird with the database {@code shop}, which also holds its user. */
final class FirebirdSystem extends ProcessSystem {
    private static final ObjectMapper JSON = new ObjectMapper();

    FirebirdSystem(Path parent) throws Exception {
        super(parent.resolve("firebird"));
        Path database = folder.resolve("shop.fdb");
        Files.writeString(
                folder.resolve("firebird.conf"),
                "RemoteServicePort = %d\nRemoteBindAddress = 127.0.0.1\nSecurityDatabase = %s\n"
                        .formatted(port(), database));
        Files.writeString(folder.resolve("databases.conf"), "shop = " + database + "\n");
        isql(
                "CREATE DATABASE '%s' USER 'SYSDBA' DEFAULT CHARACTER SET UTF8; CREATE USER SYSDBA PASSWORD 'secret'; COMMIT;"
                        .formatted(database));
        start(command("firebird"));
    }

    private List<String> command(String program, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("env", "FIREBIRD=" + folder, "FIREBIRD_LOCK=" + folder));
        command.add(TestTools.program(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private String isql(String script) throws Exception {
        Process isql =
                new ProcessBuilder(command("isql-fb", "-quiet", "-bail", "-charset", "UTF8"))
                        .redirectErrorStream(true)
                        .start();
        try (var input = isql.getOutputStream()) {
            input.write((script + "\n").getBytes(UTF_8));
        }
        String output = new String(isql.getInputStream().readAllBytes(), UTF_8);
        assertThat(isql.waitFor()).as(output).isZero();
        return output;
    }

    private String execute(String sql) throws Exception {
        return isql(
                "CONNECT '127.0.0.1/%d:shop' USER 'SYSDBA' PASSWORD 'secret'; SET HEADING OFF; %s;"
                        .formatted(port(), sql));
    }

    @Override
    public void prepareSink(String place) throws Exception {
        execute(
                "CREATE TABLE "
                        + place
                        + " (id BIGINT, price DECIMAL(18, 4), due TIMESTAMP, text VARCHAR(1100))");
    }

    @Override
    public List<String> read(String place) throws Exception {
        List<String> rows = new ArrayList<>();
        String output =
                execute(
                        "SELECT '<' || id || '|' || COALESCE(price || '', '') || '|'"
                                + " || COALESCE(due || '', '') || '|' || text || '>' FROM "
                                + place);
        for (String line : output.lines().filter(it -> it.contains("<")).toList()) {
            String[] columns =
                    line.substring(line.indexOf('<') + 1, line.lastIndexOf('>')).split("\\|", 4);
            rows.add(
                    JSON.createObjectNode()
                            .put("id", Long.parseLong(columns[0]))
                            .put("price", columns[1].isEmpty() ? null : new BigDecimal(columns[1]))
                            .put("due", columns[2].isEmpty() ? null : columns[2])
                            .put("text", columns[3])
                            .toString());
        }
        return rows;
    }
}
