// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.http.sink;

import io.mortise.spi.connector.Setting;
import io.mortise.spi.connector.TaskContext;
import io.mortise.spi.connector.TrustedCertificates;

import java.util.List;

/** A sink connector that inserts each record as a row into a ClickHouse table. */
public final class ClickHouseSink extends DatabaseSink {
    private static final String ROWS = "Rows";

    @Override
    public String name() {
        return "clickhouse";
    }

    @Override
    public String description() {
        return "Inserts each record as a row into a ClickHouse table.";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.text("url", "URL of the HTTP interface, such as http://localhost:8123")
                        .need()
                        .in(CONNECTION),
                Setting.text("username", "the user name").in(CONNECTION),
                Setting.text("password", "the password").hidden().in(CONNECTION),
                TrustedCertificates.SETTING.in(CONNECTION),
                TIMEOUT,
                Setting.text("database", "the database; default: the user's").in(ROWS),
                Setting.text("table", "the table, which must exist").need().in(ROWS),
                Setting.text(
                                "unknown.fields",
                                "whether to reject a record with a member that has no column, or"
                                        + " to ignore the member")
                        .oneOf("reject", "ignore")
                        .orElse("reject")
                        .in(ROWS),
                Setting.flag(
                                "round.values",
                                "accept a time or a decimal with more digits than its column"
                                        + " stores, instead of rejecting it. The server cuts those"
                                        + " digits off")
                        .orElse("false")
                        .in(ROWS),
                Setting.integer(
                                "batch.max.records",
                                "the maximum number of rows in one insert. The default is high,"
                                        + " because each insert creates a part")
                        .between(1, 100_000)
                        .orElse("100000")
                        .in("Work"),
                Setting.integer("batch.linger.ms", "how long an insert waits for more rows")
                        .between(0, 60_000)
                        .orElse("1000")
                        .in("Work"));
    }

    @Override
    Destination destination(TaskContext context) {
        return new ClickHouseDestination(context);
    }

    @Override
    Probe probe(TaskContext context) {
        return new ClickHouseDestination(context)::probe;
    }
}
