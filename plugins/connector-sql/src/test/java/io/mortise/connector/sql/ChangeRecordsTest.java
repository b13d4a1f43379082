// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.connector.RejectedRecordException;
import io.mortise.spi.connector.SinkRecord;
import io.mortise.spi.connector.SourceRecord;
import io.mortise.spi.record.Header;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Queries on the records of change capture. */
class ChangeRecordsTest {
    private static SourceRecord select(String columns) throws Exception {
        var run = new QueryRun("SELECT " + columns + " FROM input", "errors.tolerance=none");
        byte[] types = "id=int32&a/day=date&body=string;unchanged&old=removed".getBytes(UTF_8);
        byte[] value = "{\"id\":1,\"a\":{\"day\":2}}".getBytes(UTF_8);
        var record =
                new SinkRecord(
                        "in",
                        "in",
                        0,
                        0,
                        0,
                        null,
                        value,
                        List.of(new Header(FieldTypes.HEADER, types)));
        run.put(record);
        return run.commit().records().getFirst();
    }

    @Test
    void copiedFieldsKeepTheirTypesAndAnUnchangedOneDoesNotBecomeNull() throws Exception {
        SourceRecord result = select("payload.a AS b, payload.body AS c, payload.old");
        assertThat(result.value()).asString(UTF_8).isEqualTo("{\"b\":{\"day\":2}}");
        assertThat(result.headers().getFirst().value())
                .asString(UTF_8)
                .isEqualTo("b/day=date&c=string;unchanged&old=removed");
    }

    @Test
    void starKeepsTheTypesOfFieldsThatAreNotReplaced() throws Exception {
        assertThat(select("*, 1 AS a, 2 AS body").headers().getFirst().value())
                .asString(UTF_8)
                .isEqualTo("id=int32&old=removed");
    }

    @Test
    void computingWithAnUnchangedFieldRejectsTheRecord() {
        assertThatThrownBy(() -> select("upper(payload.body)"))
                .isInstanceOfSatisfying(
                        RejectedRecordException.class,
                        it -> assertThat(it.rejected().why()).contains("REPLICA IDENTITY FULL"));
    }

    @Test
    void aTombstoneStaysOneIfTheQueryCopiesFields() throws Exception {
        assertThat(ofTombstone("payload.id").value()).isNull();
        assertThat(ofTombstone("*, 1 AS a").value()).isNull();
        assertThat(ofTombstone("offset").value()).asString(UTF_8).isEqualTo("{\"offset\":7}");
    }

    @Test
    void aTombstoneThatWouldLoseItsKeyIsRejected() throws Exception {
        for (String columns : List.of("*", "payload.id")) {
            var run = new QueryRun("SELECT " + columns + " FROM input", "output.key=payload.id");
            run.put(0, (byte[]) null);
            assertThat(run.commit().records()).isEmpty();
            assertThat(run.rejections()).singleElement().asString().contains("output.key is NULL");
        }
        var run = new QueryRun("SELECT * FROM input", "output.key=level(2)");
        run.put(0, (byte[]) null);
        assertThat(run.commit().records().getFirst().key()).asString(UTF_8).isEqualTo("line1");
    }

    private static SourceRecord ofTombstone(String columns) throws Exception {
        var run = new QueryRun("SELECT " + columns + " FROM input");
        run.put(0, (byte[]) null);
        return run.commit().records().getFirst();
    }
}
