// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.process;

import static io.mortise.tests.process.SqlQueryTest.results;

import static org.assertj.core.api.Assertions.assertThat;

import io.mortise.connector.testing.ConnectorArchive;
import io.mortise.connector.testing.MySqlServer;
import io.mortise.connector.testing.TestTools;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.List;
import java.util.stream.Stream;

/** Runs the manual's example that enriches MQTT readings from a captured MySQL table. */
@Tag("system")
@Tag("no-rerun")
class SqlLookupTest {
    private static final String PAGE = "sql-by-key.md";

    @Test
    void readingsAreEnrichedWithTheCurrentRow(@TempDir Path folder) throws Exception {
        TestTools.require("kcat", "mosquitto_pub");
        try (var mysql = MySqlServer.mysql();
                Connection connection = DriverManager.getConnection(mysql.url(""), "root", "");
                Statement database = connection.createStatement();
                var broker = new BrokerProcess(folder).start()) {
            database.execute("CREATE USER capture IDENTIFIED BY 'secret'");
            database.execute(
                    "GRANT SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON"
                            + " *.* TO capture");
            database.execute("CREATE DATABASE plant");
            database.execute("USE plant");
            for (String line : SqlQueryTest.blocks(PAGE, "sql").getLast().lines().toList()) {
                database.execute(line);
            }
            String jars = ConnectorArchive.catalogJars().toString();
            broker.command("connector", "install", "mysql-driver", "--from", jars);
            assertThat(runExample(broker, folder, mysql.port()))
                    .containsExactly("{\"celsius\":34.5,\"site\":\"Graz\"}");

            database.execute("UPDATE devices SET site = 'Linz'");
            publishAfterChanges(broker, 2, 35);
            results(broker, "overheated", 2);

            database.execute("DELETE FROM devices");
            database.execute("INSERT INTO devices VALUES (8, 'Wels', 0)");
            results(broker, "registry.plant.devices", 4);
            broker.kill();
            broker.start();
            publishAfterChanges(broker, 4, 36);
            Tool.run(broker, "mosquitto_pub -q 1 -t readings/8 -m '{\"celsius\": 1}'");
            assertThat(results(broker, "overheated", 3))
                    .containsExactlyInAnyOrder(
                            "{\"celsius\":34.5,\"site\":\"Graz\"}",
                            "{\"celsius\":35,\"site\":\"Linz\"}",
                            "{\"celsius\":1,\"site\":\"Wels\"}");
        }
    }

    /** Returns what the last command printed. */
    private static List<String> runExample(BrokerProcess broker, Path folder, int mysqlPort)
            throws Exception {
        List<String> files = SqlQueryTest.blocks(PAGE, "yaml").reversed();
        Files.writeString(folder.resolve("overheated.yaml"), files.get(0));
        Files.writeString(
                folder.resolve("registry.yaml"),
                files.get(1).replace("3306", Integer.toString(mysqlPort)));
        List<String> printed = List.of();
        for (String line : SqlQueryTest.blocks(PAGE, "sh").getLast().lines().toList()) {
            if (line.startsWith("./mortise ")) {
                String command = line.replace("topic create", "topic create --partitions=1");
                broker.command(
                        Stream.of(command.split(" ", -1))
                                .skip(1)
                                .map(
                                        it ->
                                                it.endsWith(".yaml")
                                                        ? folder.resolve(it).toString()
                                                        : it)
                                .toArray(String[]::new));
            } else {
                printed = Tool.run(broker, line);
            }
        }
        return printed;
    }

    private static void publishAfterChanges(BrokerProcess broker, int changes, int celsius)
            throws Exception {
        results(broker, "registry.plant.devices", changes);
        Tool.run(broker, "mosquitto_pub -q 1 -t readings/7 -m '{\"celsius\": " + celsius + "}'");
    }
}
