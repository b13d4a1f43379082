// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.mongodb.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.FieldTypes;
import io.mortise.spi.record.Header;

import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

import java.util.List;

class TypedValuesTest {
    @Test
    void truncatedTimestampsAreCountedAndIdsKeepTheirDigits() {
        var document =
                BsonDocument.parse(
                        """
                        {_id: {at: '2026-12-23T10:00:00.0001Z'},
                         at: ['2026-12-23T10:00:00.0001', '2026-12-23T10:00:00', 'infinity']}
                        """);
        byte[] types = "_id/at=timestamp&at=local_timestamp[]".getBytes(UTF_8);
        var values = new TypedValues(TimestampType.DATE);

        values.apply(
                document,
                new FieldTypes.Reader().read(List.of(new Header(FieldTypes.HEADER, types))));

        assertThat(document)
                .isEqualTo(
                        BsonDocument.parse(
                                """
                                {_id: {at: '2026-12-23T10:00:00.0001Z'},
                                 at: [{$date: '2026-12-23T10:00:00Z'},
                                      {$date: '2026-12-23T10:00:00Z'}, 'infinity']}
                                """));
        assertThat(values.truncated()).isEqualTo(1);
    }
}
