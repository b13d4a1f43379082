// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.HashMap;
import java.util.Map;

/** Logins through auth-jdbc. Its queries record their calls in a table. */
abstract class JdbcLoginsSuite extends ExternalLoginsSuite {
    private UserDatabase database;

    abstract UserDatabase.Kind kind();

    @Override
    String pluginId() {
        return "auth-jdbc";
    }

    @Override
    Map<String, Object> createServer(Path folder) throws Exception {
        database = UserDatabase.create(kind());
        database.execute("CREATE TABLE calls (purpose text, name text)");
        Map<String, Object> settings = new HashMap<>(database.settings());
        settings.remove("tenant");
        settings.putAll(
                Map.of("timeoutSeconds", 60, "tenantColumn", "org", "groupsColumn", "roles"));
        String query;
        if (database.isPostgres()) {
            query =
                    "WITH recorded AS (INSERT INTO calls VALUES ('%s', ${username}))"
                            + " SELECT * FROM mqtt_user WHERE username = ${username}";
        } else {
            database.execute(
                    """
                    CREATE PROCEDURE find_user(why text, who text) BEGIN
                      INSERT INTO calls VALUES (why, who);
                      SELECT * FROM mqtt_user WHERE username = who;
                    END
                    """);
            query = "CALL find_user('%s', ${username})";
            settings.put("driverFolder", installDriver(folder).toString());
        }
        settings.put("query", query.replace("%s", "login"));
        settings.put("pollQuery", query.replace("%s", "poll"));
        return settings;
    }

    private Path installDriver(Path folder) throws Exception {
        Class<?> driver = DriverManager.getDriver(database.url()).getClass();
        Path jar = Path.of(driver.getProtectionDomain().getCodeSource().getLocation().toURI());
        Files.copy(jar, Files.createDirectory(folder).resolve(jar.getFileName()));
        return folder;
    }

    @Override
    void stopServer() throws Exception {
        database.stop();
    }

    @Override
    void restartServer() throws Exception {
        database.start();
    }

    @Override
    void closeServer() throws Exception {
        database.close();
    }

    @Override
    void addUser(String name, String tenant) throws Exception {
        database.addUser(name, tenant, "staff");
    }

    @Override
    void removeFromStaff(String name) throws Exception {
        database.update(name, "roles = NULL");
    }

    @Override
    void deleteUser(String name) throws Exception {
        database.deleteUser(name);
    }

    @Override
    long loginCalls(String name) throws Exception {
        return database.count("calls WHERE purpose = 'login' AND name = '" + name + "'");
    }

    @Override
    long allCalls(String name) throws Exception {
        return database.count("calls WHERE name = '" + name + "'");
    }
}
