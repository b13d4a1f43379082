// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.spi.connector.Journal;
import io.mortise.spi.connector.SinkRecord;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Checks when a producer's name changes. Each name is assigned as if after a restart. */
class ProducerNamesTest {
    private final Journal producers = new ListJournal();
    private final Journal topics = new ListJournal();

    @Test
    void aRecreatedTopicGetsANewNameWhateverItsFirstRecordIs() {
        String original = name("orders@1", 0);
        String beginningLater = name("orders@2", 1);
        assertThat(name("orders@2", 2)).isEqualTo(beginningLater);
        assertThat(List.of(original, beginningLater, name("orders@3", 0))).doesNotHaveDuplicates();
    }

    @Test
    void theNameFromAnEarlierReleaseIsKept() {
        producers.append("0 500 orders-0".getBytes(UTF_8));
        assertThat(name("orders@1", 7)).isEqualTo("mortise-out-orders-0-0-500");
        assertThat(name("orders@1", 8)).isEqualTo("mortise-out-orders-0-0-500");
        assertThat(name("orders@2", 8)).isNotEqualTo("mortise-out-orders-0-0-500");
    }

    private String name(String qualifiedTopic, long offset) {
        var record = new SinkRecord("orders", "orders", 0, offset, 1_000, null, null, List.of());
        return new ProducerNames("out", producers, topics).of(record, qualifiedTopic, "");
    }

    private static final class ListJournal implements Journal {
        private final List<byte[]> entries = new ArrayList<>();

        @Override
        public void append(byte[] entry) {
            entries.add(entry);
        }

        @Override
        public void read(Consumer<byte[]> each) {
            entries.forEach(each);
        }
    }
}
