// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.login;

import static io.mortise.tests.login.AuthenticatorHost.logIn;
import static io.mortise.tests.login.AuthenticatorHost.poll;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.auth.jdbc.JdbcAuth;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Authenticator.Verdict;
import io.mortise.spi.security.ClientOrigin;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.testing.Await;
import io.mortise.tests.listener.Certificates;
import io.mortise.tests.login.UserDatabase.Kind;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The verdicts of auth-jdbc on the rows and failures of each real database. */
@Tag("system")
@ParameterizedClass
@EnumSource(Kind.class)
class JdbcAuthenticatorTest {
    private static final String ANN = "default/ann []";
    private static final String WRONG = "BAD_CREDENTIALS";
    private static final String OUTAGE = "NOT_READY";
    private static final String ALL_COLUMNS =
            "SELECT * FROM mqtt_user WHERE username = ${username}";

    private static UserDatabase database;

    private final AuthenticatorHost host = new AuthenticatorHost("auth-jdbc", new JdbcAuth());
    private final Logger logger = Logger.getLogger("io.mortise.auth.jdbc");
    private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
    private final StreamHandler handler = new StreamHandler(logged, new SimpleFormatter());

    @Parameter Kind kind;

    @BeforeParameterizedClassInvocation
    static void startServer(Kind kind) throws Exception {
        database = UserDatabase.create(kind);
    }

    @AfterParameterizedClassInvocation
    static void stopServer() throws Exception {
        database.close();
    }

    @BeforeEach
    void addAnn() throws SQLException {
        logger.addHandler(handler);
        database.execute("DELETE FROM mqtt_user");
        database.addUser("ann", "acme", "staff, night shift,*,");
    }

    @AfterEach
    void closeAndCheckTheLog() throws Exception {
        host.close();
        logger.removeHandler(handler);
        assertThat(log())
                .doesNotContain("secret", UserDatabase.HASH, UserDatabase.ACCOUNT_PASSWORD);
        Await.until("all connections are closed", () -> database.sessions(false) == 0);
    }

    private String log() {
        handler.flush();
        return logged.toString(UTF_8);
    }

    private Authenticator open(String... changes) throws Exception {
        return host.open(database.settings(), changes);
    }

    @Test
    void checksPasswordsAndAbstainsWithoutARow() throws Exception {
        Authenticator users = open();
        assertThat(logIn(users, "ann", "secret")).isEqualTo(ANN);
        assertThat(logIn(users, "ann", "Secret")).isEqualTo(WRONG);
        assertThat(logIn(users, "ann", "")).isEqualTo(WRONG);
        assertThat(logIn(users, "ann", (byte[]) null)).isEqualTo(WRONG);
        assertThat(logIn(users, "bob", "secret")).isEqualTo("abstains");
        assertThat(database.sessions(false)).isOne();
    }

    @Test
    void theExampleOfEmqxLogsIn() throws Exception {
        String hash = "44edc2d57cde8d79c98145003e105b90a14f1460b79186ea9cfe83942fc5abb5";
        database.update("ann", "password_hash = '" + hash + "', salt = 'slat_foo123'");
        assertThat(logIn(open("saltPosition", "suffix"), "ann", "public")).isEqualTo(ANN);
    }

    @Test
    void namesAreNeverPartOfTheStatement() throws Exception {
        Authenticator users = open("query", ALL_COLUMNS.replace("${username}", "'${username}'"));
        for (String name :
                List.of(
                        "' OR '1'='1",
                        "ann' -- ",
                        "\\' OR 1=1 #",
                        "'; DELETE FROM mqtt_user; --",
                        "%",
                        "?",
                        "${password}",
                        "acme/ann",
                        "ann@acme",
                        "😀")) {
            assertThat(logIn(users, name, "secret")).as(name).isEqualTo("abstains");
            database.addUser(name, "", "");
            assertThat(logIn(users, name, "secret")).isEqualTo("default/" + name + " []");
        }
        assertThat(logIn(users, "ann", "secret")).isEqualTo(ANN);
    }

    @Test
    void everySpellingIsTheUserInTheRow() throws Exception {
        // MySQL's default collation ignores case, and PostgreSQL's char(n) ignores padding.
        database.execute(
                "CREATE TABLE padded (username char(9), password char(70), salt char(9))",
                "INSERT INTO padded SELECT username, password_hash, salt FROM mqtt_user");
        Authenticator users = open("query", ALL_COLUMNS.replace("mqtt_user", "padded"));
        assertThat(logIn(users, "ann", "secret")).isEqualTo(ANN);
        assertThat(logIn(users, "ANN", "secret"))
                .isEqualTo(kind == Kind.POSTGRESQL ? "abstains" : ANN);
        assertThat(logIn(users, "ann ", "secret")).isEqualTo(kind == Kind.MYSQL ? "abstains" : ANN);
    }

    @Test
    void aQueryByClientIdDoesNotLetTheClientChooseItsName() throws Exception {
        database.update("ann", "org = 'meter-1'");
        String query = "SELECT * FROM mqtt_user WHERE org = ${clientid}";
        Authenticator users = open("query", query, "pollQuery", ALL_COLUMNS);
        assertThat(logIn(users, "admin", "secret")).isEqualTo(ANN);
        assertThat(poll(users, "default", "ann")).isEmpty();
    }

    @Test
    void aUserThatPollsWouldNotFindIsRefused() throws Exception {
        String query = "SELECT * FROM mqtt_user WHERE org = ${username}";
        assertThat(logIn(open("query", query), "acme", "secret")).isEqualTo(WRONG);
        assertThat(log()).contains("a poll does not find it");
        assertThat(logIn(open("query", query, "poll", "false"), "acme", "secret")).isEqualTo(ANN);
    }

    @Test
    void addressesHaveTheirShortestForm() throws Exception {
        database.update("ann", "org = '2001:db8::1'");
        Authenticator users =
                open("query", ALL_COLUMNS + " AND org = ${peerhost}", "poll", "false");
        var remote = new InetSocketAddress(InetAddress.ofLiteral("2001:db8::1"), 1);
        var credentials = new Credentials("ann", "secret".getBytes(UTF_8), "", "mqtt", remote);
        assertThat(users.authenticate(credentials).principal()).isNotNull();
        assertThat(logIn(users, "ann", "secret")).isEqualTo("abstains");
    }

    @Test
    void aQueryCanBindAUserToItsCertificate(@TempDir Path folder) throws Exception {
        database.update("ann", "org = 'meter', roles = 'CN=meter,O=Acme'");
        String query = ALL_COLUMNS + " AND org = ${cert_common_name} AND roles = '${cert_subject}'";
        Authenticator users = open("query", query, "poll", "false");
        var certificates = new Certificates(folder);
        var remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        var credentials = new Credentials("ann", "secret".getBytes(UTF_8), "", "mqtt", remote);
        List<Verdict> verdicts = new ArrayList<>();
        for (String subject : List.of("/O=Acme/CN=meter", "/O=Other/CN=meter", "/CN=a/CN=meter")) {
            var certificate = certificates.issue("client", subject, Certificates.EC, 1);
            verdicts.add(users.authenticate(credentials, new ClientOrigin("tls", certificate)));
        }
        assertThat(verdicts.get(0).principal()).isNotNull();
        assertThat(verdicts.get(1)).isEqualTo(Verdict.ABSTAIN);
        assertThat(verdicts.get(2).refusal()).isNotNull();
        assertThat(logIn(users, "ann", "secret")).isEqualTo("abstains");
    }

    @Test
    void aQueryThatComparesThePasswordNeverAbstains() throws Exception {
        database.update("ann", "password_hash = 'secret', salt = NULL");
        String query = ALL_COLUMNS + " AND password_hash = ${password}";
        Authenticator users = open("query", query, "algorithm", "plain", "poll", "false");
        assertThat(logIn(users, "ann", "secret")).isEqualTo(ANN);
        for (String password : List.of("wrong", "SECRET", "secret\0")) {
            assertThat(logIn(users, "ann", password)).isEqualTo(WRONG);
        }
        assertThat(logIn(users, "ann", new byte[] {-1})).isEqualTo(WRONG);

        String broken = ALL_COLUMNS + " oops oops ${password}";
        assertThat(logIn(open("query", broken, "poll", "false"), "ann", "secret"))
                .isEqualTo(OUTAGE);
        assertThat(log()).contains("SQLSTATE 42");
    }

    @Test
    void missingHashesAndSeveralRowsAreRefused() throws Exception {
        database.addUser("bob", "acme", "");
        assertThat(logIn(open("query", ALL_COLUMNS + " OR org = 'acme'"), "ann", "secret"))
                .isEqualTo(WRONG);
        assertThat(log()).contains("several rows");
        Authenticator users = open("algorithm", "plain");
        for (String hash : List.of("NULL", "''")) {
            database.update("ann", "salt = NULL, password_hash = " + hash);
            for (String password : List.of("", "null", "secret")) {
                assertThat(logIn(users, "ann", password)).isEqualTo(WRONG);
            }
        }
    }

    @Test
    void hashesAndSaltsMayBeBinary() throws Exception {
        String bytes = database.isPostgres() ? "decode('%s', 'hex')" : "UNHEX('%s')";
        String query =
                "SELECT username, %s AS password_hash, %s AS salt FROM mqtt_user"
                                .formatted(
                                        bytes.replace("%s", "ff00fe"), bytes.replace("%s", "ff00"))
                        + " WHERE username = ${username}";
        Authenticator users = open("query", query, "algorithm", "plain");
        assertThat(logIn(users, "ann", new byte[] {-2})).isEqualTo(ANN);
        assertThat(logIn(users, "ann", new byte[] {-3})).isEqualTo(WRONG);
    }

    @Test
    void aSuperuserIsOnlyAMemberOfTheConfiguredGroup() throws Exception {
        Authenticator mapped = open("superuserGroup", "admins");
        assertThat(logIn(mapped, "ann", "secret")).isEqualTo(ANN);
        database.update("ann", "is_superuser = true");
        assertThat(logIn(mapped, "ann", "secret")).isEqualTo("default/ann [admins]");
        assertThat(poll(mapped, "default", "ann")).containsExactly("admins");
        assertThat(log()).isEmpty();

        assertThat(logIn(open(), "ann", "secret")).isEqualTo(ANN);
        assertThat(log()).contains("'ann' has is_superuser", "superuserGroup");
        database.update("ann", "is_superuser = NULL");
        assertThat(poll(mapped, "default", "ann")).isEmpty();
    }

    @Test
    void tenantsAndGroupsComeFromTheConfiguredColumns() throws Exception {
        assertThat(logIn(open("tenant", "other"), "ann", "secret")).isEqualTo("other/ann []");
        Authenticator users =
                open(
                        "query",
                        ALL_COLUMNS,
                        "tenant",
                        "-",
                        "tenantColumn",
                        "org",
                        "groupsColumn",
                        "roles");
        assertThat(logIn(users, "ann", "secret")).isEqualTo("acme/ann [night shift, staff]");
        assertThat(poll(users, "acme", "ann")).containsOnly("night shift", "staff");
        assertThat(poll(users, "default", "ann")).isNull();
        assertThat(poll(users, "acme", "bob")).isNull();

        String tooMany =
                IntStream.range(0, 257).mapToObj(it -> "g" + it).collect(Collectors.joining(","));
        for (String change :
                List.of(
                        "org = NULL",
                        "org = 'acme', roles = '" + tooMany + "'",
                        "roles = '[\"locked\"]'",
                        "roles = '{a,locked}'")) {
            database.update("ann", change);
            assertThat(logIn(users, "ann", "secret")).isEqualTo(WRONG);
            assertThat(poll(users, "acme", "ann")).isNull();
        }
        if (database.isPostgres()) {
            String array = ALL_COLUMNS.replace("*", "*, ARRAY['a', NULL, 'b c'] AS list");
            assertThat(poll(open("query", array, "groupsColumn", "list"), "default", "ann"))
                    .containsOnly("a", "b c");
        }
    }

    @Test
    void aNameThatDoesNotFitItsColumnIsNoOutage() throws Exception {
        String type = database.isPostgres() ? "uuid" : "varchar(9) CHARACTER SET latin1";
        database.execute("CREATE TABLE narrow (username " + type + ", password_hash text)");
        Authenticator users = open("query", ALL_COLUMNS.replace("mqtt_user", "narrow"));
        assertThat(logIn(users, "😀", "secret")).isEqualTo(WRONG);
        assertThat(log()).contains("the database rejects a value");
    }

    @Test
    void aWrongQueryOrAccountIsAnOutageEvenForUnknownNames() throws Exception {
        for (List<String> change :
                List.of(
                        List.of("query", ALL_COLUMNS.replace("mqtt_user", "missing")),
                        List.of("query", ALL_COLUMNS.replace("*", "username, salt")),
                        List.of("query", ALL_COLUMNS.replace("*", "(password_hash)")),
                        List.of("query", ALL_COLUMNS.replace("*", "*, org AS username")),
                        List.of("groupsColumn", "roles"),
                        List.of("user", "unknown_account"))) {
            Authenticator users = open(change.toArray(String[]::new));
            assertThat(logIn(users, "ann", "secret")).as("%s", change).isEqualTo(OUTAGE);
            assertThat(logIn(users, "bob", "secret")).as("%s", change).isEqualTo(OUTAGE);
        }
        assertThat(log())
                .contains("missing", "the column 'password_hash'", "the column 'username'")
                .contains("several columns 'username'", "the column 'roles'", "cannot connect");
    }

    @Test
    void recoversFromAnOutageAndFromAnUnnoticedRestart() throws Exception {
        Authenticator unaware = open();
        Authenticator failing = open();
        assertThat(logIn(unaware, "ann", "secret")).isEqualTo(ANN);
        assertThat(logIn(failing, "ann", "secret")).isEqualTo(ANN);
        database.stop();
        Authenticator late;
        try {
            late = open();
            assertThat(logIn(late, "ann", "secret")).isEqualTo(OUTAGE);
            assertThat(logIn(failing, "bob", "secret")).isEqualTo(OUTAGE);
            assertThatThrownBy(() -> poll(failing, "default", "ann"))
                    .isInstanceOf(IOException.class);
        } finally {
            database.start();
        }
        for (Authenticator each : List.of(unaware, failing, late)) {
            assertThat(logIn(each, "ann", "secret")).isEqualTo(ANN);
        }
    }

    @Test
    void blockedQueriesTimeOutAndEndInTheServer() throws Exception {
        Authenticator users = open("timeoutSeconds", "2", "maxConnections", "2");
        try (var _ = lockTable()) {
            assertOutageInTime(users);
            Await.until("the queries are cancelled", () -> database.sessions(true) == 0);
            Await.until("only the pool is connected", () -> database.sessions(false) <= 2);
        }
        Await.until("a login succeeds", () -> logIn(users, "ann", "secret").equals(ANN));
    }

    @Test
    void aSilentServerTimesOutWhateverTheUrlSays() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String url =
                    database.url().replaceFirst(":\\d+/", ":" + silent.getLocalPort() + "/")
                            + "?socketTimeout=0&connectTimeout=0";
            assertOutageInTime(open("url", url, "timeoutSeconds", "2", "maxConnections", "2"));
        }
    }

    /** If their timeouts of 2 s added up, these logins would take 40 s on two connections. */
    private static void assertOutageInTime(Authenticator users) throws Exception {
        Callable<String> login = () -> logIn(users, "ann", "secret");
        long startNanos = System.nanoTime();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<String> each : threads.invokeAll(Collections.nCopies(40, login))) {
                assertThat(each.get()).isEqualTo(OUTAGE);
            }
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isLessThan(Duration.ofSeconds(20));
    }

    @Test
    void closingEndsABlockedLogin() throws Exception {
        Authenticator users = open();
        try (var _ = lockTable()) {
            var login = new FutureTask<>(() -> logIn(users, "ann", "secret"));
            Thread.ofVirtual().start(login);
            Await.until("the query waits", () -> database.sessions(true) == 1);
            long startNanos = System.nanoTime();
            users.close();
            assertThat(login.get()).isEqualTo(OUTAGE);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .isLessThan(Duration.ofSeconds(30));
        }
        assertThat(logIn(users, "ann", "secret")).isEqualTo(OUTAGE);
    }

    /** Returns a connection that blocks all readers of the table until it is closed. */
    private static Connection lockTable() throws SQLException {
        Connection connection = database.connect();
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.execute("LOCK TABLE mqtt_user" + (database.isPostgres() ? "" : " WRITE"));
        }
        return connection;
    }
}
