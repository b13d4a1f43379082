// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.auth.jdbc;

import static java.util.Objects.requireNonNullElse;

import io.mortise.auth.jdbc.PasswordHash.HashFunction;
import io.mortise.auth.jdbc.PasswordHash.SaltPosition;
import io.mortise.auth.jdbc.Query.Placeholder;
import io.mortise.drivers.DriverCertificates;
import io.mortise.drivers.DriverKind;
import io.mortise.drivers.Drivers;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.PluginConfig;
import io.mortise.spi.security.GroupNames;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.sql.Driver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the plugin's settings. Each method throws {@link RefusedException} for an invalid one. */
final class JdbcSettings {
    private static final String PREFIX = "plugins.auth-jdbc.";
    private static final int MAX_TIMEOUT_SECONDS = 60;
    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_KEY_BYTES = 1_024;

    /** The limit for the iterations of all blocks of a key together. */
    private static final int MAX_PBKDF2_ITERATIONS = 2_000_000;

    private static final Pattern USER_INFO = Pattern.compile("[^?]*@");
    private static final List<String> ALGORITHMS =
            List.of("plain", "md5", "sha", "sha256", "sha512", "bcrypt", "pbkdf2");

    private final PluginConfig config;

    JdbcSettings(PluginConfig config) {
        this.config = config;
    }

    Endpoint endpoint() {
        String url = required("url");
        if (USER_INFO.matcher(url).lookingAt()) {
            throw invalid("url", "must not contain an account: set 'user' and 'password'");
        }
        DriverCertificates.checkUrl(url);
        return new Endpoint(kind(), url, config.optional("user"), config.optional("password"));
    }

    private DriverKind kind() {
        for (DriverKind kind : DriverKind.values()) {
            if (required("url").startsWith("jdbc:" + lowerCase(kind) + ":")) {
                return kind;
            }
        }
        throw invalid("url", "must begin with jdbc:postgresql:, jdbc:mysql: or jdbc:mariadb:");
    }

    /** Returns a lease of the URL's driver, which the caller must close. */
    Drivers.Lease leaseDriver() {
        DriverKind kind = kind();
        if (kind == DriverKind.POSTGRESQL) {
            forbid("is not needed for PostgreSQL", "driverFolder");
        }
        String folder = config.optional("driverFolder");
        if (folder == null && !isOnClassPath(kind)) {
            throw invalid(
                    "driverFolder",
                    "must name a folder with the jar of the JDBC driver for "
                            + kind.database()
                            + ", whose licence does not allow bundling it. After '"
                            + kind.installCommand()
                            + "', that is connector-jdbc/drivers in the data directory");
        }
        var drivers = new Drivers(Path.of(requireNonNullElse(folder, "")));
        Drivers.Lease lease = drivers.lease(kind, PREFIX + "url", "plugin");
        if (!acceptsUrl(lease.driver())) {
            lease.close();
            throw invalid("url", "is not accepted by the JDBC driver for " + kind.database());
        }
        return lease;
    }

    /** Omits the parameters, because PostgreSQL's driver logs a malformed URL with its secrets. */
    private boolean acceptsUrl(Driver driver) {
        try {
            return driver.acceptsURL(required("url").split("\\?", 2)[0]);
        } catch (SQLException _) {
            return false;
        }
    }

    private static boolean isOnClassPath(DriverKind kind) {
        return JdbcSettings.class.getResource("/" + kind.className().replace('.', '/') + ".class")
                != null;
    }

    Query query() {
        Query query = parse("query");
        if (query.usesOnly(Placeholder.PASSWORD, Placeholder.PEERHOST)) {
            throw invalid("query", "must use ${username} or ${clientid}, or a certificate's name");
        }
        return query;
    }

    /** Returns the query that finds a connected user, or null if users are not polled. */
    @Nullable Query pollQuery() {
        if (!config.flag("poll")) {
            forbid("cannot be combined with 'poll: false'", "pollQuery");
            return null;
        }
        boolean own = config.optional("pollQuery") != null;
        Query query = parse(own ? "pollQuery" : "query");
        if (query.uses(Placeholder.USERNAME) && query.usesOnly(Placeholder.USERNAME)) {
            return query;
        }
        throw invalid(
                "pollQuery",
                own
                        ? "must use ${username} and no other placeholder"
                        : "or 'poll: false' is required, because a poll knows only ${username}");
    }

    private Query parse(String key) {
        Query query;
        try {
            query = Query.parse(required(key), kind() != DriverKind.POSTGRESQL);
        } catch (IllegalArgumentException e) {
            throw invalid(key, String.valueOf(e.getMessage()));
        }
        if (query.evidentlyLacks(RowReader.USERNAME)) {
            throw invalid(
                    key, "must also select the column 'username', the user's name in the broker");
        }
        return query;
    }

    PasswordHash passwordHash() {
        String algorithm = config.text("algorithm");
        if (!ALGORITHMS.contains(algorithm)) {
            throw notOneOf("algorithm", algorithm, ALGORITHMS);
        }
        String unused = "does not apply to the algorithm " + algorithm;
        if (!algorithm.equals("pbkdf2")) {
            forbid(unused, "pbkdf2Mac", "pbkdf2Iterations", "pbkdf2KeyBytes");
        }
        PasswordHash hash =
                switch (algorithm) {
                    case "plain" -> new PasswordHash.Plain(saltPosition());
                    case "bcrypt" -> new PasswordHash.Bcrypt();
                    case "pbkdf2" -> pbkdf2();
                    default ->
                            new PasswordHash.Salted(
                                    choice("algorithm", HashFunction.values()), saltPosition());
                };
        if (hash.isSlow()) {
            forbid(unused, "saltPosition");
        }
        return hash;
    }

    private SaltPosition saltPosition() {
        return config.optional("saltPosition") == null
                ? SaltPosition.PREFIX
                : choice("saltPosition", SaltPosition.values());
    }

    private PasswordHash pbkdf2() {
        HashFunction mac = choice("pbkdf2Mac", HashFunction.values());
        int keyBytes =
                config.optional("pbkdf2KeyBytes") == null
                        ? mac.outputBytes()
                        : positive("pbkdf2KeyBytes", MAX_KEY_BYTES);
        int blocks = Math.ceilDiv(keyBytes, mac.outputBytes());
        int iterations = positive("pbkdf2Iterations", MAX_PBKDF2_ITERATIONS / blocks);
        return new PasswordHash.Pbkdf2(mac, iterations, keyBytes);
    }

    RowReader.Columns columns() {
        String superuserGroup = config.optional("superuserGroup");
        if (superuserGroup != null && !GroupNames.isValid(superuserGroup)) {
            throw invalid("superuserGroup", "is not a valid name of a group");
        }
        String tenantColumn = config.optional("tenantColumn");
        if (tenantColumn != null) {
            forbid("cannot be combined with 'tenantColumn'", "tenant");
        } else if (config.optional("tenant") == null) {
            // An unset variable in a template must not move the users to the most privileged
            // tenant.
            throw invalid("tenant", "or 'tenantColumn' is required; the usual tenant is 'default'");
        }
        return new RowReader.Columns(tenant(), tenantColumn, groupsColumn(), superuserGroup);
    }

    /** The setting is required, because users without groups escape the denials of their groups. */
    private @Nullable String groupsColumn() {
        String column = config.optional("groupsColumn");
        if (column == null || column.isBlank()) {
            throw invalid("groupsColumn", "is required; use 'none' if the table has no groups");
        }
        return column.equals("none") ? null : column;
    }

    private TenantId tenant() {
        String name = config.optional("tenant");
        try {
            return name == null ? TenantId.DEFAULT : new TenantId(name);
        } catch (IllegalArgumentException e) {
            throw invalid("tenant", "is invalid: " + e.getMessage());
        }
    }

    int maxConnections() {
        return positive("maxConnections", MAX_CONNECTIONS);
    }

    Duration timeout() {
        return Duration.ofSeconds(positive("timeoutSeconds", MAX_TIMEOUT_SECONDS));
    }

    private String required(String key) {
        String value = config.optional(key);
        if (value == null || value.isBlank()) {
            throw invalid(key, "is required");
        }
        return value.strip();
    }

    private int positive(String key, int max) {
        long value = Long.parseLong(required(key));
        if (value < 1 || value > max) {
            throw invalid(key, "is " + value + ", but must be from 1 to " + max);
        }
        return (int) value;
    }

    private <E extends Enum<E>> E choice(String key, E[] choices) {
        String name = required(key);
        for (E choice : choices) {
            if (lowerCase(choice).equals(name)) {
                return choice;
            }
        }
        throw notOneOf(key, name, Stream.of(choices).map(JdbcSettings::lowerCase).toList());
    }

    private void forbid(String fault, String... keys) {
        for (String key : keys) {
            if (config.optional(key) != null) {
                throw invalid(key, fault);
            }
        }
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static RefusedException notOneOf(String key, String value, List<String> choices) {
        return invalid(key, "is '" + value + "', but must be one of " + String.join(", ", choices));
    }

    private static RefusedException invalid(String key, String fault) {
        return new RefusedException(Reason.INVALID_CONFIG, PREFIX + key + " " + fault);
    }
}
