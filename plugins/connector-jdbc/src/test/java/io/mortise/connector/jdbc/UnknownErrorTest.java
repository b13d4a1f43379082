// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.connector.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.connector.jdbc.TestDatabase.Kind;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.RetriableException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.stream.Stream;

/** A database that refuses rows with an error that the sink does not know. */
@Tag("system")
class UnknownErrorTest {
    private static final String BAD = "{\"n\": -1}";

    /** Returns a sink whose table refuses a row with an SQLSTATE while a condition holds. */
    private static SinkFixture postgres(
            String tolerance, String state, String condition, String... settings) throws Exception {
        var fixture =
                new SinkFixture(
                        Kind.POSTGRESQL,
                        "id int PRIMARY KEY, n int",
                        Stream.concat(
                                        Stream.of("errors.tolerance=" + tolerance),
                                        Stream.of(settings))
                                .toArray(String[]::new));
        fixture.database()
                .execute(
                        """
                        CREATE SEQUENCE %1$s_calls;
                        CREATE FUNCTION %1$s_check() RETURNS trigger LANGUAGE plpgsql AS $$
                        BEGIN
                          IF %3$s THEN RAISE 'odd' USING ERRCODE = '%2$s'; END IF;
                          RETURN NEW;
                        END $$;
                        CREATE TRIGGER checks BEFORE INSERT ON %1$s
                          FOR EACH ROW EXECUTE FUNCTION %1$s_check()
                        """
                                .formatted(fixture.table(), state, condition));
        return fixture;
    }

    private static SinkFixture refusingNegatives(Kind kind, String tolerance) throws Exception {
        if (kind == Kind.POSTGRESQL) {
            return postgres(tolerance, "XX123", "NEW.n < 0");
        }
        var fixture =
                new SinkFixture(kind, "id int PRIMARY KEY, n int", "errors.tolerance=" + tolerance);
        // Only an administrator may create a trigger while the binary log is on.
        try (Connection admin = DriverManager.getConnection(fixture.database().url(), "root", "");
                Statement statement = admin.createStatement()) {
            statement.execute(
                    """
                    CREATE TRIGGER %1$s_check BEFORE INSERT ON %1$s FOR EACH ROW
                    IF NEW.n < 0 THEN SIGNAL SQLSTATE 'XX123' SET MYSQL_ERRNO = 9999; END IF
                    """
                            .formatted(fixture.table()));
        }
        return fixture;
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void rowIsRejectedWhileOthersAreAccepted(Kind kind) throws Exception {
        try (SinkFixture fixture = refusingNegatives(kind, "all")) {
            fixture.send("1", BAD).send("2", "{}").send("3", "{\"n\": 3}").send("4", BAD).carry();
            assertThat(fixture.rows("id")).containsExactly("2", "3");
            assertThat(fixture.rejected()).hasSize(2).allMatch(it -> it.contains("XX123"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void withoutToleranceTheSinkStopsAtTheRow(Kind kind) throws Exception {
        try (SinkFixture fixture = refusingNegatives(kind, "none")) {
            fixture.send("1", "{}").send("2", BAD).send("3", "{}");
            assertThatThrownBy(fixture::carry)
                    .isInstanceOf(RejectedRecordException.class)
                    .hasMessageContaining("XX123");
            assertThat(fixture.rows("id")).containsExactly("1");
        }
    }

    @Test
    void singleRowWaitsForAnotherToCompareWith() throws Exception {
        try (SinkFixture fixture = refusingNegatives(Kind.POSTGRESQL, "all")) {
            assertRetries(fixture.send("1", BAD));
            fixture.send("2", "{}").carry();
            assertThat(fixture.rows("id")).containsExactly("2");
            assertThat(fixture.rejected()).hasSize(1);
        }
    }

    @Test
    void rowIsComparedWithRowsAfterASchemaChange() throws Exception {
        try (SinkFixture fixture = postgres("all", "XX123", "NEW.n < 0", "auto.evolve=true")) {
            fixture.send("1", BAD)
                    .send("2", "{\"n\": -1, \"a\": 1}")
                    .send("3", "{\"xmin\": 1}")
                    .send("4", "{\"b\": 4}");
            fixture.run().start();
            fixture.run().put(10);
            assertThat(fixture.rows("id")).containsExactly("4");
            assertThat(fixture.rejected()).hasSize(3);
        }
    }

    @Test
    void earlySchemaChangeKeepsALargeIntegerExact() throws Exception {
        try (SinkFixture fixture = postgres("all", "XX123", "true", "auto.evolve=true")) {
            fixture.send("1", "{\"large\": 9007199254740993}").send("2", "{\"large\": 0.5}");
            assertRetries(fixture);
            fixture.database().execute("DROP TRIGGER checks ON " + fixture.table());
            assertThat(fixture.carry().rows("large")).containsExactly("9007199254740993");
            assertThat(fixture.rejected()).hasSize(1);
        }
    }

    /** The first write fails at the third row. The outage begins after the next has succeeded. */
    @Test
    void outageThatBeginsWithinABatchRejectsNothing() throws Exception {
        String outage = "nextval((TG_TABLE_NAME || '_calls')::regclass) NOT IN (1, 2, 4, 5)";
        try (SinkFixture fixture = postgres("all", "XX123", outage)) {
            assertRetries(fixture.send("1", "{}").send("2", "{}").send("3", "{}").send("4", "{}"));
            fixture.database().execute("DROP TRIGGER checks ON " + fixture.table());
            assertThat(fixture.carry().rows("id")).containsExactly("1", "2", "3", "4");
        }
    }

    @Test
    void missingPrivilegeFailsTheSink() throws Exception {
        try (SinkFixture fixture = postgres("all", "42501", "true")) {
            fixture.send("1", "{}").send("2", "{}");
            assertThatThrownBy(fixture::carry).isInstanceOf(RefusedException.class);
            assertThat(fixture.rejected()).isEmpty();
        }
    }

    private static void assertRetries(SinkFixture fixture) throws Exception {
        fixture.run().start();
        assertThatThrownBy(() -> fixture.run().put(10))
                .isInstanceOf(RetriableException.class)
                .hasMessageContainingAll("XX123", "-0 offset 0");
        fixture.run().stop();
        assertThat(fixture.rejected()).isEmpty();
    }
}
